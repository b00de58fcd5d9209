package reports_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// rollAt saves Sari's roll call of class 1 on Monday.
func rollAt(s world.School, clock string) {
	s.T.Helper()
	s.SetClock(world.Monday, clock)
	s.OpenRoll(world.SariID, world.RollOfClass).All().Save()
}

func TestTimesheetStartsAtTheRollCall(t *testing.T) {
	t.Parallel()
	const byRoll = "H|07:31|14:20|6:49|||took a roll at school"
	correct := func(fields string) func(world.School) {
		return func(s world.School) {
			s.SetClock(world.Monday, "09:00")
			s.Must(world.AdminID, "POST /corrections",
				`{"user_id":7,"date":"`+world.Monday+`","reason":"x",`+fields+`}`)
		}
	}
	for name, c := range map[string]struct {
		then        func(world.School)
		page, sheet string
	}{
		"alone":       {func(world.School) {}, "Marked present at 07:31", byRoll},
		"saved again": {func(s world.School) { rollAt(s, "09:00") }, "Marked present at 07:31", byRoll},
		"later check-in": {
			func(s world.School) { s.CheckInAt("09:00", world.SariID, "in") }, "Marked present at 07:31", byRoll,
		},
		"errand": {
			func(s world.School) {
				s.CheckInAt("10:00", world.SariID, "out")
				s.CheckInAt("11:00", world.SariID, "in")
			},
			"Marked present at 07:31", "H|07:31|14:20|5:49|||out 10:00–11:00 · took a roll at school",
		},
		"corrected arrival": {correct(`"in":"08:00"`), "08:00", "T|08:00|14:20|6:20|60||corrected"},
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewHomeroom(t)
			rollAt(s, "07:31")
			c.then(s)
			s.WantWords(world.SariID, "/agenda/own", c.page)
			s.CheckInAt("14:20", world.SariID, "out")
			s.SetClock(world.Tuesday, "06:00")
			s.WantSarisRow(world.Monday, c.sheet)
		})
	}
}

func TestClosedMonthKeepsItsRuleForRollCalls(t *testing.T) {
	t.Parallel()
	const withoutHours = "H||14:20||||took a roll at school"
	for level, want := range map[uint32]string{
		world.Release040: withoutHours,
		world.Release050: withoutHours,
		attendance.Level: "H|07:31|14:20|6:49|||took a roll at school",
	} {
		s := world.NewHomeroom(t)
		rollAt(s, "07:31")
		s.CheckInAt("14:20", world.SariID, "out")
		s.SetClock("2026-12-01", "09:00")
		world.StoreEdited(s, func(x *attendance.Closing) {
			world.DowngradeClosing(x, level)
			i := slices.IndexFunc(x.Lines, func(l attendance.Line) bool { return l.UserID == world.SariID })
			if level == world.Release050 { // In that edition, a roll call began no hours.
				x.Lines[i].Minutes = attendance.WorkMinutes{}
			}
		}, func() { s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":3}`) })
		check := func(revision string) {
			t.Helper()
			s.WantSarisRow(world.Monday, want)
			s.WantWords(world.AdminID, "/timesheets?"+world.SarisMonth, revision,
				"!"+texttest.English(t, "sheet.draft"))
			s.WantWords(world.AdminID, "/timesheets?"+world.StaffNovember, revision,
				"!"+texttest.English(t, "sheet.draft"))
		}
		check("Revision 1")

		s.Must(world.AdminID, "POST /corrections",
			`{"user_id":8,"date":"`+world.Monday+`","code":"sick","reason":"surat"}`)
		check("Revision 2")
	}
}

func TestTeacherOnTheStaffRollCallStartsHerHoursByHerRollCall(t *testing.T) {
	t.Parallel()
	s := world.NewHomeroom(t)
	s.Must(world.AdminID, "POST /roll-calls", `{"group_id":3,"date":"2026-11-23","all_present":true}`)
	rollAt(s, "07:31")
	s.WantWords(world.SariID, "/agenda/own", "Marked present at 07:31")
	s.SetClock(world.Monday, "14:20")
	s.TapOwnDay(world.SariID, "/agenda/own", "out")
	s.WantSarisRow(world.Monday, "H|07:31|14:20|6:49|||took a roll at school")
}

func TestMorningCheckInAfterTheRollCallIsNoDeparture(t *testing.T) {
	t.Parallel()
	s := world.NewHomeroom(t)
	rollAt(s, "07:31")
	s.CheckInAt("09:00", world.SariID, "in")
	s.SetClock(world.Tuesday, "06:00")
	s.WantSarisRow(world.Monday, "H|07:31|||||not counted: 09:00? · no check-out · took a roll at school")
}

func TestSickNoteKeepsTheHoursFromTheRollCall(t *testing.T) {
	t.Parallel()
	s := world.NewHomeroom(t)
	rollAt(s, "07:31")
	s.CheckInAt("11:00", world.SariID, "out")
	s.Must(world.AdminID, "POST /notes", `{"user_id":7,"first":"`+world.Monday+`","code":"sick"}`)
	s.WantWords(world.AdminID, "/timesheets?"+world.SarisMonth, "07:31 11:00 3:29")
}

func TestStaffRollCallSuggestsPresentAfterALateRollCall(t *testing.T) {
	t.Parallel()
	const staffRoll = "/groups/3/roll-call?date=" + world.Monday
	for _, want := range []string{"present", "absent"} {
		s := world.NewHomeroom(t)
		late := s.OpenRoll(world.SariID, world.RollOfClass).All().TakenAt("07:20")
		s.SetClock(world.Tuesday, "06:30")
		late.Save()

		form := s.OpenRoll(world.AdminID, staffRoll)
		s.WantDayMarks(world.SariID, world.Monday, "unknown")
		if want == "absent" {
			form = form.Set(world.SariID, want).Sure()
		}
		s.Form(world.AdminID, staffRoll, form.Values.Encode(), http.StatusSeeOther)
		s.WantDayMarks(world.SariID, world.Monday, want)
		if isTicked := s.OpenRoll(world.AdminID, staffRoll).Values.Has("pick.7"); isTicked != (want == "present") {
			t.Errorf("after saving %s, the row is ticked: %t", want, isTicked)
		}
	}
}
