#include "services/runner/free_memory.h"

#include <cstddef>
#include <cstdint>

// Declared in gperftools/malloc_extension_c.h. Null unless the executable is linked with tcmalloc.
// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" [[gnu::weak]] void MallocExtension_ReleaseToSystem(std::size_t bytes);

namespace gavel {

Task<> return_free_memory_regularly(Scheduler* loop) {
    constexpr std::int64_t interval_ms = 1'000;
    constexpr std::size_t bytes_at_once = std::size_t{8} << 20;  // the call blocks the loop
    if (MallocExtension_ReleaseToSystem == nullptr) co_return;
    while (true) {
        MallocExtension_ReleaseToSystem(bytes_at_once);
        co_await pause_ms(*loop, interval_ms);
    }
}

}  // namespace gavel
