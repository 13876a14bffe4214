# Functions and settings of the scripts. They source this file after set -euo pipefail.
# shellcheck shell=bash disable=SC2034

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
release_build=$root/build/release  # one set of objects for running and testing
package_build=$root/build/package  # with link-time optimization
gcc_version=16                     # the minimum in scripts/cmake/compiler.cmake
cmake_version=4.4                  # the minimum in CMakeLists.txt
node_version=26                    # the minimum in each package.json
clang_version=22                   # for the address sanitizer, the fuzzers and clang-tidy
compiler_megabytes=1300            # the most that one compiler takes
proc=/proc cgroup=/sys/fs/cgroup   # a test replaces these

# Debian packages. COMMAND:PACKAGE is installed only if there is no COMMAND on the PATH.
build_packages=(ccache:ccache ninja:ninja-build mold:mold ar:binutils pkg-config:pkg-config
    make:make  # link-time optimization runs its jobs with it
    libc6-dev libcli11-dev
    libcpp-httplib-dev nlohmann-json3-dev libspdlog-dev libsqlite3-dev libssl-dev libqrencode-dev
    libcctz-dev tzdata libcurl4-openssl-dev libdeflate-dev libpq-dev libutf8proc-dev libzstd-dev zlib1g-dev
    libicu-dev libarchive-dev esbuild cmark-gfm prometheus-cpp-dev libgoogle-perftools-dev
    libwebp-dev libturbojpeg0-dev libical-dev libpng-dev ca-certificates python3:python3)
# Gavel builds without these, so it is no error if apt does not have them.
optional_packages=(libgoogle-perftools-dev)
run_packages=(restic:restic)  # for the off-site copy; Gavel runs without it until one is set up
packaging_packages=(git:git dh:debhelper help2man:help2man patchelf:patchelf)
test_packages=("${build_packages[@]}" "${packaging_packages[@]}" doctest-dev
    restic  # the package under test depends on Debian's
    openssh-sftp-server  # an off-site copy at an sftp: address
    ip:iproute2 mount:mount jq:jq python3-jsonschema python3-aiosmtpd curl:curl
    systemctl:systemd libfaketime openssl:openssl python3-icalendar zbarimg:zbar-tools)
browser_packages=(chromium-headless-shell:chromium-headless-shell pdftotext:poppler-utils)
# For the campaign "browsers". WebKit has no headless mode, so it needs an X server.
other_browser_packages=(WebKitWebDriver:webkit2gtk-driver firefox-esr:firefox-esr Xvfb:xvfb)
clang_packages=("clang-$clang_version" "libclang-rt-$clang_version-dev")
# Reverse proxies, databases and Prometheus for the tests, and what run_benchmarks compares Gavel
# with. Only CI installs them, because the packages start their servers; without them, these tests
# are skipped.
server_packages=(nginx:nginx libnginx-mod-nchan caddy:caddy haproxy:haproxy prometheus:prometheus
    postgresql pgbouncer patroni:patroni etcd:etcd-server redis-server:redis-server pebble:pebble)
lint_packages=(git:git python3:python3 clang-format:clang-format shellcheck:shellcheck
    flake8:flake8 mypy:mypy ca-certificates
    python3-aiosmtpd)  # mypy reads the modules that evaluation/ imports
tidy_packages=("${build_packages[@]}" doctest-dev "clang-tidy-$clang_version")  # see scripts/linters/tidy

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

# version_of COMMAND: the first version in its --version, or nothing if there is no such command.
version_of() {
    [[ ! $("$1" --version 2>/dev/null) =~ [\ v]([0-9]+(\.[0-9]+)+) ]] || echo "${BASH_REMATCH[1]}"
}

# lack_of NAME COMMAND MINIMUM: prints a line if the command is missing or older.
lack_of() {
    local found
    found=$(version_of "$2")
    printf '%s\n' "$3" "$found" | sort -C -V || echo "  $1 $3 or later${found:+ (found only $found)}"
}

# Debian's packages of these tools are too old, so the scripts check them instead of installing them.
# CMake checks a compiler that CXX names.
require_toolchain() {
    local lacking
    lacking=$(
        # On a Mac, the command g++ is Apple's clang, whose versions are higher than those of GCC.
        [[ $OSTYPE == linux* ]] || echo "  Linux, on which alone Gavel runs"
        [[ -n ${CXX-} ]] || lack_of GCC g++ "$gcc_version"
        lack_of CMake cmake "$cmake_version"
    )
    [[ -z $lacking ]] || die "cannot compile Gavel, because this system lacks:
$lacking
See docs/organisers/installing.md#which-systems-work, or run Gavel in Docker:
  docker compose up"
}

require_node() {
    local lacking
    lacking=$(lack_of Node.js node "$node_version")
    [[ -z $lacking ]] || die "the tests and linters cannot run, because the PATH lacks:
$lacking"
}

# install_packages ENTRY...: installs missing packages with apt-get. If the packages are those of a
# build that cannot succeed on this system, it exits and installs nothing.
install_packages() {
    [[ " $* " != *" ninja:ninja-build "* ]] || require_toolchain
    if ! has_apt; then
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
    echo "clang++-$clang_version"
}

release_compiler() {
    echo "${CXX:-g++}"
}

# install_executable FILE PREFIX: copies it to PREFIX/bin/gavel, and the compiler's runtime libraries,
# which are newer than Debian's, to PREFIX/lib/gavel. It then runs on a system without that compiler.
install_executable() {
    local name file
    install -D "$1" "$2/bin/gavel"
    while read -r name _ file _; do
        install -D --mode 644 "$file" "$2/lib/gavel/$name"
    done < <(ldd "$1" | grep -E 'lib(stdc\+\+|gcc_s)\.so')
    strip "$2/bin/gavel" "$2"/lib/gavel/*
    # shellcheck disable=SC2016
    patchelf --set-rpath '$ORIGIN/../lib/gavel' "$2/bin/gavel"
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
    compiler=$(command -v "$2") || die "the compiler $2 is not installed"
    shift 2
    options=(-DCMAKE_BUILD_TYPE=Release "-DCMAKE_CXX_COMPILER:FILEPATH=$compiler")
    # By itself, clang takes the standard library of Debian's older GCC.
    [[ $compiler != *clang* ]] ||
        options+=("-DCMAKE_CXX_FLAGS=${CXXFLAGS-} --gcc-install-dir=$(realpath "$(g++ -print-file-name=)")")
    # When CMake notices another compiler by itself, it forgets the options of this call.
    is_configured "$build" CMAKE_CXX_COMPILER "$compiler" || options+=(--fresh)
    options+=("-DGAVEL_WERROR=$([[ -n ${CI-} ]] && echo ON || echo OFF)")
    output=$(cmake -S "$root" -B "$build" -G Ninja "${options[@]}" "$@" 2>&1) || {
        echo "$output" >&2
        rm -f "$build/CMakeCache.txt"  # the next attempt reads CXXFLAGS and searches the packages again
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
