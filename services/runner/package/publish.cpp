#include "services/runner/package/publish.h"

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>
#include <optional>
#include <ostream>
#include <stdexcept>
#include <thread>
#include <utility>

#include "common/http/network_address.h"
#include "common/programs/programs.h"
#include "common/runtime/file_descriptor.h"
#include "common/storage/files.h"
#include "common/web/certificate_probe.h"
#include "services/runner/package/system_files.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

constexpr const char* caddyfile_path = "/etc/caddy/Caddyfile";
constexpr const char* acme_root_path = "/etc/caddy/gavel-acme-root.pem";
// The package's postinst and postrm scripts use these paths too.
constexpr const char* packaged_drop_in_path = "/usr/share/gavel/caddy-restart.conf";
constexpr const char* drop_in_folder = "/etc/systemd/system/caddy.service.d";
constexpr const char* drop_in_path = "/etc/systemd/system/caddy.service.d/gavel.conf";

// Returns the host name in lower case. Also accepts a URL such as "https://Auctions.example.org/".
std::string published_name(std::string name) {
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (name.starts_with("https://") || name.starts_with("http://"))
        name.erase(0, name.find('/') + 2);
    if (name.ends_with('/')) name.pop_back();
    if (name.ends_with('.')) name.pop_back();
    const bool is_name =
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-") == std::string::npos &&
        name.find('.') != std::string::npos && !address_in(name);
    if (is_name) return name;
    throw std::runtime_error(
        "give the server's name without a port or a path, as in auctions.example.org; write a name "
        "with accents in its xn-- form");
}

// Returns the IP addresses of the name, separated by commas.
std::string addresses_in_dns(const std::string& name) {
    addrinfo wanted{};
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* first = nullptr;
    if (::getaddrinfo(name.c_str(), nullptr, &wanted, &first) != 0) {
        throw std::runtime_error(
            "the name " + name +
            " does not lead to any address. Where you manage your domain, add a record of type A "
            "with this name and the server's public address. A new record can take an hour to "
            "work; then run this command again");
    }
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owned(first, &::freeaddrinfo);
    std::string list;
    for (const addrinfo* one = first; one != nullptr; one = one->ai_next) {
        sockaddr_storage address{};
        std::memcpy(&address, one->ai_addr, one->ai_addrlen);
        list.append(list.empty() ? "" : ", ") += address_text(address);
    }
    return list;
}

bool is_port_taken(std::uint16_t port) {
    const FileDescriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const int yes = 1;
    ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    sockaddr_in any{};
    any.sin_family = AF_INET;
    any.sin_port = htons(port);
    return ::bind(socket.get(), reinterpret_cast<const sockaddr*>(&any), sizeof any) != 0 &&
           errno == EADDRINUSE;
}

bool is_caddy_active() {
    return run_program({"systemctl", "is-active", "--quiet", "caddy"}).has_succeeded;
}

void require_port_for_caddy(std::uint16_t port) {
    if (!is_port_taken(port)) return;
    const std::string number = std::to_string(port);
    // ss prints the program as in users:(("nginx",pid=7,fd=6)).
    const std::string sockets = run_program({"ss", "-Hltnp", "sport = :" + number}).output;
    const auto quote = sockets.find('"');
    const std::string program =
        quote == std::string::npos
            ? ""
            : sockets.substr(quote + 1, sockets.find('"', quote + 1) - quote - 1);
    if ((program == "caddy" || program.empty()) && is_caddy_active()) return;
    throw std::runtime_error(
        "port " + number + " is taken by " + (program.empty() ? "another program" : program) +
        ", and HTTPS needs the ports 80 and 443. Stop that program and run this command again, or "
        "let it pass requests on to Gavel, as \"Reverse proxies\" in docs/operators/deployment.md "
        "describes");
}

// Returns the site block for the Caddyfile. Browsers stop reconnecting to an event stream after an
// HTTP error, so while Gavel restarts, Caddy answers a stream with 200 and a retry interval.
std::string caddy_site(const std::string& name, const PublishOptions& options,
                       const Settings& settings) {
    std::string site = name + " {\n";
    if (!options.acme_url.empty()) {
        if (options.acme_url.find_first_of(" \t\r\n{}\"") != std::string::npos ||
            !options.acme_url.starts_with("https://")) {
            throw std::runtime_error("--acme-url must be like https://acme.example.org/directory");
        }
        site += "\ttls {\n\t\tca " + options.acme_url + '\n';
        if (!options.acme_root.empty()) site.append("\t\tca_root ").append(acme_root_path) += '\n';
        site += "\t}\n";
    }
    return site + "\treverse_proxy 127.0.0.1:" + std::to_string(settings.frontend_port) + R"( {
		# By default Caddy keeps only 32 idle connections, and opens new ones all the time in a rush.
		transport http {
			keepalive 30s
			keepalive_idle_conns_per_host 512
			compression off
		}
	}
	handle_errors {
		@stream path /api/updates/stream
		header @stream Content-Type text/event-stream
		respond @stream "retry: 3000

" 200
	}
}
)";
}

// These lines are appended to the settings file, so they override earlier lines that set the same
// names.
std::string published_settings(const std::string& name, const Environment& environment) {
    std::string proxies = environment.text("TRUSTED_PROXIES", "");
    if (!AddressSet::parse(proxies).contains("127.0.0.1")) {
        proxies += proxies.empty() ? "127.0.0.1" : ",127.0.0.1";
    }
    return "PUBLIC_URL=https://" + name + "\nACCESS=accounts\nTRUSTED_PROXIES=" + proxies +
           "\nFRONTEND_BIND_ADDRESS=127.0.0.1\n";
}

// A file of settings, and the service that reads it.
class ServiceFile {
  public:
    // `apply` is the systemctl command that makes the service read the file.
    ServiceFile(std::string path, const char* service, const char* apply)
        : path_(std::move(path)),
          service_(service),
          apply_(apply),
          before_(read_file(path_).value_or("")),
          present_(before_) {}

    // Returns true if the file has changed.
    bool write_own_lines(const std::string& lines) {
        try {
            return write(with_own_lines(before_, lines));
        } catch (const std::runtime_error& error) {
            throw std::runtime_error("cannot change " + path_ + ": " + error.what());
        }
    }
    void apply() const { require_program({"systemctl", apply_, service_}); }
    void revert() {
        if (write(before_)) run_program({"systemctl", apply_, service_});
    }

  private:
    bool write(const std::string& text) {
        if (text == present_) return false;
        replace_system_file(path_, text);
        present_ = text;
        return true;
    }

    const std::string path_;
    const char* const service_;
    const char* const apply_;
    const std::string before_;
    std::string present_;
};

// Removes the file if there is no certificate.
void set_acme_root(const std::optional<std::string>& certificate) {
    if (certificate == read_file(acme_root_path)) return;
    if (certificate) {
        replace_system_file(acme_root_path, *certificate);
    } else {
        remove_file(acme_root_path);
    }
}

// Adds or removes the systemd drop-in that restarts Caddy. It also applies to a running Caddy.
void set_caddy_restarts(bool restarts) {
    if (restarts) {
        require_program({"install", "-D", "--mode=644", packaged_drop_in_path, drop_in_path});
    } else {
        remove_file(drop_in_path);
        ::rmdir(drop_in_folder);  // fails if it contains the administrator's drop-ins
    }
    require_program({"systemctl", "daemon-reload"});
}

void wait_for_certificate(const std::string& name, const std::string& addresses, int seconds) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
    while (!serves_here_over_tls(name, "/readyz")) {
        if (std::chrono::steady_clock::now() >= deadline) {
            throw std::runtime_error(
                "Caddy did not obtain a certificate for " + name + " within " +
                std::to_string(seconds) + " seconds. The name leads to " + addresses +
                ": check that this is the server's public address, and that no firewall blocks the "
                "ports 80 and 443. `journalctl --unit caddy` has the authority's reason");
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
}

}  // namespace

std::string publish(const PublishOptions& options, std::ostream& progress) {
    const std::string name = published_name(options.name);
    require_root_and_package("publish " + name);
    const Environment environment;
    const std::string site = caddy_site(name, options, Settings::read(environment));
    const std::string addresses = addresses_in_dns(name);
    require_port_for_caddy(80);
    require_port_for_caddy(443);
    if (!run_program({"caddy", "version"}).has_succeeded) {
        progress << "Installing Caddy, which provides HTTPS" << '\n' << std::flush;
        run_program({"apt-get", "update"});  // may fail because of an unrelated package source
        require_program(
            {"env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "install", "--yes", "caddy"});
    }
    const auto root_before = read_file(acme_root_path);
    const auto root = options.acme_root.empty() ? root_before : read_file(options.acme_root);
    if (!root && !options.acme_root.empty()) {
        throw std::runtime_error("the file " + options.acme_root + " does not exist");
    }

    ServiceFile gavel(Environment::settings_file(), "gavel", "restart");
    ServiceFile caddy(caddyfile_path, "caddy", "reload-or-restart");
    const bool had_drop_in = read_file(drop_in_path).has_value();
    try {
        set_acme_root(root);
        caddy.write_own_lines(site);
        require_program({"caddy", "adapt", "--config", caddyfile_path});
        // Make Gavel require accounts before Caddy exposes it to the Internet.
        if (gavel.write_own_lines(published_settings(name, environment))) gavel.apply();
        require_program({"systemctl", "start", "gavel"});
        caddy.apply();
        set_caddy_restarts(true);
        require_program({"systemctl", "enable", "caddy"});
        progress << "Waiting for the certificate of " << name << '\n' << std::flush;
        wait_for_certificate(name, addresses, options.wait_seconds);
    } catch (const std::runtime_error& error) {
        set_acme_root(root_before);
        caddy.revert();
        gavel.revert();
        if (!had_drop_in) set_caddy_restarts(false);
        throw std::runtime_error(std::string(error.what()) + "\nThe settings are as they were.");
    }
    return "https://" + name;
}

void unpublish(std::ostream& progress) {
    require_root_and_package("publish --undo");
    ServiceFile gavel(Environment::settings_file(), "gavel", "try-restart");
    ServiceFile caddy(caddyfile_path, "caddy", "try-reload-or-restart");
    const bool had_site = caddy.write_own_lines("");
    if (had_site) caddy.apply();
    const bool had_settings = gavel.write_own_lines("");
    if (had_settings) gavel.apply();
    if (had_site) remove_file(acme_root_path);
    set_caddy_restarts(false);
    progress << (had_site || had_settings
                     ? "Gavel is no longer on the Internet, and has its earlier settings.\n"
                     : "Gavel was not published; nothing was changed.\n");
}

}  // namespace gavel
