package risk

import (
	"cmp"
	"context"
	"slices"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/school/access"
	"hadir/school/incomplete"
	"hadir/school/input"
)

// lettersPerRead bounds people times days of one read transaction: a semester of about 200 pupils.
const lettersPerRead = 36_000

// Survey is what a list of pupils and the weeks of classes have in common.
type Survey struct {
	Selection
	Today  attendance.Day
	Params attendance.Params
	// Judged are the selected days up to today.
	Judged attendance.Period
	// Classes are all that the caller may select, in the order of a school.
	Classes []attendance.Group
	// Fresh describes the first state that was read. It is stale if any was.
	Fresh      cluster.Freshness
	Incomplete incomplete.Reasons

	now      attendance.Millis
	selected []attendance.Group
	members  []uint64 // of the selected classes on any day, ascending
}

// Monday returns the first day of a week, by its index. The first week has the first of the selected days.
func (v *Survey) Monday(week int) attendance.Day {
	return v.Days.Since - attendance.Day(v.Days.Since.Weekday()) + attendance.Day(7*week)
}

func (v *Survey) weekOf(day attendance.Day) int { return int(day-v.Monday(0)) / 7 }

func (v *Survey) newWeeks() []Week {
	if v.Judged.IsEmpty() {
		return nil
	}
	return make([]Week, v.weekOf(v.Judged.Until-1)+1)
}

// begin reads the selection and its members. The caller has read its own parameters from q.
func (v *Survey) begin(s *access.Scope, q *input.Query) (err error) {
	view := viewOf(s)
	v.now, v.Params = s.Now(), s.Params()
	v.Today, _ = v.Params.Zone.Day(v.now)
	v.Selection = readSelection(q, v.Today)
	v.Judged = v.Days.Within(attendance.Period{Until: v.Today + 1})
	if v.Classes, err = visibleClasses(view, v.Days); err != nil {
		return err
	}
	if err := q.Done(); err != nil {
		return err
	}
	if v.selected, err = v.among(view, v.Classes); err != nil || v.Judged.IsEmpty() {
		return err
	}

	var members []uint64
	for _, g := range v.selected {
		ids, err := s.MembersDuring(g.ID, v.Judged)
		if err != nil {
			return err
		}
		members = append(members, ids...)
	}
	slices.Sort(members)
	v.members = slices.Compact(members)
	return nil
}

// member is a person with the letters of the judged days.
type member struct {
	attendance.User
	facts   attendance.Facts
	visible attendance.Periods   // the days that the caller may see
	letters []attendance.Letters // valid until the next member is read
}

// run reads the selection, calls prepare on the same state, and then visit for each member.
func (v *Survey) run(
	ctx context.Context, c *access.Caller, how cluster.Read, q *input.Query,
	prepare func(*access.Scope) error, visit func(*member),
) (err error) {
	v.Incomplete = c.Incomplete()
	if v.Fresh, err = c.Read(ctx, how, func(s *access.Scope) error {
		errBegin := v.begin(s, q)
		return cmp.Or(prepare(s), errBegin)
	}); err != nil {
		return err
	}

	for ids := range slices.Chunk(v.members, lettersPerRead/max(1, v.Judged.Len())) {
		fresh, err := c.Read(ctx, cluster.Read{MinIndex: v.Fresh.Index}, func(s *access.Scope) error {
			return v.judge(viewOf(s), ids, visit)
		})
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		v.Fresh.Stale = v.Fresh.Stale || fresh.Stale
		v.Incomplete |= c.Incomplete()
	}
	return nil
}

// judge calls visit for each of some users.
func (v *Survey) judge(view *access.Scope, ids []uint64, visit func(*member)) error {
	register, err := view.Register(v.Judged)
	if err != nil {
		return err
	}
	register.LettersOnly = true
	register.Prefetch(ids)
	m := member{letters: make([]attendance.Letters, v.Judged.Len())}
	for _, id := range ids {
		if m.visible, err = view.DaysOf(id); err != nil {
			return err
		}
		if m.User, m.facts, err = register.Read(id); err != nil {
			return err
		}
		attendance.JudgeDays(m.facts, v.Judged.Since, v.now, m.letters)
		visit(&m)
	}
	return nil
}
