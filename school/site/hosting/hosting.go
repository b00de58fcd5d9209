// Package hosting defines the configuration of a hosted school, which an operator runs on a machine shared with other
// schools.
package hosting

import "strings"

// Hosting contains the operator's settings for a hosted school. The zero value is a school on its own machines.
//
// It comes from the node's flags, and is never stored. A backup that is restored elsewhere therefore yields an ordinary
// school.
type Hosting struct {
	// URL is the school's origin, such as "https://smp1.absen.example.org". It is empty unless the school is hosted.
	URL string
	// Operator is the name and the number that the school calls.
	Operator string
	// AllowsPrivateGateway lets the gateway for messages have a private address. The school's own setting is ignored.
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
