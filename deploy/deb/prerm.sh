#!/bin/sh
# Stops the service before a removal. During an upgrade it runs until the new program is in place.
set -e
if [ "$1" = remove ] && [ -d /run/systemd/system ]; then
	deb-systemd-invoke stop hadir.service >/dev/null || true
	# The schools of a host stay enabled, and start at the first boot after a new installation.
	[ ! -e /etc/hadir/host.json ] || systemctl stop hadir-copy.timer 'hadir@*.service' || true
fi
