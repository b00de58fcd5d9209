// Package health computes the system's overall health status. The indicator on every page, the start pages, the
// Servers page and hadir health all display this status.
//
// # Invariants
//
//   - The status includes a finding whenever this node would reject or queue a check-in. Its probes may take up to
//     two seconds to detect that.
//   - Computing the status requires neither a leader nor readable state. A failed read is itself a finding.
package health

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/store"
)

// Level is the severity of a finding.
type Level uint8

// The levels.
const (
	Good     Level = iota
	Warning        // it needs attention before it does harm
	Grave          // it does harm now
	Stopping       // check-ins are refused or queued
)

// Finding is a condition that needs an administrator's attention.
type Finding struct {
	Key    string // identifies the condition and its text, such as "disk_full"
	Level  Level
	Values []any // names, counts and times for its text
}

// Status is the health status: a list of findings, the worst first. It is empty if all is well.
type Status []Finding

// Level returns the level of the worst finding.
func (v Status) Level() Level {
	if len(v) == 0 {
		return Good
	}
	return v[0].Level
}

// Has reports whether the status contains the finding with a key.
func (v Status) Has(key string) bool {
	return slices.ContainsFunc(v, func(f Finding) bool { return f.Key == key })
}

// WithUnreadable returns the health status with the finding that a part of the state cannot be read.
func (v Status) WithUnreadable() Status {
	if !v.Has("unreadable") {
		v.add("unreadable", Grave)
	}
	return v.sorted()
}

func (v *Status) add(key string, level Level, values ...any) {
	*v = append(*v, Finding{key, level, values})
}

func (v Status) sorted() Status {
	slices.SortStableFunc(v, func(a, b Finding) int { return cmp.Compare(b.Level, a.Level) })
	return v
}

// Queue is this node's queue of check-ins that wait for the cluster's decision. Usable returns an error if the queue
// cannot accept another check-in.
type Queue interface{ Usable() error }

// Checker computes the health status. Its methods may be called concurrently.
type Checker struct {
	access.Cluster
	Queue      Queue
	Backups    *backups.Backups
	Address    domain.Service // reports the certificates and ports of the school's URL
	Devices    Devices
	Machines   Machines
	Jobs       Jobs
	Copies     Copies
	Webhooks   Webhooks
	Outside    home.ListenerFunc // reports the state of the port for requests from the internet
	SourceDate time.Time         // date of the binary's source code; zero if it is unknown

	gates cache[gateContacts]
	work  cache[work]
}

// Status returns the current health status. The result is valid even with an error, and then contains the finding
// "unreadable".
func (c *Checker) Status(ctx context.Context) (Status, error) {
	now := c.Clock.Now()
	v := c.OfServers()
	gates := c.gates.get(now, func() gateContacts { return c.readGateContacts(ctx) })
	errWork := v.addWork(c.work.get(now, func() work { return c.readWork(ctx) }))
	shifted := c.Doubts().Shifted // the days that pending time corrections affect
	_, err := c.Node.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) error {
		at := attendance.MillisOf(now)
		return errors.Join(
			v.addRetention(tx, at),
			v.addTimeCorrections(tx, shifted.Days), v.addBackups(tx, c.Backups, now),
			v.addCertificate(tx, c.Address, now),
			v.addGateway(tx, at), v.addGates(tx, gates, at), v.addHome(tx), v.addRestore(tx), v.addPhotos(tx),
			v.addProof(tx),
		)
	})
	err = errors.Join(err, errWork)
	if err != nil {
		v = v.WithUnreadable()
	}
	if l := c.Outside.State(ctx); l.Err != nil {
		v.add("outside_port", Warning, l.Addr)
	}
	v.addPorts(c.Address.Served())
	v.addAge(c.SourceDate, now, c.Node.Status().Time)
	if c.Hosting.IsOn() {
		v = slices.DeleteFunc(v, func(f Finding) bool { return slices.Contains(neverHosted, f.Key) })
	}
	return v.sorted(), err
}

var (
	// neverHosted lists the findings that never apply to a hosted school, which an operator runs on a shared machine.
	// They concern settings that may come with the school's backup, but that hosting ignores.
	neverHosted = []string{"same_disk", "home_down", "home_unchecked", "home_exposed", "no_proof"}
	// ofTheSchool lists the findings that a hosted school fixes itself. The hosting operator fixes all others.
	ofTheSchool = []string{
		"copy", "gate_silent", "gateway", "held", "job_failed", "no_sheet", "queued", "restored", "set_aside", "sheet",
		"machine_moved", "photos_full",
	}
)

// IsOfTheSchool reports whether a hosted school remedies the finding itself.
func (f Finding) IsOfTheSchool() bool { return slices.Contains(ofTheSchool, f.Key) }

// ForSchool returns the health status as the school sees it. For a hosted school, one finding replaces all findings
// that concern the operator. It has the level of the worst, and names whom to call.
func (v Status) ForSchool(h hosting.Hosting) (seen Status) {
	if !h.IsOn() {
		return v
	}

	worst := Good
	for _, f := range v {
		if f.IsOfTheSchool() {
			seen = append(seen, f)
		} else {
			worst = max(worst, f.Level)
		}
	}
	switch worst {
	case Stopping:
		seen.add("operator_stopping", worst, h.Operator)
	case Grave:
		seen.add("operator_grave", worst, h.Operator)
	case Warning:
		seen.add("operator", worst, h.Operator)
	case Good:
	}
	return seen.sorted()
}
