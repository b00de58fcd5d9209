package access_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access/namesakes"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

func TestRemovedTwinInAClosedMonthLabelsOnlyHerself(t *testing.T) {
	t.Parallel()
	s := schooltest.New(t)
	pupil, twin := s.AddUser("Ani", attendance.Student), s.AddUser("Ani", attendance.Student)
	class, month := s.AddGroup("7A", attendance.Class, []uint64{pupil, twin}), schooltest.Monday.Month()
	s.At(month.Until, "06:00")
	days := make([]attendance.DayCodes, month.Len())
	lines := []attendance.Line{{UserID: pupil, Days: days}, {UserID: twin, Days: days}}
	s.Put(attendance.Closing{GroupID: class, Month: month.Since, Revision: 1, Name: "7A", Lines: lines})
	s.Do(attendance.RemoveUser{UserID: twin})

	var index namesakes.Index
	for _, id := range []uint64{pupil, twin} {
		s.Must(s.State.View(func(tx *store.ReadTx) error {
			set, err := index.Find(tx, id, "Ani", namesakes.Classmates)
			if err != nil {
				return err
			}
			if hasLabel := !set.IsEmpty(); hasLabel != (id == twin) {
				t.Errorf("user %d has a label: %v", id, hasLabel)
			}
			return nil
		}))
	}
}
