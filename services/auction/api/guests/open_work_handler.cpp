#include <memory>

#include "common/runtime/lifetime.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/guests/open_work.h"
#include "services/auction/api/resources/handlers.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

class OpenWorkHandler : public JSONRequestHandler {
  public:
    explicit OpenWorkHandler(AuctionHouse& house)
        : JSONRequestHandler("auction_service"), house_(house) {
        route("GET", "/sales/<sale_id>/open_work", internal(AnsweredBy::any_node),
              &OpenWorkHandler::read_open_work);
    }

  private:
    const AuctionBook& book() const { return house_.live().book(); }

    void read_open_work(const JSONRequest& request, const Responder& respond) {
        const AccountTable& accounts = book().accounts();
        const CallingAccount caller =
            find_account(request.caller(), accounts, house_.clock().now_us());
        if (!is_active_staff(caller)) {
            require(AccessMode::accounts, Right::desk, caller, Relation::nobody);
        }
        const auto only = read_account_query(request, any_index);
        if (only && (*only == house_account || accounts.find(*only) == nullptr)) {
            throw HTTPError(404, "there is no such account");
        }
        collect(parse_id(request.path_parameter("sale_id")).value_or(0),
                std::make_shared<OpenWork>(accounts.holder_of(only.value_or(0))), respond);
    }

    void collect(SaleId id, const std::shared_ptr<OpenWork>& work, const Responder& respond) {
        house_.ledgers().read(id, [=, this](const SalesWithLedgers* sales) {
            if (sales == nullptr) return respond(archive_unavailable());
            const Sale* const sale = sales->find(id);
            if (sale == nullptr) return respond(JSONResponse::error(404, no_sale_message));
            if (!work->read_more_parties(*sale)) {
                const std::int64_t now_us = house_.clock().now_us();
                return respond(JSONResponse::rendered(200, work->finish(book(), *sale, now_us)));
            }
            house_.scheduler().post(lifetime_.guard([=, this] { collect(id, work, respond); }));
        });
    }

    AuctionHouse& house_;
    Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<JSONRequestHandler> open_work_handler(AuctionHouse& house) {
    return std::make_unique<OpenWorkHandler>(house);
}

}  // namespace gavel::auction
