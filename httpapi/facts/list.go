package facts

import (
	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/httpapi/web"
	"hadir/store"
)

// Find returns a fact that the caller may see.
func Find(s *auth.Scope, ref Ref) (attendance.Fact, error) {
	f, err := s.Fact(ref.Kind, ref.ID)
	if err != nil || f.Subject() == 0 {
		return f, err
	}
	return f, s.Need(f.Subject())
}

// List selects facts of one kind.
type List struct {
	Kind   attendance.FactKind
	Days   attendance.Period    // of which a fact has at least one
	UserID uint64               // 0 for all
	State  attendance.NoteState // 0 for all
	After  uint64
	Limit  int
}

// ListParams returns the parameters of the list of a kind.
func ListParams(kind attendance.FactKind) []string {
	switch params := []string{"limit", "cursor"}; kind {
	case attendance.ScheduleFact:
		return params
	case attendance.SpecialDayFact:
		return append(params, "date", "from", "to")
	case attendance.NoteFact:
		return append(params, "date", "from", "to", "user_id", "state")
	default:
		return append(params, "date", "from", "to", "user_id")
	}
}

// ReadList reads the filters of a list.
func ReadList(q *web.Query, kind attendance.FactKind) List {
	l := List{Kind: kind, UserID: q.ID("user_id"), After: q.ID("cursor"), Limit: q.Limit()}
	l.Days = q.Dates(attendance.Dates{Last: attendance.Forever}).Days()
	if name := q.Text("state"); name != "" {
		l.State = choose(q.Wrong, "state", name, noteStates)
	}
	return l
}

// Page returns the facts that the caller may see by id, and the id after which the list continues, or 0.
func (l List) Page(s *auth.Scope) (page []attendance.Fact, next uint64, err error) {
	if l.Kind == attendance.NoteFact || l.Kind == attendance.CorrectionFact {
		s.Reach() // also if there is none
	}
	if l.UserID != 0 {
		if err := s.Need(l.UserID); err != nil {
			return nil, 0, err
		}
	}
	examined := 0
	for row := range s.FactRows(l.Kind, l.After+1) {
		if row.Until <= l.Days.Since || (l.UserID != 0 && row.Subject != l.UserID) {
			continue // without a read
		}
		if len(page) == l.Limit || examined == web.MaxPages*store.MaxPage {
			return page, next, nil
		}
		examined++
		next = row.ID
		if row.Subject != 0 && !s.Sees(row.Subject) {
			continue
		}
		f, err := s.Fact(l.Kind, row.ID)
		if err != nil {
			return nil, 0, err
		}
		if note, _ := f.Content.(attendance.Note); f.Days().Since < l.Days.Until && (l.State == 0 || l.State == note.State) {
			page = append(page, f)
		}
	}
	return page, 0, nil
}
