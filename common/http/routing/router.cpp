#include "common/http/routing/router.h"

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <stdexcept>
#include <utility>

#include "common/http/routing/request_tasks.h"
#include "common/http/routing/route_metrics.h"
#include "common/http/url.h"

namespace gavel {
namespace {

constexpr std::size_t max_route_segments = 8;

// A path, split at its slashes. Keeps at most one segment more than a route may have, which is
// enough to see that a longer path matches no route. Borrows the path.
class Segments {
  public:
    explicit Segments(std::string_view path) {
        if (!path.empty() && path.front() == '/') path.remove_prefix(1);
        if (!path.empty() && path.back() == '/') path.remove_suffix(1);
        while (!path.empty() && count_ < segments_.size()) {
            const auto slash = path.find('/');
            segments_[count_++] = path.substr(0, slash);
            if (slash == std::string_view::npos) return;
            path.remove_prefix(slash + 1);
            if (path.empty() && count_ < segments_.size()) segments_[count_++] = path;
        }
    }

    std::size_t size() const { return count_; }
    auto begin() const { return segments_.begin(); }
    auto end() const { return begin() + static_cast<std::ptrdiff_t>(count_); }
    std::string_view operator[](std::size_t place) const { return segments_[place]; }
    std::string_view last() const { return count_ == 0 ? "" : segments_[count_ - 1]; }

  private:
    std::array<std::string_view, max_route_segments + 1> segments_;
    std::size_t count_ = 0;
};

bool is_parameter(std::string_view segment) {
    return segment.size() > 2 && segment.front() == '<' && segment.back() == '>';
}

bool matches(const std::vector<std::string>& pattern, const Segments& path) {
    return std::equal(pattern.begin(), pattern.end(), path.begin(), path.end(),
                      [](std::string_view expected, std::string_view actual) {
                          return is_parameter(expected) ? !actual.empty() : expected == actual;
                      });
}

std::logic_error route_error(std::string_view method, std::string_view pattern, const char* fault) {
    return std::logic_error(std::string(method) + ' ' + std::string(pattern) + ' ' + fault);
}

Router::Route decorated(Router::Route route, const Router::Decorator& decorator) {
    if (!decorator) return route;
    auto next = std::make_shared<const Router::Route>(route);
    route.action = [decorator, next](const JSONRequest& request, const Responder& respond) {
        decorator(request, respond, *next);
    };
    return route;
}

}  // namespace

// Routes are indexed by their number of segments and by their last segment. Few routes agree in
// both, so a lookup compares few patterns, however many routes there are.
struct Router::Table {
    struct Row {
        Route route;
        std::vector<std::string> segments;
        std::shared_ptr<RouteMetrics> metrics;
        std::size_t place;
        std::vector<std::size_t> parameters = {};  // indexes into `segments`
    };
    using Candidates = std::vector<const Row*>;
    // An order in which most comparisons need not read the texts.
    struct ShorterFirst {
        bool operator()(std::string_view a, std::string_view b) const {
            return a.size() != b.size() ? a.size() < b.size() : a < b;
        }
    };
    struct OfLength {
        // The keys point into Row::segments.
        std::map<std::string_view, Candidates, ShorterFirst> by_last_segment;
        Candidates ending_in_parameter;
    };

    std::deque<Row> rows;
    std::array<OfLength, max_route_segments + 1> index;

    Route* with_pattern(std::string_view method, std::string_view pattern) {
        for (Row& row : rows) {
            if (row.route.method == method && row.route.pattern == pattern) return &row.route;
        }
        return nullptr;
    }

    Route& at(std::string_view method, std::string_view pattern) {
        Route* const route = with_pattern(method, pattern);
        if (route == nullptr) throw route_error(method, pattern, "is no route");
        return *route;
    }

    void add(const Route& route) {
        const Segments segments(route.pattern);
        if (segments.size() > max_route_segments) {
            throw route_error(route.method, route.pattern, "has too many segments");
        }
        if (with_pattern(route.method, route.pattern) != nullptr) {
            throw route_error(route.method, route.pattern, "is registered twice");
        }
        rows.push_back({route, std::vector<std::string>(segments.begin(), segments.end()),
                        std::make_shared<RouteMetrics>(route.method, route.pattern), rows.size()});
        for (std::size_t i = 0; i < segments.size(); ++i) {
            if (is_parameter(segments[i])) rows.back().parameters.push_back(i);
        }
        OfLength& same = index[segments.size()];
        const std::string_view last =
            segments.size() == 0 ? std::string_view() : rows.back().segments.back();
        (is_parameter(last) ? same.ending_in_parameter : same.by_last_segment[last])
            .push_back(&rows.back());
    }

    const Row* find(std::string_view method, const Segments& path) const {
        if (path.size() > max_route_segments) return nullptr;
        if (method == "HEAD") method = "GET";
        const Row* first = nullptr;
        const auto search = [&](const Candidates& candidates) {
            for (const Row* const row : candidates) {
                if (first != nullptr && first->place < row->place) return;
                if (row->route.method == method && matches(row->segments, path)) first = row;
            }
        };
        const OfLength& same = index[path.size()];
        const auto named = same.by_last_segment.find(path.last());
        if (named != same.by_last_segment.end()) search(named->second);
        search(same.ending_in_parameter);
        return first;
    }
};

void Router::Route::answer(const JSONRequest& request, const Responder& respond) const {
    const LoggedRequest logged{.request_id = request.request_id(),
                               .method = request.method(),
                               .path = request.path(),
                               .client = request.client()};
    const RequestLogScope scope(logged);
    try {
        action(request, respond);
    } catch (...) {
        respond(response_to_exception(*logger, request));
    }
}

Router::Router(const std::string& service)
    : logger_(service_logger(service)), table_(std::make_unique<Table>()) {}

Router::~Router() = default;

void Router::add(std::string_view method, std::string_view pattern, const RoutePolicy& policy,
                 Action action) {
    table_->add({std::string(method), std::string(pattern), policy, std::move(action), logger_});
}

void Router::include(const Route& route, const Decorator& decorator) {
    table_->add(decorated(route, decorator));
}

void Router::include(const Router& part, const Decorator& decorator) {
    for (const Route* const route : part.routes()) include(*route, decorator);
}

void Router::decorate(std::string_view method, std::string_view pattern,
                      const Decorator& decorator) {
    Route& route = table_->at(method, pattern);
    route = decorated(route, decorator);
}

void Router::decorate_all(const Decorator& decorator) {
    for (auto& row : table_->rows) row.route = decorated(row.route, decorator);
}

std::vector<const Router::Route*> Router::routes() const {
    std::vector<const Route*> all;
    for (const auto& row : table_->rows) all.push_back(&row.route);
    return all;
}

const Router::Route& Router::at(std::string_view method, std::string_view pattern) const {
    return table_->at(method, pattern);
}

const Router::Route* Router::find(std::string_view method, std::string_view path) const {
    const auto* const row = table_->find(method, Segments(path));
    return row == nullptr ? nullptr : &row->route;
}

const Router::Route* Router::select(JSONRequest& request) const {
    const Segments path(request.path());
    const auto* const row = table_->find(request.method(), path);
    if (row == nullptr) return nullptr;
    request.clear_path_parameters();
    for (const std::size_t i : row->parameters) {
        const std::string_view expected = row->segments[i];
        request.add_path_parameter(expected.substr(1, expected.size() - 2),
                                   percent_decode(path[i]));
    }
    request.note_route(row->metrics);
    return &row->route;
}

std::vector<const Router::Route*> Router::routes_of(std::string_view path) const {
    const Segments segments(path);
    std::vector<const Route*> found;
    for (const auto& row : table_->rows) {
        if (matches(row.segments, segments)) found.push_back(&row.route);
    }
    return found;
}

bool Router::answer_other_method(const JSONRequest& request, const Responder& respond) const {
    std::string allowed;
    for (const Route* const route : routes_of(request.path())) {
        if (allowed.find(route->method) != std::string::npos) continue;
        if (!allowed.empty()) allowed += ", ";
        allowed += route->method;
        if (route->method == "GET") allowed += ", HEAD";
    }
    if (allowed.empty()) return false;
    if (request.method() != "OPTIONS") {
        throw HTTPError(405, "method not allowed", {{"Allow", allowed}});
    }
    respond(allowed_methods(allowed));
    return true;
}

}  // namespace gavel
