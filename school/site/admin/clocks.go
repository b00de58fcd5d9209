package admin

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// Timekeeper sets the cluster time; *cluster.Node implements it.
type Timekeeper interface {
	SetTime(ctx context.Context, t attendance.Millis)
	Status() cluster.Status
}

// A person cannot mean a time outside these years.
var (
	earliest = attendance.MillisOf(time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC))
	latest   = attendance.MillisOf(time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC))
)

// IsPossibleTime reports whether a person can mean that it is t now.
func IsPossibleTime(t attendance.Millis) bool { return earliest <= t && t < latest }

// The differences from which a person has to confirm a time.
const (
	typedFarOff  = 20 * 60 * minute // A clock that has stood still overnight is less behind.
	deviceFarOff = 360 * attendance.DayMillis
)

// ErrFarOff means that the person has to confirm a time, because it is far from that of the site.
var ErrFarOff = errors.New("time is far off")

// Given is a time that a person supplies for the cluster's clock.
type Given struct {
	Time        attendance.Millis
	IsTyped     bool // otherwise it is that of the person's device
	IsConfirmed bool // the person has answered the question of ErrFarOff
}

// isFarOff reports whether the time may have a wrong date, or contradicts a time source.
func (g Given) isFarOff(site siteclock.Status) bool {
	off := (g.Time - site.Time).Abs()
	if site.Trust == siteclock.BySource {
		return off > siteclock.MaxSplit
	}
	return off >= deviceFarOff || g.IsTyped && off >= typedFarOff
}

// SetTime makes a time that of the site, also without a quorum. Then it adds that to the audit trail: unrecorded is the
// error of this step.
func SetTime(ctx context.Context, c *access.Caller, n Timekeeper, key string, g Given) (unrecorded, err error) {
	t := g.Time
	if !IsPossibleTime(t) {
		return nil, problem.InvalidField("now", invalid.Malformed)
	}
	status := n.Status()
	if err := checkUpgrade(ctx, c, status, t); err != nil {
		return nil, err
	}
	if !g.IsConfirmed && g.isFarOff(status.Time) {
		return nil, ErrFarOff
	}

	n.SetTime(ctx, t)
	_, unrecorded = c.AuditChange(ctx, key, TimeNote(t))
	return unrecorded, nil
}

// TimeNote returns the entry of the audit trail for a time that a person has given.
func TimeNote(t attendance.Millis) attendance.Audit {
	return attendance.Audit{Action: "clock.confirmed", Subject: t.Time().UTC().Format(time.RFC3339)}
}

// checkUpgrade refuses a time that the replicated clock cannot take, or cannot come back from, before the last server
// is upgraded. A week ahead is allowed, because a clock may have stood still.
func checkUpgrade(ctx context.Context, c *access.Caller, s cluster.Status, t attendance.Millis) error {
	if !slices.ContainsFunc(s.Nodes, func(n cluster.NodeStatus) bool { return n.Level < attendance.ClockLevel }) {
		return nil
	}
	ahead := t - s.Time.Time
	leaps := ahead > siteclock.MaxGap || s.Time.Doubt == "" && ahead > 7*attendance.DayMillis
	_, err := c.Read(ctx, cluster.Read{}, func(tx *access.Scope) error {
		if cluster.NeedsUpgrade(tx.ReadTx, t) || leaps && tx.Meta().Level < attendance.ClockLevel {
			return cluster.ErrUpgrading
		}
		return nil
	})
	return err
}
