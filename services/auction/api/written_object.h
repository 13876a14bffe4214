#pragma once

#include <string>

#include "common/base/json_writer.h"
#include "common/http/response.h"

namespace gavel::auction {

// The text of a JSON object whose members `add_members(JSONObject&)` writes.
std::string written_object(const auto& add_members) {
    std::string text;
    {
        JSONObject object(text);
        add_members(object);
    }
    return text;
}

// The same as the body of a response.
Response object_response(int status, const auto& add_members) {
    return JSONResponse::rendered(status, written_object(add_members));
}

}  // namespace gavel::auction
