package people

import (
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/names"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Stray is a pupil who joined or left a class after its promotion was decided. A promotion takes a class up to the next
// year on a given day. It moves the members that the class has when it is decided.
//
// For example, on 20 June the promotion of VII A is planned for 12 July. A pupil who joins VII A on 25 June stays
// behind in it, like one who repeats the year. A pupil who is taken out of VII A on 25 June still enters VIII A.
type Stray struct {
	attendance.User
	Promotion attendance.Promotion
	From      attendance.Group // the class of the promotion
	HasLeft   bool             // the pupil is in no class on the day before the promotion
	Repeats   bool             // the pupil stays behind on purpose
}

// Strays returns the active strays of the promotions on a day or later, by name. It checks no permissions.
func Strays(tx *store.ReadTx, since attendance.Day) (all []Stray, _ error) {
	promotions, err := tx.Promotions()
	if err != nil {
		return nil, err
	}
	repeats, _, err := repeaters.Get(tx)
	if err != nil {
		return nil, err
	}

	for _, p := range promotions {
		if p.On < since {
			continue
		}
		people, err := tx.PeopleDuring(p.From, p.On.Only())
		if err != nil {
			return nil, err
		}
		for _, id := range attendance.Union(people[store.Member], p.Users) {
			stray, is, err := strayOf(tx, p, id)
			if err != nil {
				return nil, err
			}
			if is {
				stray.Repeats = !stray.HasLeft && repeats[id] == p.On
				all = append(all, stray)
			}
		}
	}
	names.Sort(all, func(s Stray) string { return s.Name })
	return all, nil
}

// RecentStrays returns the strays of the current transition to a new school year.
func RecentStrays(s *access.Scope) ([]Stray, error) {
	return Strays(unchecked.Tx(s), s.Today()-recentDays+1)
}

// strayOf reports whether a user is a stray of the promotion p, and returns the details.
func strayOf(tx *store.ReadTx, p attendance.Promotion, id uint64) (stray Stray, is bool, _ error) {
	u, err := tx.User(id)
	if err != nil || !u.Active || u.Role != attendance.Student {
		return stray, false, err
	}
	all, err := Memberships(tx, id)
	if err != nil {
		return stray, false, err
	}
	from, err := tx.AnyGroup(p.From)
	if err != nil {
		return stray, false, err
	}

	// A class that is created on the day of its promotion has no members the day before.
	created, _ := tx.Params().Zone.Day(from.CreatedAt)
	stays := slices.DeleteFunc(all, func(m Membership) bool { return !m.isStay() })
	// The pupil stays behind if the membership in the old class continues across the day of the promotion.
	isBehind := slices.ContainsFunc(stays, func(m Membership) bool {
		return m.ID == p.From && m.Has(p.On-1) && m.Has(p.On)
	})
	// The pupil has left if the membership in the next class begins although no class precedes it.
	enters := slices.ContainsFunc(stays, func(m Membership) bool { return m.ID == p.To && m.Since == p.On })
	hadClass := slices.ContainsFunc(stays, func(m Membership) bool { return m.Has(p.On - 1) })
	hasLeft := enters && !hadClass && p.On != created
	return Stray{User: u, Promotion: p, From: from, HasLeft: hasLeft}, isBehind || hasLeft, nil
}

// Settlement contains the ids of the strays to repair. Those who would stay behind move up with their class. Those who
// have left their class are removed from the next class. Other users are skipped.
type Settlement []uint64

func (users Settlement) plan(s *access.Scope) ([]attendance.Body, error) {
	all, err := RecentStrays(s)
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(stray Stray) bool { return !slices.Contains(users, stray.ID) })
	return settle(unchecked.Tx(s), all)
}

// draft describes the repairs in d, so that CheckPast can check whether they would change past days.
func (users Settlement) draft(s *access.Scope, d *classlist.Draft) error {
	commands, err := users.plan(s)
	if err != nil {
		return err
	}
	return classlist.Apply(d, commands...)
}

// SettleStrays stores a settlement. After an error, the same call continues.
func SettleStrays(ctx context.Context, c *access.Caller, key string, users Settlement) error {
	if err := CheckPast(ctx, c, key, users); err != nil {
		return err
	}

	var commands []attendance.Body
	_, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		commands, err = users.plan(s)
		return err
	})
	if err != nil {
		return problem.NotDone(key, err)
	}

	for i, b := range commands {
		_, err := c.Step(ctx, b)
		if err != nil && i > 0 {
			return partly(key, err)
		}
		if err != nil {
			return problem.NotDone(key, err)
		}
	}
	return nil
}

// settle returns the commands that repair some strays. For the pupils who stay behind, it repeats the promotion rather
// than moving them, so that an undo of the promotion includes them.
func settle(tx *store.ReadTx, strays []Stray) (commands []attendance.Body, _ error) {
	for _, class := range groupBy(strays, func(s Stray) uint64 { return s.Promotion.From }) {
		p := class[0].Promotion
		var following []uint64
		for _, stray := range class {
			if stray.HasLeft {
				commands = append(commands, leaving(p.To, stray.ID, store.Member, p.On))
				continue
			}
			following = append(following, stray.ID)
		}
		if len(following) == 0 {
			continue
		}
		slices.Sort(following)

		people, err := tx.PeopleDuring(p.From, p.On.Only())
		if err != nil {
			return nil, err
		}
		others := attendance.Minus(people[store.Member], following)
		commands = append(commands, attendance.Promote{From: p.From, To: p.To, On: p.On, Except: others})
	}
	return commands, nil
}
