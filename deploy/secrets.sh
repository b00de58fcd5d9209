#!/bin/sh
# Creates the secrets. Existing files are kept.
#
#   deploy/secrets.sh [NAME or ADDRESS of the load balancer]…
#
# The names are for the certificate; the default is the name and addresses of this
# machine. HADIR_SECRETS is the directory (./secrets), HADIR the program (bin/hadir,
# else the image HADIR_IMAGE).
#
# Only the owner can enter the directory. The files in it are readable for all users,
# because a container mounts single files and runs as another user. The exception is
# the key of the authority, which no container needs.
set -eu
cd "$(dirname "$0")/.."
sh deploy/check-upgrade.sh
dir=${HADIR_SECRETS:-secrets}
umask 077
mkdir -p "$dir"
chmod 700 "$dir"
dir=$(cd "$dir" && pwd)

# Under SELinux, a container reads only files of this type, and Compose cannot label a secret.
# New files inherit the type from the directory.
if command -v selinuxenabled >/dev/null && selinuxenabled; then
    chcon -R -t container_file_t "$dir" || echo "secrets: cannot label $dir: containers may be unable to read it" >&2
fi

# container_user prints the user whose files in a container belong to the caller. A rootless engine maps root to the
# caller, and all other users to ids that cannot enter the directory.
container_user() {
    case $(docker info --format '{{.SecurityOptions}}') in
    *name=rootless*) echo 0:0 ;;
    *) echo "$(id -u):$(id -g)" ;;
    esac
}

# hadir runs the program in the directory of the secrets.
hadir() {
    program=${HADIR:-$PWD/bin/hadir}
    if [ -x "$program" ]; then
        (cd "$dir" && "$program" "$@")
    else
        docker image inspect "${HADIR_IMAGE:-hadir:dev}" >/dev/null 2>&1 || { echo "secrets: no binary and no image: run make build or make docker first" >&2; exit 1; }
        docker run --rm --network none --user "$(container_user)" -v "$dir:/secrets" -w /secrets "${HADIR_IMAGE:-hadir:dev}" "$@"
    fi
}

random() { od -An -N 24 -tx1 /dev/urandom | tr -d ' \n'; }

# put NAME writes standard input to a file atomically, unless the file exists.
put() {
    if [ -e "$dir/$1" ]; then
        cat >/dev/null
        return
    fi
    cat >"$dir/.new"
    [ -s "$dir/.new" ] || { echo "secrets: cannot create $1: the content is empty" >&2; exit 1; }
    chmod 444 "$dir/.new"
    mv "$dir/.new" "$dir/$1"
    echo "made $1"
}

if [ ! -e "$dir/cluster.key" ]; then
    key=$(hadir keygen)
    printf '%s\n' "$key" | put cluster.key
fi
for name in admin redis mysql mysql-root grafana; do
    random | put "$name.password"
done
printf 'requirepass %s\n' "$(cat "$dir/redis.password")" | put redis.conf
printf 'redis://:%s@redis:6379/0\n' "$(cat "$dir/redis.password")" | put redis.url
printf 'mysql://hadir:%s@mysql:3306/hadir\n' "$(cat "$dir/mysql.password")" | put export.url

if [ ! -e "$dir/tls/server.crt" ] || [ $# -gt 0 ]; then
    # shellcheck disable=SC2046 # Each address is an argument.
    [ $# -gt 0 ] || set -- "$(hostname)" $(hostname -I 2>/dev/null || true)
    # Containers reach nginx by the name nginx.
    hadir dev-cert --dir tls "$@" nginx
    chmod 444 "$dir/tls/ca.crt" "$dir/tls/server.crt" "$dir/tls/server.key"
fi

settings=deploy/installation.env
if [ ! -e "$settings" ]; then
    umask 022
    sed "s|^HADIR_SECRETS=.*|HADIR_SECRETS=${HADIR_SECRETS:-./secrets}|" "$settings.example" >"$settings"
    echo "made $settings"
fi
# Only Compose can tell which folder a setting means, so make up creates that one.
grep -qs '^[^#]*HADIR_BACKUPS' "$settings" || sh deploy/backups.sh "${HADIR_BACKUPS:-./backups}"
