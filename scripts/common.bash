# Functions and settings of the scripts. They source this file after set -euo pipefail.
# shellcheck shell=bash disable=SC2034

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
release_build=$root/build/release  # one set of objects for running and testing
package_build=$root/build/package  # with link-time optimization
clang_version=19                   # Debian 12 and 13 both have it
cmake_version=3.25                 # the minimum in CMakeLists.txt
compiler_megabytes=650             # the most that one compiler takes
proc=/proc cgroup=/sys/fs/cgroup   # a test replaces these

# Debian packages. COMMAND:PACKAGE is installed only if there is no COMMAND on the PATH.
compiler_packages=("clang-$clang_version" "lld-$clang_version")
[[ -z ${CXX-} ]] || compiler_packages=()
build_packages=("${compiler_packages[@]}" ccache:ccache cmake:cmake ninja:ninja-build
    pkg-config:pkg-config libcli11-dev
    libcpp-httplib-dev nlohmann-json3-dev libspdlog-dev libsqlite3-dev libssl-dev libqrencode-dev
    libcctz-dev tzdata libcurl4-openssl-dev libdeflate-dev libpq-dev libutf8proc-dev libzstd-dev zlib1g-dev
    libicu-dev libarchive-dev esbuild cmark-gfm prometheus-cpp-dev libgoogle-perftools-dev
    libwebp-dev libturbojpeg0-dev libical-dev libpng-dev ca-certificates python3:python3)
# Gavel builds without these, so it is no error if apt does not have them.
optional_packages=(libgoogle-perftools-dev)
run_packages=(restic:restic)  # for the off-site copy; Gavel runs without it until one is set up
packaging_packages=(git:git dh:debhelper help2man:help2man)
test_packages=("${build_packages[@]}" "${packaging_packages[@]}" doctest-dev
    restic  # the package under test depends on Debian's
    openssh-sftp-server  # an off-site copy at an sftp: address
    ip:iproute2 mount:mount jq:jq python3-jsonschema python3-aiosmtpd curl:curl
    systemctl:systemd libfaketime openssl:openssl python3-icalendar zbarimg:zbar-tools)
browser_packages=(node:nodejs npm:npm chromium-headless-shell:chromium-headless-shell
    pdftotext:poppler-utils)
# For the campaign "browsers". WebKit has no headless mode, so it needs an X server.
other_browser_packages=(WebKitWebDriver:webkit2gtk-driver firefox-esr:firefox-esr Xvfb:xvfb)
clang_packages=("clang-$clang_version" "libclang-rt-$clang_version-dev")
# Reverse proxies, databases and Prometheus for the tests, and what run_benchmarks compares Gavel
# with. Only CI installs them, because the packages start their servers; without them, these tests
# are skipped.
server_packages=(nginx:nginx libnginx-mod-nchan caddy:caddy haproxy:haproxy prometheus:prometheus
    postgresql pgbouncer patroni:patroni etcd:etcd-server redis-server:redis-server pebble:pebble)
lint_packages=(git:git python3:python3 clang-format:clang-format shellcheck:shellcheck
    flake8:flake8 mypy:mypy node:nodejs npm:npm ca-certificates
    python3-aiosmtpd)  # mypy reads the modules that evaluation/ imports
tidy_packages=("${build_packages[@]}" doctest-dev clang-tidy-22)  # see scripts/linters/tidy

die() {
    echo "$(basename "$0"): $*" >&2
    exit 2
}

# step TEXT: names the next step, after the time since the script began.
step() {
    printf '== %d:%02d %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"
}

# Prints the first comment of the script.
print_help() {
    sed -n '2,/^$/s/^# \{0,1\}//p' "$0"
}

is_installed() {
    [[ $(dpkg-query --show --showformat='${db:Status-Status}' "$1" 2>/dev/null) == installed ]]
}

# missing_packages ENTRY...: prints the missing ones, one a line.
missing_packages() {
    local entry
    for entry in "$@"; do
        [[ $entry == *:* ]] && command -v "${entry%%:*}" >/dev/null && continue
        is_installed "${entry#*:}" || echo "${entry#*:}"
    done
}

has_apt() {
    command -v dpkg-query >/dev/null && command -v apt-get >/dev/null
}

# offered_version PACKAGE: prints the version that apt would install, or nothing if its lists have none.
offered_version() {
    has_apt || return 0
    LC_ALL=C apt-cache policy "^$1\$" | sed -En 's/^ *Candidate: ([0-9]+:)?([0-9.]+).*/\2/p' || true
}

# version_of COMMAND: prints nothing if there is no such command.
version_of() {
    "$1" --version 2>/dev/null | sed -n '1s/.*version \([0-9.]*\).*/\1/p' || true
}

# is_at_least VERSION MINIMUM
is_at_least() {
    printf '%s\n' "$2" "$1" | sort -C -V
}

available_cmake_version() {
    if command -v cmake >/dev/null; then version_of cmake; else offered_version cmake; fi
}

is_clang_available() {
    if has_apt; then
        is_installed "clang-$clang_version" || [[ -n $(offered_version "clang-$clang_version") ]]
    else
        is_at_least "$(version_of "$(clang_compiler)")" "$clang_version"
    fi
}

# require_toolchain ENTRY...: if these are the packages of a build, exits unless its compiler and CMake
# are installed or in apt's lists. A system without apt may try its own compiler.
require_toolchain() {
    [[ " $* " == *" cmake:cmake "* ]] || return 0
    local lacking=() found
    if [[ " $* " == *" clang-$clang_version "* ]] && ! is_clang_available; then
        if ! has_apt && command -v "$(release_compiler)" >/dev/null; then
            echo "$(basename "$0"): this system lacks clang $clang_version, so Gavel is compiled with" \
                "$(release_compiler). If that fails, use Docker: docker compose up" >&2
        else
            lacking+=("clang $clang_version (to try another C++20 compiler, set CXX, as in CXX=g++)")
        fi
    fi
    found=$(available_cmake_version)
    is_at_least "$found" "$cmake_version" ||
        lacking+=("CMake $cmake_version or later${found:+ (found only $found)}")
    [[ ${#lacking[@]} -eq 0 ]] || die "cannot compile Gavel, because this system lacks:
$(printf '  %s\n' "${lacking[@]}")
Use Debian 12 or 13, or run Gavel in Docker (docs/organisers/installing.md#docker):
  docker compose up"
}

# install_packages ENTRY...: installs missing packages with apt-get. If the packages are those of a
# build that cannot succeed on this system, it exits and installs nothing.
install_packages() {
    # Before apt's lists are updated, only an old CMake is certain: they may be empty, or be from before
    # Debian 12 added this clang.
    local cmake_found
    cmake_found=$(available_cmake_version)
    is_at_least "${cmake_found:-$cmake_version}" "$cmake_version" || require_toolchain "$@"
    if ! has_apt; then
        require_toolchain "$@"
        echo "$(basename "$0"): this is not a Debian system; install the equivalents of" \
            "${*//*:/}" >&2
        return
    fi
    local missing needed optional name as_root=()
    mapfile -t missing < <(missing_packages "$@")
    needed=() optional=()
    for name in "${missing[@]}"; do
        if [[ " ${optional_packages[*]} " == *" $name "* ]]; then
            optional+=("$name")
        else
            needed+=("$name")
        fi
    done
    [[ ${#needed[@]} -gt 0 ]] || return 0
    if [[ $(id -u) -ne 0 ]]; then
        as_root=(sudo)
        [[ -t 0 ]] || as_root=(sudo --non-interactive)  # without a terminal, sudo cannot ask for a password
        if ! command -v sudo >/dev/null || ! "${as_root[@]}" true; then
            die "packages are missing; as root, run: apt-get install ${missing[*]}"
        fi
    fi
    echo "installing ${missing[*]}"
    local apt=("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Dpkg::Use-Pty=0)
    "${apt[@]}" update
    # Without a network, the update succeeds but leaves the lists empty. The installation reports that.
    [[ -z $(offered_version cmake) ]] || require_toolchain "$@"
    "${apt[@]}" install --yes --no-install-recommends "${needed[@]}" >/dev/null ||
        die "apt-get could not install ${needed[*]}"
    for name in "${optional[@]}"; do
        "${apt[@]}" install --yes --no-install-recommends "$name" >/dev/null ||
            echo "going on without $name" >&2
    done
}

# install_from_conda COMMAND PACKAGE VERSION: installs a program of the tests that Debian does not have.
# Without micromamba or the COMMAND on the PATH, the tests that need it are skipped.
install_from_conda() {
    local folder=${XDG_CACHE_HOME:-$HOME/.cache}/gavel/$2
    if [[ -x $folder/bin/$1 ]] || command -v "$1" >/dev/null || ! command -v micromamba >/dev/null; then
        return
    fi
    echo "installing $2"
    micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge \
        "$2=$3" >/dev/null || echo "going on without $2" >&2
}

# The S3 server of the tests.
install_seaweedfs() {
    install_from_conda weed seaweedfs 4.18
}

install_other_browsers() {
    install_packages "${other_browser_packages[@]}"
    install_from_conda geckodriver geckodriver 0.37
}

clang_compiler() {
    command -v "clang++-$clang_version" || command -v clang++
}

# CXX, or clang, for which the build is tuned, or the compiler of the system.
release_compiler() {
    echo "${CXX:-$(clang_compiler || echo c++)}"
}

# Prints the memory that the system has available, or the limit of this
# container if that is less. Prints nothing if neither is known.
available_megabytes() {
    local kilobytes bytes file
    {
        kilobytes=$(sed --quiet 's/^MemAvailable: *\([0-9]*\) kB$/\1/p' "$proc/meminfo" 2>/dev/null) || true
        [[ -z $kilobytes ]] || echo $((kilobytes / 1024))
        for file in "$cgroup"/{memory.max,memory/memory.limit_in_bytes}; do
            [[ -r $file ]] || continue
            bytes=$(<"$file")
            [[ ! $bytes =~ ^[0-9]+$ ]] || echo $((bytes / 1024 / 1024))
        done
    } | sort --numeric-sort | sed --quiet 1p
}

# Prints how many compilers to run at a time. That is one for each processor, as far
# as the memory allows.
parallel_jobs() {
    local megabytes jobs
    megabytes=$(available_megabytes) jobs=$(nproc)
    if [[ -n $megabytes ]] && ((megabytes / compiler_megabytes < jobs)); then
        jobs=$((megabytes / compiler_megabytes))
    fi
    echo $((jobs > 0 ? jobs : 1))
}

# is_configured FOLDER NAME VALUE: true if this variable of CMake has this value there.
is_configured() {
    [[ $(sed --quiet "s/^$2:[A-Z]*=//p" "$1/CMakeCache.txt" 2>/dev/null) == "$3" ]]
}

# configure_build FOLDER COMPILER [CMAKE OPTION]...: prints only errors.
configure_build() {
    local build=$1 compiler output options
    compiler=$(command -v "$2") || die "the compiler ${2:-clang++} is not installed"
    shift 2
    options=(-DCMAKE_BUILD_TYPE=Release "-DCMAKE_CXX_COMPILER:FILEPATH=$compiler")
    # When CMake notices another compiler by itself, it forgets the options of this call.
    is_configured "$build" CMAKE_CXX_COMPILER "$compiler" || options+=(--fresh)
    options+=("-DGAVEL_WERROR=$([[ -n ${CI-} ]] && echo ON || echo OFF)")
    output=$(cmake -S "$root" -B "$build" -G Ninja "${options[@]}" "$@" 2>&1) || {
        echo "$output" >&2
        die "cmake could not configure $build"
    }
}

# Prints the names of the campaigns, one a line.
campaigns() {
    sed --quiet 's/^\[campaign \(.*\)\]$/\1/p' "$root/tests/tiers/tiers.txt"
}

require_campaign() {
    grep --quiet --line-regexp --fixed-strings -- "$1" <(campaigns) ||
        die "there is no campaign $1; the campaigns are: $(campaigns | xargs)"
}

# All clones of the tree share the compiler cache, whatever their folders are.
export CCACHE_BASEDIR=$root CCACHE_NOHASHDIR=1
