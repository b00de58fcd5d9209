package acmetest

import (
	"errors"
	"fmt"
	"net/netip"
)

// ErrConfined means that a test has tried to reach another machine.
var ErrConfined = errors.New("a test may reach only loopback")

// OnlyLoopback is the acme.Guard of tests. It returns ErrConfined for every other host, and resolves no name.
func OnlyLoopback(host string) error {
	ip, err := netip.ParseAddr(host)
	if host == "localhost" || err == nil && ip.IsLoopback() {
		return nil
	}
	return fmt.Errorf("%w, not %s", ErrConfined, host)
}
