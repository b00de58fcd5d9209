package serve

import (
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/parents/notices"
	switches "github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// errNoAdmin means that nobody could sign in to the new cluster.
var errNoAdmin = errors.New("a new cluster needs its first administrator: start again with --admin-email and --admin-password-file")

// genesis creates the first commands of a new cluster, which store its time zone, first administrator and defaults.
type genesis struct {
	node     string
	now      func() time.Time
	zone     *time.Location
	email    string
	password string
	itemKeys items.Keys        // encrypt the secrets in the replicated state
	sample   *sample.School    // the demo's made-up school; optional
	school   *choices.Founding // the answers from the setup pages; optional
}

// commands returns the commands that the first leader proposes, in order. Each command has a fixed idempotency key. If
// a second leader proposes them again, with other random bytes or another time, they are refused as key_reused and
// change nothing.
//
// The sign-in secret is last: nobody can sign in before everything else exists, and founded checks for it.
func (g *genesis) commands() ([]cluster.Dated, error) {
	if g.email == "" && g.sample == nil && g.school == nil {
		return nil, errNoAdmin
	}
	params := attendance.DefaultParams()
	var err error
	if params.Zone, err = attendance.SiteZone(g.zone, g.now()); err != nil {
		return nil, err
	}
	// For a school from the setup, attendance counts only once the school has chosen its first day.
	if g.school != nil {
		params.School, params.CountsFrom = g.school.School, attendance.Undecided
	}
	out := g.add(nil, "time-zone", attendance.SetParams{Params: params})
	// The demo's commands replace the list, because they begin with the time zone, too.
	if g.sample != nil {
		out = g.sample.Commands(params, attendance.MillisOf(g.now()))
	}
	if g.sample != nil && g.sample.GatewayURL != "" {
		put, err := notices.SettingsItem(g.itemKeys).Put(g.sample.Messages())
		if err != nil {
			return nil, err
		}
		out = g.add(out, "gateway", put)
	}
	// The first administrator comes from the setup or from the flags. A restored backup brings its own.
	if g.school != nil && !g.school.Restore {
		out = g.add(out, "admin", attendance.PutUser{
			Name: g.school.AdminName, Email: g.school.AdminEmail, PasswordHash: g.school.AdminHash,
			Role: attendance.Admin, Active: new(true),
		})
	} else if g.email != "" {
		hash, err := password.Hash(rand.Reader, g.password)
		if err != nil {
			return nil, fmt.Errorf("cannot hash the password of the first administrator: %w", err)
		}
		out = g.add(out, "admin", attendance.PutUser{
			Name: "Administrator", Email: g.email, Role: attendance.Admin, Active: new(true), PasswordHash: hash,
		})
	}
	// Add the default school hours as schedule 1, and assign it to the whole school.
	if g.sample == nil {
		today, _ := params.Zone.Day(attendance.MillisOf(g.now()))
		week := attendance.Version{Since: today, Week: facts.UsualWeek()}
		out = g.add(out, "schedule", attendance.PutFact{Content: facts.NewSiteSchedule(week)})
		out = g.add(out, "assignment", attendance.PutFact{Content: facts.SiteAssignment(1)})
	}
	// A new school starts with two optional features on: wider permissions for the principal and homeroom teachers, and
	// links that guardians can request by message.
	if g.school == nil || !g.school.Restore {
		out = g.add(out, "wider-rights", switches.WiderPermissions.Put(true))
		out = g.add(out, "guardian-keys", switches.GuardianKeys.Put(true))
	}
	// Turn off the features that the school has declined in the setup.
	if g.school != nil && g.school.NoGate {
		out = g.add(out, "gate", switches.Gate.Put(false))
	}
	if g.school != nil && g.school.NoStaff {
		out = g.add(out, "staff-attendance", switches.StaffAttendance.Put(false))
	}
	secret, err := access.NewSecret(rand.Reader)
	if err != nil {
		return nil, err
	}
	return g.add(out, "session-secret", secret), nil
}

// renew returns the commands that end all sign-in sessions of a restored backup, because each copy of the
// backup contains the key that signed them.
func (g *genesis) renew() ([]attendance.Command, error) {
	secret, err := access.NewSecret(rand.Reader)
	if err != nil {
		return nil, err
	}
	var out []attendance.Command
	for _, body := range []attendance.Body{secret, attendance.BumpSignInEpoch{}} {
		out = append(out, attendance.SystemCommand(g.node, "", body))
	}
	return out, nil
}

func (g *genesis) add(to []cluster.Dated, key string, body attendance.Body) []cluster.Dated {
	return append(to, cluster.Dated{Command: attendance.SystemCommand(g.node, "genesis-"+key, body)})
}

// check validates the options for a new cluster at startup. Without it, an invalid option would be noticed only by the
// first leader.
func (g *genesis) check() error {
	if _, err := attendance.SiteZone(g.zone, g.now()); err != nil {
		return &UsageError{fmt.Sprintf("--time-zone: %s", err)}
	}
	if g.email == "" {
		return nil
	}
	admin := attendance.PutUser{Name: "Administrator", Email: g.email, Role: attendance.Admin, Active: new(true)}
	if err := g.add(nil, "admin", admin)[0].Check(); err != nil {
		return &UsageError{fmt.Sprintf("--admin-email %q: %s", g.email, err)}
	}
	return nil
}

// founded reports whether all commands of genesis have been applied.
func founded(tx *store.ReadTx) bool {
	_, err := tx.Secret(access.SecretName)
	return err == nil
}
