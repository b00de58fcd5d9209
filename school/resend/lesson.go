package resend

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// LessonVersion returns a name for the version of a lesson that the event with a sequence number has stored. A form
// that edits a lesson must find that lesson again after a backup is restored, when ids and sequence numbers may differ.
// The name is therefore derived from the sender and the idempotency key. It stays the same if a restore loses the
// event, and the phone's resent form stores that version again.
func LessonVersion(tx structure.Reader, seq uint64) (string, error) {
	e, err := unchecked.Tx(tx).Event(seq)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return "", err
	}
	if e.Key == "" { // The event is pruned, or no phone can resend it.
		return fmt.Sprint(seq, "-", int64(e.At)), nil
	}
	return digest(fmt.Sprint(e.Principal, e.Key)), nil
}

// FindLesson returns the lesson of a day whose current [LessonVersion] is version. It returns ErrLost if the state has
// never stored that version, and also if the lesson was changed or deleted since.
func FindLesson(tx structure.Reader, day attendance.Day, version string) (attendance.Fact, error) {
	for f, err := range unchecked.Tx(tx).Lessons(day.Only(), func(attendance.Slot) bool { return true }) {
		if err != nil {
			return attendance.Fact{}, err
		}
		stored, err := LessonVersion(tx, f.Seq)
		if err != nil {
			return attendance.Fact{}, err
		}
		if stored == version {
			return f, nil
		}
	}
	return attendance.Fact{}, ErrLost
}
