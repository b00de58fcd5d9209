#!/bin/sh
# Creates the user and the directories, starts or restarts the service, and shows the link to the setup.
set -e
case $1 in
configure | abort-upgrade | abort-remove | abort-deconfigure) ;;
*) exit 0 ;;
esac

data=/var/lib/hadir

getent group hadir >/dev/null || groupadd --system hadir
getent passwd hadir >/dev/null || useradd --system --gid hadir --home-dir $data --shell /usr/sbin/nologin hadir
# The directories are no part of the package, so that its removal keeps them.
[ -d $data ] || install -d -m 700 -o hadir -g hadir $data
[ -d /var/backups/hadir ] || install -d -m 700 -o hadir -g hadir /var/backups/hadir
[ -d /etc/hadir ] || install -d -m 750 -g hadir /etc/hadir

for file in /etc/systemd/system/hadir.service /usr/local/bin/hadir; do
	if [ -f $file ]; then
		echo "$file menutupi berkas paket ini. Hapus, lalu: systemctl daemon-reload; systemctl restart hadir"
		echo "$file hides the file of this package. Delete it, then: systemctl daemon-reload; systemctl restart hadir"
	fi
done

# A service that its operator has disabled stays so.
if deb-systemd-helper --quiet was-enabled hadir.service; then
	deb-systemd-helper enable hadir.service >/dev/null || true
else
	deb-systemd-helper update-state hadir.service >/dev/null || true
fi

if [ ! -d /run/systemd/system ]; then
	cat <<-END

		hadir terpasang, tetapi systemd tidak berjalan. Mulai dengan perintah ini; tautan penyiapan akan tampil.
		hadir is installed, but systemd does not run. Start it with this command, which shows the link to the setup.

		    sudo runuser -u hadir -- /usr/bin/hadir serve --data-dir $data

	END
	exit 0
fi

# The rule for the backup disk acts when that is plugged in, so one that is in already needs another event. That cannot
# help if a desktop has mounted it for its own user.
disk=/dev/disk/by-label/HADIR
mount_disk() {
	! findmnt --source $disk >/dev/null || return 1
	udevadm control --reload || return 1
	udevadm trigger --action=change --subsystem-match=block --property-match=ID_FS_LABEL=HADIR || return 1
}
if [ -e $disk ] && ! mountpoint -q /media/hadir && ! mount_disk; then
	echo "Cabut disk USB HADIR dengan aman, lalu colokkan lagi agar hadir dapat memakainya."
	echo "Eject the USB disk HADIR and plug it in again, so that hadir can use it."
fi

systemctl daemon-reload || true
if [ -e /etc/hadir/host.json ]; then
	echo "Setiap sekolah tetap memakai program lamanya sampai: sudo hadir host upgrade"
	echo "Each school keeps its previous binary until: sudo hadir host upgrade"
	systemctl --quiet is-enabled hadir.service || exit 0
fi
if ! deb-systemd-invoke restart hadir.service || ! systemctl --quiet is-active hadir.service; then
	echo "hadir terpasang, tetapi tidak berjalan. Mulai: sudo systemctl start hadir. Log: journalctl -u hadir"
	echo "hadir is installed, but does not run. To start it: sudo systemctl start hadir. Its log: journalctl -u hadir"
	exit 0
fi

# A node that is set up has node.db. Any other writes its link within moments.
end=$(($(date +%s) + 20))
while [ "$(date +%s)" -lt "$end" ]; do
	if [ -e $data/node.db ]; then
		echo "hadir berjalan dengan data di $data."
		echo "hadir runs with the data in $data."
		exit 0
	fi
	if /usr/bin/hadir setup-link --data-dir $data 2>/dev/null; then
		echo "Tampilkan lagi / show it again: sudo hadir setup-link"
		exit 0
	fi
	sleep 0.2
done
echo "Tautan penyiapan belum ada. Coba: sudo hadir setup-link. Log: journalctl -u hadir"
echo "The link to the setup is not there yet. Try: sudo hadir setup-link. The log: journalctl -u hadir"
