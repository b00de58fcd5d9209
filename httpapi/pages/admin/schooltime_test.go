package admin

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

func TestLineOfSchoolTimeHasTheStartAndTheNextDayOff(t *testing.T) {
	t.Parallel()
	at := time.Date(2027, time.February, 8, 7, 0, 0, 0, time.UTC)
	set := SchoolHours{IsSet: true, Usual: []schoolday.Hours{{Start: at}}}
	announced := SchoolHours{Later: []WeeklyHours{{Since: at}}}
	for want, got := range map[string]string{
		"Masuk 07.00": set.Line(ui.Indonesian, DayOff{}),
		"Masuk 07.00 · libur berikutnya 8 Februari": set.Line(ui.Indonesian, DayOff{Date: at}),
		"Starts 07:00 · no school today":            set.Line(ui.English, DayOff{Date: at, IsToday: true}),
		"From 8 February":                           announced.Line(ui.English, DayOff{}),
		"No school hours set":                       SchoolHours{}.Line(ui.English, DayOff{}),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
