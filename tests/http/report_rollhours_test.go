package http_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// rollAt saves Sari's roll call of class 1 on Monday.
func (s school) rollAt(clock string) {
	s.t.Helper()
	s.setClock(monday, clock)
	s.openRoll(sariID, rollOfClass).all().save()
}

func TestTimesheetStartsAtTheRollCall(t *testing.T) {
	t.Parallel()
	const byRoll = "H|07:31|14:20|6:49|||took a roll at school"
	correct := func(fields string) func(school) {
		return func(s school) {
			s.setClock(monday, "09:00")
			s.must(adminID, "POST /corrections", `{"user_id":7,"date":"`+monday+`","reason":"x",`+fields+`}`)
		}
	}
	for name, c := range map[string]struct {
		then        func(school)
		page, sheet string
	}{
		"alone":          {func(school) {}, "Marked present at 07:31", byRoll},
		"saved again":    {func(s school) { s.rollAt("09:00") }, "Marked present at 07:31", byRoll},
		"later check-in": {func(s school) { s.checkInAt("09:00", sariID, "in") }, "Marked present at 07:31", byRoll},
		"errand": {
			func(s school) { s.checkInAt("10:00", sariID, "out"); s.checkInAt("11:00", sariID, "in") },
			"Marked present at 07:31", "H|07:31|14:20|5:49|||out 10:00–11:00 · took a roll at school",
		},
		"corrected arrival": {correct(`"in":"08:00"`), "08:00", "T|08:00|14:20|6:20|60||corrected"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newHomeroom(t)
			s.rollAt("07:31")
			c.then(s)
			s.wantWords(sariID, "/agenda/own", c.page)
			s.checkInAt("14:20", sariID, "out")
			s.setClock(tuesday, "06:00")
			s.wantSarisRow(monday, c.sheet)
		})
	}
}

func TestClosedMonthKeepsItsRuleForRollCalls(t *testing.T) {
	t.Parallel()
	const withoutHours = "H||14:20||||took a roll at school"
	for level, want := range map[uint32]string{
		release040:       withoutHours,
		release050:       withoutHours,
		attendance.Level: "H|07:31|14:20|6:49|||took a roll at school",
	} {
		s := newHomeroom(t)
		s.rollAt("07:31")
		s.checkInAt("14:20", sariID, "out")
		s.setClock("2026-12-01", "09:00")
		storeEdited(s, func(x *attendance.Closing) {
			downgradeClosing(x, level)
			i := slices.IndexFunc(x.Lines, func(l attendance.Line) bool { return l.UserID == sariID })
			if level == release050 { // In that edition, a roll call began no hours.
				x.Lines[i].Minutes = attendance.WorkMinutes{}
			}
		}, func() { s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":3}`) })
		check := func(revision string) {
			t.Helper()
			s.wantSarisRow(monday, want)
			s.wantWords(adminID, "/timesheets?"+sarisMonth, revision, "!"+texttest.English(t, "sheet.draft"))
			s.wantWords(adminID, "/timesheets?"+staffNovember, revision, "!"+texttest.English(t, "sheet.draft"))
		}
		check("Revision 1")

		s.must(adminID, "POST /corrections", `{"user_id":8,"date":"`+monday+`","code":"sick","reason":"surat"}`)
		check("Revision 2")
	}
}

func TestTeacherOnTheStaffRollCallStartsHerHoursByHerRollCall(t *testing.T) {
	t.Parallel()
	s := newHomeroom(t)
	s.must(adminID, "POST /roll-calls", `{"group_id":3,"date":"2026-11-23","all_present":true}`)
	s.rollAt("07:31")
	s.wantWords(sariID, "/agenda/own", "Marked present at 07:31")
	s.setClock(monday, "14:20")
	s.tapOwnDay(sariID, "/agenda/own", "out")
	s.wantSarisRow(monday, "H|07:31|14:20|6:49|||took a roll at school")
}

func TestMorningCheckInAfterTheRollCallIsNoDeparture(t *testing.T) {
	t.Parallel()
	s := newHomeroom(t)
	s.rollAt("07:31")
	s.checkInAt("09:00", sariID, "in")
	s.setClock(tuesday, "06:00")
	s.wantSarisRow(monday, "H|07:31|||||not counted: 09:00? · no check-out · took a roll at school")
}

func TestSickNoteKeepsTheHoursFromTheRollCall(t *testing.T) {
	t.Parallel()
	s := newHomeroom(t)
	s.rollAt("07:31")
	s.checkInAt("11:00", sariID, "out")
	s.must(adminID, "POST /notes", `{"user_id":7,"first":"`+monday+`","code":"sick"}`)
	s.wantWords(adminID, "/timesheets?"+sarisMonth, "07:31 11:00 3:29")
}

func TestStaffRollCallSuggestsPresentAfterALateRollCall(t *testing.T) {
	t.Parallel()
	const staffRoll = "/groups/3/roll-call?date=" + monday
	for _, want := range []string{"present", "absent"} {
		s := newHomeroom(t)
		late := s.openRoll(sariID, rollOfClass).all().takenAt("07:20")
		s.setClock(tuesday, "06:30")
		late.save()

		form := s.openRoll(adminID, staffRoll)
		s.wantDayMarks(sariID, monday, "unknown")
		if want == "absent" {
			form = form.set(sariID, want).sure()
		}
		s.form(adminID, staffRoll, form.values.Encode(), http.StatusSeeOther)
		s.wantDayMarks(sariID, monday, want)
		if isTicked := s.openRoll(adminID, staffRoll).values.Has("pick.7"); isTicked != (want == "present") {
			t.Errorf("after saving %s, the row is ticked: %t", want, isTicked)
		}
	}
}
