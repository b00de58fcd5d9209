package ui_test

import (
	"testing"
	"time"

	"github.com/hadir-school/hadir/ui"
)

func TestLineOfSchoolTimeHasTheStartAndTheNextDayOff(t *testing.T) {
	t.Parallel()
	at := time.Date(2027, time.February, 8, 7, 0, 0, 0, time.UTC)
	set := ui.SchoolHours{IsSet: true, Usual: []ui.Hours{{Start: at}}}
	announced := ui.SchoolHours{Later: []ui.WeeklyHours{{Since: at}}}
	for want, got := range map[string]string{
		"Masuk 07.00": set.Line(ui.Indonesian, ui.DayOff{}),
		"Masuk 07.00 · libur berikutnya 8 Februari": set.Line(ui.Indonesian, ui.DayOff{Date: at}),
		"Starts 07:00 · no school today":            set.Line(ui.English, ui.DayOff{Date: at, IsToday: true}),
		"From 8 February":                           announced.Line(ui.English, ui.DayOff{}),
		"No school hours set":                       ui.SchoolHours{}.Line(ui.English, ui.DayOff{}),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
