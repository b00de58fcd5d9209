package link_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func TestRequestForFridayAndMondayIsOnePlainNoteWhateverFails(t *testing.T) {
	t.Parallel()
	leave := link.Leave{Code: attendance.Sick}
	leave.Dates, leave.Gaps = attendance.DatesOf(schooltest.Monday+4, schooltest.Monday+7)

	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s, ctx := newSchool(base), base.T.Context()
		s.AddSchedule(0, facts.UsualWeek())
		s.AddGroup("7A", attendance.Class, []uint64{ani})
		token, err := s.open(s.putLink(attendance.LinkIssued), rightDigits)
		s.Must(err)
		guardian := func() *access.Caller {
			c, err := s.Cluster.Guardian(ctx, ani, token, access.Purpose{Access: access.Guardians})
			s.Must(err)
			return c
		}

		c := guardian()
		inject(func() { _, err = link.RequestLeave(ctx, c, "key", leave, "") })
		if err != nil && problem.Of(err).Status() < 500 { // A page keeps its key only after such a status.
			s.T.Errorf("the error is final: %v", err)
		}
		_, err = link.RequestLeave(ctx, guardian(), "key", leave, "")
		s.Must(err)

		var notes []attendance.Note
		s.Must(s.State.View(func(tx *store.ReadTx) error {
			all, err := tx.FactsAbout(ani, leave.Days())
			if err != nil {
				return err
			}
			for _, f := range all {
				if n, isNote := f.Content.(attendance.Note); isNote {
					notes = append(notes, n)
				}
			}
			return nil
		}))
		if len(notes) != 1 || notes[0].Dates != leave.Dates || notes[0].Gaps != "" {
			s.T.Errorf("the notes after the retry are %+v", notes)
		}
	})
}
