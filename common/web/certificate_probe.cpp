#include "common/web/certificate_probe.h"

#include <curl/curl.h>

#include <memory>

namespace gavel {

// Many routers do not let a machine reach its own public address, so the request stays on loopback.
bool serves_here_over_tls(const std::string& name, const std::string& path) {
    const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> target(
        curl_slist_append(nullptr, "::127.0.0.1:443"), &curl_slist_free_all);
    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> curl(curl_easy_init(),
                                                                   &curl_easy_cleanup);
    if (curl == nullptr || target == nullptr) return false;
    curl_easy_setopt(curl.get(), CURLOPT_URL, ("https://" + name + path).c_str());
    curl_easy_setopt(curl.get(), CURLOPT_CONNECT_TO, target.get());
    curl_easy_setopt(curl.get(), CURLOPT_PROXY, "");
    curl_easy_setopt(curl.get(), CURLOPT_NOBODY, 1L);
    curl_easy_setopt(curl.get(), CURLOPT_SSL_VERIFYPEER, 0L);
    curl_easy_setopt(curl.get(), CURLOPT_TIMEOUT, 5L);
    long status = 0;
    if (curl_easy_perform(curl.get()) != CURLE_OK) return false;
    curl_easy_getinfo(curl.get(), CURLINFO_RESPONSE_CODE, &status);
    return status == 200;
}

}  // namespace gavel
