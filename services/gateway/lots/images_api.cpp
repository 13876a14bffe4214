#include "services/gateway/lots/images_api.h"

#include <utility>

#include "common/base/crypto.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/contract/limits.h"
#include "services/gateway/lots/jpeg_copy.h"

namespace gavel::gateway {
namespace {

constexpr const char* for_ever = "public, max-age=31536000, immutable";

std::string hash_in_path(const JSONRequest& request) {
    const std::string hash(request.path_parameter("sha256"));
    if (!digest_from_hex(hash)) throw HTTPError(404, "no such picture");
    return hash;
}

// All answers share the bytes. The policy also covers a file that a browser would take for a page.
Response image_response(const std::string& type, const std::shared_ptr<const std::string>& bytes) {
    Response response;
    response.headers.set("Content-Type", type);
    response.headers.set("Cache-Control", for_ever);
    response.headers.set("X-Content-Type-Options", "nosniff");
    response.headers.set("Content-Security-Policy", "default-src 'none'; sandbox");
    response.has_end = true;
    response.stream = [bytes](const std::shared_ptr<StreamSink>& sink) {
        sink->write(bytes);
        sink->close();
    };
    return response;
}

Response jpeg_response(const std::shared_ptr<const std::string>& jpeg) {
    if (!jpeg->empty()) return image_response("image/jpeg", jpeg);
    return JSONResponse::error(409, "this picture is damaged, so it cannot be converted to JPEG");
}

Response too_many_conversions() {
    return JSONResponse::unavailable("too many pictures are being converted, try again");
}

}  // namespace

ImagesAPI::ImagesAPI(RouteGate& gate, Scheduler& scheduler, ServiceClient& auctions,
                     WritePath& writes, Executor& converter)
    : PublicHandler(gate),
      scheduler_(scheduler),
      auctions_(auctions),
      writes_(writes),
      converter_(converter) {
    route("POST", "/api/images", &ImagesAPI::upload);
    route("GET", "/api/images/<sha256>", &ImagesAPI::read);
    route("DELETE", "/api/images/<sha256>", &ImagesAPI::remove);
}

void ImagesAPI::upload(const JSONRequest& request, const Responder& respond) {
    ServiceRequest outgoing = forwarded(request, "/images", request.body());
    outgoing.headers.set(client_header, client_digest(request));
    outgoing.idempotent = true;  // the same file twice is one image
    writes_.send(std::move(outgoing), respond);
}

Task<Response> ImagesAPI::remove(JSONRequest request) {
    const std::string hash = hash_in_path(request);
    Response answer = co_await writes_.call(forwarded(request, "/images/" + hash, ""));
    if (answer.status == 204) drop(hash);
    co_return answer;
}

void ImagesAPI::read(const JSONRequest& request, const Responder& respond) {
    const std::string hash = hash_in_path(request);
    const Reader reader{respond, request.query("format").has_value()};
    ++requests_;
    const auto known = by_hash_.find(hash);
    if (known != by_hash_.end()) {
        images_.splice(images_.begin(), images_, known->second);
        const Image& image = images_.front();
        if (scheduler_.now_us() - image.checked_us < limits::image_cache_us) {
            return answer(image, reader);
        }
    }
    // These requests have no rate limit, and must not fill the queue that writes need.
    if (waiting_.size() >= limits::max_queued_image_tasks && !waiting_.contains(hash)) {
        return respond(JSONResponse::unavailable("too many pictures are being read, try again"));
    }
    if (waiting_.contains(hash)) return waiting_[hash].push_back(reader);
    // This can throw, and readers may wait only for a request that is sent.
    ServiceRequest outgoing = request_for(request, hash);
    waiting_[hash].push_back(reader);
    tasks_.add(fetch(hash, std::move(outgoing)));
}

ServiceRequest ImagesAPI::request_for(const JSONRequest& request, const std::string& hash) const {
    ServiceRequest outgoing = forwarded(request, "/images/" + hash, {});
    outgoing.method = "GET";  // the answer to a HEAD request is kept, too
    outgoing.idempotent = true;
    outgoing.takes_stream = false;
    if (by_hash_.contains(hash)) outgoing.headers.set("If-None-Match", '"' + hash + '"');
    return outgoing;
}

Task<> ImagesAPI::fetch(std::string hash, ServiceRequest request) {
    ++asked_;
    ServiceResult result = co_await auctions_.call(std::move(request));
    const auto waiting = waiting_.extract(hash);
    const auto known = by_hash_.find(hash);
    const int status = result.ok() ? result.response.status : 503;
    if (status == 200) {
        const auto type = result.response.headers.find("Content-Type").value_or("");
        keep({hash, std::string(type),
              std::make_shared<const std::string>(std::move(result.response.body)),
              scheduler_.now_us()});
    } else if (known != by_hash_.end() && (status == 304 || status >= 500)) {
        known->second->checked_us = scheduler_.now_us();
    } else {
        drop(hash);
        const Response refusal = passed_back(std::move(result), "auction service");
        for (const Reader& reader : waiting.mapped()) reader.respond(refusal);
        co_return;
    }
    const Image image = *by_hash_.at(hash);
    for (const Reader& reader : waiting.mapped()) answer(image, reader);
}

void ImagesAPI::keep(Image image) {
    drop(image.hash);
    bytes_ += image.size_bytes();
    images_.push_front(std::move(image));
    by_hash_.emplace(images_.front().hash, images_.begin());
    drop_least_used();
}

void ImagesAPI::drop_least_used() {
    while (bytes_ > limits::image_cache_bytes) drop(std::string(images_.back().hash));
}

void ImagesAPI::drop(const std::string& hash) {
    const auto known = by_hash_.find(hash);
    if (known == by_hash_.end()) return;
    bytes_ -= known->second->size_bytes();
    images_.erase(known->second);
    by_hash_.erase(known);
}

void ImagesAPI::answer(const Image& image, const Reader& reader) {
    if (!reader.wants_jpeg || image.type != "image/webp") {
        return reader.respond(image_response(image.type, image.bytes));
    }
    if (image.jpeg != nullptr) return reader.respond(jpeg_response(image.jpeg));
    convert(image, reader.respond);
}

void ImagesAPI::convert(const Image& image, const Responder& respond) {
    if (converting_.size() >= limits::max_image_conversions && !converting_.contains(image.hash)) {
        return respond(too_many_conversions());
    }
    auto& waiting = converting_[image.hash];
    waiting.push_back(respond);
    if (waiting.size() == 1) tasks_.add(make_jpeg(image.hash, image.bytes));
}

Task<> ImagesAPI::make_jpeg(std::string hash, std::shared_ptr<const std::string> webp) {
    const auto conversion = run_on(converter_, scheduler_, [webp] { return jpeg_copy_of(*webp); });
    Response response;
    try {
        const auto jpeg = std::make_shared<const std::string>(co_await conversion);
        if (const auto known = by_hash_.find(hash); known != by_hash_.end()) {
            known->second->jpeg = jpeg;
            bytes_ += jpeg->size();
            drop_least_used();
        }
        response = jpeg_response(jpeg);
    } catch (const ThreadBusy&) {
        response = too_many_conversions();
    }
    const auto waiting = converting_.extract(hash);
    for (const Responder& respond : waiting.mapped()) respond(response);
}

void ImagesAPI::append_to(MetricsPage& page) const {
    page.counter("gavel_image_requests_total", "Requests for pictures.", {}, requests_);
    page.counter("gavel_image_cache_misses_total",
                 "Requests for pictures that the gateway has sent to the auction service.", {},
                 asked_);
    page.gauge("gavel_image_cache_bytes", "Size of the pictures in the gateway's memory.", {},
               static_cast<double>(bytes_));
}

}  // namespace gavel::gateway
