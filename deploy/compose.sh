#!/bin/sh
# Runs Docker Compose for the installation. A plain docker compose always addresses the demo.
#
#   deploy/compose.sh exec node-1 hadir cluster status
#
# COMPOSE is the command that runs Compose. The default is docker compose, or else docker-compose.
set -eu
cd "$(dirname "$0")/.."

sh deploy/check-upgrade.sh
if [ ! -e deploy/installation.env ]; then
    echo "deploy/installation.env is missing: run make secrets" >&2
    exit 1
fi

if [ -z "${COMPOSE:-}" ]; then
    COMPOSE="docker compose"
    $COMPOSE version >/dev/null 2>&1 || COMPOSE=docker-compose
fi
if ! version=$($COMPOSE version --short) || [ "${version%%.*}" = 1 ]; then
    echo "hadir needs Docker Compose 2.26 or later: install the Compose plugin of Docker" >&2
    exit 1
fi

if [ -e deploy/installation.override.yml ]; then
    set -- -f deploy/installation.override.yml "$@"
fi
# Relative paths in all three files start at the top of the clone.
exec $COMPOSE --project-directory . --env-file deploy/installation.env -f deploy/installation.yml "$@"
