package http_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// newSchoolByRoll returns a school that takes roll calls and has no gate.
func newSchoolByRoll(t *testing.T) school {
	t.Helper()
	s := newRollSchool(t)
	s.node.setUp(s.t, settings.Gate.Put(false))
	return s
}

// takenAt returns the form as a phone keeps it that has saved it at a time of Monday.
func (f rollForm) takenAt(clock string) rollForm {
	f.t.Helper()
	at, err := time.Parse(time.RFC3339, local(monday, clock))
	if err != nil {
		f.t.Fatal(err)
	}
	f.values = maps.Clone(f.values)
	f.values.Set("taken_at", fmt.Sprint(at.UnixMilli()))
	return f
}

// reportSick enters a guardian's request for a pupil, for today and some more days.
func (s school) reportSick(pupil uint64, more attendance.Day) {
	s.t.Helper()
	first := attendance.DateOf(s.clock.Now().Add(7 * time.Hour))
	s.node.setUp(s.t, attendance.PutFact{Content: attendance.Note{
		UserID: pupil, Dates: attendance.Dates{First: first, Last: first + more}, Code: attendance.Sick,
		State: attendance.Requested, Text: "fever", ByGuardian: true,
	}})
}

func TestLateRollCallKeepsItsDayAndGivesWayToNewerAnswers(t *testing.T) {
	t.Parallel()
	roll := func(answer string) func(school) {
		return func(s school) { s.openRoll(adminID, rollOfClass).all().set(budiID, answer).sure().save() }
	}
	ticksBudi := func(s school) {
		form := s.openRoll(adminID, rollOfClass).all()
		form.values.Del("all.4")
		form.save()
	}
	api := func(request, body string) func(school) { return func(s school) { s.must(adminID, request, body) } }
	note := api("POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	permit := api("POST /notes", `{"user_id":4,"first":"2026-11-23","code":"excused","from":"09:00","until":"10:00"}`)
	correction := api("POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"excused","reason":"trip"}`)
	request := api("POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick","state":"requested"}`)
	refused := func(s school) {
		request(s)
		s.must(adminID, "PATCH /notes/1", `{"state":"refused"}`)
	}
	checkIn := api("POST /checkins", `{"user_id":4,"type":"in"}`)

	for name, c := range map[string]struct {
		answer    string // of the teacher about Budi, at 07:20; "" if "all are present" marks him
		meanwhile func(school)
		want      string
		isKept    bool
	}{
		"nothing":                  {"absent", func(school) {}, "absent", false},
		"a tick after a miss":      {"absent", ticksBudi, "late", true},
		"a tick after sick":        {"sick", ticksBudi, "late", true},
		"a miss after late":        {"late", roll("absent"), "late", true},
		"all present after a miss": {"absent", roll("present"), "late", true},
		"all present after sick":   {"sick", roll("present"), "sick", true},
		"a miss after all present": {"", roll("absent"), "present not_in_class", true},
		"a note after excused":     {"excused", note, "sick", true},
		"a note after late":        {"late", note, "sick", true},
		"a correction after sick":  {"sick", correction, "excused corrected", true},
		"a check-in after a miss":  {"absent", checkIn, "late", true},
		"a check-in after all":     {"", checkIn, "present", false},
		"a refusal after sick":     {"sick", refused, "absent", true},
		"a permit after all":       {"", permit, "present", false},
	} {
		for _, arrives := range [][2]string{{monday, "09:30"}, {monday, "19:00"}, {tuesday, "07:05"}} {
			t.Run(name+", sent "+arrives[1], func(t *testing.T) {
				t.Parallel()
				s := newSchoolByRoll(t)
				form := s.openRoll(teacherID, "/").all().takenAt("07:20")
				if c.answer != "" {
					form = form.set(budiID, c.answer)
				}
				s.setClock(monday, "08:30")
				c.meanwhile(s)

				s.setClock(arrives[0], arrives[1])
				location := form.save()
				if got := s.dayMarks("user_id=4&date=" + monday); !strings.HasPrefix(got, c.want) {
					t.Errorf("Budi is %q, want %q", got, c.want)
				}
				s.wantAni(monday, "present")
				if got := strings.Contains(location, "kept="); got != c.isKept {
					t.Errorf("the roll leads to %s; want a notice: %v", location, c.isKept)
				}

				before := s.node.proposals()
				if again := form.save(); s.node.proposals() != before || strings.Contains(again, "kept=") != c.isKept {
					t.Errorf("sent again, the roll is proposed again or leads to %s", again)
				}
			})
		}
	}
}

func TestLateRollCallReplacesOlderAnswers(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	blank := s.openRoll(teacherID, "/").all() // as the phone builds it, without the stored answers
	s.openRoll(teacherID, "/").all().set(aniID, "absent").save()

	s.setClock(monday, "12:00")
	blank.set(aniID, "late").set(budiID, "absent").takenAt("07:40").save()
	s.wantClass(monday, "late, absent, present")
}

func TestLateRollCallKeepsAnAnswerThatWasChangedToLate(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	form := s.openRoll(teacherID, "/").all().set(budiID, "sick").takenAt("07:25")
	s.openRoll(adminID, rollOfClass).all().save()
	s.setClock(monday, "08:00")
	s.openRoll(adminID, rollOfClass).set(budiID, "late").save()

	s.setClock(monday, "13:00")
	wantParts(t, form.save(), "kept=")
	s.wantClass(monday, "present, late, present")
	s.wantWords(teacherID, "/", "Taken 07:20")
}

func TestTeacherChangesHerRollCallWhileItsResponseIsLost(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	first := s.openRoll(teacherID, "/").all().set(budiID, "sick").takenAt("07:19")
	first.save()

	// The JavaScript takes a new key, and begins the row from the answer that it has sent.
	second := first.set(budiID, "late")
	second.values.Set("key", key1)
	second.values.Set("was.4", "sick")
	wantAbsent(t, second.sure().save(), "kept=")
	s.wantClass(monday, "present, late, present")
}

func TestRowThatWasChangedWhileTheRollCallWaitedCountsFromThen(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	form := s.openRoll(teacherID, "/").all().takenAt("07:20")
	changedAt := "@" + form.takenAt("10:00").values.Get("taken_at")

	// No server has stored the first save, so Ani must be marked present, although that equals the field "was".
	first := form.set(budiID, "sick").sure()
	first.values.Del("all.3")
	first.values.Set("was.3", "present"+changedAt)
	first.values.Set("was.4", "present"+changedAt)
	s.setClock(monday, "08:00")
	s.must(adminID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"present"}]}`)

	s.setClock(monday, "13:00")
	first.save()
	if got := s.dayMarks("user_id=4&date=" + monday); !strings.HasPrefix(got, "sick") {
		t.Errorf("Budi is %q, want sick", got)
	}
	if got := s.dayMarks("user_id=3&date=" + monday); strings.HasPrefix(got, "absent") {
		t.Errorf("Ani is %q, although she was ticked", got)
	}
}

func TestConfirmationSurvivesTheWayToAFirstPage(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	wantParts(t, s.get(adminID, "/?did=called&min_index=1").Header.Get("Location"), "did=called")
}

func TestBlankFormOverAStoredRollCallChangesOnlyItsAnswers(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	blank := s.openRoll(teacherID, "/").all().takenAt("08:30")
	s.openRoll(teacherID, "/").all().set(budiID, "absent").save()
	s.setClock(monday, "09:00")

	// A phone that does not know of the roll call marks all but Budi absent, so the server asks for confirmation.
	misses := blank.set(aniID, "absent").set(citraID, "absent").set(budiID, "late")
	s.wantPage(s.postForm(teacherID, rollOfClass, misses.values.Encode()), http.StatusOK, "Banyak yang belum dicentang")

	// One that knows of it sends the other rows without a reason.
	misses.values.Del("why.3")
	misses.values.Del("why.5")
	misses.save()
	s.wantClass(monday, "present, late, present")
}

func TestRollCallApprovesOnlyTheReportsThatItHasShown(t *testing.T) {
	t.Parallel()
	wantState := func(s school, want string) {
		t.Helper()
		wantParts(t, string(s.must(adminID, "GET /notes/1", "").body), `"state":"`+want+`"`)
	}

	t.Run("shown", func(t *testing.T) {
		s := newSchoolByRoll(t)
		s.reportSick(citraID, 2)
		page := s.page(teacherID, "/")
		if words := wordsOf(page); strings.Index(words, "Citra") > strings.Index(words, "Ani") {
			t.Errorf("Citra is not the first in %s", words)
		}
		s.rollIn(teacherID, page).all().save()
		wantState(s, "approved")
		s.wantClass(monday, "present, present, sick")
		s.wantCount("notes", 1)
	})
	t.Run("the pupil has come", func(t *testing.T) {
		s := newSchoolByRoll(t)
		s.reportSick(citraID, 2)
		s.openRoll(teacherID, "/").all().set(citraID, "present").save()
		wantState(s, "requested")
		s.wantClass(monday, "present, present, present")
	})
	t.Run("sent after the form was read", func(t *testing.T) {
		s := newSchoolByRoll(t)
		form := s.openRoll(teacherID, "/").all().set(citraID, "sick").takenAt("07:20")
		s.reportSick(citraID, 2)
		s.setClock(monday, "12:00")
		form.save()
		wantState(s, "requested")
		s.wantClass(monday, "present, present, sick")
	})
	t.Run("extended after the form was read", func(t *testing.T) {
		s := newSchoolByRoll(t)
		s.reportSick(citraID, 0)
		form := s.openRoll(teacherID, "/").all().takenAt("07:20")
		s.must(adminID, "PATCH /notes/1", `{"last":"2026-11-27"}`)
		wantParts(t, form.save(), "kept=")
		wantState(s, "requested")
	})
	t.Run("with a gate", func(t *testing.T) {
		s := newRollSchool(t)
		s.reportSick(citraID, 0)
		s.openRoll(teacherID, rollOfClass).all().save()
		wantState(s, "approved")
		s.wantClass(monday, "present, present, sick")
	})
	t.Run("through the gate before the form was read", func(t *testing.T) {
		s := newRollSchool(t)
		s.reportSick(citraID, 0)
		s.must(deviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"in"}`, citraID))
		s.wantWords(teacherID, rollOfClass, "reported sick",
			"!"+texttest.Phrase(t, "call.reported", "The parents report"))
		s.openRoll(teacherID, rollOfClass).all().save()
		wantState(s, "requested")
		s.wantClass(monday, "present, present, late 20")
	})
	t.Run("through the gate after the form was read", func(t *testing.T) {
		s := newRollSchool(t)
		s.reportSick(citraID, 0)
		form := s.openRoll(teacherID, rollOfClass).all()
		s.must(deviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"in"}`, citraID))
		wantParts(t, form.save(), "kept=")
		wantState(s, "requested")
		s.wantClass(monday, "present, present, late 20")
	})
}

func TestRollCallIsTheFirstPageWithoutAGateUntilItIsSaved(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	s.wantWords(teacherID, "/", "Roll not taken yet", "3 pupils")
	wantAbsent(t, s.page(teacherID, "/?later=true"), `<form class="roll`, "wa.me")
	s.wantWords(teacherID, "/?later=true", "Roll not taken yet", "Take the roll")

	location := s.openRoll(teacherID, "/").all().set(budiID, "absent").set(citraID, "sick").save()
	if !strings.HasPrefix(location, "/?did=called") {
		t.Errorf("the roll leads to %s", location)
	}
	wantAbsent(t, s.page(teacherID, "/"), `<form class="roll`)
	s.wantWords(teacherID, "/", "Taken 07:20", "1 of 3 present", "Not at school", "Budi", "Mark arrived", "Citra")

	s.setClock(tuesday, "02:00")
	wantAbsent(t, s.page(teacherID, "/"), `<form class="roll`)
	s.setClock(tuesday, "06:45")
	wantParts(t, s.page(teacherID, "/"), `name="date" value="`+tuesday+`"`)
}

func TestHasComeIsLateOnlyAfterTheTolerance(t *testing.T) {
	t.Parallel()
	for clock, want := range map[string]string{"06:58": "present", "07:40": "late"} {
		s := newSchoolByRoll(t)
		s.setClock(monday, "06:50")
		s.openRoll(teacherID, "/").all().set(budiID, "absent").set(citraID, "absent").sure().save()

		s.setClock(monday, clock)
		came := url.Values{"user_id": {"4"}, "date": {monday}, "session": {"0"}}
		s.form(teacherID, "/groups/1/arrivals", came.Encode(), http.StatusNoContent)
		s.setClock(monday, "09:00")
		s.form(teacherID, "/groups/1/arrivals", came.Encode(), http.StatusNoContent) // A second tap changes nothing.
		s.wantClass(monday, "present, "+want+", absent")
	}
}

func TestPhoneKeepsOnlyNamesAndIDsOfOwnClassesForSevenDays(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	s.reportSick(citraID, 2)
	s.must(adminID, "POST /special-days", `{"name":"Holiday","first":"2026-11-25","kind":"off"}`)
	s.must(adminID, "POST /groups/2/join", `{"users":[4],"since":"2026-11-26"}`)

	var kept struct {
		Pupils []map[string]any
		Rolls  []struct {
			Date   string
			Pupils []int
		}
	}
	body := s.get(teacherID, "/offline/classes").body
	if err := json.Unmarshal(body, &kept); err != nil {
		t.Fatal(err)
	}
	const want = "[{2026-11-23 [3 4 5]} {2026-11-24 [3 4 5]} {2026-11-26 [3 5]} {2026-11-27 [3 5]} {2026-11-28 [3 5]}]"
	if got := fmt.Sprint(kept.Rolls); got != want {
		t.Errorf("the rolls are %s, want %s", got, want)
	}
	if len(kept.Pupils) != 3 || len(kept.Pupils[0]) != 4 {
		t.Errorf("the pupils are %v, want three with an id, a name and its avatar", kept.Pupils)
	}
	wantAbsent(t, string(body), "fever", "sick")
	wantAbsent(t, string(s.get(adminID, "/offline/classes").body), "rolls", "pupils")
	wantAbsent(t, s.page(teacherID, "/offline/roll"), "Ani", "X-1", "data-user")
}
