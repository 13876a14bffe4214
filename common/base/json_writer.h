#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/crypto.h"
#include "common/base/json_text.h"
#include "common/base/money.h"

namespace gavel {

class JSONList;
class JSONObject;

// Writes the members of a JSON object one by one, without its braces. Borrows the text.
class JSONMembers {
  public:
    // `is_first` is false if the object has members already.
    explicit JSONMembers(std::string& out, bool is_first = true) : out_(out), first_(is_first) {}

    void text(std::string_view name, std::string_view value) {
        begin(name);
        append_json_string(out_, value);
    }
    void money(std::string_view name, Money value) {
        begin(name);
        append_json_money(out_, value);
    }
    void number(std::string_view name, std::int64_t value) { append_number(begin(name), value); }
    void time(std::string_view name, std::int64_t time_us) {
        begin(name);
        append_json_seconds(out_, time_us);
    }
    // Bytes, as hex digits.
    void hex(std::string_view name, std::string_view bytes) {
        begin(name) += '"';
        append_hex(out_, bytes);
        out_ += '"';
    }
    void flag(std::string_view name, bool value) {
        begin(name);
        out_ += value ? "true" : "false";
    }
    void null(std::string_view name) { begin(name) += "null"; }
    // Null for "".
    void text_or_null(std::string_view name, std::string_view value) {
        value.empty() ? null(name) : text(name, value);
    }
    // Nothing else may be written until the returned object or list is destroyed.
    JSONObject object(std::string_view name);
    JSONList list(std::string_view name);
    // Adds members that are already rendered as JSON. Does nothing for "".
    void members(std::string_view written) {
        if (written.empty()) return;
        if (!first_) out_ += ',';
        first_ = false;
        out_ += written;
    }
    // Begins a member; the caller appends its value.
    std::string& begin(std::string_view name) {
        out_ += first_ ? std::string_view("\"") : ",\"";
        first_ = false;
        out_ += name;
        out_ += std::string_view("\":");
        return out_;
    }

  protected:
    std::string& out_;

  private:
    bool first_;
};

// Appends a JSON object to a text; the destructor writes the closing brace. If the text ends with
// another object, a comma is written first, so that consecutive objects form a list.
class JSONObject : public JSONMembers {
  public:
    explicit JSONObject(std::string& out)
        : JSONMembers(out += out.ends_with('}') ? std::string_view(",{") : "{") {}
    ~JSONObject() { out_ += '}'; }
    JSONObject(const JSONObject&) = delete;
    JSONObject& operator=(const JSONObject&) = delete;
};

// Appends a JSON array to a text; the destructor writes the closing bracket.
class JSONList {
  public:
    explicit JSONList(std::string& out) : out_(out += '[') {}
    ~JSONList() { out_ += ']'; }
    JSONList(const JSONList&) = delete;
    JSONList& operator=(const JSONList&) = delete;

    void text(std::string_view value) { append_json_string(next(), value); }
    void number(std::int64_t value) { append_number(next(), value); }
    JSONObject object() { return JSONObject(next()); }
    // Begins an entry; the caller appends its value.
    std::string& next() {
        if (!first_) out_ += ',';
        first_ = false;
        return out_;
    }

  private:
    std::string& out_;
    bool first_ = true;
};

// The text of a JSON object whose members `add_members(JSONObject&)` writes.
std::string written_object(const auto& add_members) {
    std::string text;
    {
        JSONObject object(text);
        add_members(object);
    }
    return text;
}

inline JSONObject JSONMembers::object(std::string_view name) {
    return JSONObject(begin(name));
}

inline JSONList JSONMembers::list(std::string_view name) {
    return JSONList(begin(name));
}

}  // namespace gavel
