package serve

import (
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/httpapi/facts"
	"hadir/httpapi/password"
	"hadir/store"
)

// errNoAdmin means that nobody could sign in to the new cluster.
var errNoAdmin = errors.New("a new cluster needs its first administrator: start again with --admin-email and --admin-password-file")

// genesis creates the first commands of a new cluster.
type genesis struct {
	node     string
	now      func() time.Time
	zone     *time.Location
	email    string
	password string
	// people reads the sample people. It is called when they are needed, because they may be many
	// and most nodes never need them. Optional.
	people func() (*People, error)
}

// commands returns the commands that the first leader proposes, in order. Each has a fixed key. If
// a second leader proposes them again, with other random bytes or another time, they are refused as
// key_reused and change nothing.
//
// The session secret is last: nobody can sign in before everything else exists, and founded checks
// for it.
func (g *genesis) commands(level uint32) ([]cluster.Dated, error) {
	if g.email == "" && g.people == nil {
		return nil, errNoAdmin
	}
	params := attendance.DefaultParams()
	var err error
	if params.Zone, err = attendance.SiteZone(g.zone, g.now()); err != nil {
		return nil, err
	}
	people := &People{}
	if g.people != nil {
		if people, err = g.people(); err != nil {
			return nil, err
		}
	}
	params.School = people.School
	out := g.add(nil, "time-zone", attendance.SetParams{Params: params})
	out = g.addPeople(out, people)
	if g.email != "" {
		hash, err := password.Hash(rand.Reader, g.password)
		if err != nil {
			return nil, fmt.Errorf("cannot hash the password of the first administrator: %w", err)
		}
		out = g.add(out, "admin", attendance.PutUser{
			Name: "Administrator", Email: g.email, Role: attendance.Admin, Active: new(true), PasswordHash: hash,
		})
	}
	// A founder that is down keeps the level low. A real school then starts without hours instead of waiting.
	if level >= attendance.SchoolDayLevel || g.people != nil {
		out = g.add(out, "schedule", attendance.PutFact{Content: facts.NewSiteSchedule(g.firstWeek(params.Zone))})
		out = g.add(out, "assignment", attendance.PutFact{Content: facts.SiteAssignment(1)})
	}
	secret, err := auth.NewSecret(rand.Reader)
	if err != nil {
		return nil, err
	}
	out = g.add(out, "session-secret", secret)
	for _, c := range out {
		if err := c.Check(); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// firstWeek returns the school hours from today on. The sample school starts about now, on every day.
func (g *genesis) firstWeek(zone attendance.Zone) attendance.Version {
	today, minute := zone.Day(attendance.MillisOf(g.now()))
	v := attendance.Version{Since: today, Week: facts.UsualWeek()}
	if g.people == nil {
		return v
	}
	start := attendance.Minute(minute - minute%5)
	for i := range v.Week {
		v.Week[i] = []attendance.Hours{attendance.NewHours(start, min(start+7*60, attendance.DayMinutes-1))}
	}
	return v
}

// renew returns the commands that end all sessions of a restored backup, because each copy of the
// backup contains the key that signed them.
func (g *genesis) renew() ([]attendance.Command, error) {
	secret, err := auth.NewSecret(rand.Reader)
	if err != nil {
		return nil, err
	}
	var out []attendance.Command
	for _, body := range []attendance.Body{secret, attendance.BumpSessionEpoch{}} {
		out = append(out, attendance.Command{Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: g.node, Body: body})
	}
	return out, nil
}

func (g *genesis) add(to []cluster.Dated, key string, body attendance.Body) []cluster.Dated {
	return append(to, cluster.Dated{Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.SystemPrincipal},
		Key:       "genesis-" + key, Node: g.node, Body: body,
	}})
}

func (g *genesis) addPeople(out []cluster.Dated, people *People) []cluster.Dated {
	for i, u := range people.Users {
		role, _ := attendance.ParseRole(u.Role) // checked by ReadPeople
		b := attendance.PutUser{Name: u.Name, Email: u.Email, Role: role, Active: new(true), PasswordHash: u.PasswordHash}
		if u.NIS != "" {
			b.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: u.NIS})
		}
		out = g.add(out, fmt.Sprintf("person-%d", i+1), b)
	}
	for i, c := range people.Groups {
		out = g.add(out, fmt.Sprintf("group-%d", i+1), attendance.PutGroup{
			Name: c.Name, Kind: attendance.Class, AddMembers: c.Members, AddTeachers: c.Teachers,
		})
	}
	return out
}

// check reports invalid options at the start. Otherwise only the first leader would.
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
	_, err := tx.Secret(auth.SecretName)
	return err == nil
}
