# The configuration of a Prometheus that runs in the network of docker-compose.yml. It needs alerts.yml
# and gavel.token in the same folder; see docs/operators/monitoring.md.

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
      - targets:
          - frontend:8080
          - gateway:8000
          - bidding_service:8002
          - history_service:8003
          - notifier_service:8004
          - accounts_service:8005
          - backup_service:8006
          - two_phase_coordinator_1:9100
          - two_phase_coordinator_2:9100
          - raft_node_1:9001
          - raft_node_2:9001
          - raft_node_3:9001
          - raft_node_4:9001
          - raft_node_5:9001
          # With the profile `single`, in place of the nodes:
          # - auction_service:8001
          # With the profile `internet`:
          # - proxied_frontend:8080
