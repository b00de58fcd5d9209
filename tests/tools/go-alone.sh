#!/usr/bin/env bash
# Runs go test -short ./... as a newcomer would: in a copy of the source without git history or built JavaScript,
# with only Go on the PATH, and without root.
set -euo pipefail

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
git ls-files -z --cached --others --exclude-standard | grep -zvxFf <(git ls-files --deleted) |
	tar -c --null -T - | tar -x -C "$copy"
cd "$copy"

command=(env -u HADIR_TEST_REQUIRE PATH="$(go env GOROOT)/bin" go test -short ./...)
if [ "$(id -u)" -eq 0 ]; then
	# A user namespace drops the privileges of root, and keeps Go's caches writable.
	command=(unshare --map-user=1000 --map-group=1000 "${command[@]}")
fi
"${command[@]}"
