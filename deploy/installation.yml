# An installation on one machine: three nodes, nginx, Redis and MySQL.
#
#   make docker secrets up
#
# deploy/compose.sh runs any other Compose command on this file. Settings are in
# installation.env, which make secrets creates. Secrets are files in the folder that
# HADIR_SECRETS names. Relative paths start at the top of the clone.
#
# Names and addresses are fixed in hosts files. Docker's DNS forgets a stopped container,
# and passes the lookup on to a resolver outside, which can take longer than a failover.
#
# The option z of a mount lets containers read it under SELinux. Other systems ignore it.

x-base: &base
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: &logging
    driver: json-file
    options: {max-size: 10m, max-file: "5"}
  extra_hosts: &hosts
    - "nginx:${HADIR_NET:-172.30.79}.10"
    - "node-1:${HADIR_NET:-172.30.79}.11"
    - "node-2:${HADIR_NET:-172.30.79}.12"
    - "node-3:${HADIR_NET:-172.30.79}.13"
    - "redis:${HADIR_NET:-172.30.79}.20"
    - "mysql:${HADIR_NET:-172.30.79}.21"

x-node: &node
  <<: *base
  image: ${HADIR_IMAGE:-hadir:dev}
  command: ["serve"]
  # Nodes need neither Redis nor MySQL: this is only the order of starting.
  depends_on:
    redis: {condition: service_started}
    mysql: {condition: service_started}
  environment: &node-environment
    HADIR_DATA_DIR: /data
    HADIR_BACKUP_DIR: /backups
    HADIR_MACHINE_ADDR: ":8090"
    HADIR_JOIN: node-1:7946,node-2:7946,node-3:7946
    HADIR_BOOTSTRAP_EXPECT: "3"
    HADIR_CLUSTER_KEY_FILE: /run/secrets/cluster_key
    HADIR_REDIS_URL_FILE: /run/secrets/redis_url
    HADIR_EXPORT_URL_FILE: /run/secrets/export_url
    HADIR_ADMIN_EMAIL: ${HADIR_ADMIN_EMAIL:-admin@hadir.example}
    HADIR_ADMIN_PASSWORD_FILE: /run/secrets/admin_password
    HADIR_TIME_ZONE: ${HADIR_TIME_ZONE:-Asia/Jakarta}
    HADIR_RAFT_MULTIPLIER: ${HADIR_RAFT_MULTIPLIER:-1}
    HADIR_TRUSTED_PROXIES: ${HADIR_NET:-172.30.79}.10
    HADIR_METRICS_ALLOW: ${HADIR_NET:-172.30.79}.30
    HADIR_LOG_FORMAT: json
    GOMEMLIMIT: ${HADIR_NODE_GOMEMLIMIT:-400MiB}
    # For the commands: deploy/compose.sh exec node-1 hadir cluster status
    HADIR_EMAIL: ${HADIR_ADMIN_EMAIL:-admin@hadir.example}
    HADIR_PASSWORD_FILE: /run/secrets/admin_password
  secrets: [cluster_key, redis_url, export_url, admin_password]
  # Healthy means: this node can take a check-in.
  healthcheck:
    test: ["CMD", "/usr/local/bin/hadir", "health", "--ready"]
    interval: 10s
    timeout: 5s
    retries: 3
    start_period: 20s
  stop_grace_period: 10s
  deploy:
    resources:
      limits:
        cpus: "${HADIR_NODE_CPUS:-1.0}"
        memory: ${HADIR_NODE_MEMORY:-512M}

services:
  node-1:
    <<: *node
    # Only one service builds the image, because concurrent builds of one tag can fail.
    build:
      context: .
      args:
        VERSION: ${HADIR_VERSION:-dev}
        COMMIT: ${HADIR_COMMIT:-}
    hostname: node-1
    environment:
      <<: *node-environment
      HADIR_NODE_ID: node-1
    # The backups are in a folder of this machine, so that they outlive the volumes. deploy/backups.sh creates it.
    volumes: ["node-1:/data", &backups "${HADIR_BACKUPS:-./backups}/nodes:/backups:z"]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.11"}

  node-2:
    <<: *node
    hostname: node-2
    environment:
      <<: *node-environment
      HADIR_NODE_ID: node-2
    volumes: ["node-2:/data", *backups]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.12"}

  node-3:
    <<: *node
    hostname: node-3
    environment:
      <<: *node-environment
      HADIR_NODE_ID: node-3
    volumes: ["node-3:/data", *backups]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.13"}

  nginx:
    <<: *base
    image: nginx:stable-alpine
    user: nginx
    command: ["nginx", "-c", "/etc/nginx/hadir/nginx.conf", "-g", "daemon off;"]
    # nginx starts before the nodes are ready, and works while any of them is down.
    depends_on:
      node-1: {condition: service_started}
      node-2: {condition: service_started}
      node-3: {condition: service_started}
    ports:
      - "${HADIR_BIND:-0.0.0.0}:${HADIR_HTTP_PORT:-8080}:8080"
      - "${HADIR_BIND:-0.0.0.0}:${HADIR_HTTPS_PORT:-8443}:8443"
      - "${HADIR_MACHINE_BIND:-127.0.0.1}:${HADIR_MACHINE_PORT:-8090}:8090"
    volumes:
      - ./deploy/nginx:/etc/nginx/hadir:ro,z
    tmpfs: ["/tmp"]
    secrets: [tls_cert, tls_key]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.10"}
      # Docker Desktop publishes the ports of a container only if its first network is not internal.
      front: &first {priority: 1}
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:8080/-/health"]
      interval: 10s
      timeout: 3s
      retries: 3
      start_period: 5s
    stop_signal: SIGQUIT
    stop_grace_period: 15s
    deploy:
      resources:
        limits: {cpus: "1.0", memory: 256M}

  # Second copies of undecided check-ins, and jobs. Never on the way of a decision.
  redis:
    <<: *base
    image: redis:7-alpine
    user: redis
    # The file holds the password, which a command line would show.
    command: ["redis-server", "/run/secrets/redis_conf", "--dir", "/data", "--appendonly", "yes", "--appendfsync", "always",
              "--save", "", "--maxmemory", "192mb", "--maxmemory-policy", "noeviction"]
    volumes: ["redis:/data"]
    secrets: [redis_conf, redis_password]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.20"}
    healthcheck:
      test: ["CMD-SHELL", "REDISCLI_AUTH=$$(cat /run/secrets/redis_password) redis-cli ping | grep -q PONG"]
      interval: 10s
      timeout: 3s
      retries: 3
      start_period: 10s
    stop_grace_period: 15s
    deploy:
      resources:
        limits: {cpus: "1.0", memory: 320M}

  # A copy of the history, for SQL queries. The nodes have the original.
  mysql:
    <<: *base
    image: ${HADIR_MYSQL_IMAGE:-mysql:8.0}
    user: mysql
    command: ["--skip-name-resolve"]
    environment:
      MYSQL_ROOT_PASSWORD_FILE: /run/secrets/mysql_root_password
      MYSQL_DATABASE: hadir
      MYSQL_USER: hadir
      MYSQL_PASSWORD_FILE: /run/secrets/mysql_password
    volumes: ["mysql:/var/lib/mysql"]
    tmpfs: ["/tmp", "/run/mysqld"]
    secrets: [mysql_root_password, mysql_password]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.21"}
    healthcheck:
      # Over TCP: while the first start sets things up, the server is on its socket only.
      test: ["CMD-SHELL", "MYSQL_PWD=$$(cat /run/secrets/mysql_password) mysqladmin ping -h 127.0.0.1 -u hadir --silent"]
      interval: 10s
      timeout: 5s
      retries: 6
      start_period: 30s
    stop_grace_period: 60s
    deploy:
      resources:
        limits: {cpus: "1.0", memory: "${HADIR_MYSQL_MEMORY:-1G}"}

  # ---- to break it: deploy/compose.sh --profile chaos run --rm chaos --duration 3m --seed 1 ----

  chaos:
    <<: *base
    image: ${HADIR_IMAGE:-hadir:dev}
    profiles: [chaos]
    restart: "no"
    entrypoint: ["/usr/local/bin/hadir", "chaos"]
    command: []
    # Access to the engine's socket equals root on this machine, so no other service has it.
    user: "0:0"
    security_opt: ["no-new-privileges:true", "label:disable"] # SELinux would deny that access.
    cap_add: [DAC_OVERRIDE] # the report's folder belongs to somebody else
    depends_on:
      node-1: {condition: service_healthy}
      node-2: {condition: service_healthy}
      node-3: {condition: service_healthy}
      nginx: {condition: service_healthy}
    environment:
      HADIR_COMPOSE: ${COMPOSE_PROJECT_NAME:-hadir}
      HADIR_URL: https://nginx:8443
      HADIR_CA: /run/secrets/tls_ca
      HADIR_NODE_URL: http://{node}:8080
      HADIR_EMAIL: ${HADIR_ADMIN_EMAIL:-admin@hadir.example}
      HADIR_PASSWORD_FILE: /run/secrets/admin_password
      HADIR_OUT: /report
    secrets: [tls_ca, admin_password]
    volumes:
      - ${HADIR_DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock
      - ${HADIR_CHAOS_REPORT:-./chaos-report}:/report
    tmpfs: ["/tmp"]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.40"}
    healthcheck: {disable: true}
    deploy:
      resources:
        limits: {cpus: "1.0", memory: 512M}

  # ---- monitoring: set COMPOSE_PROFILES=observe in installation.env ----

  prometheus:
    <<: *base
    image: prom/prometheus:v3.13.2
    profiles: [observe]
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus", "--storage.tsdb.retention.time=30d"]
    volumes:
      - ./deploy/prometheus:/etc/prometheus:ro,z
      - prometheus:/prometheus
    ports: ["127.0.0.1:${HADIR_PROMETHEUS_PORT:-9090}:9090"]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.30"}
      front: *first
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:9090/-/ready"]
      interval: 10s
      timeout: 3s
      retries: 3
      start_period: 15s
    deploy:
      resources:
        limits: {cpus: "1.0", memory: 512M}

  grafana:
    <<: *base
    image: grafana/grafana:12.4
    profiles: [observe]
    depends_on:
      prometheus: {condition: service_healthy}
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana_password
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_USERS_ALLOW_SIGN_UP: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro,z
      - ./deploy/grafana/dashboards:/etc/hadir/dashboards:ro,z
      - grafana:/var/lib/grafana
    tmpfs: ["/tmp"]
    secrets: [grafana_password]
    ports: ["127.0.0.1:${HADIR_GRAFANA_PORT:-3000}:3000"]
    networks:
      cluster: {ipv4_address: "${HADIR_NET:-172.30.79}.31"}
      front: *first
    extra_hosts:
      - "prometheus:${HADIR_NET:-172.30.79}.30"
    healthcheck:
      test: ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:3000/api/health"]
      interval: 10s
      timeout: 3s
      retries: 6
      start_period: 30s
    deploy:
      resources:
        limits: {cpus: "1.0", memory: 384M}

networks:
  # Requests enter only through nginx. While the network is internal, no connection leaves it.
  cluster:
    internal: ${HADIR_NET_INTERNAL:-true}
    ipam:
      config:
        - subnet: "${HADIR_NET:-172.30.79}.0/24"
  front: {}

volumes:
  node-1: {}
  node-2: {}
  node-3: {}
  redis: {}
  mysql: {}
  prometheus: {}
  grafana: {}

secrets:
  cluster_key:
    file: "${HADIR_SECRETS:?set it in deploy/installation.env, and use deploy/compose.sh}/cluster.key"
  admin_password: {file: "${HADIR_SECRETS:?}/admin.password"}
  redis_conf: {file: "${HADIR_SECRETS:?}/redis.conf"}
  redis_password: {file: "${HADIR_SECRETS:?}/redis.password"}
  redis_url: {file: "${HADIR_SECRETS:?}/redis.url"}
  mysql_root_password: {file: "${HADIR_SECRETS:?}/mysql-root.password"}
  mysql_password: {file: "${HADIR_SECRETS:?}/mysql.password"}
  export_url: {file: "${HADIR_SECRETS:?}/export.url"}
  grafana_password: {file: "${HADIR_SECRETS:?}/grafana.password"}
  tls_ca: {file: "${HADIR_SECRETS:?}/tls/ca.crt"}
  tls_cert: {file: "${HADIR_SECRETS:?}/tls/server.crt"}
  tls_key: {file: "${HADIR_SECRETS:?}/tls/server.key"}
