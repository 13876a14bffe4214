// The pages of sellers, the staff and the projector.

import '../app.js'; // see guests.js

export { BuyersPage } from '../views/checkout/buyers_page.js';
export { ConsignorsPage } from '../views/checkout/consignors_page.js';
export { CreditsPage } from '../views/checkout/credits_page.js';
export { ReportPage } from '../views/checkout/report_page.js';
export { ComponentsPage } from '../views/components/components_page.js';
export { LotCorrections } from '../views/corrections/lot_corrections.js';
export { DeskPage } from '../views/desk/desk_page.js';
export { GuestImportPage, ItemImportPage, ResultImportPage } from '../views/import/import_pages.js';
export { OrdersPage } from '../views/items/staff/orders_page.js';
export { AuctioneerPage } from '../views/live/auctioneer_page.js';
export { ConsolePage } from '../views/live/console/console_page.js';
export { AuditPage } from '../views/operators/audit_page.js';
export { CardsPage } from '../views/operators/cards_page.js';
export { HouseForm } from '../views/operators/house_form.js';
export { LabelsPage } from '../views/operators/labels_page.js';
export { MailsPage } from '../views/operators/mails_page.js';
export { OperatorsPage } from '../views/operators/operators_page.js';
export { PeoplePage } from '../views/operators/people_page.js';
export { PosterPage } from '../views/operators/poster_page.js';
export { RecoveryPage } from '../views/operators/recovery_page.js';
export { SettlementPage } from '../views/operators/settlement_page.js';
export { ScreenPage } from '../views/room/screen_page.js';
export { SaleForm } from '../views/sales/sale_form.js';
export { SalePage } from '../views/sales/sale_page.js';
export { SalesPage } from '../views/sales/sales_page.js';
export { SellPage } from '../views/selling/sell_page.js';
export { ReprintPage } from '../views/setup/reprint_page.js';
export { SetupPage } from '../views/setup/setup_page.js';
