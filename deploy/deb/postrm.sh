#!/bin/sh
# Even a purge keeps the data, the backups, the settings and the user who owns them: they are a school's records.
set -e
case $1 in
remove)
	[ ! -d /run/systemd/system ] || systemctl daemon-reload || true
	;;
purge)
	deb-systemd-helper purge hadir.service >/dev/null || true
	;;
*) exit 0 ;;
esac
echo "Data hadir tetap ada di /var/lib/hadir, cadangan di /var/backups/hadir, pengaturan di /etc/hadir."
echo "The data of hadir stays in /var/lib/hadir, its backups in /var/backups/hadir, its settings in /etc/hadir."
