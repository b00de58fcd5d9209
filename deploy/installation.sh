#!/bin/sh
# Starts or stops the installation, or pulls its images. make up, make down and make pull run it.
#
#   deploy/installation.sh up|down|pull
#
# HADIR_UP_WAIT is the number of seconds that up waits for all connections. The default is 180.
set -eu
cd "$(dirname "$0")/.."
settings=deploy/installation.env

# Compose forgets a profile that was given on its command line, so up would neither restart nor upgrade the monitoring.
keep_monitoring() {
    if [ -n "${COMPOSE_PROFILES+set}" ] || grep -qs '^[^#]*COMPOSE_PROFILES' "$settings"; then
        return
    fi
    running=$(deploy/compose.sh --profile observe ps -q prometheus)
    if [ -n "$running" ]; then
        printf '\nCOMPOSE_PROFILES=observe\n' >>"$settings"
        echo "Monitoring is running. To keep it on, $settings now has the line COMPOSE_PROFILES=observe."
    fi
}

# prepare_backups creates the folder that Compose will mount at /backups. Compose is asked for its path, because its
# settings have their own rules for quotes, comments, variables and ~.
prepare_backups() {
    config=$(deploy/compose.sh config)
    # Compose folds long lines, so they are joined. It prints "source: PATH target: /backups", and doubles each ' and $
    # that it escapes.
    dir=$(printf '%s\n' "$config" | sed 's/^ *//' | tr '\n' ' ' |
        sed -n -E "s#.* source: '?(/[^:]*)/nodes'? target: /backups.*#\1#p" | sed -E "s/(['\$])\1/\1/g")
    if [ -n "$dir" ]; then
        sh deploy/backups.sh "$dir"
    else
        echo "Compose mounts no folder HADIR_BACKUPS/nodes. Check that the nodes can write to /backups." >&2
    fi
}

# faults prints what does not work yet, or nothing. Each container answers from inside its network.
faults() {
    for node in node-1 node-2 node-3; do
        if ! out=$(deploy/compose.sh exec -T "$node" hadir connections 2>&1 &&
            deploy/compose.sh exec -T "$node" hadir health --ready 2>&1); then
            # Compose prints its own warnings first.
            printf '%s: %s\n' "$node" "$(printf '%s\n' "$out" | tail -n 1 | sed 's/^hadir: //')"
        fi
    done
    # The name stands for the fixed address, which is the only proxy that the nodes trust.
    if ! deploy/compose.sh exec -T nginx wget -q -T 3 -Y off -O /dev/null http://nginx:8080/-/health >/dev/null 2>&1; then
        echo "nginx: it does not respond at its fixed address"
    fi
}

# remedy prints what to do about the output of faults.
remedy() { # faults
    case $1 in
    *"unexpected argument"*)
        echo "The image is older than this clone. Run make docker, and then make up." ;;
    *"Error 1045"* | *"Error 1130"* | *"Error 1044"* | *"Error 1049"*)
        echo "MySQL refuses the nodes: its first start was interrupted, or its volume was made with other secrets."
        echo "Restore secrets/, or give MySQL an empty volume: see \"What to do\" in docs/operate/compose.md." ;;
    *)
        echo "Run make down up. It recreates the network and the containers, and keeps the data."
        echo "If that does not help, read the log of the service that cannot be reached: deploy/compose.sh logs SERVICE" ;;
    esac
}

up() {
    prepare_backups
    # These containers run as other users, and a clone made under umask 077 is readable only by its owner.
    # Other files in these folders, such as a token, keep their permissions.
    find deploy/nginx deploy/prometheus deploy/grafana/* -user "$(id -u)" ! -perm -444 \
        \( -type d -o -name '*.conf' -o -name '*.yml' -o -name '*.json' \) -exec chmod a+rX {} +
    if ! deploy/compose.sh up -d --no-build; then
        echo "Compose could not start the installation. After a change of a network setting, run make down up." >&2
        exit 1
    fi

    echo "Waiting until the nodes reach each other, Redis and MySQL."
    deadline=$(($(date +%s) + ${HADIR_UP_WAIT:-180}))
    while found=$(faults) && [ -n "$found" ]; do
        if [ "$(date +%s)" -ge "$deadline" ]; then
            printf 'The installation has started, but does not work completely:\n\n%s\n\n' "$found" >&2
            remedy "$found" >&2
            exit 1
        fi
        sleep 2
    done
    echo "hadir listens for HTTPS on $(deploy/compose.sh port nginx 8443 2>/dev/null)."
    echo "Unless $settings says otherwise,"
    echo "sign in as admin@hadir.example with the password in secrets/admin.password."
}

# Any container that remains would keep the network in use, and up could not replace it.
down() {
    deploy/compose.sh --profile '*' down --remove-orphans
}

# The base images come first, so that the next make docker builds on them. An upgrade begins here, and replaces the
# nodes before it runs up, so their folder for backups must exist by then.
pull() {
    prepare_backups
    sed -n 's/^FROM \(--[^ ]* \)*\([^ ]*\).*/\2/p' Dockerfile | xargs -n 1 docker pull
    services=$(deploy/compose.sh config --services)
    # shellcheck disable=SC2046 # Each service is an argument.
    deploy/compose.sh pull $(printf '%s\n' "$services" | grep -Ev '^(node-[0-9]+|chaos)$')
}

keep_monitoring
case ${1:-} in
up | down | pull) "$1" ;;
*)
    echo "usage: deploy/installation.sh up|down|pull" >&2
    exit 2 ;;
esac
