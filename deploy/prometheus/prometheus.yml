# Example: Prometheus for one cluster of three members. Copy it to /etc/prometheus/, together with raftkms.rules.yml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - raftkms.rules.yml

scrape_configs:
  # Use one job per cluster, because the alerts group members by job. The job name must begin with raftkms.
  - job_name: raftkms
    static_configs:
      # By default, members listen only on 127.0.0.1. Choose an address that Prometheus can reach, with
      # `cluster init --http-listen` or with `listen` under [http] in raftkms.toml. There is no authentication, so
      # block other clients with a firewall. Every change of members prints the targets to change here.
      - targets: ["raftkms-a:26680", "raftkms-b:26680", "raftkms-c:26680"]

  # Relays, if you have any. Name the job relay, or begin its name with relay-.
  # Set `http` under [relay] in relay.toml to an address that Prometheus can reach.
  # - job_name: relay
  #   static_configs:
  #     - targets: ["validator-node:26679"]

# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["localhost:9093"]
