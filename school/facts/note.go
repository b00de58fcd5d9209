package facts

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// A note records a person's leave, such as sick from Monday to Wednesday, or explains a late arrival. People request
// leave for themselves, and another person approves or refuses it. This file reads notes, checks who may enter them,
// and lists the actions that a page offers.
//
// A note's code is the attendance code that it sets. A continuous note is one span over several days, rather than the
// same hours on each day.

var notes = Kind{
	Of:         attendance.NoteFact,
	Collection: "notes",
	Permissions: Permissions{
		List:   access.SignedIn.About(access.People),
		Get:    access.SignedIn.About(access.Person),
		Create: access.SignedIn.About(access.Person),
		Change: access.SignedIn.About(access.Person),
		Delete: access.Staff.About(access.Person),
	},
	filters: []string{"date", "from", "to", "user_id", "state"},
	read:    readNote,
	check:   checkNote,
}

var (
	noteCodes   = []attendance.Code{attendance.Sick, attendance.Excused, attendance.OnDuty, attendance.Late}
	noteReasons = []attendance.NoteReason{
		0, attendance.AnnualLeave, attendance.OfficialTravel, attendance.SentHome, attendance.Permit,
	}
	noteStates = []attendance.NoteState{
		attendance.Requested, attendance.Approved, attendance.Refused, attendance.Withdrawn,
	}
)

var (
	errOwnNote = problem.Forbidden(problem.RuleOwnRequest,
		"For yourself you can request sick or excused, and withdraw the request.")
	errNoRequests = problem.Forbidden(problem.RuleNoRequests,
		"Pupils of this school cannot request leave themselves. Ask a teacher.")
)

// readNote returns old, which is nil for a new note, with the fields of a request. Unless the request sets the state, a
// new note about the caller is a request, and a new note about another person is approved.
func readNote(r reader, old attendance.Content) attendance.Content {
	n := as[attendance.Note](old)
	r.subject(&n.UserID)
	n.UserID = cmp.Or(n.UserID, r.caller)
	r.leave(&n)
	switch {
	case choice(r, "state", &n.State, noteStates), !r.isNew:
	case n.UserID == r.caller:
		n.State = attendance.Requested
	default:
		n.State = attendance.Approved
	}
	return n
}

// leave reads all fields of a note except its user and its state.
func (r reader) leave(n *attendance.Note) {
	dates := n.Dates
	r.dates(&dates)
	*n = n.WithDates(dates)
	r.session(&n.Session)
	if choice(r, "reason", &n.Reason, noteReasons) && r.isNew {
		n.Code = n.Reason.Code()
	}
	r.requireIfNew("code", choice(r, "code", &n.Code, noteCodes) || n.Code != 0)
	r.hoursOfLeave(n)
	r.boolean("yields", &n.Yields)
	r.text("text", &n.Text)
}

// hoursOfLeave reads the fields from, until and continuous. For overnight leave, until may be an ordinary clock time:
// 22:00 to 02:00 ends on the next day. Continuous is cleared unless it changes the meaning of the note.
func (r reader) hoursOfLeave(n *attendance.Note) {
	parse(r, &n.From, attendance.ParseBound, invalid.New("from", invalid.NotMinute))
	parse(r, &n.Until, attendance.ParseBound, invalid.New("until", invalid.NotMinute))
	r.boolean("continuous", &n.Continuous)
	n.Continuous = n.Continuous && n.HasHours() && n.First < n.Last && n.Reason != attendance.SentHome
	n.PlaceUntil()
}

// checkNote returns an error unless the caller may enter a note. Callers may only request their own leave, and the note
// must not begin too far in the past.
func checkNote(s *access.Scope, c attendance.Content) error {
	n := as[attendance.Note](c)
	own := n.UserID == s.Viewer.ID
	switch {
	case own && !mayRequest(s.Viewer.Role, n):
		return errOwnNote
	case own && s.Viewer.Role == attendance.Student && s.Params().NoRequests:
		return errNoRequests
	}
	if earliest := s.EarliestDayOf(n.UserID); n.First < earliest {
		return problem.Forbidden(problem.RuleRecentDays,
			fmt.Sprintf("The change reaches more than %d days back. Ask an administrator.", s.Today()-earliest))
	}
	return s.NeedAll(n.UserID, n.Days())
}

// mayRequest reports whether users of a role may enter a note about themselves.
func mayRequest(role attendance.Role, n attendance.Note) bool {
	switch {
	case n.State != attendance.Requested:
		return false
	case n.Reason == attendance.AnnualLeave || n.Reason == attendance.OfficialTravel:
		return role != attendance.Student
	}
	return n.Reason == 0 && (n.Code == attendance.Sick || n.Code == attendance.Excused)
}

// movedEnd returns a note that covers only the days that a change adds to or removes from the end of a note. ok is
// false for any other kind of change.
func movedEnd(old, changed attendance.Content) (days attendance.Note, ok bool) {
	before, after := as[attendance.Note](old), as[attendance.Note](changed)
	days = after
	days.First, days.Last = min(before.Last, after.Last)+1, max(before.Last, after.Last)
	if after.Until.Set && (before.Continuous || after.Continuous) { // The time of the end moves to another day.
		days.First--
	}
	return days, before.MovesOnlyEnd(after)
}

// checkStart returns an error if changing the last day of a note would also move its start. For example, in a night
// session that begins on Monday, leave from 02:00 starts on Tuesday. If the note became a continuous span of several
// days, it would start on Monday at 02:00 instead.
func checkStart(s *access.Scope, old, changed attendance.Content) error {
	before, after := as[attendance.Note](old), as[attendance.Note](changed)
	keepsStart := before.First == after.First && before.From == after.From
	if !keepsStart || before.Last == after.Last || before.Continuous == after.Continuous {
		return nil
	}

	f, err := scheduleOf(s, after.UserID, after.First.Only())
	if err != nil {
		return err
	}
	was, is := partsOn(&f, before, after.First), partsOn(&f, after, after.First)
	for i := range was {
		if was[i].From.Set && is[i].From.Set && was[i].From != is[i].From {
			return problem.InvalidField("last", invalid.Conflict, "from")
		}
	}
	return nil
}

// NoteAct is an action that changes a note's state. A page shows it as a button.
type NoteAct struct {
	Name  string // approve, refuse, withdraw or undo
	State attendance.NoteState
}

// NoteActs returns the state changes that the caller may make to a note. Approving and refusing apply to the days
// p.Offer. change is the event of the note's last change, or zero if that event was pruned. "undo" turns an approved
// note back into a request. A page needs it only for an approval that is no act, such as a partial one.
func NoteActs(s *access.Scope, n attendance.Note, p Progress, change attendance.Event) []NoteAct {
	var acts []NoteAct
	isOwn := n.UserID == s.Viewer.ID || change.Principal == s.Principal()
	isApproval := change.Type == attendance.FactUpdated && n.Rank == 0 // Only an edit sets Rank.
	switch {
	case n.State == attendance.Requested && p.HasOffer():
		return []NoteAct{{"approve", attendance.Approved}, {"refuse", attendance.Refused}}
	case n.State == attendance.Refused && p.HasOffer():
		return []NoteAct{{"approve", attendance.Approved}}
	case n.State == attendance.Approved && isApproval && mayHaveBeenRequested(n):
		acts = []NoteAct{{"undo", attendance.Requested}}
	case n.State == attendance.Requested && isOwn && p.IsOpen(), n.State == attendance.Approved:
		acts = []NoteAct{{"withdraw", attendance.Withdrawn}}
	}
	return slices.DeleteFunc(acts, func(act NoteAct) bool {
		changed := n
		changed.State = act.State
		return !MayChange(s, n, changed)
	})
}

// mayHaveBeenRequested reports whether a note may have begun as a request. Only staff enter leave for a group, or for a
// person who leaves school during the day.
func mayHaveBeenRequested(n attendance.Note) bool { return n.Batch == 0 && !n.Reason.IsDeparture() }

// LateNote returns an approved note for a user's late arrival in a session. Its text is copied from the last approved
// late note in f that covers the same day and session, if there is one and the caller may read it.
func LateNote(
	s *access.Scope, f attendance.EvalInput, user uint64, day attendance.Day, session uint8,
) attendance.Note {
	note := attendance.Note{
		UserID: user, Dates: attendance.Dates{First: day, Last: day}, Session: session,
		Code: attendance.Late, State: attendance.Approved,
	}
	for _, fact := range slices.Backward(f.Entered) {
		n := as[attendance.Note](fact.Content)
		if n.Code == note.Code && n.State == note.State && n.Covers(day, session) {
			note.Text = as[attendance.Note](Shown(s, fact).Content).Text
			break
		}
	}
	return note
}

// ChangeNote updates the fields of a note that are present in f. seq is the sequence number of the version that the
// caller last read. The update is refused if the note has changed since then.
func ChangeNote(ctx context.Context, c *access.Caller, key string, id, seq uint64, f Form) error {
	old, err := base(ctx, c, key, Ref{attendance.NoteFact, id})
	if err != nil {
		return err
	}
	note, err := f.content(notes, old.Content, c.User.ID)
	if err != nil {
		return err
	}
	// A higher seq could name a later version than the one whose permissions are checked.
	_, err = decide(ctx, c, key, old, attendance.PutFact{ID: id, Seq: min(seq, old.Seq), Content: note})
	return err
}

// Depart creates a note that records that a person is leaving school. If n has no start time and its day is in
// progress, the leave starts now. A retry with the same idempotency key reuses the start time of the first request.
func Depart(ctx context.Context, c *access.Caller, key string, n attendance.Note) (attendance.Fact, error) {
	if !n.From.Set {
		if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
			n.From, err = departsAt(s, c.Principal(), key, n)
			return err
		}); err != nil {
			return attendance.Fact{}, problem.NotDone(key, err)
		}
	}
	n.PlaceUntil()
	return Replace(ctx, c, key, 0, n)
}

// departsAt returns the start time of the note that was already stored under the idempotency key. If there is no such
// note, it returns the current time, or an unset bound if the user's current session does not belong to the first day
// of n.
func departsAt(s *access.Scope, p attendance.Principal, key string, n attendance.Note) (attendance.Bound, error) {
	first, err := firstEvent(s, p, key)
	if err != nil {
		return attendance.Bound{}, err
	}
	if f, isFact := first.Detail.(attendance.Fact); isFact {
		return as[attendance.Note](f.Content).From, nil
	}
	if running, err := s.IsRunning(n.First, n.UserID); err != nil || !running {
		return attendance.Bound{}, err
	}
	day, minute := s.Params().Zone.Day(s.Now())
	// Minutes count from the start of the note's first day, so 02:00 in a session that began yesterday is 26:00.
	at := attendance.Minute(day-n.First)*attendance.DayMinutes + attendance.Minute(minute)
	return attendance.Bound{Set: true, At: max(at, 0)}, nil
}
