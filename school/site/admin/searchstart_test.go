package admin

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/schooltest"
)

func TestSearchForATimeCorrectionCoversTheWholeInterval(t *testing.T) {
	s := schooltest.New(t)
	user := s.AddUser("Admin", attendance.Admin)
	s.CheckIn(attendance.In, user, user, user, user, user)
	before := s.Meta().Seq
	s.At(s.Today(), "07:00")
	span := attendance.Span{From: s.Now(), Until: s.Now() + minute}
	s.CheckIn(attendance.In, user, user, user, user, user)

	const step = 2
	got, err := schooltest.Read(s, user, func(tx *access.Scope) (uint64, error) {
		return searchStart(unchecked.Tx(tx), span, step)
	})
	s.Must(err)
	if got > before || got < before-step {
		t.Errorf("the search starts at event %d, want at most %d events before %d", got, step, before)
	}
}
