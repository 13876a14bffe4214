// All that a guest needs after the first view.

// This module has already run. Importing it makes the bundler keep the first view's code in one
// file, instead of splitting off each part that an entry shares with it.
import '../app.js';

export { followWrites } from '../connection/own_writes.js';
export { DeferredFeatures } from '../deferred.js';
export { AccountPage } from '../views/guest/account/account_page.js';
export { CardPage } from '../views/guest/account/card_page.js';
export { SignInPage } from '../views/guest/account/sign_in_page.js';
export { UnsubscribePage } from '../views/guest/account/unsubscribe_page.js';
export { askName } from '../views/guest/lots/ask_name.js';
export { AuctionPage } from '../views/guest/lots/auction_page.js';
export { HistoryPage } from '../views/guest/lots/history/history_page.js';
export { ItemsPage } from '../views/guest/tickets/items_page.js';
export { PhonePage } from '../views/guest/live/phone_page.js';
export { MinePage } from '../views/guest/lots/mine/mine_page.js';
export { VerifyPage } from '../views/guest/lots/mine/verify_page.js';
export { AboutPage } from '../views/guest/event/about_page.js';
export { HelloPage } from '../views/guest/account/hello_page.js';
export { OrderPage } from '../views/guest/tickets/order_page.js';
export { TicketPage } from '../views/guest/tickets/ticket_page.js';
