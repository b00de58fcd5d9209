package admin

import (
	"context"
	"errors"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// This file lets a person set the cluster's time, for example when a server without internet access starts with a wrong
// clock. The person types the time, or accepts the time of their own device.

// Timekeeper sets the cluster time; *cluster.Node implements it.
type Timekeeper interface {
	SetTime(ctx context.Context, t attendance.Millis)
	Status() cluster.Status
}

// A time outside these years is certainly a mistake.
var (
	earliest = attendance.MillisOf(time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC))
	latest   = attendance.MillisOf(time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC))
)

// IsPossibleTime reports whether t is plausible as the current time.
func IsPossibleTime(t attendance.Millis) bool { return earliest <= t && t < latest }

// A person must confirm a typed time, or a device's time, that differs from the cluster's time by this much.
const (
	typedFarOff  = 20 * 60 * minute // A clock that has stopped overnight is behind by less.
	deviceFarOff = 360 * attendance.DayMillis
)

// ErrFarOff means that the person must confirm a time, because it is far from the cluster's time.
var ErrFarOff = errors.New("time is far off")

// Given is a time that a person supplies for the cluster's clock.
type Given struct {
	Time        attendance.Millis
	IsTyped     bool // otherwise it comes from the clock of the person's device
	IsConfirmed bool // the person has confirmed the time after ErrFarOff
}

// isFarOff reports whether the time may have a wrong date, or contradicts a trusted time source that the cluster
// follows. site is the state of the cluster's clock.
func (g Given) isFarOff(site siteclock.Status) bool {
	off := (g.Time - site.Time).Abs()
	if site.Trust == siteclock.BySource {
		return off > siteclock.MaxSplit
	}
	return off >= deviceFarOff || g.IsTyped && off >= typedFarOff
}

// SetTime sets the cluster's time, which works without a quorum. It then records the change in the audit log. If only
// that step fails, the time is set, err is nil, and unrecorded contains the error.
func SetTime(ctx context.Context, c *access.Caller, n Timekeeper, key string, g Given) (unrecorded, err error) {
	t := g.Time
	if !IsPossibleTime(t) {
		return nil, problem.InvalidField("now", invalid.Malformed)
	}
	if !g.IsConfirmed && g.isFarOff(n.Status().Time) {
		return nil, ErrFarOff
	}

	n.SetTime(ctx, t)
	_, unrecorded = c.AuditChange(ctx, key, TimeNote(t))
	return unrecorded, nil
}

// TimeNote returns the entry of the audit log for a time that a person has given.
func TimeNote(t attendance.Millis) attendance.Audit {
	return attendance.Audit{Action: "clock.confirmed", Subject: t.Time().UTC().Format(time.RFC3339)}
}
