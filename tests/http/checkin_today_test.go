package http_test

import (
	"net/http"
	"net/url"
	"testing"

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
			s := newSchool(t)
			s.setClock(monday, tc.at)
			s.letGateWork()
			wantParts(t, wordsOf(s.page(aniID, "/")), tc.before)
			r := s.do(aniID, "POST", "/check-in", "type=in&key="+key1, "Content-Type", formMedia, "Accept-Language", "en")
			s.want(r, http.StatusOK, "")
			wantParts(t, wordsOf(string(r.body)), tc.receipt)
			wantParts(t, wordsOf(s.page(aniID, "/today")), tc.after)
		})
	}
}

func TestPageMarksOnlyACheckInThatLeavesThePupilAbsent(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:55", aniID, "in")
	s.checkInAt("14:20", aniID, "in")
	s.checkInAt("14:20", budiID, "in")
	wantNone(t, s.page(aniID, "/today"), "data-uncounted")
	wantParts(t, s.page(budiID, "/today"), "data-uncounted")
}

func TestReturnFromABreakIsNotLate(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("07:30", aniID, "in")
	s.setClock(monday, "10:00")
	r := s.do(aniID, "POST", "/check-in", "type=in&key="+key1, "Content-Type", formMedia, "Accept-Language", "en")
	wantParts(t, string(r.body), `data-look="accepted"`)
	wantAbsent(t, string(r.body), texttest.English(t, "board.on_time"))
}

func TestLeavingComesFirstHalfAnHourBeforeTheEnd(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:55", aniID, "in")
	s.setClock(monday, "13:44")
	wantParts(t, s.page(aniID, "/"), `data-first="in"`)
	s.checkInAt("13:45", budiID, "in")
	wantParts(t, s.page(aniID, "/"), `data-first="out"`)
	wantParts(t, s.page(budiID, "/"), `data-first="in"`) // the receipt stays
}

func TestWallFollowsTheHoursOfTheDay(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	b := s.signedIn(aniID)
	postPage(s.world, b, "/wall", url.Values{"code": {s.newDisplay("[1]")}})
	s.checkInAt("06:50", aniID, "in")
	for _, tc := range []struct{ date, at, want string }{
		{monday, "06:58", "Masuk 07.00 · 2 menit lagi"},
		{monday, "07:59", "07.59 Masuk 07.00"},
		{monday, "08:00", "50 % siswa hadir"},
		{monday, "14:00", "Pulang 14.15"},
		{monday, "14:16", "14.16 Senin"},
		{"2026-11-29", "07:00", "Hari ini libur."},
	} {
		s.setClock(tc.date, tc.at)
		_, page := getPage(s.world, b, "/wall/counts")
		wantParts(t, wordsOf(page), tc.want)
	}
}
