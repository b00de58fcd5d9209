package rollcall_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wantConflicts checks whose conflicts a page shows to the teacher.
func wantConflicts(s world.School, path, want string) {
	s.T.Helper()
	var names []string
	headings := regexp.MustCompile(`<h2 id="conflict-name-\d+">([^<]*)`)
	for _, m := range headings.FindAllStringSubmatch(s.Page(world.TeacherID, path), -1) {
		names = append(names, m[1])
	}
	if got := strings.Join(names, ", "); got != want {
		s.T.Errorf("%s shows conflicts about %q, want %q", path, got, want)
	}
}

// conflictButtons returns the target of a conflict's first button, and a function that presses its second button.
func conflictButtons(s world.School, path string, pupil int) (keep string, overrule func() (location string)) {
	s.T.Helper()
	card := regexp.MustCompile(fmt.Sprintf(`(?s)id="conflict-%d".*?href="(.*?)".*?action="(.*?)".*?</form>`, pupil))
	m := card.FindStringSubmatch(s.Page(world.TeacherID, path))
	if m == nil {
		s.T.Fatalf("%s shows no conflict about user %d", path, pupil)
	}
	fields := make(url.Values)
	for _, field := range world.Inputs.FindAllStringSubmatch(m[0], -1) {
		fields.Set(field[1], field[2])
	}
	return html.UnescapeString(m[1]), func() string {
		return s.Form(world.TeacherID, html.UnescapeString(m[2]), fields.Encode(), http.StatusSeeOther).
			Header.Get("Location")
	}
}

func TestConflictShowsBothAnswersAndStoresTheChosenOne(t *testing.T) {
	t.Parallel()
	late := func(s world.School) {
		s.OpenRoll(world.AdminID, world.RollOfClass).All().Set(world.BudiID, "late").TakenAt("07:25").Save()
	}
	api := func(request, body string) func(world.School) {
		return func(s world.School) { s.Must(world.AdminID, request, body) }
	}
	mark := func(code string) func(world.School) {
		return api("POST /roll-calls", `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"`+code+`"}]}`)
	}
	correct := api("POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"excused","reason":"trip"}`)
	checkIn := api("POST /checkins", `{"user_id":4,"type":"in"}`)
	refuse := func(s world.School) {
		s.ReportSick(world.BudiID, 0)
		s.Must(world.AdminID, "PATCH /notes/1", `{"state":"refused"}`)
	}

	for _, c := range []struct {
		own, stored string
		meanwhile   func(world.School)
		other       string
	}{
		{"present", "sick", mark("sick"), "Admin recorded sick at 08:30."},
		{"present", "absent", mark("absent"), "Admin recorded absent at 08:30."},
		{"present", "late", late, "Admin recorded late at 07:25."},
		{"absent", "present", mark("present"), "Admin recorded present at 08:30."},
		{"sick", "excused", correct, "Admin recorded excused at 08:30."},
		{"sick", "absent", refuse, "Admin refused the request for sick at 08:30."},
		{"absent", "late", checkIn, "Checked in at 08:30."},
		{"sick", "present", checkIn, "Checked in at 08:30."},
	} {
		for _, arrives := range []string{"09:30", "19:00"} {
			t.Run(c.own+" against "+c.stored+", sent "+arrives, func(t *testing.T) {
				t.Parallel()
				s := world.NewSchoolByRoll(t)
				form := s.OpenRoll(world.TeacherID, "/").All().Set(world.BudiID, c.own).TakenAt("07:20")
				s.SetClock(world.Monday, "08:30")
				c.meanwhile(s)
				s.SetClock(world.Monday, arrives)

				page := form.Save()
				s.WantWords(world.TeacherID, page,
					fmt.Sprintf("Budi %s You recorded %s at 07:20. Keep %s Mark %[2]s", c.other, c.own, c.stored))
				ani := s.DayMarks("user_id=3")
				_, overrule := conflictButtons(s, page, world.BudiID)
				world.WantAbsent(t, overrule(), "kept=")
				s.WantNoProposal(func() { overrule() })
				world.WantParts(t, s.DayMarks("user_id=4"), c.own)
				s.WantAni(world.Monday, ani)
				wantConflicts(s, page, "")
			})
		}
	}
}

func TestDecidingOneConflictLeavesTheOthers(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	form := s.OpenRoll(world.TeacherID, world.RollOfClass).All().TakenAt("07:20")
	s.SetClock(world.Tuesday, "07:05")
	s.Must(world.AdminID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":3,"code":"sick"},`+
		`{"user_id":4,"code":"sick"},{"user_id":5,"code":"excused"}]}`)

	page := form.Save()
	s.WantWords(world.TeacherID, page, "3 pupils were marked differently by another teacher",
		"Admin recorded sick on 24 Nov 2026 at 07:05. You recorded present at 07:20.")
	page, _ = conflictButtons(s, page, world.AniID)
	wantConflicts(s, page, "Budi, Citra")
	_, overrule := conflictButtons(s, page, world.BudiID)
	wantConflicts(s, overrule(), "Citra")
	s.WantClass(world.Monday, "sick, present, excused")

	// A phone may have kept the confirmation of version 0.6.0.
	old := world.RollOfClass + "?kept=3-3&date=" + world.Monday
	s.WantWords(world.TeacherID, old, "Ani Admin recorded sick", "Keep sick",
		"!"+texttest.English(t, "conflict.source.recorded", texttest.English(t, "conflict.you")))
	for _, answers := range []string{"1", "8_1_3-3", "1_x_3-3", "1_1_x"} {
		s.WantPage(s.Get(world.TeacherID, old+"&answers="+answers), http.StatusBadRequest)
	}
}

func TestConflictNamesTheRequestThatAllPresentHasMet(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	form := s.OpenRoll(world.TeacherID, world.RollOfClass).All()
	s.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick","state":"requested"}`)
	s.WantWords(world.TeacherID, form.Save(), "1 pupil has a different record", "Budi Admin reported sick at 07:20.")
}

func TestRollCallLabelsNamesakesInQuestionsAndConflicts(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.Must(world.AdminID, "PATCH /users/3", `{"name":"Budi"}`)
	s.Must(world.AdminID, "PUT /users/3/identifiers/nis", `{"value":"4710"}`)
	s.Must(world.AdminID, "PUT /users/4/identifiers/nis", `{"value":"4711"}`)
	form := s.OpenRoll(world.TeacherID, world.RollOfClass).All()
	s.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)

	wantConflicts(s, form.Save(), "Budi (4711)")
	s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.BudiID, "present").Confirm("On leave: Budi (4711).")
}
