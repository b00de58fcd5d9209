package admin_test

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/admin"
)

func TestSettingsThatChangePastDaysAreSavedOnlyOnceConfirmed(t *testing.T) {
	t.Parallel()
	const monday = schooltest.Monday
	s := schooltest.New(t)
	head, pupil := s.AddUser("Sari", attendance.Admin), s.AddUser("Ani", attendance.Student)
	s.AddGroup("X-1", attendance.Class, []uint64{pupil})
	hours := attendance.NewHours(7*60, 14*60)
	s.AddSchedule(0, attendance.Week{{hours}, {hours}})
	s.At(monday+2, "10:00")

	c, seq := s.Caller(head), s.Meta().Seq
	s.Must(c.Need(t.Context(), head))
	before, err := admin.SettingsToChange(t.Context(), c, "key")
	s.Must(err)
	after := before
	after.CountsFrom = monday + 1

	c.Confirmation = new(classlist.Confirmation)
	err = admin.ChangeSettings(t.Context(), c, "key", before, after)
	refusal, _ := errors.AsType[classlist.UnconfirmedError](err)
	if refusal.Impact.Since() != monday.String() || s.Meta().Seq != seq {
		t.Fatalf("got %v after %d events, want a question about Monday", err, s.Meta().Seq-seq)
	}

	c.Confirmation.Since = monday.String()
	s.Must(admin.ChangeSettings(t.Context(), c, "key", before, after))
	stored, err := admin.SettingsToChange(t.Context(), c, "key")
	s.Must(err)
	if stored.CountsFrom != after.CountsFrom {
		t.Errorf("attendance counts from %s, want %s", stored.CountsFrom, after.CountsFrom)
	}
}
