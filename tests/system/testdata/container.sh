#!/bin/sh
# Boots this machine's systemd in a container: container.sh DIR. The container has this machine's programs and none of
# its services or data, and keeps all changes in DIR. It shares the network of the caller. A second run with the same
# DIR boots the same machine again.
set -eu
dir=$1 root=$1/root

# hadir host refuses a disk that is more than 70 % full, as this machine's may be. So the data gets a disk of its own.
is_new=false
if [ ! -e "$dir/disk" ]; then
	is_new=true
	truncate --size 16G "$dir/disk"
	mkfs.ext4 -q -E lazy_itable_init,lazy_journal_init "$dir/disk"
fi
mount --mkdir -o loop,noinit_itable "$dir/disk" "$root/var/lib"

mkdir -p "$root/tmp" "$root/root" "$root/var/log/nginx" "$root/var/lib/nginx" "$root/var/cache/apt/archives/partial"
for path in etc usr var/lib/dpkg var/lib/systemd; do
	mkdir -p "$root/$path" "$dir/upper/$path" "$dir/work/$path"
	mount -t overlay -o "lowerdir=/$path,upperdir=$dir/upper/$path,workdir=$dir/work/$path" none "$root/$path"
done

if $is_new; then
	for path in bin sbin lib lib64; do
		[ ! -e /usr/$path ] || ln -s usr/$path "$root/$path"
	done
	ln -s ../run "$root/var/run"
	chmod 755 "$root"

	rm -rf "$root"/etc/systemd/system/* "$root"/etc/rc?.d/* "$root/usr/sbin/policy-rc.d" "$root/usr/local/bin/hadir"
	systemctl --quiet --root="$root" enable nginx
	ln -sf /usr/bin/env "$root/usr/local/bin/sudo"
	tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"

	# The timer would start a copy at 45 minutes past, amid the test. The test starts the copies itself.
	timer=$root/etc/systemd/system/hadir-copy.timer.d
	mkdir "$timer"
	printf '[Timer]\nOnCalendar=\nOnActiveSec=1d\n' >"$timer/later.conf"
fi

# The container gets control groups below ours. The caller removes those that DIR/cgroups names.
for pair in systemd:name=systemd unified: .:; do
	top=/sys/fs/cgroup/${pair%:*}
	[ -e "$top/cgroup.procs" ] || continue
	group=$top$(sed -n "s/^[0-9]*:${pair#*:}://p" /proc/self/cgroup)/hadir-$(cat "$root/etc/machine-id")
	mkdir "$group"
	echo "$group" >>"$dir/cgroups"
	echo 0 >"$group/cgroup.procs"
done

# systemd-nspawn keeps its locks in /run.
mount -t tmpfs none /run
echo booted >&2
exec systemd-nspawn --quiet --directory="$root" --machine=server --register=no --keep-unit --link-journal=no \
	--resolv-conf=off --timezone=off --console=read-only --boot
