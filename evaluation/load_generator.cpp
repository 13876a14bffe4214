// Load on an HTTP server, and the latency of its answers as JSON.

#include <iostream>

#include "evaluation/load.h"
#include "evaluation/real_bids/bid_requests.h"
#include "evaluation/real_bids/slices.h"

namespace {

using namespace gavel::evaluation;

const std::string help = R"(load_generator URL [OPTION]...

Sends requests over keep-alive connections from one thread, and prints rates and latencies as JSON.
Accepted (2xx, 304), refused (409) and failed requests are counted apart.

  --request TEMPLATE   "METHOD TARGET[ BODY]"; repeated: in turn. Without it, bids:
                       POST /api/auctions/{auction}/bid
                       {"bidder":"bidder{1-1000}","amount":{amount}}
                       {auction}: the auctions in turn; {amount}: above all before; {number}: of the
                       request, from 0; {LOW-HIGH}: random
  --connections N      64
  --rate R             open loop: so many requests a second are due, whether answers come or not,
                       and latency counts from then. Without it a closed loop: each connection sends
                       its next request when it has its answer
  --warmup S           not measured (1)
  --seconds S          measured (5)
  --requests N         so many instead, without warm-up
  --timeout S          an answer that takes longer has failed (10)
  --observe PID        a process whose CPU time is measured; may be repeated
  --keys               each request has a new Idempotency-Key
  --caller HEADER      "Cookie: ..." or "Authorization: ..."; repeated: in turn. With it, --header
                       applies only to the requests that create the auctions
  --real-bids FILE     instead of --request: bids as the dashboard sends them, by the accounts and
                       on the lots of the file: {"cookies": ["gavel=..."], "lots": ["ID"]}
  --slice N            also prints a line of JSON after every N measured requests, with the
                       resident memory of the observed processes

for {auction}, which are created first:
  --auctions N         at a time (50)
  --bids-before N      bids on each of them before the measurement (0)
  --fresh-after N      bids after which fresh auctions replace them (0: never)
  --spares N           fresh auctions; when they are used up, the load ends (0)
  --lean               ask for answers without the bids of the auction
  --header HEADER      "NAME: VALUE" of each request; may be repeated
)";

struct Settings {
    Workload::Options workload;
    Load::Options load{.warmup_s = 1, .seconds = 5};
    std::uint64_t connections = 64;
    std::uint64_t auctions = 50;
    std::uint64_t bids_before = 0;
    std::uint64_t spares = 0;
    std::string real_bids;
    std::uint64_t slice = 0;
};

std::unique_ptr<Requests> requests(Server& server, Settings& settings) {
    if (!settings.real_bids.empty()) {
        return std::make_unique<BidRequests>(server.authority(), read_house(settings.real_bids));
    }
    Workload::Options& workload_options = settings.workload;
    if (workload_options.templates.empty()) {
        workload_options.templates = {
            R"(POST /api/auctions/{auction}/bid {"bidder":"bidder{1-1000}","amount":{amount}})"};
    }
    for (const std::string& text : workload_options.templates) {
        const auto end = text.find("/{auction}");
        if (end == std::string::npos || !workload_options.auctions.empty()) continue;
        const std::string path = text.substr(text.find(' ') + 1, end - text.find(' ') - 1);
        workload_options.auctions =
            create_auctions(server, path, settings.auctions + settings.spares, settings.bids_before,
                            workload_options.headers);
    }
    if (!workload_options.callers.empty()) workload_options.headers.clear();
    workload_options.at_once = settings.auctions;
    workload_options.first_amount = 2 + settings.bids_before;
    return std::make_unique<Workload>(server.authority(), std::move(workload_options));
}

nlohmann::ordered_json measure(const std::string& url, Settings& settings) {
    Server server(url);
    const auto workload = requests(server, settings);
    Load::Options& load_options = settings.load;
    load_options.connections = settings.connections;
    if (load_options.requests > 0) load_options.warmup_s = load_options.seconds = 0;
    Slices slices(settings.slice, load_options.observed, std::cout);
    if (settings.slice > 0) {
        load_options.on_measured = [&](int status, std::int64_t latency_ns) {
            slices.record(status, latency_ns);
        };
    }
    Load load(server, *workload, load_options);
    load.run();
    slices.finish();
    return load.json();
}

}  // namespace

int main(int argc, char** argv) {
    Settings settings;
    const Options options = {{"--request", &settings.workload.templates},
                             {"--connections", &settings.connections},
                             {"--rate", &settings.load.rate},
                             {"--warmup", &settings.load.warmup_s},
                             {"--seconds", &settings.load.seconds},
                             {"--requests", &settings.load.requests},
                             {"--timeout", &settings.load.timeout_s},
                             {"--observe", &settings.load.observed},
                             {"--auctions", &settings.auctions},
                             {"--bids-before", &settings.bids_before},
                             {"--fresh-after", &settings.workload.fresh_after},
                             {"--spares", &settings.spares},
                             {"--keys", &settings.workload.keys},
                             {"--caller", &settings.workload.callers},
                             {"--real-bids", &settings.real_bids},
                             {"--slice", &settings.slice},
                             {"--lean", &settings.workload.lean},
                             {"--header", &settings.workload.headers}};
    return tool_main(help, options, argc, argv,
                     [&](const std::string& url) { return measure(url, settings); });
}
