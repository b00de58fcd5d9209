package people

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/grade"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// recentDays is how many days a promotion counts as part of the current transition to a new school year.
const recentDays = 180

// YearChange is the state of the current transition to a new school year. During it, each class is promoted: its pupils
// move up to the next class on a given day, as from VIII-A to IX-A, or they graduate.
type YearChange struct {
	Classes []attendance.Group // sorted by grade and name
	// Recent contains the promotions of this transition, which can be undone. They omit pupils who left earlier.
	Recent []attendance.Promotion
	// Strays are the pupils who joined or left a class after its recent promotion was decided.
	Strays []Stray
	// Suggested has the next class of each class that is yet to be promoted, if its name reveals it; 0 if it graduates.
	Suggested map[uint64]uint64
	// Unfinished is the rest of an interrupted [PromoteClasses]. Its Targets are empty if there is none.
	Unfinished Promotions
}

// ReadYearChange returns which classes were promoted, and where the others probably go.
func ReadYearChange(s *access.Scope) (YearChange, error) {
	classes, err := Classes(s)
	if err != nil {
		return YearChange{}, err
	}
	all, err := unchecked.Tx(s).Promotions()
	if err != nil {
		return YearChange{}, err
	}

	for i := range classes {
		if classes[i].Members, err = CountMembers(s, classes[i].ID, s.Today()); err != nil {
			return YearChange{}, err
		}
	}

	// List the recent promotions. A class that was promoted needs no suggestion.
	change := YearChange{Classes: classes, Suggested: suggestTargets(classes)}
	for _, p := range all {
		if p.On <= s.Today()-recentDays {
			continue
		}
		if p.Users, err = stillPromoted(unchecked.Tx(s), p); err != nil {
			return YearChange{}, err
		}
		delete(change.Suggested, p.From)
		change.Recent = append(change.Recent, p)
	}
	if change.Unfinished, err = change.readUnfinished(s); err != nil {
		return YearChange{}, err
	}
	change.Strays, err = RecentStrays(s)
	return change, err
}

// LatestMoveUp returns the latest day on which a class of Recent moves up, or 0 if there is none. It ignores
// graduations, which often precede the new school year.
func (change YearChange) LatestMoveUp() (on attendance.Day) {
	for _, p := range change.Recent {
		if p.To != 0 {
			on = max(on, p.On)
		}
	}
	return on
}

// stillPromoted returns the users of a promotion who enter the next class, or who stay until their class graduates.
// Unlike [store.ReadTx.ReturningUsers], it omits a pupil who was moved to a third class for the day of the promotion.
func stillPromoted(tx *store.ReadTx, p attendance.Promotion) ([]uint64, error) {
	class, day := p.To, p.On
	if p.To == 0 {
		class, day = p.From, p.On-1
	}
	members, err := classlist.Members(tx, class, day.Only())
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(members, func(id uint64) bool { return !slices.Contains(p.Users, id) }), nil
}

// Classes returns all classes, sorted by grade and name.
func Classes(s *access.Scope) (classes []attendance.Group, err error) {
	groups, err := s.AllGroups()
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		if g.Kind == attendance.Class {
			classes = append(classes, g)
		}
	}
	grade.Sort(classes, func(g attendance.Group) string { return g.Name })
	return classes, nil
}

// suggestTargets returns the class of the next year for each class whose name reveals it, and 0 for the last year.
// VIII-A goes to IX-A. IX-A graduates, unless the school has a year X.
func suggestTargets(classes []attendance.Group) map[uint64]uint64 {
	ids, years := make(map[grade.Class]uint64), make(map[int]bool)
	for _, g := range classes {
		class := grade.Parse(g.Name)
		ids[class] = g.ID
		years[class.Year] = true
	}
	targets := make(map[uint64]uint64)
	for class, id := range ids {
		// next is 0, which means graduation, if the next class does not exist.
		if next, exists := ids[class.Next()]; exists || (class.MayGraduate() && !years[class.Year+1]) {
			targets[id] = next
		}
	}
	return targets
}

// Promotions is a request to promote some classes on one day.
//
// A pupil moves up only once per transition to a new school year. For example, X-1 is promoted to XI-1 on 12 July, and
// XI-1 to XII-1 on 13 July. The pupils who entered XI-1 on 12 July stay there, unless Again is set.
type Promotions struct {
	Targets map[uint64]uint64 // the next class of each class; 0 if it graduates
	On      attendance.Day
	Except  []uint64 // pupils who stay, ascending
	Again   bool     // also move the pupils who have already moved up in this transition
}

// ReadPromote reads the promotion of one class.
func ReadPromote(in *input.Body) (Promotions, error) {
	from, to := in.ID("from"), in.ID("to")
	p := Promotions{Targets: map[uint64]uint64{from: to}, On: RequiredDay(in, "on"), Again: in.Flag("again")}
	p.Except, _ = in.IDs("except", MaxCommandIDs)
	in.Require("from", from != 0)
	// The request must have exactly one of the fields to and graduate.
	if in.Flag("graduate") != (to == 0) {
		in.Check(invalid.New("to", invalid.OneOf, "to, graduate"))
	}
	return p, in.Done()
}

// Promoted is the result of the promotion of one class.
type Promoted struct {
	attendance.Promotion
	Stayed []uint64 // pupils who move up on another day, ascending
}

// Promote promotes the only class of p, and returns the result.
func Promote(ctx context.Context, c *access.Caller, key string, p Promotions) (Promoted, error) {
	if err := CheckPast(ctx, c, key, p); err != nil {
		return Promoted{}, err
	}

	commands, stayed, err := p.readPlan(ctx, c)
	if err != nil {
		return Promoted{}, problem.NotDone(key, err)
	}
	result, err := c.Change(ctx, key, commands[0])
	if err != nil {
		return Promoted{}, err
	}
	promotion, err := access.DetailOf[attendance.Promotion](ctx, c, key, result)
	return Promoted{Promotion: promotion, Stayed: stayed}, err
}

// PromoteClasses promotes several classes, and returns the pupils who stay because they move up on another day. A class
// without members is an error only if all classes are empty. It records the pupils in p.Except as repeating the year.
// After an interruption, [YearChange.Unfinished] contains the rest of the request.
func PromoteClasses(ctx context.Context, c *access.Caller, key string, p Promotions) (stayed []uint64, err error) {
	if err := CheckPast(ctx, c, key, p); err != nil {
		return nil, err
	}

	commands, stayed, err := p.readPlan(ctx, c)
	if err != nil {
		return nil, problem.NotDone(key, err)
	}
	byClass := make(map[uint64]attendance.Body)
	for _, b := range commands {
		byClass[b.From] = b
	}
	// Store the request while it runs, so that it can be finished after an interruption.
	if len(commands) > 0 { // Otherwise the request is refused, and must not mark any repeaters.
		if err := noteRequest(ctx, c, p); err != nil {
			return nil, problem.NotDone(key, err)
		}
	}

	outcome := changeClasses(ctx, c, key, byClass, p.Targets)
	// After a failure of the cluster, keep the stored request. After a success or a refusal, delete it.
	if outcome != nil && !problem.Of(outcome).IsRefusal() {
		return stayed, outcome
	}
	if err := forgetRequest(ctx, c); err != nil {
		return stayed, cmp.Or(outcome, partly(key, err))
	}
	return stayed, outcome
}

// readPlan runs plan with a strong read.
func (p Promotions) readPlan(
	ctx context.Context, c *access.Caller,
) (commands []attendance.Promote, stayed []uint64, err error) {
	_, err = c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		commands, stayed, err = p.plan(unchecked.Tx(s))
		return err
	})
	return commands, stayed, err
}

// draft describes the promotions in d, so that CheckPast can check whether they would change past days.
func (p Promotions) draft(s *access.Scope, d *classlist.Draft) error {
	commands, _, err := p.plan(unchecked.Tx(s))
	if err != nil {
		return err
	}
	return classlist.Apply(d, commands...)
}

// plan returns the command for each class, and the pupils who stay because they move up on another day. The result is
// the same after some of the commands, so a request can be repeated under its key.
func (p Promotions) plan(tx *store.ReadTx) (commands []attendance.Promote, stayed []uint64, _ error) {
	if err := checkPeople(tx, "except", p.Except, false); err != nil {
		return nil, nil, err
	}
	earlier, err := tx.Promotions()
	if err != nil {
		return nil, nil, err
	}

	for _, from := range slices.Sorted(maps.Keys(p.Targets)) {
		to := p.Targets[from]
		b := attendance.Promote{From: from, To: to, On: p.On, Except: p.Except}
		if to != 0 { // A graduation ends the memberships of deactivated pupils, too.
			gone, err := deactivatedMembers(tx, b, earlier)
			if err != nil {
				return nil, nil, err
			}
			b.Except = attendance.Union(b.Except, gone)
		}
		if !p.Again {
			pupils, err := movedUp(tx, b, earlier)
			if err != nil {
				return nil, nil, err
			}
			b.Except, stayed = attendance.Union(b.Except, pupils), attendance.Union(stayed, pupils)
			b.Once = true // The state machine checks this again.
		}
		commands = append(commands, b)
	}
	return commands, stayed, nil
}

// deactivatedMembers returns the deactivated users who are still stored as members of the class that b promotes. The
// promotion must leave them out.
//
// It returns nil if all members are deactivated, because a promotion that moves no pupil is refused. The exception is a
// class that b has already emptied of its active pupils: a repeated command must be identical to the first.
func deactivatedMembers(tx *store.ReadTx, b attendance.Promote, earlier []attendance.Promotion) ([]uint64, error) {
	stored, err := tx.PeopleDuring(b.From, b.On.Only())
	if err != nil {
		return nil, err
	}
	members, err := classlist.Members(tx, b.From, b.On.Only())
	if err != nil {
		return nil, err
	}

	isDone := slices.ContainsFunc(earlier, func(p attendance.Promotion) bool {
		return p.From == b.From && p.To == b.To && p.On == b.On
	})
	if len(members) == 0 && !isDone {
		return nil, nil
	}
	return attendance.Minus(stored[store.Member], members), nil
}

// movedUp returns the pupils whom a promotion would move up a second time.
func movedUp(tx *store.ReadTx, b attendance.Promote, earlier []attendance.Promotion) (pupils []uint64, err error) {
	people, err := tx.PeopleDuring(b.From, b.On.Only())
	if err != nil {
		return nil, err
	}

	for _, id := range attendance.Minus(people[store.Member], b.Except) {
		all, err := Memberships(tx, id)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(movesOf(all), func(m move) bool { return m.isOtherPromotion(b, earlier) }) {
			pupils = append(pupils, id)
		}
	}
	return pupils, nil
}

// move is the end of a pupil's stay in a class.
type move struct {
	from, to attendance.Group // to is zero if no class follows
	on       attendance.Day
}

// movesOf returns the moves among the memberships of a pupil.
func movesOf(all []Membership) (moves []move) {
	isStay := func(m Membership) bool { return m.Kind == attendance.Class && m.As == MemberRole }
	for _, stay := range all {
		if !isStay(stay) || stay.Until == attendance.Forever {
			continue
		}
		m := move{from: stay.Group, on: stay.Until}
		i := slices.IndexFunc(all, func(next Membership) bool { return isStay(next) && next.Since == m.on })
		if i >= 0 {
			m.to = all[i].Group
		}
		moves = append(moves, m)
	}
	return moves
}

// isOtherPromotion reports whether the move m already takes the pupil up a year in the same transition as b, but on
// another day. The state machine handles the same day. A move counts if it matches an earlier promotion. It also counts
// if it leads to a class of a higher year, because an import moves pupils up without storing a promotion.
func (m move) isOtherPromotion(b attendance.Promote, earlier []attendance.Promotion) bool {
	isWithin := func(day, days attendance.Day) bool { return m.on.Only().Widen(days).Has(day) }
	// Ignore a move on b's day, the move that b itself makes, and a move in another school year.
	if m.on == b.On || m.from.ID == b.From && m.to.ID == b.To || !isWithin(b.On, recentDays) {
		return false
	}

	year := grade.Parse(m.from.Name).Year
	if year > 0 && grade.Parse(m.to.Name).Year > year && isWithin(b.On, attendance.NearDays) {
		return true
	}
	return slices.ContainsFunc(earlier, func(p attendance.Promotion) bool {
		return p.From == m.from.ID && p.To == m.to.ID && isWithin(p.On, attendance.NearDays)
	})
}

// Undos is a [ListChange] that undoes the last promotion of each class whose id it contains.
type Undos []uint64

func (classes Undos) draft(_ *access.Scope, d *classlist.Draft) error {
	for _, from := range classes {
		if err := classlist.Apply(d, attendance.UndoPromotion{From: from}); err != nil {
			return err
		}
	}
	return nil
}

// UndoPromotion undoes the last promotion of a class.
func UndoPromotion(ctx context.Context, c *access.Caller, key string, from uint64) error {
	if err := CheckPast(ctx, c, key, Undos{from}); err != nil {
		return err
	}
	_, err := c.Change(ctx, key, attendance.UndoPromotion{From: from})
	return err
}

// UndoPromotions undoes the last promotion of several classes. A class without a promotion is an error only if that
// applies to all classes.
func UndoPromotions(ctx context.Context, c *access.Caller, key string, classes []uint64) error {
	if err := CheckPast(ctx, c, key, Undos(classes)); err != nil {
		return err
	}

	byClass := make(map[uint64]attendance.Body)
	for _, from := range classes {
		byClass[from] = attendance.UndoPromotion{From: from}
	}

	targets := make(map[uint64]uint64)
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) error {
		all, err := unchecked.Tx(s).Promotions()
		if err != nil {
			return err
		}
		for _, p := range all {
			targets[p.From] = p.To
		}
		return nil
	}); err != nil {
		return problem.NotDone(key, err)
	}
	// Give up an interrupted promotion first, so that the page does not offer to finish what is being undone.
	if err := forgetRequest(ctx, c); err != nil {
		return problem.NotDone(key, err)
	}
	return changeClasses(ctx, c, key, byClass, targets)
}
