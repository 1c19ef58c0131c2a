# A trial on one machine: a CometBFT node with its relay, three members that hold its validator key, Prometheus and Grafana.
#   docker compose -f deploy/compose/compose.yml up -d
# Grafana is at http://127.0.0.1:3000, and the alerts are at http://127.0.0.1:9090/alerts. Load the raftkms image first, or set RAFTKMS_IMAGE.
# To see an alert, run `kill raftkms-a` instead of `up -d`. `down -v` stops the containers and deletes their files.
# Never use this setup with a real key. All home directories are in one volume, and no service requires a login.
name: raftkms-trial

x-raftkms: &raftkms
  image: ${RAFTKMS_IMAGE:-raftkms:0.4.0-SNAPSHOT}
  environment: &chain
    CHAIN_ID: trial-1

x-member: &member
  <<: *raftkms
  depends_on:
    homes:
      condition: service_completed_successfully
  volumes:
    - homes:/var/lib/raftkms
  read_only: true
  tmpfs: ["/tmp:size=16m"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges"]
  ulimits:
    core: 0
    nofile: 65536
  mem_limit: 1g
  memswap_limit: 1g
  stop_grace_period: 20s
  # A member that stopped for safety must not be restarted.
  restart: "no"

x-cometbft: &cometbft
  image: cometbft/cometbft:v0.38.26
  environment: *chain
  volumes:
    - node:/cometbft

services:
  # ---- one-time setup: create the node's home, create the members' homes, admit the relay, and add the chain ----
  genesis:
    <<: *cometbft
    # The image creates a home with a new key before it runs any command.
    command: ["version"]

  homes:
    <<: *raftkms
    depends_on:
      genesis:
        condition: service_completed_successfully
    # The key file belongs to the node's user.
    user: root
    entrypoint: ["/bin/sh", "/make-homes"]
    volumes:
      - homes:/var/lib/raftkms
      - node:/node
      - ./make-homes:/make-homes:ro

  enrol:
    <<: *raftkms
    depends_on: [raftkms-a, raftkms-b, raftkms-c]
    entrypoint: ["/bin/sh", "/enrol"]
    volumes:
      - homes:/var/lib/raftkms
      - ./enrol:/enrol:ro

  # ---- the cluster ----
  raftkms-a:
    <<: *member
    command: ["start", "-c", "cluster/a/raftkms.toml"]

  raftkms-b:
    <<: *member
    command: ["start", "-c", "cluster/b/raftkms.toml"]

  raftkms-c:
    <<: *member
    command: ["start", "-c", "cluster/c/raftkms.toml"]

  # ---- the validator node ----
  relay:
    <<: *member
    depends_on:
      enrol:
        condition: service_completed_successfully
    command: ["relay", "-c", "cluster/relay/relay.toml"]
    # The image's health check is for members.
    healthcheck:
      test: ["CMD", "/opt/raftkms/bin/probe", "/readyz"]
      interval: 2s
    # The node's RPC.
    ports: ["127.0.0.1:26657:26657"]
    restart: unless-stopped

  node:
    <<: *cometbft
    depends_on:
      relay:
        condition: service_healthy
    # A relay reaches its node on the loopback address.
    network_mode: service:relay
    command: ["node", "--proxy_app=kvstore", "--priv_validator_laddr=tcp://127.0.0.1:26658"]
    # The node exits if no signer connects within 3 s.
    restart: unless-stopped

  # ---- monitoring ----
  prometheus:
    image: prom/prometheus:v2.53.0
    volumes:
      - ../prometheus:/etc/prometheus:ro
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    image: grafana/grafana:11.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/raftkms.json
    volumes:
      - ../grafana:/dashboards:ro
      - ./grafana/datasource.yml:/etc/grafana/provisioning/datasources/raftkms.yml:ro
      - ./grafana/dashboard.yml:/etc/grafana/provisioning/dashboards/raftkms.yml:ro
    ports: ["127.0.0.1:3000:3000"]

volumes:
  homes:
  node:
