// Package hosting defines the configuration of a hosted school, which an operator runs on a machine shared with other
// schools.
package hosting

import "strings"

// Hosting is what the operator has set for a school. The zero value is a school on its own machines.
//
// It comes from the flags of the node, and is never stored. So a backup that leaves is an ordinary school again.
type Hosting struct {
	// URL is the school's origin, such as "https://smp1.absen.example.org". It is empty unless the school is hosted.
	URL string
	// Operator is the name and the number that the school calls.
	Operator string
	// AllowsPrivateGateway lets the gateway for messages have a private address. The school's own tick does not count.
	AllowsPrivateGateway bool
	// HasMachines means that the school's attendance machines reach it at port 80 of Host.
	HasMachines bool
}

// IsOn reports whether the school is hosted.
func (h Hosting) IsOn() bool { return h.URL != "" }

// Host returns the host of URL, without a port.
func (h Hosting) Host() string {
	_, host, _ := strings.Cut(h.URL, "://")
	host, _, _ = strings.Cut(host, ":")
	return host
}

// Name returns the school's name in the operator's commands: the first label of Host.
func (h Hosting) Name() string {
	name, _, _ := strings.Cut(h.Host(), ".")
	return name
}
