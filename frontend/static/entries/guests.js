// All that a guest needs after the first view.

// This module has already run. Importing it makes the bundler keep the first view's code in one
// file, instead of splitting off each part that an entry shares with it.
import '../app.js';

export { followWrites } from '../connection/own_writes.js';
export { DeferredFeatures } from '../deferred.js';
export { AccountPage } from '../views/account/account_page.js';
export { CardPage } from '../views/account/card_page.js';
export { SignInPage } from '../views/account/sign_in_page.js';
export { UnsubscribePage } from '../views/account/unsubscribe_page.js';
export { askName } from '../views/auction/ask_name.js';
export { AuctionPage } from '../views/auction/auction_page.js';
export { HistoryPage } from '../views/history/history_page.js';
export { ItemsPage } from '../views/items/items_page.js';
export { PhonePage } from '../views/live/phone_page.js';
export { MinePage } from '../views/mine/mine_page.js';
export { VerifyPage } from '../views/receipts/verify_page.js';
export { AboutPage } from '../views/room/about_page.js';
export { HelloPage } from '../views/room/hello_page.js';
export { OrderPage } from '../views/tickets/order_page.js';
export { TicketPage } from '../views/tickets/ticket_page.js';
