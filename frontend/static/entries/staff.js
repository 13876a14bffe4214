// The pages of sellers, the staff and the projector.

import '../app.js'; // see guests.js

export { BuyersPage } from '../views/staff/checkout/buyers_page.js';
export { ConsignorsPage } from '../views/staff/checkout/consignors_page.js';
export { CreditsPage } from '../views/staff/checkout/credits_page.js';
export { ReportPage } from '../views/staff/checkout/report/report_page.js';
export { SettlementPage } from '../views/staff/checkout/settlement_page.js';
export { ComponentsPage } from '../views/staff/frame/components_page.js';
export { ConsolePage } from '../views/staff/live/console/console_page.js';
export { LotCorrections } from '../views/staff/lots/corrections/lot_corrections.js';
export { DeskPage } from '../views/staff/lots/bids/desk_page.js';
export { DoorPage } from '../views/staff/door/door_page.js';
export { StaffFrame } from '../views/staff/frame/staff_frame.js';
export { UnknownSalePage } from '../views/staff/frame/unknown_sale_page.js';
export { GuestsPage } from '../views/staff/guests/guests_page.js';
export { AuditPage } from '../views/staff/house/audit_page.js';
export { HouseForm } from '../views/staff/house/house_form.js';
export { MailsPage } from '../views/staff/house/mails_page.js';
export {
  GuestImportPage, ItemImportPage, ResultImportPage,
} from '../views/staff/import/import_pages.js';
export { AuctioneerPage } from '../views/staff/live/auctioneer_page.js';
export { OrdersPage } from '../views/staff/gifts/orders_page.js';
export { SaleItemsPage } from '../views/staff/sales/items/sale_items_page.js';
export { OverviewPage } from '../views/staff/sales/overview/overview_page.js';
export { PeoplePage } from '../views/staff/house/accounts/people_page.js';
export { CardsPage } from '../views/staff/print/cards_page.js';
export { GuestSheetPage } from '../views/staff/print/guest_sheet_page.js';
export { LabelsPage } from '../views/staff/print/labels_page.js';
export { PaddlesPage } from '../views/staff/print/paddles_page.js';
export { PosterPage } from '../views/staff/print/poster_page.js';
export { RecoveryPage } from '../views/staff/print/recovery_page.js';
export { RestorePage } from '../views/staff/house/restore/restore_page.js';
export { ScreenPage } from '../views/staff/live/projector/screen_page.js';
export { PrintPage, ScreensPage } from '../views/staff/sales/link_pages.js';
export { LotsPage } from '../views/staff/lots/lots_page.js';
export { SaleForm } from '../views/staff/sales/sale_form.js';
export { SalesPage } from '../views/staff/sales/sales_page.js';
export { SellPage } from '../views/staff/lots/sell_page.js';
export { ReprintPage } from '../views/staff/house/setup/reprint_page.js';
export { SetupPage } from '../views/staff/house/setup/setup_page.js';
export { OperatorsPage } from '../views/staff/house/status/operators_page.js';
