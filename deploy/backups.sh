#!/bin/sh
# Creates the folder for the nightly backups of installation.yml. secrets.sh and installation.sh run it.
#
#   deploy/backups.sh FOLDER
#
# Docker would create a missing folder for root, and the nodes run as another user, whose id depends on the engine.
# So all users may write to the inner folder, which the nodes mount, and only the caller can enter the outer one.
# New files get the caller's group, so that the caller can copy them.
set -eu
cd "$(dirname "$0")/.."
dir=$1

# A folder that is prepared may belong to another user, such as after sudo make up.
if [ -n "$(find "$dir/nodes" -prune -perm -2777 2>/dev/null)" ]; then
    exit 0
fi
if ! { mkdir -p "$dir/nodes" && chmod 700 "$dir" && chmod 2777 "$dir/nodes"; }; then
    echo "cannot prepare the folder for backups: run sudo install -d -o $(id -u) -g $(id -g) $dir $dir/nodes" >&2
    exit 1
fi
