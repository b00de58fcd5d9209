package host

// recoveryPage is the manual page that error messages cite. The Debian package installs it at this path.
const recoveryPage = "/usr/share/hadir/docs/operate/host-recovery.md"
