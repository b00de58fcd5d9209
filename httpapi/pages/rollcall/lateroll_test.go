package rollcall_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestLateRollCallKeepsItsDayAndGivesWayToNewerAnswers(t *testing.T) {
	t.Parallel()
	roll := func(answer string) func(world.School) {
		return func(s world.School) {
			s.OpenRoll(world.AdminID, world.RollOfClass).All().Set(world.BudiID, answer).Sure().Save()
		}
	}
	ticksBudi := func(s world.School) {
		form := s.OpenRoll(world.AdminID, world.RollOfClass).All()
		form.Values.Del("all.4")
		form.Save()
	}
	api := func(request, body string) func(world.School) {
		return func(s world.School) { s.Must(world.AdminID, request, body) }
	}
	note := api("POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	permit := api("POST /notes", `{"user_id":4,"first":"2026-11-23","code":"excused","from":"09:00","until":"10:00"}`)
	correction := api("POST /corrections", `{"user_id":4,"date":"2026-11-23","code":"excused","reason":"trip"}`)
	request := api("POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick","state":"requested"}`)
	refused := func(s world.School) {
		request(s)
		s.Must(world.AdminID, "PATCH /notes/1", `{"state":"refused"}`)
	}
	checkIn := api("POST /checkins", `{"user_id":4,"type":"in"}`)

	for name, c := range map[string]struct {
		answer    string // of the teacher about Budi, at 07:20; "" if "all are present" marks him
		meanwhile func(world.School)
		want      string
		isKept    bool
	}{
		"nothing":                  {"absent", func(world.School) {}, "absent", false},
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
		for _, arrives := range [][2]string{
			{world.Monday, "09:30"}, {world.Monday, "19:00"}, {world.Tuesday, "07:05"},
		} {
			t.Run(name+", sent "+arrives[1], func(t *testing.T) {
				t.Parallel()
				s := world.NewSchoolByRoll(t)
				form := s.OpenRoll(world.TeacherID, "/").All().TakenAt("07:20")
				if c.answer != "" {
					form = form.Set(world.BudiID, c.answer)
				}
				s.SetClock(world.Monday, "08:30")
				c.meanwhile(s)

				s.SetClock(arrives[0], arrives[1])
				location := form.Save()
				if got := s.DayMarks("user_id=4&date=" + world.Monday); !strings.HasPrefix(got, c.want) {
					t.Errorf("Budi is %q, want %q", got, c.want)
				}
				s.WantAni(world.Monday, "present")
				if got := strings.Contains(location, "kept="); got != c.isKept {
					t.Errorf("the roll leads to %s; want a notice: %v", location, c.isKept)
				}

				before := s.Node.Proposals()
				if again := form.Save(); s.Node.Proposals() != before || strings.Contains(again, "kept=") != c.isKept {
					t.Errorf("sent again, the roll is proposed again or leads to %s", again)
				}
			})
		}
	}
}

func TestLateRollCallReplacesOlderAnswers(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	blank := s.OpenRoll(world.TeacherID, "/").All() // as the phone builds it, without the stored answers
	s.OpenRoll(world.TeacherID, "/").All().Set(world.AniID, "absent").Save()

	s.SetClock(world.Monday, "12:00")
	blank.Set(world.AniID, "late").Set(world.BudiID, "absent").TakenAt("07:40").Save()
	s.WantClass(world.Monday, "late, absent, present")
}

func TestLateRollCallKeepsAnAnswerThatWasChangedToLate(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	form := s.OpenRoll(world.TeacherID, "/").All().Set(world.BudiID, "sick").TakenAt("07:25")
	s.OpenRoll(world.AdminID, world.RollOfClass).All().Save()
	s.SetClock(world.Monday, "08:00")
	s.OpenRoll(world.AdminID, world.RollOfClass).Set(world.BudiID, "late").Save()

	s.SetClock(world.Monday, "13:00")
	world.WantParts(t, form.Save(), "kept=")
	s.WantClass(world.Monday, "present, late, present")
	s.WantWords(world.TeacherID, "/", "Taken 07:20")
}

func TestTeacherChangesHerRollCallWhileItsResponseIsLost(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	first := s.OpenRoll(world.TeacherID, "/").All().Set(world.BudiID, "sick").TakenAt("07:19")
	first.Save()

	// The JavaScript takes a new key, and begins the row from the answer that it has sent.
	second := first.Set(world.BudiID, "late")
	second.Values.Set("key", world.Key1)
	second.Values.Set("was.4", "sick")
	world.WantAbsent(t, second.Sure().Save(), "kept=")
	s.WantClass(world.Monday, "present, late, present")
}

func TestRowThatWasChangedWhileTheRollCallWaitedCountsFromThen(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	form := s.OpenRoll(world.TeacherID, "/").All().TakenAt("07:20")
	changedAt := "@" + form.TakenAt("10:00").Values.Get("taken_at")

	// No server has stored the first save, so Ani must be marked present, although that equals the field "was".
	first := form.Set(world.BudiID, "sick").Sure()
	first.Values.Del("all.3")
	first.Values.Set("was.3", "present"+changedAt)
	first.Values.Set("was.4", "present"+changedAt)
	s.SetClock(world.Monday, "08:00")
	s.Must(world.AdminID, "POST /roll-calls",
		`{"group_id":1,"date":"2026-11-23","marks":[{"user_id":4,"code":"present"}]}`)

	s.SetClock(world.Monday, "13:00")
	first.Save()
	if got := s.DayMarks("user_id=4&date=" + world.Monday); !strings.HasPrefix(got, "sick") {
		t.Errorf("Budi is %q, want sick", got)
	}
	if got := s.DayMarks("user_id=3&date=" + world.Monday); strings.HasPrefix(got, "absent") {
		t.Errorf("Ani is %q, although she was ticked", got)
	}
}

func TestConfirmationSurvivesTheWayToAFirstPage(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	world.WantParts(t, s.Get(world.AdminID, "/?did=called&min_index=1").Header.Get("Location"), "did=called")
}

func TestBlankFormOverAStoredRollCallChangesOnlyItsAnswers(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	blank := s.OpenRoll(world.TeacherID, "/").All().TakenAt("08:30")
	s.OpenRoll(world.TeacherID, "/").All().Set(world.BudiID, "absent").Save()
	s.SetClock(world.Monday, "09:00")

	// A phone that does not know of the roll call marks all but Budi absent, so the server asks for confirmation.
	misses := blank.Set(world.AniID, "absent").Set(world.CitraID, "absent").Set(world.BudiID, "late")
	s.WantPage(s.PostForm(world.TeacherID, world.RollOfClass, misses.Values.Encode()), http.StatusOK,
		"Banyak yang belum dicentang")

	// One that knows of it sends the other rows without a reason.
	misses.Values.Del("why.3")
	misses.Values.Del("why.5")
	misses.Save()
	s.WantClass(world.Monday, "present, late, present")
}

func TestRollCallApprovesOnlyTheReportsThatItHasShown(t *testing.T) {
	t.Parallel()
	wantState := func(s world.School, want string) {
		t.Helper()
		world.WantParts(t, string(s.Must(world.AdminID, "GET /notes/1", "").Bytes), `"state":"`+want+`"`)
	}

	t.Run("shown", func(t *testing.T) {
		s := world.NewSchoolByRoll(t)
		s.ReportSick(world.CitraID, 2)
		page := s.Page(world.TeacherID, "/")
		if words := world.WordsOf(page); strings.Index(words, "Citra") > strings.Index(words, "Ani") {
			t.Errorf("Citra is not the first in %s", words)
		}
		s.RollIn(world.TeacherID, page).All().Save()
		wantState(s, "approved")
		s.WantClass(world.Monday, "present, present, sick")
		s.WantCount("notes", 1)
	})
	t.Run("the pupil has come", func(t *testing.T) {
		s := world.NewSchoolByRoll(t)
		s.ReportSick(world.CitraID, 2)
		s.OpenRoll(world.TeacherID, "/").All().Set(world.CitraID, "present").Save()
		wantState(s, "requested")
		s.WantClass(world.Monday, "present, present, present")
	})
	t.Run("sent after the form was read", func(t *testing.T) {
		s := world.NewSchoolByRoll(t)
		form := s.OpenRoll(world.TeacherID, "/").All().Set(world.CitraID, "sick").TakenAt("07:20")
		s.ReportSick(world.CitraID, 2)
		s.SetClock(world.Monday, "12:00")
		form.Save()
		wantState(s, "requested")
		s.WantClass(world.Monday, "present, present, sick")
	})
	t.Run("extended after the form was read", func(t *testing.T) {
		s := world.NewSchoolByRoll(t)
		s.ReportSick(world.CitraID, 0)
		form := s.OpenRoll(world.TeacherID, "/").All().TakenAt("07:20")
		s.Must(world.AdminID, "PATCH /notes/1", `{"last":"2026-11-27"}`)
		world.WantParts(t, form.Save(), "kept=")
		wantState(s, "requested")
	})
	t.Run("with a gate", func(t *testing.T) {
		s := world.NewRollSchool(t)
		s.ReportSick(world.CitraID, 0)
		s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
		wantState(s, "approved")
		s.WantClass(world.Monday, "present, present, sick")
	})
	t.Run("through the gate before the form was read", func(t *testing.T) {
		s := world.NewRollSchool(t)
		s.ReportSick(world.CitraID, 0)
		s.Must(world.DeviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"in"}`, world.CitraID))
		s.WantWords(world.TeacherID, world.RollOfClass, "reported sick",
			"!"+texttest.Phrase(t, "call.reported", "The parents report"))
		s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
		wantState(s, "requested")
		s.WantClass(world.Monday, "present, present, late 20")
	})
	t.Run("through the gate after the form was read", func(t *testing.T) {
		s := world.NewRollSchool(t)
		s.ReportSick(world.CitraID, 0)
		form := s.OpenRoll(world.TeacherID, world.RollOfClass).All()
		s.Must(world.DeviceID, "POST /checkins", fmt.Sprintf(`{"user_id":%d,"type":"in"}`, world.CitraID))
		world.WantParts(t, form.Save(), "kept=")
		wantState(s, "requested")
		s.WantClass(world.Monday, "present, present, late 20")
	})
}

func TestRollCallIsTheFirstPageWithoutAGateUntilItIsSaved(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	s.WantWords(world.TeacherID, "/", "Roll not taken yet", "3 pupils")
	world.WantAbsent(t, s.Page(world.TeacherID, "/?later=true"), `<form class="roll`, "wa.me")
	s.WantWords(world.TeacherID, "/?later=true", "Roll not taken yet", "Take the roll")

	location := s.OpenRoll(world.TeacherID, "/").All().Set(world.BudiID, "absent").Set(world.CitraID, "sick").Save()
	if !strings.HasPrefix(location, "/?did=called") {
		t.Errorf("the roll leads to %s", location)
	}
	world.WantAbsent(t, s.Page(world.TeacherID, "/"), `<form class="roll`)
	s.WantWords(world.TeacherID, "/", "Taken 07:20", "1 of 3 present", "Not at school", "Budi", "Mark arrived", "Citra")

	s.SetClock(world.Tuesday, "02:00")
	world.WantAbsent(t, s.Page(world.TeacherID, "/"), `<form class="roll`)
	s.SetClock(world.Tuesday, "06:45")
	world.WantParts(t, s.Page(world.TeacherID, "/"), `name="date" value="`+world.Tuesday+`"`)
}

func TestHasComeIsLateOnlyAfterTheTolerance(t *testing.T) {
	t.Parallel()
	for clock, want := range map[string]string{"06:58": "present", "07:40": "late"} {
		s := world.NewSchoolByRoll(t)
		s.SetClock(world.Monday, "06:50")
		s.OpenRoll(world.TeacherID, "/").All().Set(world.BudiID, "absent").Set(world.CitraID, "absent").Sure().Save()

		s.SetClock(world.Monday, clock)
		came := url.Values{"user_id": {"4"}, "date": {world.Monday}, "session": {"0"}}
		s.Form(world.TeacherID, "/groups/1/arrivals", came.Encode(), http.StatusNoContent)
		s.SetClock(world.Monday, "09:00")
		// A second tap changes nothing.
		s.Form(world.TeacherID, "/groups/1/arrivals", came.Encode(), http.StatusNoContent)
		s.WantClass(world.Monday, "present, "+want+", absent")
	}
}

func TestPhoneKeepsOnlyNamesAndIDsOfOwnClassesForSevenDays(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	s.ReportSick(world.CitraID, 2)
	s.Must(world.AdminID, "POST /special-days", `{"name":"Holiday","first":"2026-11-25","kind":"off"}`)
	s.Must(world.AdminID, "POST /groups/2/join", `{"users":[4],"since":"2026-11-26"}`)

	var kept struct {
		Pupils []map[string]any
		Rolls  []struct {
			Date   string
			Pupils []int
		}
	}
	body := s.Get(world.TeacherID, "/offline/classes").Bytes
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
	world.WantAbsent(t, string(body), "fever", "sick")
	world.WantAbsent(t, string(s.Get(world.AdminID, "/offline/classes").Bytes), "rolls", "pupils")
	world.WantAbsent(t, s.Page(world.TeacherID, "/offline/roll"), "Ani", "X-1", "data-user")
}
