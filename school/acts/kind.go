package acts

import (
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/undo"
)

// Kind is a category by which an administrator filters the activity log. Each act, which is the work of one request or
// job, belongs to the kind of its oldest command.
type Kind string

// The kinds. Changes and All include others.
const (
	Changes    Kind = "changes" // everything except CheckIns and the refusals that a node repairs by itself
	Attendance Kind = "attendance"
	People     Kind = "people"
	Messages   Kind = "messages"
	Settings   Kind = "settings"
	FromHome   Kind = "home"     // sign-ins and downloads from the internet
	CheckIns   Kind = "checkins" // check-ins, except when a person has entered one for another person
	All        Kind = "all"
)

// Kinds has all kinds, in the order of the page.
var Kinds = []Kind{Changes, Attendance, People, Messages, Settings, FromHome, CheckIns, All}

// includes reports whether an act is of the kind.
func (k Kind) includes(a *act) bool {
	own := kindOf(a.oldest().Event)
	return k == own || k == All || k == Changes && own != CheckIns && own != All
}

// kindOf returns the narrowest kind that includes an event.
func kindOf(e attendance.Event) Kind {
	if _, isUse := access.UseFromHome(e); isUse {
		return FromHome
	}
	switch d := e.Detail.(type) {
	case attendance.Tap: // a check-in, or a later decision about one
		// A user has entered it for another person by hand, that is, without an API token (Via).
		isEntered := e.Principal.Kind == attendance.UserPrincipal && e.Principal.ID != d.UserID && e.Via.ID == 0
		isByCopy := d.CopyOf != 0 && e.Type == attendance.RecordWithdrawn
		if isCheckIn(e) && !isEntered || isByCopy {
			return CheckIns
		}
		return Attendance
	case attendance.Fact:
		return kindOfFact(d.Kind())
	case attendance.UserChange, attendance.SignInsChange, attendance.SignInEnd, attendance.GroupChange,
		attendance.MembershipChange, attendance.Promotion:
		return People
	case attendance.UndoStep:
		if undo.IsAboutAccounts(d.Kind) {
			return People
		}
		return Attendance
	case attendance.AuditNote:
		return kindOfNote(d)
	case attendance.Refusal:
		// A node repairs some refusals by itself: it builds a refused roll call again, and rereads a refused message to
		// a guardian. Only the kind All lists those refusals.
		if e.Key == "" || e.Principal.Kind == attendance.SystemPrincipal {
			return All
		}
		return kindOfOp(d.Op)
	}
	return Settings
}

// kindOfFact returns the kind for a change to a fact, which is a stored record such as a sick note or a schedule.
func kindOfFact(k attendance.FactKind) Kind {
	switch k {
	case attendance.NoteFact, attendance.CorrectionFact, attendance.RollCallFact, attendance.LessonFact,
		attendance.ObservationFact, attendance.ClosingFact, attendance.EarlierTotalsFact, attendance.OutageFact:
		return Attendance
	case attendance.DutyFact, attendance.GuardianFact, attendance.LinkFact:
		return People
	case attendance.NoticeFact:
		return Messages
	default:
		return Settings
	}
}

// kindOfNote returns the kind for an entry of the audit trail.
func kindOfNote(n attendance.AuditNote) Kind {
	switch topicOf(n) {
	case "reviews", "photo":
		return Attendance
	case "links", "cards":
		return People
	case "notices", "gateway":
		return Messages
	default:
		return Settings
	}
}

// kindOfOp returns the kind for a refused command with the operation op.
func kindOfOp(op attendance.Op) Kind {
	switch op {
	case attendance.OpResolve, attendance.OpPutBatch, attendance.OpPutRoll, attendance.OpPutPhoto:
		return Attendance
	case attendance.OpPutUser, attendance.OpDeactivateUser, attendance.OpEraseUser, attendance.OpSetPassword,
		attendance.OpPutGroup, attendance.OpDeleteGroup, attendance.OpJoin, attendance.OpPromote,
		attendance.OpUndoPromotion, attendance.OpRemoveUser:
		return People
	default:
		return Changes
	}
}

// isCheckIn reports whether an event is the first decision about a check-in.
func isCheckIn(e attendance.Event) bool {
	_, ok := e.CheckIn()
	return ok
}

// isAcceptedLine reports whether an event is an old check-in from the log of an attendance machine, which a person has
// accepted. Such an event has no key.
func isAcceptedLine(e attendance.Event) bool {
	tap, _ := e.Detail.(attendance.Tap)
	return isCheckIn(e) && tap.ByBadge() && e.Key == "" && e.Principal.Kind == attendance.UserPrincipal
}

// topicOf returns the first word of an audit note's action: "reviews" for reviews.accept_all.
func topicOf(n attendance.AuditNote) string {
	topic, _, _ := strings.Cut(n.Action, ".")
	return topic
}

// contentOf returns the content of an event about a fact, or nil.
func contentOf(e attendance.Event) attendance.Content {
	f, _ := e.Detail.(attendance.Fact)
	return f.Content
}

// noteOf returns the audit note of an event, or zero.
func noteOf(e attendance.Event) attendance.AuditNote {
	n, _ := e.Detail.(attendance.AuditNote)
	return n
}

// concerned returns the users whom an event is about.
func concerned(e attendance.Event) []uint64 {
	switch d := e.Detail.(type) {
	case attendance.GroupChange:
		return slices.Concat(d.AddedMembers, d.RemovedMembers, d.AddedTeachers, d.RemovedTeachers)
	case attendance.MembershipChange:
		return d.Users
	case attendance.Promotion:
		return d.Users
	}
	switch c := contentOf(e).(type) {
	case attendance.RollCall:
		return attendance.Union(c.Present, c.Missing)
	case attendance.Lesson:
		return c.Pupils()
	}
	if user := register.UserOf(e); user != 0 {
		return []uint64{user}
	}
	return nil
}
