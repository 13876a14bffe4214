#include "services/backup/off_site/off_site_error.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <sstream>
#include <vector>

#include "common/base/json.h"
#include "services/backup/off_site/limits.h"

// restic 0.14 exits with status 1 for every error, so only its words tell the causes apart.

namespace gavel::off_site {
namespace {

struct Explanation {
    const char* cause;
    const char* sentence;
    std::vector<std::string_view> signs;          // in lower case
    bool is_lasting = true;                       // a retry will not help
    std::vector<std::string_view> subjects = {};  // if there are any, the line must also have one
};

// The first one that matches any line applies.
const std::vector<Explanation>& explanations() {
    static const std::vector<Explanation> all{
        {"wrong_password",
         "BACKUP_PASSWORD does not open this repository; compare it with the recovery sheet. To "
         "begin a new copy instead, choose an empty bucket",
         {"wrong password"}},
        {"locked",
         "another restic has locked the repository. If that program or its machine has died, Gavel "
         "removes the lock when it is 30 minutes old",
         {"already locked"}},
        {"certificate",
         "the storage's certificate is not trusted; check its address, and this machine's clock",
         {"x509:"}},
        {"storage_full",
         "the storage is full; make room there, or raise its quota",
         {"no space left", "quota exceeded", "quota is exceeded", "quotaexceeded",
          "storage cap exceeded", "insufficient storage", "minimum free"}},
        {"request_cap",
         "the storage's limit of requests or downloads is used up; raise it at the provider, or "
         "raise BACKUP_INTERVAL_SECONDS",
         {"cap exceeded", "cap_exceeded"}},
        {"wrong_keys",
         "the storage refuses access; check both keys, their rights, and the region",
         {"access denied", "access key id", "signature we calculated", "403 forbidden",
          "401 unauthorized", "header is malformed"}},
        {"unreachable",
         "the storage cannot be reached, or does not work; check its address and the network",
         {"dial tcp", "connection re", "connection closed", "connection broken",
          "closed idle connection", "broken pipe", "\": eof", "i/o timeout", "handshake timeout",
          "bad gateway", "service unavailable", "internal error", "internal server error",
          "gateway timeout", "unexpected eof", "reduce your request rate", "too many requests"},
         false},
        {"no_repository",
         "there is no repository at this address; check BACKUP_REPOSITORY",
         {"does not exist", "no such file"},
         true,
         {"repository does not exist", "bucket does not exist",
          "config: ", "config file: ", "<config/>"}},
        // These need proof, because a restore then takes a snapshot with fewer bids. restic 0.14
        // has the same words for a truncated file and a broken download, so those are no proof.
        {"damaged",
         "a file of the repository has the wrong content",
         {"invalid data returned", "wrong data returned", "returned invalid hash",
          "ciphertext verification failed", "nonce is invalid", "restic-file-too-short",
          "file is too short", "range is not satisfiable"},
         false},
        {"damaged",
         "the repository's index lacks some data",
         {"not found in repository", "not found in index", "unknown blob"},
         false},
        {"damaged",
         "a file of the repository is missing",
         {"does not exist", "no such file"},
         false,
         {"load(<data/", "readfull(<data/", "load(<index/", "load(<snapshot/", "load snapshot"}},
    };
    return all;
}

std::vector<std::string> messages_in(std::string_view output) {
    std::vector<std::string> messages;
    std::istringstream lines{std::string(output)};
    for (std::string line; std::getline(lines, line);) {
        // Since 0.17, --json also applies to errors.
        nlohmann::json object = try_parse_json(line);
        if (object.contains("error")) object = nlohmann::json(object["error"]);
        if (object.contains("message") && object["message"].is_string()) line = object["message"];
        std::ranges::replace_if(
            line, [](unsigned char c) { return c < ' '; }, ' ');
        if (!line.empty()) messages.push_back(std::move(line));
    }
    return messages;
}

bool explains(const Explanation& explanation, std::string message) {
    for (char& c : message) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    const auto occurs = [&message](std::string_view words) {
        return message.find(words) != std::string::npos;
    };
    return std::ranges::any_of(explanation.signs, occurs) &&
           (explanation.subjects.empty() || std::ranges::any_of(explanation.subjects, occurs));
}

// "USER:PASSWORD" in a URL; "" if it has none.
std::string login_in(const std::string& url) {
    const auto scheme_end = url.find("://");
    const auto end = url.rfind('@');
    if (end == std::string::npos || scheme_end > end) return "";
    return url.substr(scheme_end + 3, end - scheme_end - 3);
}

std::string without_secrets(std::string text, const OffSiteSettings& settings) {
    constexpr std::string_view placeholder = "***";
    for (const std::string& secret : {login_in(settings.repository), settings.password,
                                      settings.secret_access_key, settings.access_key_id}) {
        if (secret.empty()) continue;
        for (auto at = text.find(secret); at != std::string::npos;
             at = text.find(secret, at + placeholder.size())) {
            text.replace(at, secret.size(), placeholder);
        }
    }
    return text;
}

// As in "Save(<data/1a2b>) returned error, retrying after 1.5s: Access Denied".
constexpr std::string_view retry_words = " returned error, retrying after ";

// Leaves out what differs between two attempts, so that a lasting failure is logged once.
std::string quote_of(const std::string& original, const OffSiteSettings& settings) {
    const std::string message = without_secrets(original, settings);
    const auto reason = message.find(": ", message.find(retry_words));
    return message.substr(reason == std::string::npos ? 0 : reason + 2,
                          limits::max_restic_quote_bytes);
}

}  // namespace

Error error_in(std::string_view output, const OffSiteSettings& settings) {
    const std::vector<std::string> messages = messages_in(output);
    for (const Explanation& explanation : explanations()) {
        for (const std::string& message : messages) {
            if (!explains(explanation, message)) continue;
            return {explanation.cause,
                    explanation.sentence + (" (restic: " + quote_of(message, settings) + ")")};
        }
    }
    std::string all;
    for (const std::string& message : messages) all += ' ' + quote_of(message, settings);
    return {"other", "restic has failed:" + all.substr(0, limits::max_restic_quote_bytes)};
}

std::optional<Error> skipped_snapshot_in(std::string_view output, const OffSiteSettings& settings) {
    std::optional<Error> found;
    for (const std::string& message : messages_in(output)) {
        if (message.find("load snapshot") == std::string::npos) continue;
        found = error_in(message, settings);
        if (found->cause() != "damaged") break;
    }
    return found;
}

bool retries_in_vain(std::string_view output) {
    std::map<std::string, int> failures;  // by request
    for (const std::string& message : messages_in(output)) {
        const auto end = message.find(retry_words);
        if (end == std::string::npos) continue;
        if (++failures[message.substr(0, end)] >= limits::max_restic_failures) return true;
        for (const Explanation& explanation : explanations()) {
            if (explanation.is_lasting && explains(explanation, message)) return true;
        }
    }
    return false;
}

Diagnosis diagnose(const std::function<void()>& operation) {
    try {
        operation();
        return {};
    } catch (const Error& error) {
        return {error.cause(), error.what()};
    } catch (const std::exception& error) {
        return {"other", error.what()};
    }
}

}  // namespace gavel::off_site
