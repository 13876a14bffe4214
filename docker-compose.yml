# Gavel with its auctions on five Raft nodes: `docker-compose up --build -d` (or `docker compose`).
# The dashboard is at http://localhost:8080/, the API at http://localhost:8000/, both on this machine
# only; PUBLISH_ADDRESS=0.0.0.0 lets other machines in. Docker can replace the address of a client by a
# private one, so do not rely on Gavel to refuse public addresses then: set ACCESS=accounts.
#
# On the Internet, with HTTPS and accounts. The name must lead to the ports 80 and 443 of this machine:
#
#   PUBLIC_URL=https://auctions.example.org docker compose --profile internet up --build -d
#
# `docker compose exec accounts_service gavel link --setup` prints a link that signs an operator in.
#
# Bids continue while any two of the nodes are down. Auctions are created and closed by two-phase
# commit. Its records are in the nodes' log, so either coordinator is enough. With an example of an
# added participant (docs/api/participants.md), which votes against lots of ivory:
#
#   export ADDED_PARTICIPANTS=fraud_check=http://fraud_check:9200
#   docker compose --profile fraud-check up --build -d
#
# The data and its scheduled backups are kept in volumes, and `down --volumes` deletes both. All volumes,
# including those of the five nodes, share one disk. So set BACKUP_VOLUME to a folder on another drive,
# which must belong to the user 10001. Against the loss of the machine, set up the off-site copy on the page
# Setup. docs/operators/backup.md explains both, and docs/operators/restore.md these commands:
#
#   docker compose run --rm restore --off-site                 restores the off-site copy
#   docker compose run --rm restore                            restores the last scheduled backup
#   docker compose run --rm -T restore - < backup.tar          restores a downloaded backup
#   docker compose exec accounts_service gavel confirm-restore   lets the restored house go on
#   docker compose run --rm raft_node_3 rejoin                 lets a node return that has lost its volume
#
# With one auction service in place of the nodes, which has auctions of its own. If the nodes have
# left a backup, set NEW_HOUSE=1 for its first start:
#
#   export AUCTION_SERVICE_URL=http://auction_service:8001
#   docker compose --profile single up --build auction_service frontend restore
#
# Nothing here depends on the nodes, or they would be started then, too: whoever calls them asks
# until they are there.

x-service: &service
  restart: unless-stopped
  volumes: ["secrets:/secrets"]  # the secret by which the services know each other
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: {driver: local}  # Docker's default never deletes old lines

x-stateless: &stateless
  <<: *service
  tmpfs: [/data]  # or each start would leave an empty volume behind

x-common: &common
  CLUSTER_TOKEN: ${CLUSTER_TOKEN:-}
  OTHER_CLUSTER_TOKEN: ${OTHER_CLUSTER_TOKEN:-}
  CLUSTER_TLS: ${CLUSTER_TLS:-}  # require: the services refuse calls without TLS
  ADMIN_TOKEN: ${ADMIN_TOKEN:-}
  ACCESS: ${ACCESS:-}  # the same for all services, like PUBLIC_URL
  PUBLIC_URL: ${PUBLIC_URL:-}
  BIDDER_TOKEN_KEY: ${BIDDER_TOKEN_KEY:-}
  LOG_LEVEL: ${LOG_LEVEL:-info}
  LOG_FORMAT: ${LOG_FORMAT:-text}

x-auctions: &auctions
  <<: *common
  AUCTION_SERVICE_URL: ${AUCTION_SERVICE_URL:-http://raft_node_1:9001,http://raft_node_2:9001,http://raft_node_3:9001,http://raft_node_4:9001,http://raft_node_5:9001}

x-clients: &clients
  RATE_LIMIT_PER_SECOND: ${RATE_LIMIT_PER_SECOND:-}
  RATE_LIMIT_BURST: ${RATE_LIMIT_BURST:-}
  TRUSTED_PROXIES: ${TRUSTED_PROXIES:-}
  CORS_ORIGINS: ${CORS_ORIGINS:-}

x-log: &log
  <<: *common
  STRIPE_SECRET_KEY: ${STRIPE_SECRET_KEY:-}
  STRIPE_WEBHOOK_SECRET: ${STRIPE_WEBHOOK_SECRET:-}
  STRIPE_TEST_SALES: ${STRIPE_TEST_SALES:-}

x-raft: &raft
  <<: *log
  RAFT_FAST_FAILOVER: ${RAFT_FAST_FAILOVER:-}
  RAFT_PEERS: 1=http://raft_node_1:9001,2=http://raft_node_2:9001,3=http://raft_node_3:9001,4=http://raft_node_4:9001,5=http://raft_node_5:9001

x-backups: &backups
  BACKUP_DIR: /backups
  BACKUP_REPOSITORY: ${BACKUP_REPOSITORY:-}
  BACKUP_PASSWORD: ${BACKUP_PASSWORD:-}
  BACKUP_ACCESS_KEY_ID: ${BACKUP_ACCESS_KEY_ID:-}
  BACKUP_SECRET_ACCESS_KEY: ${BACKUP_SECRET_ACCESS_KEY:-}
  BACKUP_REGION: ${BACKUP_REGION:-}

x-health: &health
  interval: 15s  # each check starts a process
  timeout: 3s
  retries: 3
  start_period: 30s

x-raft-node: &raft_node
  <<: *service
  build: {context: ., args: {SERVICE: raft_node}}
  stop_grace_period: 20s  # a leader hands over first
  healthcheck:
    <<: *health
    test: [CMD, gavel, probe, "http://127.0.0.1:9001/readyz"]

x-participants: &participants
  <<: *common
  PARTICIPANTS: auction_service=${AUCTION_SERVICE_URL:-http://raft_node_1:9001|http://raft_node_2:9001|http://raft_node_3:9001|http://raft_node_4:9001|http://raft_node_5:9001},bidding_service=http://bidding_service:8002,history_service=http://history_service:8003,notifier_service=http://notifier_service:8004,${ADDED_PARTICIPANTS:-}
  PARTICIPANT_TOKENS: ${PARTICIPANT_TOKENS:-}

x-coordinator: &coordinator
  <<: *stateless
  build: {context: ., args: {SERVICE: two_phase_coordinator}}
  healthcheck:
    <<: *health
    test: [CMD, gavel, probe, "http://127.0.0.1:9100/readyz"]

services:
  frontend:
    <<: *stateless
    build: {context: ., args: {SERVICE: frontend}}
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${FRONTEND_PORT:-8080}:8080"]
    environment:
      <<: [*auctions, *clients]
      GATEWAY_URL: http://gateway:8000
    depends_on: [gateway]
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8080/readyz"]

  fraud_check:
    <<: *service
    profiles: [fraud-check]
    build: services/runner/deploy/fraud_check
    init: true  # passes SIGTERM on
    volumes: []  # it does not get the services' secret

  caddy:
    <<: *service
    profiles: [internet]
    build: services/runner/deploy/internet
    ports: ["${HTTP_PORT:-80}:8080", "${HTTPS_PORT:-443}:8443"]
    environment:
      PUBLIC_URL: ${PUBLIC_URL:-}
      CADDY_OPTIONS: ${CADDY_OPTIONS:-}
    volumes: ["caddy_data:/data"]  # certificates; it does not get the services' secret
    depends_on: [proxied_frontend]

  # It publishes no port, so only containers reach it, and it can trust Caddy at any address.
  proxied_frontend:
    <<: *stateless
    profiles: [internet]
    build: {context: ., args: {SERVICE: frontend}}
    environment:
      <<: [*auctions, *clients]
      GATEWAY_URL: http://gateway:8000
      TRUSTED_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,fc00::/7
    depends_on: [gateway]
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8080/readyz"]

  gateway:
    <<: *stateless
    build: {context: ., args: {SERVICE: gateway}}
    ports: ["${PUBLISH_ADDRESS:-127.0.0.1}:${GATEWAY_PORT:-8000}:8000"]
    environment:
      <<: [*auctions, *clients]
      COORDINATOR_URL: ${COORDINATOR_URL:-http://two_phase_coordinator_1:9100,http://two_phase_coordinator_2:9100}
      FRONTEND_PORT: ${FRONTEND_PORT:-8080}  # in sign-in links
      BIDDING_SERVICE_URL: http://bidding_service:8002
      HISTORY_SERVICE_URL: http://history_service:8003
      NOTIFIER_SERVICE_URL: http://notifier_service:8004
      ACCOUNTS_SERVICE_URL: http://accounts_service:8005
      BACKUP_SERVICE_URL: http://backup_service:8006
      PUBLISH_ADDRESS: ${PUBLISH_ADDRESS:-127.0.0.1}  # with 127.0.0.1, all browsers are on this machine
    depends_on:
      [bidding_service, history_service, notifier_service, accounts_service, backup_service,
       two_phase_coordinator_1]
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8000/readyz"]

  auction_service:
    <<: *service
    profiles: [single]
    build: {context: ., args: {SERVICE: auction_service}}
    environment:
      <<: *log
      BACKUP_DIR: /backups  # it does not start if the backup is ahead of its log
      NEW_HOUSE: ${NEW_HOUSE:-}
    volumes: ["auction_data:/data", "secrets:/secrets", "${BACKUP_VOLUME:-backups}:/backups:ro"]
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8001/readyz"]

  bidding_service:
    <<: *stateless
    build: {context: ., args: {SERVICE: bidding_service}}
    environment: *auctions
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8002/readyz"]

  history_service:
    <<: *service
    build: {context: ., args: {SERVICE: history_service}}
    environment: *auctions
    volumes: ["history_data:/data", "secrets:/secrets"]
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8003/readyz"]

  notifier_service:
    <<: *service
    build: {context: ., args: {SERVICE: notifier_service}}
    environment:
      <<: *auctions
      WEBHOOK_ALLOW_PRIVATE: ${WEBHOOK_ALLOW_PRIVATE:-0}
    volumes: ["notifier_data:/data", "secrets:/secrets"]
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8004/readyz"]

  accounts_service:
    <<: *service
    build: {context: ., args: {SERVICE: accounts_service}}
    environment:
      <<: *auctions
      GATEWAY_URL: http://gateway:8000  # for `gavel link`
      FRONTEND_PORT: ${FRONTEND_PORT:-8080}  # in its links
      MAIL_URL: ${MAIL_URL:-}
      MAIL_OAUTH_URL: ${MAIL_OAUTH_URL:-}
      MAIL_OAUTH_CLIENT_ID: ${MAIL_OAUTH_CLIENT_ID:-}
      MAIL_OAUTH_CLIENT_SECRET: ${MAIL_OAUTH_CLIENT_SECRET:-}
      MAIL_OAUTH_REFRESH_TOKEN: ${MAIL_OAUTH_REFRESH_TOKEN:-}
      MAIL_OAUTH_SCOPE: ${MAIL_OAUTH_SCOPE:-}
      PUSH_CONTACT: ${PUSH_CONTACT:-}
      OIDC_ISSUER: ${OIDC_ISSUER:-}
      OIDC_CLIENT_ID: ${OIDC_CLIENT_ID:-}
      OIDC_CLIENT_SECRET: ${OIDC_CLIENT_SECRET:-}
    volumes: ["accounts_data:/data", "secrets:/secrets"]
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8005/readyz"]

  backup_service:
    <<: *service
    build: {context: ., args: {SERVICE: backup_service}}
    environment:
      <<: [*auctions, *backups]
      BACKUP_INTERVAL_SECONDS: ${BACKUP_INTERVAL_SECONDS:-}
    volumes: ["backup_data:/data", "secrets:/secrets", "${BACKUP_VOLUME:-backups}:/backups"]
    healthcheck:
      <<: *health
      test: [CMD, gavel, probe, "http://127.0.0.1:8006/readyz"]

  # A command for `docker compose run`, which `up` does not start. With a profile instead of zero
  # replicas, `up --build` would leave its image at an older release than the backups.
  restore:
    <<: *stateless
    build: {context: ., args: {SERVICE: raft_node}}
    deploy: {replicas: 0}
    restart: "no"
    init: true  # so that Ctrl-C ends it
    entrypoint: [gavel, restore-volumes, /volumes]
    environment: {<<: [*raft, *auctions, *backups], RAFT_NODE_ID: "1"}
    volumes:
      - ${BACKUP_VOLUME:-backups}:/backups
      - raft_data_1:/volumes/raft_node_1
      - raft_data_2:/volumes/raft_node_2
      - raft_data_3:/volumes/raft_node_3
      - raft_data_4:/volumes/raft_node_4
      - raft_data_5:/volumes/raft_node_5
      - auction_data:/volumes/auction_service
      - accounts_data:/volumes/accounts_service
      - history_data:/volumes/history_service
      - notifier_data:/volumes/notifier_service
      - backup_data:/volumes/backup_service

  two_phase_coordinator_1:
    <<: *coordinator
    environment: {<<: *participants, COORDINATOR_NAME: coordinator_1}

  two_phase_coordinator_2:
    <<: *coordinator
    environment: {<<: *participants, COORDINATOR_NAME: coordinator_2}

  raft_node_1:
    <<: *raft_node
    environment: {<<: *raft, RAFT_NODE_ID: "1"}
    volumes: ["raft_data_1:/data", "secrets:/secrets"]

  raft_node_2:
    <<: *raft_node
    environment: {<<: *raft, RAFT_NODE_ID: "2"}
    volumes: ["raft_data_2:/data", "secrets:/secrets"]

  raft_node_3:
    <<: *raft_node
    environment: {<<: *raft, RAFT_NODE_ID: "3"}
    volumes: ["raft_data_3:/data", "secrets:/secrets"]

  raft_node_4:
    <<: *raft_node
    environment: {<<: *raft, RAFT_NODE_ID: "4"}
    volumes: ["raft_data_4:/data", "secrets:/secrets"]

  raft_node_5:
    <<: *raft_node
    environment: {<<: *raft, RAFT_NODE_ID: "5"}
    volumes: ["raft_data_5:/data", "secrets:/secrets"]

volumes:
  secrets:
  caddy_data:
  auction_data:
  history_data:
  notifier_data:
  accounts_data:
  backup_data:
  backups:
  raft_data_1:
  raft_data_2:
  raft_data_3:
  raft_data_4:
  raft_data_5:
