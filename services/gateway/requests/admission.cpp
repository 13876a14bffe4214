#include "services/gateway/requests/admission.h"

#include <stdexcept>

namespace gavel::gateway {

const Admission& admission_of(const JSONRequest& request) {
    const auto* const admission = dynamic_cast<const Admission*>(request.context());
    if (admission == nullptr) throw std::logic_error("the gateway has not checked the caller");
    return *admission;
}

const CallerAccount& caller_account(const JSONRequest& request) {
    const auto& caller = admission_of(request).caller;
    if (!caller) throw std::logic_error("the route has admitted a caller without an account");
    return *caller;
}

}  // namespace gavel::gateway
