package facts

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// This file reads facts for a caller, and hides those that the caller may not see. A fact is a stored record such as a
// sick note or a holiday. Its subject is the person whom it is about, or 0. For example, a teacher who lists the notes
// of last week gets only those of her own pupils.

// Find returns a fact that the caller may see, as [Shown] returns it.
func Find(s *access.Scope, ref Ref) (attendance.Fact, error) {
	f, err := FindStored(s, ref)
	if err != nil {
		return attendance.Fact{}, err
	}
	return Shown(s, f), nil
}

// FindStored is like Find, but keeps a private reason.
func FindStored(s *access.Scope, ref Ref) (attendance.Fact, error) {
	f, err := unchecked.Tx(s).Fact(ref.Kind, ref.ID)
	if err != nil {
		return f, err
	}
	return f, CheckView(s, f)
}

// Notes returns those of a person's notes on some days that the caller may see. They keep their private reasons, so
// pass a note through [Shown] before showing it.
func Notes(s *access.Scope, user uint64, days attendance.DayRange) ([]attendance.Fact, error) {
	all, err := unchecked.Tx(s).FactsAbout(user, days)
	if err != nil {
		return nil, err
	}
	isHidden := func(f attendance.Fact) bool { return f.Kind() != attendance.NoteFact || !Sees(s, f) }
	return slices.DeleteFunc(all, isHidden), nil
}

// NotesBySeq is like Notes, but sorts the notes by their last change.
func NotesBySeq(s *access.Scope, user uint64, days attendance.DayRange) ([]attendance.Fact, error) {
	notes, err := Notes(s, user, days)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(notes, attendance.CompareOrder)
	return notes, nil
}

// Guardians returns the facts of a pupil's guardians, if the caller may see them.
func Guardians(s *access.Scope, pupil uint64) ([]attendance.Fact, error) {
	if err := s.NeedGuardians(pupil); err != nil {
		return nil, err
	}
	return unchecked.Tx(s).Guardians(pupil)
}

// Sees reports whether the caller may see a fact.
func Sees(s *access.Scope, f attendance.Fact) bool { return CheckView(s, f) == nil }

// CheckView returns an error unless the caller may see a fact. Guardians and lessons have rules of their own.
func CheckView(s *access.Scope, f attendance.Fact) error {
	if f.Kind() == attendance.GuardianFact {
		return s.NeedGuardians(f.Subject())
	}
	if l, ok := f.Content.(attendance.Lesson); ok {
		return s.NeedLesson(l)
	}
	// The teacher on front desk duty sees everyone, but only for today. Narrow lets her open a longer fact that
	// includes today, as her list of today shows it.
	days := s.Narrow(f.Days())
	return needDays(s.ToView(days), f, f.Days())
}

// needDays returns a problem unless the caller may see f on at least one of the given days.
func needDays(s *access.Scope, f attendance.Fact, days attendance.DayRange) error {
	if c, ok := f.Content.(attendance.GroupContent); ok {
		return s.NeedGroupDuring(c.Group(), days)
	}
	if f.Subject() == 0 {
		return nil
	}
	if f.Kind() == attendance.EarlierTotalsFact { // The pupil's present teacher sees these totals of earlier absences.
		if may, err := s.ChangesEarlierTotals(f.Subject()); may || err != nil {
			return err
		}
	}
	return s.NeedSome(f.Subject(), days)
}

// List selects facts of one kind.
type List struct {
	Kind    Kind
	Days    attendance.DayRange  // a fact must cover at least one of these days
	UserID  uint64               // 0 for all
	GroupID uint64               // only facts about this group; 0 for all
	State   attendance.NoteState // only notes in this state; 0 for all
	After   uint64               // only facts with a greater id
	Limit   int
}

// ListParams returns the parameters of the kind's list.
func (k Kind) ListParams() []string { return append([]string{"limit", "cursor"}, k.filters...) }

// ReadList reads the filters of a list.
func (k Kind) ReadList(q *input.Query) List {
	l := List{Kind: k, UserID: q.ID("user_id"), GroupID: q.ID("group_id"), After: q.ID("cursor"), Limit: q.Limit()}
	l.Days = q.Dates(attendance.Dates{Last: attendance.Forever}).Days()
	if name := q.Text("state"); name != "" {
		l.State = choose(q.Wrong, "state", name, noteStates)
	}
	return l
}

// Page returns a page of the facts that the caller may see, sorted by id. next is the value of After for the next page,
// or 0 after the last page.
func (l List) Page(s *access.Scope) (page []attendance.Fact, next uint64, err error) {
	if l.Kind.Of == attendance.GuardianFact {
		return l.guardianPage(s)
	}
	// Check the permissions for the filters. people contains a teacher's pupils during l.Days, including former ones.
	s = s.ToView(l.Days)
	var people []uint64
	if l.Kind.Permissions.List.Subject == access.People {
		s.MarkChecked() // An empty list also counts as checked.
		if people, err = s.TaughtDuring(l.Days); err != nil {
			return nil, 0, err
		}
	}
	if l.UserID != 0 && !s.Sees(l.UserID) {
		if err := s.NeedSome(l.UserID, l.Days); err != nil {
			return nil, 0, err
		}
	}
	if l.GroupID != 0 {
		if err := s.NeedGroupDuring(l.GroupID, l.Days); err != nil {
			return nil, 0, err
		}
	}
	// Scan the index, and read only the facts that may match. The page also ends after a bounded number of rows, so it
	// may be short although more follow.
	examined := 0
	for row := range unchecked.Tx(s).FactRows(l.Kind.Of, l.After+1) {
		if row.Until <= l.Days.Since || (l.UserID != 0 && row.Subject != l.UserID) || (l.GroupID != 0 && row.Group != l.GroupID) {
			continue // The fact ends before l.Days, or is about another person or group.
		}
		if len(page) == l.Limit || examined == input.MaxPages*store.MaxPage {
			return page, next, nil
		}
		examined++
		next = row.ID
		// Skip the facts about people whom the caller sees on no day. needDays makes the exact check.
		if _, known := slices.BinarySearch(people, row.Subject); row.Subject != 0 && !known && !s.Sees(row.Subject) {
			continue
		}
		f, err := unchecked.Tx(s).Fact(l.Kind.Of, row.ID)
		if err != nil {
			return nil, 0, err
		}
		note, _ := f.Content.(attendance.Note)
		if f.Days().Since >= l.Days.Until || (l.State != 0 && l.State != note.State) {
			continue
		}
		if note.Gaps != "" && !note.Runs().Overlaps(l.Days) {
			continue
		}
		switch err := needDays(s, f, f.Days().Within(l.Days)); {
		case err == nil:
			page = append(page, Shown(s, f))
		case !problem.IsCode(err, problem.CodeForbidden):
			return nil, 0, err
		}
	}
	return page, 0, nil
}
