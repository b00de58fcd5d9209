package people

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file takes people out of groups or out of the school. Memberships change through the command attendance.Join. A
// Join with an empty range of days ends the membership from that day on. Each kind of change has a method draft,
// with which CheckPast finds out whether the change would alter past days.

// Removal takes members out of a group from a day on.
type Removal struct {
	Group uint64
	Users []uint64 // ascending
	Since attendance.Day
}

func (r Removal) joins() (all []attendance.Join) {
	never := attendance.DayRange{Since: r.Since, Until: r.Since}
	for users := range slices.Chunk(r.Users, MaxCommandIDs) {
		all = append(all, attendance.Join{GroupID: r.Group, Users: users, DayRange: never})
	}
	return all
}

func (r Removal) draft(_ *access.Scope, d *classlist.Draft) error {
	return classlist.Apply(d, r.joins()...)
}

// Remove stores a removal. After an error, a call with the same key continues.
func Remove(ctx context.Context, c *access.Caller, key string, r Removal) error {
	if err := CheckPast(ctx, c, key, r); err != nil {
		return err
	}
	return joinAll(ctx, c, key, r.joins())
}

// Departure is a person who leaves the school, and is neither member nor teacher of any group after LastDay. It
// replaces a last day that is already planned.
type Departure struct {
	User    uint64
	LastDay attendance.Day
}

// joins returns the commands that end the person's memberships after LastDay.
func (x Departure) joins(s *access.Scope) (joins []attendance.Join, _ error) {
	all, err := s.MembershipsOf(x.User)
	if err != nil {
		return nil, err
	}
	for _, m := range all {
		if !m.Days.Overlaps((x.LastDay + 1).Onwards()) || s.IsArchived(m.Group) {
			continue
		}
		b := leaving(m.Group, x.User, m.Part, x.LastDay+1)
		if b.Since == s.Today() && m.Days.Overlaps(x.LastDay.Only()) {
			b.Since = x.LastDay // A change that starts today would keep the absence that today already has.
			// Starting a day earlier must not affect the person's other classes.
			b.KeepsClasses = true
		}
		joins = append(joins, b)
	}
	return joins, nil
}

func (x Departure) draft(s *access.Scope, d *classlist.Draft) error {
	joins, err := x.joins(s)
	if err != nil {
		return err
	}
	return classlist.Apply(d, joins...)
}

// Departed is the result of one or several departures.
type Departed struct {
	IsDeactivated bool   // the accounts have ended at once
	Cancelled     []Plan // the moves and entries that were planned for after the last day
}

// add adds the plans that a departure is about to cancel.
func (d *Departed) add(s *access.Scope, x Departure) error {
	plans, err := PlansOf(s, x.User)
	if err != nil {
		return err
	}
	for _, p := range plans {
		if p.To.User == x.User && p.Day > x.LastDay {
			d.Cancelled = append(d.Cancelled, p)
		}
	}
	return nil
}

// Depart stores a departure. If the last day is after today, the account ends by itself after that day. Otherwise
// Depart deactivates it at once. All its commands are one act. After an error, a call with the same key continues.
func Depart(ctx context.Context, c *access.Caller, key string, x Departure) (d Departed, err error) {
	if err := CheckPast(ctx, c, key, x); err != nil {
		return Departed{}, err
	}
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error { return d.add(s, x) }); err != nil {
		return Departed{}, problem.NotDone(key, err)
	}

	c.BeginAct(attendance.DepartureAct, key)
	d.IsDeactivated, err = depart(ctx, c, key, x)
	return d, err
}

// depart stores a departure that has passed [CheckPast].
func depart(ctx context.Context, c *access.Caller, key string, x Departure) (isDeactivated bool, _ error) {
	var joins []attendance.Join
	var u attendance.User
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		isDeactivated = x.LastDay <= s.Today()
		if err := s.Need(x.User); err != nil {
			return err
		}
		if err := checkNotLastAdmin(unchecked.Tx(s), x.User); err != nil {
			return err
		}
		if u, err = unchecked.Tx(s).User(x.User); err != nil {
			return err
		}
		joins, err = x.joins(s)
		return err
	}); err != nil {
		return false, problem.NotDone(key, err)
	}

	if !isDeactivated {
		// The account comes first, so that it ends even if the request is interrupted.
		if err := setLastDay(ctx, c, key, x); err != nil {
			return false, err
		}
		if err := joinAll(ctx, c, key, joins); err != nil {
			return false, partly(key, err)
		}
		return false, nil
	}

	// The groups come first, because callers who deactivate themselves can change nothing afterwards.
	if err := joinAll(ctx, c, key, joins); err != nil {
		return false, err
	}
	if !u.Active {
		return true, nil
	}
	var end attendance.Body = attendance.DeactivateUser{UserID: x.User}
	if u.LastDay != 0 { // Otherwise a return would restore the day that this departure replaces.
		end = attendance.PutUser{UserID: x.User, Active: new(false), LastDay: new(attendance.Day)}
	}
	_, err := c.Change(ctx, key, end)
	if err != nil && len(joins) > 0 {
		return false, partly(key, err)
	}
	return err == nil, err
}

// LatestDeparture returns the latest departure of a user of which an undo would still restore something for her. It
// returns the zero Act if there is none.
func LatestDeparture(s *access.Scope, user uint64) (store.Act, error) {
	if err := s.NeedWithinReach(user); err != nil {
		return store.Act{}, err
	}
	tx := unchecked.Tx(s)
	act, err := tx.LatestActAbout(user, attendance.DepartureAct)
	if err != nil || act.ID == 0 {
		return store.Act{}, err
	}
	reverts, err := tx.PlanUndoFor(act, user)
	if err != nil || !slices.ContainsFunc(reverts, func(x store.Revert) bool { return !x.Stays }) {
		return store.Act{}, err
	}
	return act, nil
}

// setLastDay stores a future last day. If that postpones the departure, the person first gets her groups for the added
// days, as if the earlier day had never been planned. It refuses a user who has left meanwhile.
func setLastDay(ctx context.Context, c *access.Caller, key string, x Departure) error {
	return changeInSteps(ctx, c, key, []uint64{x.User}, func(s *access.Scope) ([]attendance.Body, error) {
		if err := s.Need(x.User); err != nil {
			return nil, err
		}
		now, err := unchecked.Tx(s).Person(x.User)
		if err != nil {
			return nil, err
		}
		if !now.User.Active {
			return nil, problem.InvalidField("active", invalid.Deactivated)
		}
		commands, err := x.postponement(unchecked.Tx(s), now)
		if err != nil {
			return nil, err
		}
		return append(commands, attendance.PutUser{UserID: x.User, LastDay: &x.LastDay}), nil
	})
}

// postponement returns the commands that give the person now her groups from her present last day up to x.LastDay.
func (x Departure) postponement(tx *store.ReadTx, now store.Person) ([]attendance.Body, error) {
	if now.User.LastDay == 0 || now.User.LastDay >= x.LastDay {
		return nil, nil
	}
	resumption, err := tx.PlanResumption(now)
	if err != nil {
		return nil, err
	}

	wanted := seating{tx: tx}
	added := attendance.DayRange{Since: now.User.LastDay + 1, Until: x.LastDay + 1}
	for _, m := range resumption.Memberships {
		for _, days := range m.Days.Within(added) {
			if err := wanted.add(seatOf(m), days); err != nil {
				return nil, err
			}
		}
	}
	return wanted.commands(), nil
}

// LostAsStaff returns the present and planned classes that a pupil leaves if b makes her a member of the staff, and her
// planned moves into them. It returns nothing if the state machine will refuse b.
func LostAsStaff(s *access.Scope, b attendance.PutUser) (classes []uint64, moves []Plan, _ error) {
	if b.Role == 0 || b.Role == attendance.Student {
		return nil, nil, nil
	}
	tx := unchecked.Tx(s)
	plans, errPlans := PlansOf(s, b.UserID)
	stays, errStays := staysOf(tx, b.UserID)
	u, err := tx.User(b.UserID)
	if err := cmp.Or(errPlans, errStays, err); err != nil {
		return nil, nil, err
	}
	if u.Role != attendance.Student || u.Erased || tx.Taken(b.Apply(u)) != 0 {
		return nil, nil, nil
	}

	for _, m := range stays {
		if m.Until > s.Today() && !slices.Contains(classes, m.ID) {
			classes = append(classes, m.ID)
		}
	}
	return classes, slices.DeleteFunc(plans, func(p Plan) bool { return !slices.Contains(classes, p.To.Group) }), nil
}

// leaveClassesAsStaff takes a pupil out of the classes of [LostAsStaff], from today on.
func leaveClassesAsStaff(ctx context.Context, c *access.Caller, key string, b attendance.PutUser) error {
	if b.Role == 0 || b.Role == attendance.Student {
		return nil
	}

	var joins []attendance.Join
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		classes, _, err := LostAsStaff(s, b)
		for _, class := range classes {
			joins = append(joins, leaving(class, b.UserID, store.Member, s.Today()))
		}
		return err
	}); err != nil && !errors.Is(err, store.ErrNotFound) {
		return problem.NotDone(key, err)
	}
	return joinAll(ctx, c, key, joins)
}

// checkNotLastAdmin returns the refusal that the departure of a user would get, if no other administrator stays.
func checkNotLastAdmin(tx *store.ReadTx, user uint64) error {
	u, err := tx.User(user)
	if err != nil {
		return err
	}
	isLast, err := tx.LosesLastAdmin(u, attendance.User{ID: user})
	if err != nil || !isLast {
		return err
	}
	return access.Refusal(attendance.Outcome{Status: attendance.RejectedStatus, Reason: attendance.LastAdmin})
}

// AbsentSince returns the first day of the unexplained absence that lasts until now, or 0 if there is none. Days
// without a roll call count as absences. It looks back at most a month.
func AbsentSince(s *access.Scope, user uint64) (since attendance.Day, _ error) {
	const maxDays = 31
	days := attendance.DayRange{Since: s.Today() - maxDays, Until: s.Today() + 1}
	register, err := unchecked.Tx(s).Register(days)
	if err != nil {
		return 0, err
	}
	_, facts, err := register.Read(user)
	if err != nil {
		return 0, err
	}

	all, _ := attendance.EvaluateDays(facts, days, s.Now())
	// Walk back from today to the last day with attendance or leave. codes has one code for each session of a day.
	for i, codes := range slices.Backward(all) {
		if slices.ContainsFunc(codes.Unpadded(), func(c attendance.Code) bool {
			return c != attendance.Absent && c != attendance.NoSchool && c != attendance.NotYet
		}) {
			break
		}
		if codes[0] == attendance.Absent {
			since = days.Since + attendance.Day(i)
		}
	}
	return since, nil
}
