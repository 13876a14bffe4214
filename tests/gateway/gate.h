#pragma once

#include "services/gateway/routes/route_gate.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::gateway {

// What a single handler of the gateway needs. The test answers for the auction service.
struct Gated {
    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler};
    testing::FakeServiceClient auctions;
    AuctionsView view{scheduler};
    WritePath writes{scheduler, auctions, auctions, view, {}};
    AccountLookup lookup{auctions};
    RouteGate gate{host, lookup, writes, AccessMode::open, "secret"};
};

}  // namespace gavel::gateway
