package facts

import (
	"errors"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestRunsJoinOnlyConsecutiveDays(t *testing.T) {
	got := Runs([]attendance.Day{14, 10, 11, 11, 16, 15})
	if want := []attendance.Dates{{First: 10, Last: 11}, {First: 14, Last: 16}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// sickNotes returns an approved note for each of some days.
func sickNotes(user uint64, days ...attendance.Day) (all []attendance.Note) {
	for _, day := range days {
		all = append(all, attendance.Note{
			UserID: user, Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Sick,
			State: attendance.Approved, Text: "letter",
		})
	}
	return all
}

func countNotes(s *schooltest.School, admin, user uint64) (count int) {
	_, err := s.Caller(admin).Read(s.T.Context(), access.Strong, func(tx *access.Scope) error {
		all, err := tx.FactsAbout(user, attendance.Always())
		if err != nil {
			return err
		}
		count = len(all)
		return nil
	})
	s.Must(err)
	return count
}

func TestNotesAreStoredOnceWhateverFails(t *testing.T) {
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin, pupil := s.AddUser("Admin", attendance.Admin), s.AddUser("Ani", attendance.Student)
		all, c := sickNotes(pupil, firstMonday, firstMonday+2), s.Caller(admin)

		var err error
		inject(func() { err = CreateNotes(s.T.Context(), c, "key", all) })
		stored := countNotes(s, admin, pupil)
		if err == nil && stored != len(all) {
			s.T.Errorf("no error, but %d notes", stored)
		}
		if err != nil && problem.Of(err).Status() < 500 { // A page keeps its key only after such a status.
			s.T.Errorf("%d notes, and a final error: %v", stored, err)
		}

		s.Must(CreateNotes(s.T.Context(), s.Caller(admin), "key", all))
		if stored := countNotes(s, admin, pupil); stored != len(all) {
			s.T.Errorf("%d notes after the retry", stored)
		}
	})
}

func TestRefusalOfALaterNoteStoresNone(t *testing.T) {
	s := newPastSchool(t)
	c := s.Caller(s.admin)
	c.Confirmation = &classlist.Confirmation{}

	err := CreateNotes(t.Context(), c, "key", sickNotes(s.pupils[0], december, firstMonday+1))
	if _, ok := errors.AsType[classlist.UnconfirmedError](err); !ok {
		t.Errorf("a day of a closed month: %v", err)
	}
	if stored := countNotes(s.School, s.admin, s.pupils[0]); stored != 0 {
		t.Errorf("%d notes are stored", stored)
	}
}
