package register

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Seen is an observation, a teacher's mark about one person, with the names that a page shows for it. A roll call form
// uses it for a hint such as "absent in 7A, mathematics, periods 1–2". The zero value means no observation.
type Seen struct {
	Code    attendance.Code // the observation's code; Skipped if the lesson was surely skipped
	At      attendance.Millis
	IsOwn   bool // the person is the teacher who saved the roll call or lesson
	Group   string
	Subject string // "" for a roll call
	Periods string
}

// ReadSeen returns an observation, which may be zero, with the names of its source. It checks no permissions.
func ReadSeen(tx structure.Reader, o attendance.Observation) (Seen, error) {
	seen, _, err := readSource(unchecked.Tx(tx), o)
	return seen, err
}

// readSource is like ReadSeen, and also returns the lesson of the observation. The lesson is zero for a roll call.
func readSource(tx *store.ReadTx, o attendance.Observation) (seen Seen, l attendance.Lesson, _ error) {
	if o.Saw == 0 {
		return seen, l, nil
	}
	seen = Seen{Code: o.Saw, At: o.At, IsOwn: o.IsOwn()}

	// A group may be deleted, and so may the lesson of a closed month.
	g, err := tx.AnyGroup(cmp.Or(o.GroupID, o.SavedFor))
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return seen, l, err
	}
	f, err := tx.Fact(attendance.LessonFact, o.LessonID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return seen, l, err
	}

	l, _ = f.Content.(attendance.Lesson)
	seen.Group, seen.Subject = g.Name, l.Title
	seen.Periods = l.Periods()
	return seen, l, nil
}

// SeenByOthers returns the latest observation by another roll call or lesson up to the time look.At, for display in a
// row of a form. isOwn identifies the form's own observations, which are skipped. Observations from before the person's
// first check-in at school are outdated, and are also skipped. It checks no permissions.
func SeenByOthers(
	tx *store.ReadTx, f attendance.EvalInput, look attendance.Look, isOwn func(attendance.Observed) bool,
) (Seen, error) {
	for _, o := range slices.Backward(f.Observations.In(look.Session.Day, look.Session.Number)) {
		if o.At > look.At || o.Saw == 0 || isOwn(o) {
			continue
		}
		// Compute when the person arrived. A remote check-in does not count, because it does not prove being at school.
		came := attendance.Evaluate(f.WithoutRemote(attendance.In), o.Day, look.At).Marks[o.Session-1].ArrivedAt
		if o.At < came && came <= look.At {
			break
		}
		// An observation is shown as it is, unless it is an absent mark from a lesson.
		seen, l, err := readSource(tx, o.Observation)
		if err != nil || l.Listed(o.UserID) != attendance.Absent {
			return seen, err
		}

		// Evaluate that absent mark against the person's leave and other lessons.
		others, err := tx.LessonsAttended(l.Day, []uint64{o.UserID})
		if err != nil {
			return Seen{}, err
		}
		switch mark := attendance.EvaluateLesson(f, o.UserID, l, others); mark.Code {
		case attendance.Skipped, attendance.Absent:
			if mark.HasSkipped() {
				seen.Code = attendance.Skipped
			}
			return seen, nil
		default: // Leave or another lesson explains the absence, so an earlier observation matters more.
		}
	}
	return Seen{}, nil
}
