package host

// The pages of the manual that errors cite, where the package installs them.
const (
	recoveryPage   = "/usr/share/hadir/docs/operate/host-recovery.md"
	threeHostsPage = "/usr/share/hadir/docs/operate/three-hosts.md"
)
