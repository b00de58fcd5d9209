package checkins_test

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestCheckInPageShowsTheAttendanceCode(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name, at, before, receipt, after string
	}{
		{"on time", "07:10", "Not here yet 07:00–14:15", "Arrived 07:10 On time.", "H Present 07:10"},
		{"late", "07:11", "Not here yet", "11 min late Recorded at 07:11. Go to the front desk.", "T Late by 11 min, 07:11"},
		{"absent until then", "09:05", "A Absent", "125 min late", "T Late by 125 min"},
		{"after the end", "14:20", "A Absent", "Not counted 14:20 is after the end of your hours.", "A Absent"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := world.NewSchool(t)
			s.SetClock(world.Monday, tc.at)
			s.LetGateWork()
			world.WantParts(t, world.WordsOf(s.Page(world.AniID, "/")), tc.before)
			r := s.Do(world.AniID, "POST", "/check-in", "type=in&key="+world.Key1, "Content-Type", world.FormMedia, "Accept-Language", "en")
			s.Want(r, http.StatusOK, "")
			world.WantParts(t, world.WordsOf(string(r.Bytes)), tc.receipt)
			world.WantParts(t, world.WordsOf(s.Page(world.AniID, "/today")), tc.after)
		})
	}
}

func TestPageMarksOnlyACheckInThatLeavesThePupilAbsent(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:55", world.AniID, "in")
	s.CheckInAt("14:20", world.AniID, "in")
	s.CheckInAt("14:20", world.BudiID, "in")
	world.WantNone(t, s.Page(world.AniID, "/today"), "data-uncounted")
	world.WantParts(t, s.Page(world.BudiID, "/today"), "data-uncounted")
}

func TestReturnFromABreakIsNotLate(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("07:30", world.AniID, "in")
	s.SetClock(world.Monday, "10:00")
	r := s.Do(world.AniID, "POST", "/check-in", "type=in&key="+world.Key1, "Content-Type", world.FormMedia, "Accept-Language", "en")
	world.WantParts(t, string(r.Bytes), `data-look="accepted"`)
	world.WantAbsent(t, string(r.Bytes), texttest.English(t, "board.on_time"))
}

func TestLeavingComesFirstHalfAnHourBeforeTheEnd(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:55", world.AniID, "in")
	s.SetClock(world.Monday, "13:44")
	world.WantParts(t, s.Page(world.AniID, "/"), `data-first="in"`)
	s.CheckInAt("13:45", world.BudiID, "in")
	world.WantParts(t, s.Page(world.AniID, "/"), `data-first="out"`)
	world.WantParts(t, s.Page(world.BudiID, "/"), `data-first="in"`) // the receipt stays
}

func TestWallFollowsTheHoursOfTheDay(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	b := s.SignedIn(world.AniID)
	world.PostPage(s.World, b, "/wall", url.Values{"code": {s.NewDisplay("[1]")}})
	s.CheckInAt("06:50", world.AniID, "in")
	for _, tc := range []struct{ date, at, want string }{
		{world.Monday, "06:58", "Masuk 07.00 · 2 menit lagi"},
		{world.Monday, "07:59", "07.59 Masuk 07.00"},
		{world.Monday, "08:00", "50 % siswa hadir"},
		{world.Monday, "14:00", "Pulang 14.15"},
		{world.Monday, "14:16", "14.16 Senin"},
		{"2026-11-29", "07:00", "Hari ini libur."},
	} {
		s.SetClock(tc.date, tc.at)
		_, page := world.GetPage(s.World, b, "/wall/counts")
		world.WantParts(t, world.WordsOf(page), tc.want)
	}
}
