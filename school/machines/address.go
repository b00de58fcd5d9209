package machines

import (
	"context"
	"fmt"
	"net/netip"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// A machine's serial number is on its label, so it proves little. Each machine therefore has a confirmed address, or a
// network. hadir refuses a request from elsewhere, and the machine keeps its lines until an administrator confirms its
// new address.

const (
	// firstCallWithin is how long after adding a machine its first request confirms its address. A machine that is read
	// by USB stick never calls, so a later request may be anyone's.
	firstCallWithin = attendance.DayMillis
	// movedAfter is the silence at the confirmed address after which a request from elsewhere may be the machine's.
	movedAfter = maxPollGap
	// refusalLife is how long a refused request is reported. It covers a machine that is switched off for the night.
	refusalLife = attendance.DayMillis

	minNetworkBits = 8  // A wider network would confirm nothing.
	providerBits   = 16 // a typical pool of an internet provider's IPv4 addresses
)

// addressOf returns the item with the confirmed network of a machine.
func addressOf(machine uint64) items.Of[netip.Prefix] {
	return items.Plain[netip.Prefix](fmt.Sprintf("machine/%d/address", machine))
}

// ReadAddress reads the field address: an IP address or a network.
func ReadAddress(in *input.Body) (netip.Prefix, error) {
	text, _ := in.Text("address", attendance.MaxName)
	network, err := parseNetwork(text)
	if err != nil || network.Bits() < minNetworkBits {
		in.Wrong("address", invalid.NotAddress)
	}
	return network.Masked(), in.Done()
}

func parseNetwork(text string) (netip.Prefix, error) {
	if strings.Contains(text, "/") {
		return netip.ParsePrefix(text)
	}
	address, err := netip.ParseAddr(text)
	if err != nil {
		return netip.Prefix{}, err
	}
	return only(address.Unmap()), nil
}

// only returns the network that contains only address.
func only(address netip.Addr) netip.Prefix { return netip.PrefixFrom(address, address.BitLen()) }

// AddressText returns a network as ReadAddress reads it, or "" for the zero value.
func AddressText(network netip.Prefix) string {
	switch {
	case !network.IsValid():
		return ""
	case network.IsSingleIP():
		return network.Addr().String()
	}
	return network.String()
}

// Bind confirms a machine's network, which replaces the earlier one.
func Bind(ctx context.Context, c *access.Caller, key string, machine uint64, network netip.Prefix) error {
	put, err := addressOf(machine).Put(network)
	if err != nil {
		return err
	}
	return change(ctx, c, key, machine, put)
}

// awaitsFirstCall reports whether the machine's next request confirms its address. That holds for a machine that was
// just added, and for a machine that has used the network under a release that needed no address.
func (m Machine) awaitsFirstCall(now attendance.Millis) bool {
	hasCalled := m.Stamp != "" || m.Memory.Request != 0 && m.Memory.Request != attendance.NeverAsked
	return !m.Address.IsValid() && (hasCalled || now-m.CreatedAt < firstCallWithin)
}

// bindFirst confirms the address of a machine that has none, and returns its network. That is another one if a
// concurrent request came first.
func (m *Machines) bindFirst(ctx context.Context, machine uint64, from netip.Addr) (network netip.Prefix, _ error) {
	put, err := addressOf(machine).Put(only(from))
	if err != nil {
		return network, err
	}
	key, err := access.NewKey(m.Rand)
	if err != nil {
		return network, err
	}
	result, err := m.Submit(ctx, attendance.SystemCommand(m.Node.Name(), key, put.IfVersion(0)))
	if err != nil {
		return network, fmt.Errorf("cannot store the address of machine %d: %w", machine, err)
	}

	err = m.View(ctx, cluster.Read{MinIndex: result.Index}, func(tx *store.ReadTx) (err error) {
		network, _, err = addressOf(machine).Get(tx)
		return err
	})
	return network, err
}

// Refusal is a request with a machine's serial number from an unconfirmed address.
type Refusal struct {
	From netip.Addr
	At   attendance.Millis
	// HasMoved means that the machine has stopped calling from its confirmed address, so its lines probably wait.
	HasMoved bool
	// Provider is the network that contains both the old and the new public address; zero if they are far apart.
	Provider netip.Prefix
}

// LastRefusal returns the machine's recent refused request, unless that address has been confirmed since. c is the
// machine's contact. The result is zero if there is no such request.
func (m Machine) LastRefusal(c Contact, now attendance.Millis) Refusal {
	from, err := netip.ParseAddr(c.Stranger.Text)
	if err != nil || m.Revoked || m.Address.Contains(from) || now-c.Stranger.At >= refusalLife {
		return Refusal{}
	}

	r := Refusal{From: from, At: c.Stranger.At, HasMoved: c.Stranger.At >= c.At && now-c.At >= movedAfter}
	pool := netip.PrefixFrom(from, providerBits).Masked()
	if from.Is4() && from.IsGlobalUnicast() && !from.IsPrivate() && pool.Contains(m.Address.Addr()) {
		r.Provider = pool
	}
	return r
}

// noteRefusal records a request from an unconfirmed address. If the machine has moved, it has a backlog, which holds
// the messages about absences.
func (m *Machines) noteRefusal(ctx context.Context, machine Machine, from netip.Addr, now attendance.Millis) {
	m.known.add(Contact{Serial: machine.Serial, Stranger: Finding{At: now, Text: from.String()}})
	if machine.LastRefusal(m.Contacts(ctx)[machine.Serial], now).HasMoved {
		m.Devices.NoteBacklog(machine.ID, now)
	}
}
