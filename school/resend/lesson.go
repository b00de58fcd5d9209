package resend

import (
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// LessonVersion names the version of a lesson that an event has stored. The name follows from the idempotency key, so
// it stays the same when a resent form stores that version under another id and seq.
func LessonVersion(tx *store.ReadTx, seq uint64) (string, error) {
	e, err := tx.Event(seq)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return "", err
	}
	if e.Key == "" { // The event is pruned, or no phone can resend it.
		return fmt.Sprint(seq, "-", int64(e.At)), nil
	}
	return digest(fmt.Sprint(e.Principal, e.Key)), nil
}

// FindLesson returns the lesson of a day that is in a version. It returns ErrLost if that version was never stored in
// this history, and also if the lesson was changed or deleted since.
func FindLesson(tx *store.ReadTx, day attendance.Day, version string) (attendance.Fact, error) {
	for f, err := range tx.Lessons(day.Only(), func(attendance.Slot) bool { return true }) {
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
