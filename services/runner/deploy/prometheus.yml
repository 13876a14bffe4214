# Prometheus collects the metrics of all ports. Copy this folder's prometheus.yml and alerts.yml to
# /etc/prometheus, beside gavel.token: docs/monitoring.md explains how to make this file.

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
