# Prometheus collects the metrics of all ports. Copy this folder's prometheus.yml and alerts.yml to
# /etc/prometheus, beside gavel.token: docs/operators/monitoring.md explains how to make this file.
# For docker-compose.yml, use prometheus-compose.yml instead.

global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: gavel  # the alerts use this name
    authorization:
      credentials_file: gavel.token
    static_configs:
      - targets:  # the same ports of each machine
          - localhost:8000  # gateway
          - localhost:8001  # auction service
          - localhost:8002  # bidding service
          - localhost:8003  # history service
          - localhost:8004  # notifier service
          - localhost:8005  # accounts service
          - localhost:8080  # dashboard
      # A cluster of machines, with Raft or on PostgreSQL: add an entry for each further machine.
      # - targets: [second:8000, second:8001, second:8002, second:8003, second:8004, second:8005, second:8080]
      # Separate nodes replace the port 8001. List each node, and each coordinator.
      # - targets: [node1:9001, node2:9001, node3:9001, coordinator1:9100, coordinator2:9100]
