#include "common/http/tracing/trace.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>

#include "common/http/client/batching.h"
#include "common/http/client/forwarding.h"
#include "common/http/tracing/limits.h"
#include "common/log/recent_writes.h"
#include "tests/support/manual_scheduler.h"

namespace gavel {
namespace {

// Needs 2 ms for a request.
class Store : public JSONRequestHandler {
  public:
    explicit Store(testing::ManualScheduler& clock) : JSONRequestHandler("store"), clock_(clock) {
        route("POST", "/write", internal(AnsweredBy::receiver), &Store::write);
    }

    int requests = 0;
    int traced = 0;

  private:
    Response write(const JSONRequest& request) {
        ++requests;
        clock_.pass_ms(2);
        if (const auto& trace = request.trace()) {
            ++traced;
            trace->add("log_write", 1'250);
            trace->note_index(7);
            trace->note_transaction("close-1");
        }
        return no_content();
    }

    testing::ManualScheduler& clock_;
};

// Carries only what HTTP carries.
class Wire : public ServiceClient {
  public:
    Wire(const JSONRequestHandler& port, bool has_secret) : port_(port), has_secret_(has_secret) {}

    void send(ServiceRequest request, Callback callback) override {
        JSONRequest incoming(request.method, request.target, request.body, request.headers);
        incoming.set_from_service(has_secret_);
        port_.handle(std::move(incoming), Responder([callback](Response response) {
                         callback({ServiceFailure::none, std::move(response)});
                     }));
    }

  private:
    const JSONRequestHandler& port_;
    const bool has_secret_;
};

struct Tracing {
    testing::ManualScheduler clock;
    Store store{clock};
    BatchHandler port{clock, store};
    InProcessServiceClient direct{clock, store};
    JSONRequestHandler front{"front"};
    JSONRequest untraced{"POST", "/write", "", {{trace_header, "1"}}};
    JSONRequest traced = untraced;

    Tracing() { traced.set_trace(std::make_shared<Trace>(clock, front, traced)); }

    static void send(ServiceClient& client, const JSONRequest& request) {
        client.send(relayed(request), [](const ServiceResult& result) {
            CHECK(result.response.status == 204);
            CHECK_FALSE(result.response.headers.find(timing_header));
        });
    }
    Headers finish() const {
        Response response;
        traced.trace()->finish(response);
        return response.headers;
    }
};

TEST_CASE_FIXTURE(Tracing,
                  "a trace has the measurements of each call, after those of its service") {
    send(direct, traced);
    send(direct, traced);
    const Headers headers = finish();
    CHECK(headers.find(timing_header) ==
          "front;dur=4.0, store;dur=2.0, log_write;dur=1.25, "
          "store;dur=2.0, log_write;dur=1.25");
    CHECK(headers.find("Gavel-Trace-Index") == "7");
    CHECK(headers.find("Gavel-Trace-Transaction") == "close-1");
    CHECK(headers.find("Cache-Control") == "no-store");
}

TEST_CASE_FIXTURE(Tracing, "of a batch, only the request with a trace is traced") {
    BatchingServiceClient client(clock, std::make_unique<Wire>(port, true));
    send(client, untraced);
    send(client, traced);
    clock.run_ready();
    CHECK(store.traced == 1);
    CHECK(finish().find(timing_header) == "front;dur=4.0, store;dur=2.0, log_write;dur=1.25");
}

TEST_CASE_FIXTURE(Tracing, "a sender without the secret gets no trace, alone or in a batch") {
    BatchingServiceClient client(clock, std::make_unique<Wire>(port, false));
    send(client, traced);
    clock.run_ready();
    send(client, traced);
    send(client, traced);
    clock.run_ready();
    CHECK(store.requests == 3);
    CHECK(store.traced == 0);
}

TEST_CASE_FIXTURE(Tracing, "calls after the response are not traced") {
    finish();
    send(direct, traced);
    CHECK(store.requests == 1);
    CHECK(store.traced == 0);
}

TEST_CASE_FIXTURE(Tracing, "a long trace is cut behind a whole entry") {
    for (int i = 0; i < 1'000; ++i) traced.trace()->add("step", 1'500);
    const std::string timing(finish().find(timing_header).value_or(""));
    CHECK(timing.ends_with(", step;dur=1.5, truncated"));
    CHECK(timing.size() > limits::max_timing_bytes);
    CHECK(timing.size() < limits::max_timing_bytes + 30);
}

TEST_CASE("the write of an entry is the last one that contained it, until that is forgotten") {
    RecentWrites writes;
    writes.note(5, 3, 100);
    writes.note(7, 1, 200);
    CHECK_FALSE(writes.duration_us(4));
    CHECK(writes.duration_us(6) == 100);
    CHECK(writes.duration_us(7) == 200);
    CHECK_FALSE(writes.duration_us(8));
    for (std::uint64_t index = 8; index <= 1'000; ++index) writes.note(index, 1, 300);
    CHECK_FALSE(writes.duration_us(7));
    CHECK(writes.duration_us(1'000) == 300);
}

}  // namespace
}  // namespace gavel
