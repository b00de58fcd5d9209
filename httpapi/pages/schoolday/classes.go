package schoolday

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// ClassesOf returns the names of a student's classes.
func ClassesOf(tx structure.Reader, user uint64) (names []string, err error) {
	for _, id := range tx.GroupsOf(user, store.Member) {
		g, err := tx.Group(id)
		if err != nil {
			return nil, err
		}
		if g.Kind == attendance.Class {
			names = append(names, g.Name)
		}
	}
	return names, nil
}

// ClassOf returns ClassesOf as one text.
func ClassOf(tx structure.Reader, user uint64) (string, error) {
	names, err := ClassesOf(tx, user)
	if err != nil {
		return "", err
	}
	return strings.Join(names, ", "), nil
}

// ReadClasses returns the member lists that the caller may see, split into classes and other groups. Without pupils, as
// in a company, all groups count as classes.
func ReadClasses(tx *access.Scope, cache *register.Rolls) (classes, others []register.Roll, err error) {
	rolls, err := cache.All(tx)
	if err != nil {
		return nil, nil, err
	}
	for _, roll := range rolls {
		if roll.Group.Kind == attendance.Class {
			classes = append(classes, roll)
		} else {
			others = append(others, roll)
		}
	}
	if !slices.ContainsFunc(classes, func(class register.Roll) bool { return len(class.Members) > 0 }) {
		return rolls, nil, nil
	}
	return classes, others, nil
}

// RefreshAt schedules the page's next refresh no later than the next time at which a member's attendance changes by the
// clock alone, as when a missing pupil becomes absent.
func RefreshAt(l *ui.Live, rolls ...register.Roll) {
	next := attendance.MillisOf(l.Next)
	for m := range Everyone(rolls) {
		next = min(next, cmp.Or(m.NextChange, next))
	}
	l.Next = next.Time()
}

// NightsOf returns the groups' running sessions that belong to another day than today, such as a night shift that began
// yesterday.
func NightsOf(tx *access.Scope, rolls ...register.Roll) (nights []ui.Night) {
	var sessions []attendance.DatedSession
	for _, roll := range rolls {
		s := roll.Session()
		if s.Number == 0 || s.Day == tx.Today() {
			continue
		}
		if !slices.Contains(sessions, s) {
			sessions = append(sessions, s)
			nights = append(nights, ui.Night{
				Day: s.Day.Time(), Start: page.WallTime(s.Start), End: page.WallTime(s.End),
			})
		}
		if night := &nights[slices.Index(sessions, s)]; len(rolls) > 1 {
			night.Groups = append(night.Groups, roll.Group.Name)
		}
	}
	return nights
}

// CardsOf returns the dashboard's card for each group: its counts, and a coloured cell for each member.
func CardsOf(r *page.Request, rolls []register.Roll) (cards []ui.Card) {
	for _, roll := range rolls {
		card := ui.Card{ID: roll.Group.ID, Name: roll.Group.Name, Count: CountOf(roll), Packed: r.Route.Part}
		card.IsClass, card.IsUntaken = roll.Group.Kind == attendance.Class, roll.IsUntaken()
		if i := slices.IndexFunc(roll.Members, isIn(ui.Later)); i >= 0 {
			card.Start = page.WallTime(roll.Members[i].Session.Start)
		}

		card.Cells = make([]ui.Code, len(roll.Members))
		for i := range roll.Members {
			card.Cells[i] = PartOf(roll.Members[i])
		}
		cards = append(cards, card)
	}
	return cards
}

// ClassOn returns the names of a person's classes on a day.
func ClassOn(tx *access.Scope, f attendance.EvalInput, day attendance.Day) (string, error) {
	var names []string
	for _, id := range slices.Sorted(maps.Keys(f.Groups)) {
		g, err := tx.AnyGroup(id)
		if err != nil {
			return "", err
		}
		if g.Kind == attendance.Class && f.InAny(day, id) {
			names = append(names, g.Name)
		}
	}
	return strings.Join(names, ", "), nil
}
