package host

// Error messages cite these pages of the manual. The Debian package installs them at these paths.
const (
	recoveryPage   = "/usr/share/hadir/docs/operate/host-recovery.md"
	threeHostsPage = "/usr/share/hadir/docs/operate/three-hosts.md"
)
