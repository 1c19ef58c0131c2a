# Example: Prometheus for one cluster of three members. Copy it to /etc/prometheus/, together with raftkms.rules.yml.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - raftkms.rules.yml

scrape_configs:
  # One job for each cluster: the alerts count its members. Every name begins with raftkms.
  - job_name: raftkms
    static_configs:
      # Members listen on 127.0.0.1 only. Let Prometheus in with `listen` under [http] in raftkms.toml, and nobody else: there is no login.
      - targets: ["raftkms-a:26680", "raftkms-b:26680", "raftkms-c:26680"]

  # Relays, if you have any. The name of their job begins with relay; `http` under [relay] in relay.toml lets Prometheus in.
  # - job_name: relay
  #   static_configs:
  #     - targets: ["validator-node:26679"]

# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["localhost:9093"]
