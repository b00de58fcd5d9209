#!/bin/sh
# Stops the service before a removal. During an upgrade it runs until the new program is in place.
set -e
if [ "$1" = remove ] && [ -d /run/systemd/system ]; then
	deb-systemd-invoke stop hadir.service >/dev/null || true
fi
