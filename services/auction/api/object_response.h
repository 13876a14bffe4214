#pragma once

#include <string>

#include "common/base/json_writer.h"
#include "common/http/response.h"

namespace gavel::auction {

// A response whose body is a written_object().
Response object_response(int status, const auto& add_members) {
    return JSONResponse::rendered(status, written_object(add_members));
}

}  // namespace gavel::auction
