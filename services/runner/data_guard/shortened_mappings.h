#pragma once

namespace gavel {

// `cp` empties a file before it writes the new content. If that file is the shared memory of a
// database, a thread that uses it in between gets SIGBUS. The process would die without leaving
// evidence, and a service manager would start it on the older copy.
//
// After this call, such a thread waits until the file has its length again, for at most five
// seconds in the life of the process. Then SIGBUS has its usual effect.
void wait_for_shortened_mappings();

}  // namespace gavel
