#!/usr/bin/env bash
# Checks the files in deploy/ with the programs that read them, as far as those are installed.
# The script fails when a program in HADIR_TEST_REQUIRE is missing.
set -euo pipefail
cd "$(dirname "$0")/../.."

skip() { # program, check
	if [[ ",${HADIR_TEST_REQUIRE:-}," == *,$1,* ]]; then
		echo "$1 is required and not installed"
		exit 1
	fi
	echo "left out: $2, $1 is not installed"
}

tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT

if command -v nginx >/dev/null; then
	# The host names of the nodes and the secrets exist only in the containers.
	cp deploy/nginx/* "$tmp/"
	sed -i -E "s/node-[123]:80/127.0.0.1:80/; s#/tmp/#$tmp/#; s#/run/secrets/tls_cert#$tmp/server.crt#; s#/run/secrets/tls_key#$tmp/server.key#" "$tmp/nginx.conf"
	go run ./cmd/hadir dev-cert --dir "$tmp" localhost >/dev/null
	nginx -t -q -p "$tmp" -c "$tmp/nginx.conf"
	echo "deploy/nginx is valid"
else
	skip nginx "nginx -t"
fi

if command -v promtool >/dev/null; then
	promtool check config deploy/prometheus/prometheus.yml
	promtool test rules tests/deploy/alerts.yml
else
	skip promtool "promtool check config"
fi

if command -v systemd-analyze >/dev/null; then
	mkdir "$tmp/units"
	cp deploy/systemd/*.service deploy/host/*.{service,timer} "$tmp/units/"
	sed -i -E 's#^ExecStart=[^ ]*/hadir #ExecStart=/bin/true #; s#/usr/local/bin/hadir#/bin/true#' "$tmp"/units/*
	systemd-analyze verify "$tmp"/units/*
	echo "the units of deploy/systemd and deploy/host are valid"
else
	skip systemd-analyze "systemd-analyze verify"
fi
