// The pages of sellers, the staff and the projector.

import '../app.js'; // see guests.js

export { BuyersPage } from '../views/checkout/buyers_page.js';
export { ConsignorsPage } from '../views/checkout/consignors_page.js';
export { CreditsPage } from '../views/checkout/credits_page.js';
export { ReportPage } from '../views/checkout/report_page.js';
export { SettlementPage } from '../views/checkout/settlement_page.js';
export { ComponentsPage } from '../views/components/components_page.js';
export { ConsolePage } from '../views/console/console_page.js';
export { LotCorrections } from '../views/corrections/lot_corrections.js';
export { DeskPage } from '../views/desk/desk_page.js';
export { DoorPage } from '../views/door/door_page.js';
export { StaffFrame } from '../views/frame/staff_frame.js';
export { UnknownSalePage } from '../views/frame/unknown_sale_page.js';
export { GuestsPage } from '../views/guests/guests_page.js';
export { AuditPage } from '../views/house/audit_page.js';
export { HouseForm } from '../views/house/house_form.js';
export { MailsPage } from '../views/house/mails_page.js';
export { GuestImportPage, ItemImportPage, ResultImportPage } from '../views/import/import_pages.js';
export { AuctioneerPage } from '../views/live/auctioneer_page.js';
export { OrdersPage } from '../views/orders/orders_page.js';
export { SaleItemsPage } from '../views/orders/sale_items_page.js';
export { OverviewPage } from '../views/overview/overview_page.js';
export { PeoplePage } from '../views/people/people_page.js';
export { CardsPage } from '../views/printing/cards_page.js';
export { GuestSheetPage } from '../views/printing/guest_sheet_page.js';
export { LabelsPage } from '../views/printing/labels_page.js';
export { PaddlesPage } from '../views/printing/paddles_page.js';
export { PosterPage } from '../views/printing/poster_page.js';
export { RecoveryPage } from '../views/printing/recovery_page.js';
export { RestorePage } from '../views/restore/restore_page.js';
export { ScreenPage } from '../views/room/screen_page.js';
export { PrintPage, ScreensPage } from '../views/sales/link_pages.js';
export { LotsPage } from '../views/sales/lots_page.js';
export { SaleForm } from '../views/sales/sale_form.js';
export { SalesPage } from '../views/sales/sales_page.js';
export { SellPage } from '../views/sales/sell_page.js';
export { ReprintPage } from '../views/setup/reprint_page.js';
export { SetupPage } from '../views/setup/setup_page.js';
export { OperatorsPage } from '../views/status/operators_page.js';
