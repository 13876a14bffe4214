#include <memory>

#include "services/auction/api/house_tasks.h"
#include "services/auction/api/sales/open_work.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/cards/card_courier.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

// What the staff must still do in a sale.
class OpenWorkHandler : public SubjectHandler {
  public:
    explicit OpenWorkHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/sales/<sale_id>/open_work", internal(AnsweredBy::any_node),
              &OpenWorkHandler::read_open_work);
    }

  private:
    Task<Response> read_open_work(const JSONRequest& request) {
        const AccountTable& accounts = book().accounts();
        const CallingAccount caller = caller_of(request);
        if (!is_active_staff(caller)) {
            require(AccessMode::accounts, Right::desk, caller, Relation::nobody);
        }
        const auto only = read_account_query(request, any_index);
        if (only && (*only == house_account || accounts.find(*only) == nullptr)) {
            throw HTTPError(404, "there is no such account");
        }
        return collect(parse_id(request.path_parameter("sale_id")).value_or(0),
                       accounts.holder_of(only.value_or(0)));
    }

    Task<Response> collect(SaleId id, AccountNumber only) {
        OpenWork work(people_, only, courier_.settings().is_live());
        while (true) {
            const LedgerRead read = co_await read_sale(house_, id);
            if (!work.read_more_parties(read.sale(), book().billing().cards())) {
                const std::int64_t now_us = house_.clock().now_us();
                co_return JSONResponse::rendered(200, work.finish(book(), read.sale(), now_us));
            }
            co_await next_turn(house_.scheduler());
        }
    }
};

}  // namespace

std::unique_ptr<SubjectHandler> open_work_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<OpenWorkHandler>(parts);
}

}  // namespace gavel::auction
