#!/bin/sh
# Fails while the installation has files or settings of 0.8.0 that compose.sh would ignore. Without them, the nodes
# could start under another project name or with other mounts, and so without their data.
set -eu
cd "$(dirname "$0")/.."

refuse() {
    printf '%s\nSee "Move a Compose installation" in docs/operate/upgrade.md.\n' "$1" >&2
    exit 1
}

if grep -qs '^[^#]*HADIR_SECRETS' .env; then
    refuse "The settings of the installation have a new place: mv .env deploy/installation.env"
fi
for file in docker-compose.override.yml docker-compose.override.yaml compose.override.yml compose.override.yaml; do
    if [ -e "$file" ]; then
        refuse "The override file of the installation has a new place: mv $file deploy/installation.override.yml"
    fi
done
if [ -n "${COMPOSE_FILE:-}" ] || grep -qs '^[^#]*COMPOSE_FILE' deploy/installation.env; then
    refuse "Remove COMPOSE_FILE from deploy/installation.env and from the environment. If it names a file of your own,
move that file to deploy/installation.override.yml."
fi
