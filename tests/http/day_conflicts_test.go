package http_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// wantConflicts checks whose conflicts a page shows to the teacher.
func (s school) wantConflicts(path, want string) {
	s.t.Helper()
	var names []string
	headings := regexp.MustCompile(`<h2 id="conflict-name-\d+">([^<]*)`)
	for _, m := range headings.FindAllStringSubmatch(s.page(teacherID, path), -1) {
		names = append(names, m[1])
	}
	if got := strings.Join(names, ", "); got != want {
		s.t.Errorf("%s shows conflicts about %q, want %q", path, got, want)
	}
}

// conflictButtons returns the target of a conflict's first button, and a function that presses its second button.
func (s school) conflictButtons(path string, pupil int) (keep string, overrule func() (location string)) {
	s.t.Helper()
	card := regexp.MustCompile(fmt.Sprintf(`(?s)id="conflict-%d".*?href="(.*?)".*?action="(.*?)".*?</form>`, pupil))
	m := card.FindStringSubmatch(s.page(teacherID, path))
	if m == nil {
		s.t.Fatalf("%s shows no conflict about user %d", path, pupil)
	}
	fields := make(url.Values)
	for _, field := range inputs.FindAllStringSubmatch(m[0], -1) {
		fields.Set(field[1], field[2])
	}
	return html.UnescapeString(m[1]), func() string {
		return s.form(teacherID, html.UnescapeString(m[2]), fields.Encode(), http.StatusSeeOther).Header.Get("Location")
	}
}

func TestConflictShowsBothAnswersAndStoresTheChosenOne(t *testing.T) {
	t.Parallel()
	late := func(s school) { s.openRoll(adminID, rollOfClass).all().set(budiID, "late").takenAt("07:25").save() }
	api := func(request, body string) func(school) { return func(s school) { s.must(adminID, request, body) } }
	mark := func(code string) func(school) {
		return api("POST /roll-calls", `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"`+code+`"}]}`)
	}
	correct := api("POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"excused","reason":"trip"}`)
	checkIn := api("POST /checkins", `{"user_id":4,"type":"in"}`)
	refuse := func(s school) {
		s.reportSick(budiID, 0)
		s.must(adminID, "PATCH /notes/1", `{"state":"refused"}`)
	}

	for _, c := range []struct {
		own, stored string
		meanwhile   func(school)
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
				s := newSchoolByRoll(t)
				form := s.openRoll(teacherID, "/").all().set(budiID, c.own).takenAt("07:20")
				s.setClock(monday, "08:30")
				c.meanwhile(s)
				s.setClock(monday, arrives)

				page := form.save()
				s.wantWords(teacherID, page,
					fmt.Sprintf("Budi %s You recorded %s at 07:20. Keep %s Mark %[2]s", c.other, c.own, c.stored))
				ani := s.dayMarks("user_id=3")
				_, overrule := s.conflictButtons(page, budiID)
				wantAbsent(t, overrule(), "kept=")
				s.wantNoProposal(func() { overrule() })
				wantParts(t, s.dayMarks("user_id=4"), c.own)
				s.wantAni(monday, ani)
				s.wantConflicts(page, "")
			})
		}
	}
}

func TestDecidingOneConflictLeavesTheOthers(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	form := s.openRoll(teacherID, rollOfClass).all().takenAt("07:20")
	s.setClock(tuesday, "07:05")
	s.must(adminID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":3,"code":"sick"},`+
		`{"user_id":4,"code":"sick"},{"user_id":5,"code":"excused"}]}`)

	page := form.save()
	s.wantWords(teacherID, page, "3 pupils were marked differently by another teacher",
		"Admin recorded sick on 24 Nov 2026 at 07:05. You recorded present at 07:20.")
	page, _ = s.conflictButtons(page, aniID)
	s.wantConflicts(page, "Budi, Citra")
	_, overrule := s.conflictButtons(page, budiID)
	s.wantConflicts(overrule(), "Citra")
	s.wantClass(monday, "sick, present, excused")

	// A phone may have kept the confirmation of version 0.6.0.
	old := rollOfClass + "?kept=3-3&date=" + monday
	s.wantWords(teacherID, old, "Ani Admin recorded sick", "Keep sick",
		"!"+texttest.English(t, "conflict.source.recorded", texttest.English(t, "conflict.you")))
	for _, answers := range []string{"1", "8_1_3-3", "1_x_3-3", "1_1_x"} {
		s.wantPage(s.get(teacherID, old+"&answers="+answers), http.StatusBadRequest)
	}
}

func TestConflictNamesTheRequestThatAllPresentHasMet(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	form := s.openRoll(teacherID, rollOfClass).all()
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick","state":"requested"}`)
	s.wantWords(teacherID, form.save(), "1 pupil has a different record", "Budi Admin reported sick at 07:20.")
}

func TestRollCallLabelsNamesakesInQuestionsAndConflicts(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.must(adminID, "PATCH /users/3", `{"name":"Budi"}`)
	s.must(adminID, "PUT /users/3/identifiers/nis", `{"value":"4710"}`)
	s.must(adminID, "PUT /users/4/identifiers/nis", `{"value":"4711"}`)
	form := s.openRoll(teacherID, rollOfClass).all()
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)

	s.wantConflicts(form.save(), "Budi (4711)")
	s.openRoll(teacherID, rollOfClass).set(budiID, "present").confirm("On leave: Budi (4711).")
}
