# This file selects what docker compose runs in this folder:
#
#   in a fresh clone      the demo             deploy/hadir-demo/docker-compose.yml
#   after make secrets    your installation    docker-compose.yml
#
# make secrets writes .env, which sets HADIR_SECRETS and replaces the project name below.
# The demo is therefore a separate project, and none of its commands can reach the
# containers or volumes of an installation, even if .env is lost.
#
# Compose warns that it has found two files. They cannot be merged: docker-compose 1.29,
# which reads docker-compose.yml instead of this file, rejects "name" and "include".

# The suffix appears only if COMPOSE_PROJECT_NAME was deleted from the .env of an installation.
name: hadir-demo${HADIR_SECRETS:+-project-name-missing-in-env}

include:
  - deploy/hadir-demo/${HADIR_SECRETS:+../../}docker-compose.yml
