# The Debian package. deploy/dist.sh copies this folder, adds the other files and runs nfpm there.
name: hadir
arch: ${ARCH}
version: ${VERSION}
section: education
priority: optional
maintainer: The hadir authors <hadir@example.org>
license: MIT
description: |-
  school attendance by card, fingerprint machine or phone
  hadir records who is at school. A check-in is never lost and never counted
  twice. It runs on one PC, and on three it survives the failure of any one.
depends: [passwd]
recommends:
  - ca-certificates
  # hadir.service detects only systemd-timesyncd. The alternative keeps apt from removing an installed time service.
  - systemd-timesyncd | time-daemon
suggests: [nginx, rclone]
contents:
  - {src: hadir, dst: /usr/bin/hadir, file_info: {mode: 0755}}
  - {src: hadir.service, dst: /lib/systemd/system/hadir.service, file_info: {mode: 0644}}
  - {src: usb.rules, dst: /lib/udev/rules.d/90-hadir.rules, file_info: {mode: 0644}}
  - {src: sleep.conf, dst: /usr/lib/systemd/sleep.conf.d/hadir.conf, file_info: {mode: 0644}}
  - {src: tunnel/Caddyfile, dst: /usr/share/hadir/deploy/tunnel/Caddyfile, file_info: {mode: 0644}}
  - {src: tunnel/cloudflared.conf, dst: /usr/share/hadir/deploy/tunnel/cloudflared.conf, file_info: {mode: 0644}}
  - {src: tunnel/hadir-tunnel.service, dst: /usr/share/hadir/deploy/tunnel/hadir-tunnel.service, file_info: {mode: 0644}}
  - {src: tunnel/nginx.conf, dst: /usr/share/hadir/deploy/tunnel/nginx.conf, file_info: {mode: 0644}}
  - {src: tunnel/sshd.conf, dst: /usr/share/hadir/deploy/tunnel/sshd.conf, file_info: {mode: 0644}}
  - {src: host/hadir@.service, dst: /lib/systemd/system/hadir@.service, file_info: {mode: 0644}}
  - {src: host/hadir-copy.service, dst: /lib/systemd/system/hadir-copy.service, file_info: {mode: 0644}}
  - {src: host/hadir-copy.timer, dst: /lib/systemd/system/hadir-copy.timer, file_info: {mode: 0644}}
  - {src: host/hadir-guard.service, dst: /lib/systemd/system/hadir-guard.service, file_info: {mode: 0644}}
  - {src: host/tmpfiles.conf, dst: /usr/lib/tmpfiles.d/hadir-host.conf, file_info: {mode: 0644}}
  - {src: host/nginx.conf, dst: /usr/share/hadir/deploy/host/nginx.conf, file_info: {mode: 0644}}
  - {src: host/down.html, dst: /usr/share/hadir/deploy/host/down.html, file_info: {mode: 0644}}
  # Error messages cite these pages. Minimal installations of Debian and Ubuntu discard files in /usr/share/doc.
  - {src: docs, dst: /usr/share/hadir/docs, type: tree}
  - {src: ../../hadir/docs, dst: /usr/share/doc/hadir/docs, type: symlink}
  - {src: copyright, dst: /usr/share/doc/hadir/copyright, file_info: {mode: 0644}}
  - {src: changelog.gz, dst: /usr/share/doc/hadir/changelog.gz, file_info: {mode: 0644}}
  - {src: CHANGELOG.md.gz, dst: /usr/share/doc/hadir/CHANGELOG.md.gz, file_info: {mode: 0644}}
  - {src: lintian-overrides, dst: /usr/share/lintian/overrides/hadir, file_info: {mode: 0644}}
scripts:
  postinstall: postinst.sh
  preremove: prerm.sh
  postremove: postrm.sh
