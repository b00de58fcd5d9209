package machines

import (
	"context"
	"fmt"
	"net/netip"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// This file stores what an administrator sets for an attendance machine: the network from which it may connect, and the
// request to resend its log. Each setting is an item: a named value in the replicated state, whose version changes with
// each write.

// addressOf returns the item with the network to which a machine is bound.
func addressOf(machine uint64) items.Of[netip.Prefix] {
	return items.Plain[netip.Prefix](fmt.Sprintf("machine/%d/address", machine))
}

// rereadOf returns the item whose version changes with each ReadAgain.
func rereadOf(machine uint64) items.Of[bool] {
	return items.Plain[bool](fmt.Sprintf("machine/%d/read-again", machine))
}

// ReadAddress reads the field address: an IP address, a network, or nothing.
func ReadAddress(in *input.Body) (network netip.Prefix, err error) {
	text, _ := in.Text("address", attendance.MaxName)
	if strings.Contains(text, "/") {
		network, err = netip.ParsePrefix(text)
	} else if text != "" {
		var one netip.Addr
		if one, err = netip.ParseAddr(text); err == nil {
			network = netip.PrefixFrom(one.Unmap(), one.Unmap().BitLen())
		}
	}
	if err != nil {
		in.Wrong("address", invalid.NotAddress)
	}
	return network.Masked(), in.Done()
}

// AddressText returns a network as ReadAddress reads it.
func AddressText(network netip.Prefix) string {
	switch {
	case !network.IsValid():
		return ""
	case network.IsSingleIP():
		return network.Addr().String()
	}
	return network.String()
}

// Bind makes all nodes refuse a machine outside a network. The zero value admits it from anywhere.
func Bind(ctx context.Context, c *access.Caller, key string, machine uint64, network netip.Prefix) (err error) {
	put := addressOf(machine).Delete()
	if network.IsValid() {
		if put, err = addressOf(machine).Put(network); err != nil {
			return err
		}
	}
	return change(ctx, c, key, machine, put)
}

// ReadAgain makes the nodes ask a machine to resend its whole log of check-ins.
func ReadAgain(ctx context.Context, c *access.Caller, key string, machine uint64) error {
	put, err := rereadOf(machine).Put(true)
	if err != nil {
		return err
	}
	return change(ctx, c, key, machine, put)
}

// change stores an item of a machine, unless the machine is unknown or revoked.
func change(ctx context.Context, c *access.Caller, key string, machine uint64, put attendance.PutItem) error {
	if err := c.Find(ctx, func(s *access.Scope) error {
		_, err := findValid(s.ReadTx, machine)
		return err
	}); err != nil {
		return err
	}
	_, err := c.Change(ctx, key, put)
	return err
}

// findValid returns a machine, or store.ErrNotFound if it is unknown or revoked.
func findValid(tx *store.ReadTx, id uint64) (Machine, error) {
	m, err := Find(tx, id)
	if err == nil && m.Revoked {
		err = fmt.Errorf("machine %d is revoked: %w", id, store.ErrNotFound)
	}
	return m, err
}
