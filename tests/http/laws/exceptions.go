package laws

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// This file has every exception that the laws allow, each with its reason. A fault is never an exception.

// Law 1: an undo adds to the history, and does not rewind it. So ids, seqs and the times of changes may differ.
var historyFields = []string{"id", "seq", "batch_id", "part_of", "note_id", "created_at", "updated_at"}

// Law 1: a stored revision is never deleted. An undo in a closed month stores another one.
func outlastsUndo(r row) bool { return r.kind == revisions }

// Law 1: a new password or printed card is random, so a twin has another. An undo at once does compare them.
func isRandom(r row) bool { return r.kind == password || r.kind == card }

// Law 2: a value about several people, such as the name of a trip, is not private.
func isShared(x secret, r row) bool { return r.person != x.person }

// Law 3: docs/integrate/rules.md lets a permitted entry decide two more codes. The form that a teacher saves shows
// that she is at school. And what is known about one pupil decides between ? and A for the rest of the class.
func isIndirectEffect(p press, cause row, person uint64) bool {
	if person == p.who.user {
		return cause.kind == rollCall || cause.kind == lesson
	}
	return cause.person != 0 && slices.ContainsFunc(p.before.groupsOfDay(person, cause.day), func(g uint64) bool {
		return slices.Contains(p.before.groupsOfDay(cause.person, cause.day), g)
	})
}

// Laws 3 and 4: a duplicate check-in stores no record, but docs/integrate/rules.md lets it count for today's code, as
// when a pupil returns a minute after she has left.
func isDuplicateEvidence(p press, r row) bool {
	isCheckIn := strings.Contains(p.route, "/check-in ") || strings.HasSuffix(p.route, "/checkins")
	return isCheckIn && r.kind == code && p.before.mayChange(p.who, row{checkIn, r.person, 0, r.day})
}

// Law 4: a refusal may store its audit event. A duplicate or rejected check-in is such an event, too.
func onlyRecordsAttempt(e attendance.Event) bool {
	return slices.Contains([]attendance.EventType{
		attendance.AuditNoted, attendance.CommandRefused, attendance.TapDuplicate, attendance.TapRejected,
	}, e.Type)
}

// Law 4: a phone number is stored with its country code, and each read reports its own position and time.
func isSameValue(field string, stored, sent any) bool {
	if field == "phone" {
		return markerPattern.FindString(fmt.Sprint(stored)) == markerPattern.FindString(fmt.Sprint(sent))
	}
	return stored == sent || field == "index" || field == "as_of"
}

// Law 4: a late slip shows its text field only with the reason "Other", so nobody can type both.
func isNotShown(p press, field string) bool {
	return field == "text" && strings.Contains(p.sent, "reason=") &&
		(strings.Contains(p.route, "/slip ") || strings.Contains(p.route, "/arrival "))
}

// Law 4: a press that removes a person names her, which names all that belongs to her.
func isDeletedWhole(p press, person uint64) bool { return p.after.users[person].Removed }

// Law 4: many responses of the API have no body, and its clients rely on that. So the operation's text in the API
// reference may name what a request ignores or deletes, as the text of a form may.
func withReference(p press) []string { return slices.Concat(p.read, p.reference) }

// All laws: the forms of the message gateway are not pressed, because they send requests to other hosts.
func isLeftOut(path string) bool { return strings.HasPrefix(path, "/admin/gateway") }
