package host

// recoveryPage is the page of the manual that error messages cite. The Debian package installs it at this path.
const recoveryPage = "/usr/share/hadir/docs/operate/host-recovery.md"
