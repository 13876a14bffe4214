# One image for all services: the build argument SERVICE picks which one runs. It comes last, so
# that the images of all services share every layer and are built once.

# Debian's GCC and CMake are too old. Each gets its own folder, so that the compiler does not find
# the libraries that CMake brings.
FROM mambaorg/micromamba:2 AS downloads
USER root
RUN micromamba create --yes --quiet --channel conda-forge --prefix /opt/gcc gxx=16 \
    && micromamba create --yes --quiet --channel conda-forge --prefix /opt/cmake cmake=4.4

FROM debian:bookworm-slim AS tools
COPY --from=downloads /opt/gcc /opt/gcc
COPY --from=downloads /opt/cmake /opt/cmake
RUN ln -s /opt/gcc/bin/g++ /opt/cmake/bin/cmake /opt/cmake/bin/ctest /usr/local/bin/

FROM tools AS build
WORKDIR /gavel
COPY scripts/common.bash scripts/run scripts/
RUN scripts/run --install-only && bash -ec '. scripts/common.bash; install_packages patchelf'
COPY . .
# Without link-time optimization, the image is built sooner and accepts fewer bids a second.
ARG LTO=on
RUN case "$LTO" in \
        on) scripts/package --build-only && install -D build/package/gavel build/run/gavel ;; \
        off) scripts/run --build-only ;; \
        *) echo "LTO must be on or off, not $LTO" >&2 && false ;; \
    esac && bash -ec '. scripts/common.bash; install_executable build/run/gavel /built'

FROM debian:bookworm-slim
# A new volume takes its owner from the folder on which it is first mounted, so all of those exist.
RUN apt-get update \
    && apt-get install --yes --no-install-recommends \
        ca-certificates libarchive13 libcctz2 libicu72 restic tzdata \
        libcpp-httplib0.11 libcurl4 libdeflate0 libpq5 libprometheus-cpp-core1.0 \
        libspdlog1.10 libqrencode4 libsqlite3-0 libssl3 libutf8proc2 libzstd1 zlib1g \
        libical3 libpng16-16 libturbojpeg0 libwebp7 \
    && apt-get clean && rm -rf /var/lib/apt/lists/* \
    && useradd --system --uid 10001 --home-dir /data --shell /usr/sbin/nologin gavel \
    && install --directory --owner gavel --group gavel --mode 700 /data /secrets /backups \
        /volumes/raft_node_1 /volumes/raft_node_2 /volumes/raft_node_3 /volumes/raft_node_4 \
        /volumes/raft_node_5 /volumes/auction_service /volumes/accounts_service \
        /volumes/history_service /volumes/notifier_service /volumes/backup_service
COPY --from=build /built /usr/local
USER gavel
WORKDIR /data
VOLUME /data
ENV DATA_DIR=/data SECRETS_DIR=/secrets
ENTRYPOINT ["gavel"]
ARG SERVICE
ENV SERVICE=$SERVICE
