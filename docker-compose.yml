# The demo: three nodes with a sample school, nginx, Redis and MySQL.
#
#   docker compose up
#
# docs/operate/demo.md describes it. A real school runs deploy/installation.yml instead.
#
# All passwords here are public. The demo shares no image tag, volume or network with an
# installation, and its ports are bound to 127.0.0.1. HADIR_DEMO_AUDIENCE opens one of them to
# the network, where it serves only the check-in page.
#
# An installation of 0.8.0 may have left its override file in this folder, and Compose merges it
# into the demo. The demo therefore uses other data paths and another port inside its containers.

name: hadir-demo

x-base: &base
  # The .env of an installation of 0.8.0 sets HADIR_SECRETS, and gives the demo the school's project
  # name. Compose then rejects this platform, before it replaces a container. The file itself must
  # stay valid: if Compose cannot load it, down -v deletes every volume of the project.
  platform: "${HADIR_SECRETS:+STOP. The file .env belongs to an installation. Run make up for the upgrade step}"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: "2"}
  # The addresses are fixed, because nginx resolves a name only once.
  extra_hosts:
    - "nginx:${HADIR_DEMO_NET:-172.30.80}.10"
    - "node-1:${HADIR_DEMO_NET:-172.30.80}.11"
    - "node-2:${HADIR_DEMO_NET:-172.30.80}.12"
    - "node-3:${HADIR_DEMO_NET:-172.30.80}.13"
    - "redis:${HADIR_DEMO_NET:-172.30.80}.20"
    - "mysql:${HADIR_DEMO_NET:-172.30.80}.21"
    - "demo:${HADIR_DEMO_NET:-172.30.80}.30"
    - "buttons:${HADIR_DEMO_NET:-172.30.80}.31"

x-healthcheck: &healthcheck
  interval: 10s
  timeout: 5s
  retries: 3
  start_period: 5m

x-environment: &environment
  HADIR_DEMO_CONTROL_TOKEN: hadir-demo-control
  # Docker passes the proxy of its host to containers, but these talk only to each other.
  NO_PROXY: "*"

x-hadir: &hadir
  <<: *base
  image: ${HADIR_DEMO_IMAGE:-hadir-demo:dev}
  pull_policy: never
  # The image declares /data as a volume. An installation has its data there, so the demo covers it.
  tmpfs: ["/data", "/tmp"]
  environment: *environment

x-node: &node
  <<: *hadir
  command:
    - serve
    - --demo
    - --demo-people-file=/school/people.json
    - --cluster-key-file=/school/cluster.key
    - --data-dir=/demo
    - --join=node-1:7946,node-2:7946,node-3:7946
    - --bootstrap-expect=3
    - --redis-url=redis://:hadir-demo-redis@redis:6379/0
    - --export-url=mysql://hadir:hadir-demo-mysql@mysql:3306/hadir
    - --trusted-proxies=${HADIR_DEMO_NET:-172.30.80}.10
    - --log-level=${HADIR_DEMO_LOG_LEVEL:-warn}
  environment: &node-environment
    <<: *environment
    HADIR_DEMO_CONTROL_URL: http://demo:8081
  restart: on-failure
  depends_on:
    demo: {condition: service_healthy}
  healthcheck:
    <<: *healthcheck
    test: ["CMD", "/usr/local/bin/hadir", "health", "--ready"]

# The images of Redis and MySQL fix their data paths. Each service mounts its volume a second
# time, at /demo, and refuses to start if the data path leads elsewhere.
x-check-volume: &check-volume |
  [ "$$DATA_PATH" -ef /demo ] && exec "$$@"
  echo "$$DATA_PATH is not the volume of the demo: move the override file of the installation to deploy/" >&2
  exit 1

# MySQL's image takes a half-finished setup for a database. A file therefore marks the setup
# until its last step, and the next start begins again if that file remains.
x-repeat-setup: &repeat-setup |
  mark=$$DATA_PATH/.setup-unfinished
  [ ! -e "$$mark" ] || rm -rf "$${DATA_PATH:?}"/*
  [ -d "$$DATA_PATH/mysql" ] || touch "$$mark"
  echo "rm '$$mark'" >/docker-entrypoint-initdb.d/finish.sh
  exec "$$@"

# Access to the engine's socket equals root on its host, so these services need a profile.
x-engine: &engine
  <<: *hadir
  user: "0:0"
  security_opt: ["no-new-privileges:true", "label:disable"] # SELinux would deny that access.
  environment:
    <<: *environment
    HADIR_COMPOSE: ${COMPOSE_PROJECT_NAME:-hadir-demo}

services:
  # Provides the sample school and the files of nginx, sends the check-ins of a morning, and prints the URL.
  demo:
    <<: *hadir
    build: {context: .}
    command:
      - compose-demo
      - school
      - --dir=/demo
      - --url=http://127.0.0.1:${HADIR_DEMO_PORT:-8080}
      - --history=${HADIR_DEMO_HISTORY:-30}
      - --audience=${HADIR_DEMO_AUDIENCE:-}
    # Compose cannot omit a port. Without an audience, it takes any free port, and nothing listens behind it.
    ports: ["${HADIR_DEMO_AUDIENCE:-127.0.0.1:}:8082"]
    volumes: ["demo-school:/demo"]
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.30"}
      demo-port: {priority: 1}

  node-1:
    <<: *node
    hostname: node-1
    environment:
      <<: *node-environment
      HADIR_DEMO_FAULTS: /school/node-1.faults.json
    volumes: ["demo-node-1:/demo", "demo-school:/school:ro"]
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.11"}

  node-2:
    <<: *node
    hostname: node-2
    environment:
      <<: *node-environment
      HADIR_DEMO_FAULTS: /school/node-2.faults.json
    volumes: ["demo-node-2:/demo", "demo-school:/school:ro"]
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.12"}

  node-3:
    <<: *node
    hostname: node-3
    environment:
      <<: *node-environment
      HADIR_DEMO_FAULTS: /school/node-3.faults.json
    volumes: ["demo-node-3:/demo", "demo-school:/school:ro"]
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.13"}

  # It has no restart policy: after a reboot it must not take the port of an installation.
  nginx:
    <<: *base
    image: nginx:stable-alpine
    user: nginx
    command:
      - sh
      - -ec
      - |
        [ -d /school/nginx/demo ] || { echo "the image of the demo is outdated: run docker compose up --build" >&2; exit 1; }
        cp /school/nginx/*/*.conf /tmp
        sed -i -f /school/nginx/demo/nginx.sed /tmp/*.conf
        exec nginx -c /tmp/nginx.conf -g 'daemon off;'
    # The service demo writes the configuration, so nginx needs no permission to read the clone.
    depends_on:
      demo: {condition: service_healthy}
    ports: ["127.0.0.1:${HADIR_DEMO_PORT:-8080}:8088"]
    volumes: ["demo-school:/school:ro"]
    tmpfs: ["/tmp"]
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.10"}
      # Docker Desktop publishes the ports of a container only if its first network is not internal.
      demo-port: {priority: 1}
    healthcheck:
      <<: *healthcheck
      test: ["CMD", "wget", "-q", "-Y", "off", "-O", "/dev/null", "http://127.0.0.1:8080/-/health"]
    stop_signal: SIGTERM

  redis:
    <<: *base
    image: redis:7-alpine
    user: redis
    attach: false
    entrypoint: [sh, -c, *check-volume, sh, docker-entrypoint.sh]
    command: ["redis-server", "--requirepass", "hadir-demo-redis", "--loglevel", "warning", "--dir", "/data",
              "--appendonly", "yes", "--appendfsync", "always", "--save", "", "--maxmemory-policy", "noeviction"]
    environment:
      DATA_PATH: /data
      REDISCLI_AUTH: hadir-demo-redis
    volumes: ["demo-redis:/data", "demo-redis:/demo:ro"]
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.20"}
    healthcheck:
      <<: *healthcheck
      test: ["CMD-SHELL", "redis-cli ping | grep -q PONG"]

  mysql:
    <<: *base
    image: ${HADIR_DEMO_MYSQL_IMAGE:-mysql:8.0}
    user: mysql
    # The first start logs dozens of lines, which would bury the URL. docker compose logs shows them.
    attach: false
    entrypoint: [sh, -c, *check-volume, sh, sh, -ec, *repeat-setup, sh, docker-entrypoint.sh]
    command: ["mysqld", "--skip-name-resolve"]
    environment:
      DATA_PATH: /var/lib/mysql
      # Root needs no password, and can connect only from inside the container.
      MYSQL_ALLOW_EMPTY_PASSWORD: "yes"
      MYSQL_ROOT_HOST: localhost
      MYSQL_DATABASE: hadir
      MYSQL_USER: hadir
      MYSQL_PASSWORD: hadir-demo-mysql
    volumes: ["demo-mysql:/var/lib/mysql", "demo-mysql:/demo:ro"]
    tmpfs: ["/tmp", "/run/mysqld", "/docker-entrypoint-initdb.d:uid=999"] # 999 is the user mysql.
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.21"}
    healthcheck:
      <<: *healthcheck
      # The check uses TCP, because the server listens only on its socket during the first setup.
      test: ["CMD-SHELL", "MYSQL_PWD=$$MYSQL_PASSWORD mysql -h 127.0.0.1 -u hadir hadir -e 'SELECT 1'"]
    stop_grace_period: 60s

  # docker compose up -d buttons
  buttons:
    <<: *engine
    profiles: [buttons]
    command: ["compose-demo", "buttons"]
    volumes: ["${HADIR_DEMO_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock"]
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.31"}

  # docker compose --profile chaos run --rm chaos --duration 3m --seed 1
  chaos:
    <<: *engine
    profiles: [chaos]
    entrypoint: ["/usr/local/bin/hadir", "chaos", "--url=http://nginx:8088", "--out=/report"]
    command: []
    cap_add: [DAC_OVERRIDE] # The folder of the report may belong to another user.
    depends_on:
      node-1: {condition: service_healthy}
      node-2: {condition: service_healthy}
      node-3: {condition: service_healthy}
      nginx: {condition: service_healthy}
      redis: {condition: service_healthy}
      mysql: {condition: service_healthy}
    volumes: ["${HADIR_DEMO_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock", "./chaos-report:/report"]
    networks:
      demo: {ipv4_address: "${HADIR_DEMO_NET:-172.30.80}.40"}
    healthcheck: {disable: true}

networks:
  demo:
    internal: true
    ipam:
      config:
        - subnet: "${HADIR_DEMO_NET:-172.30.80}.0/24"
  # An internal network cannot publish a port.
  demo-port: {}

volumes:
  demo-school: {}
  demo-node-1: {}
  demo-node-2: {}
  demo-node-3: {}
  demo-redis: {}
  demo-mysql: {}
