#include "services/runner/data_guard/shortened_mappings.h"

#include <poll.h>
#include <signal.h>

#include <atomic>
#include <cerrno>

namespace gavel {
namespace {

constexpr int mapping_pause_ms = 1;
constexpr int max_mapping_pauses = 5'000;

// The return from this handler repeats the access.
void pause_for_mapping(int number, siginfo_t* cause, void*) {
    static constinit std::atomic<int> pauses = 0;
    const int interrupted_errno = errno;
    if (cause->si_code == BUS_ADRERR && ++pauses <= max_mapping_pauses) {
        ::poll(nullptr, 0, mapping_pause_ms);
    } else {
        ::signal(number, SIG_DFL);
        ::raise(number);
    }
    errno = interrupted_errno;
}

}  // namespace

void wait_for_shortened_mappings() {
    struct sigaction action {};
    action.sa_sigaction = pause_for_mapping;
    action.sa_flags = SA_SIGINFO;
    ::sigaction(SIGBUS, &action, nullptr);
}

}  // namespace gavel
