# One image for all services: the build argument SERVICE picks which one runs. It comes last, so
# that the images of all services share every layer and are built once.

FROM debian:bookworm-slim AS build
WORKDIR /gavel
COPY scripts/common.bash scripts/run scripts/
RUN scripts/run --install-only
COPY . .
# Without link-time optimization, the image is built sooner and accepts fewer bids a second.
ARG LTO=on
RUN case "$LTO" in \
        on) scripts/package --build-only && install -D build/package/gavel build/run/gavel ;; \
        off) scripts/run --build-only ;; \
        *) echo "LTO must be on or off, not $LTO" >&2 && false ;; \
    esac && strip build/run/gavel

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
COPY --from=build /gavel/build/run/gavel /usr/local/bin/gavel
USER gavel
WORKDIR /data
VOLUME /data
ENV DATA_DIR=/data SECRETS_DIR=/secrets
ENTRYPOINT ["gavel"]
ARG SERVICE
ENV SERVICE=$SERVICE
