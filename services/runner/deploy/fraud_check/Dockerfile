# The example of an added participant, for the profile `fraud-check` of docker-compose.yml.

FROM debian:bookworm-slim AS build
RUN apt-get update \
    && apt-get install --yes --no-install-recommends \
        g++ pkg-config libcpp-httplib-dev libspdlog-dev nlohmann-json3-dev \
        libbrotli-dev libssl-dev zlib1g-dev
COPY fraud_check.cpp .
RUN g++ -std=c++23 -o /fraud_check fraud_check.cpp $(pkg-config --cflags --libs cpp-httplib spdlog)

FROM debian:bookworm-slim
RUN apt-get update \
    && apt-get install --yes --no-install-recommends libcpp-httplib0.11 libspdlog1.10 \
    && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY --from=build /fraud_check /usr/local/bin/
USER nobody
ENV BIND_ADDRESS=0.0.0.0
CMD ["fraud_check"]
