package facts

import (
	"cmp"
	"context"

	"hadir/attendance"
	"hadir/school/access"
)

func (r reader) note(n attendance.Note, caller uint64) attendance.Note {
	r.subject(&n.UserID)
	n.UserID = cmp.Or(n.UserID, caller)
	r.dates(&n.Dates)
	r.session(&n.Session)
	r.requireIfNew("code", choice(r, "code", &n.Code, noteCodes))
	r.text("text", &n.Text)
	switch {
	case choice(r, "state", &n.State, noteStates), !r.isNew:
	case n.UserID == caller:
		n.State = attendance.Requested
	default:
		n.State = attendance.Approved
	}
	return n
}

func checkNote(s *access.Scope, n attendance.Note) error {
	own := n.UserID == s.Viewer.ID
	switch {
	case own && (n.State != attendance.Requested || (n.Code != attendance.Sick && n.Code != attendance.Excused)):
		return errOwnNote
	case own && s.Viewer.Role == attendance.Student && s.Params().NoRequests:
		return errNoRequests
	case n.First < s.Today()-attendance.NoteDaysBack:
		return errOldNote
	}
	return s.Need(n.UserID)
}

// SetState changes the state of a note. It is refused unless the note still has the seq that the caller has seen.
func SetState(ctx context.Context, c *access.Caller, key string, id, seq uint64, state attendance.NoteState) error {
	old, err := base(ctx, c, key, Ref{attendance.NoteFact, id})
	if err != nil {
		return err
	}
	note := as[attendance.Note](old.Content)
	note.State = state
	// A higher seq could name a later version than the one whose rights are checked.
	_, err = decide(ctx, c, key, old, attendance.PutFact{ID: id, Seq: min(seq, old.Seq), Content: note})
	return err
}
