package admin_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/admin"
)

// On Monday three pupils check in at 07:00, one is sick and one is absent.
func TestPreviewCountsChangedCodesAndStoresNothing(t *testing.T) {
	t.Parallel()
	s, monday := schooltest.New(t), schooltest.Monday+7
	head := s.AddUser("Sari", attendance.Admin)
	var pupils []uint64
	for i := range 5 {
		pupils = append(pupils, s.AddUser(fmt.Sprint("Pupil", i), attendance.Student))
	}
	s.AddGroup("X-1", attendance.Class, pupils)
	hours := attendance.NewHours(7*60, 14*60)
	s.AddSchedule(0, attendance.Week{{hours}, {hours}})

	s.At(monday, "07:00")
	correction := attendance.TimeCorrection{
		First: s.Meta().Seq + 1, Span: attendance.Span{From: s.Now(), Until: s.Now() + 1},
	}
	s.CheckIn(attendance.In, pupils[:3]...)
	dates := attendance.Dates{First: monday, Last: monday}
	sick := attendance.Note{UserID: pupils[3], Dates: dates, Code: attendance.Sick, State: attendance.Approved}
	correction.Last = s.Put(sick).Seq
	s.At(monday+1, "10:00")

	var offers []admin.TimeCorrectionOffer
	want := make(map[string]string)
	for minutes, changes := range map[attendance.Millis]string{
		-15: "[]",
		25:  "[{present late 3}]",
		90:  "[{present late 3} {absent unknown 1}]",
		24 * 60: "[{present unknown 3} {unknown present 3} {sick unknown 1} {absent unknown 1} " +
			"{unknown sick 1} {unknown absent 1}]",
	} {
		correction.From-- // Each proposed correction needs its own ID.
		correction.By = minutes * attendance.MinuteMillis
		offer := admin.TimeCorrectionOffer{TimeCorrection: correction}
		offers = append(offers, offer)
		want[offer.ID()] = changes
	}
	count := func(minFree uint64) (map[string][]admin.CodeChange, error) {
		return schooltest.Read(s, head, func(tx *access.Scope) (map[string][]admin.CodeChange, error) {
			return new(admin.Previewer).Count(t.Context(), tx, offers, minFree)
		})
	}

	if _, err := count(1 << 62); !errors.Is(err, datadir.ErrNoSpace) {
		t.Errorf("got %v with a full disk", err)
	}
	before := s.Meta()
	got, err := count(0)
	s.Must(err)
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
	left, err := filepath.Glob(filepath.Join(filepath.Dir(s.State.Path()), "*.incoming"))
	s.Must(err)
	if len(left) > 0 || s.Meta() != before {
		t.Errorf("the preview has changed the state, or left the files %q", left)
	}
}
