package http_test

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const (
	rollOfClass  = "/groups/1/roll-call"
	rollOfFriday = rollOfClass + "?date=" + lastFriday
)

var checkedInputs = regexp.MustCompile(`name="([\w.]+)" value="(\w+)" checked`)

// rollForm is the form of a roll call in a browser.
type rollForm struct {
	school
	who    int
	values url.Values
}

// newRollSchool returns a school on Monday at 07:20, in which Ani, Budi and Citra are in class 1.
func newRollSchool(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.must(adminID, "POST /groups/1/join", `{"users":[5],"since":"2026-11-01"}`)
	s.setClock(monday, "07:20")
	return s
}

func (s school) openRoll(who int, path string) rollForm {
	s.t.Helper()
	return s.rollIn(who, s.page(who, path))
}

func (s school) rollIn(who int, page string) rollForm {
	s.t.Helper()
	_, form, ok := strings.Cut(page, `<form class="roll`)
	if !ok {
		s.t.Fatalf("no form in %s", wordsOf(page))
	}
	form, _, _ = strings.Cut(form, "</form>")
	f := rollForm{s, who, url.Values{}}
	for _, m := range append(inputs.FindAllStringSubmatch(form, -1), checkedInputs.FindAllStringSubmatch(form, -1)...) {
		f.values.Set(m[1], m[2])
	}
	return f
}

// set marks a member present, or unchecks the box and chooses a reason.
func (f rollForm) set(user int, answer string) rollForm {
	f.values = maps.Clone(f.values)
	f.values.Del(fmt.Sprint("pick.", user))
	if answer == "present" {
		f.values.Set(fmt.Sprint("pick.", user), "on")
	} else {
		f.values.Set(fmt.Sprint("why.", user), answer)
	}
	return f
}

func (f rollForm) all() rollForm {
	f.t.Helper()
	return f.rollIn(f.who, string(f.form(f.who, rollOfClass, f.values.Encode()+"&all=1", http.StatusOK).body))
}

// save returns the address to which the form leads.
func (f rollForm) save() string {
	f.t.Helper()
	return f.form(f.who, rollOfClass, f.values.Encode(), http.StatusSeeOther).Header.Get("Location")
}

// confirm saves a form that asks first, with some words.
func (f rollForm) confirm(words string) {
	f.t.Helper()
	r := f.do(f.who, "POST", rollOfClass, f.values.Encode(), "Content-Type", formMedia, "Accept-Language", "en")
	f.wantPage(r, http.StatusOK, words)
	f.rollIn(f.who, string(r.body)).save()
}

// sure answers the questions of a form in advance.
func (f rollForm) sure() rollForm {
	f.values = maps.Clone(f.values)
	f.values.Set("anyway", "on")
	return f
}

// wantAnswers checks whether Ani, Budi and Citra are marked present, or else which reason is chosen.
func (f rollForm) wantAnswers(want string) {
	f.t.Helper()
	var got []string
	for _, user := range []int{aniID, budiID, citraID} {
		answer := f.values.Get(fmt.Sprint("why.", user))
		if f.values.Has(fmt.Sprint("pick.", user)) {
			answer = "ticked"
		}
		got = append(got, answer)
	}
	if strings.Join(got, " ") != want {
		f.t.Errorf("the form has %q, want %q", got, want)
	}
}

func (s school) wantClass(day, want string) {
	s.t.Helper()
	if got := s.dayMarks("group_id=1&date=" + day); got != want {
		s.t.Errorf("%s: %q, want %q", day, got, want)
	}
}

func TestAllPresentMarksAllButThoseOnLeaveAndSavesNothing(t *testing.T) {
	t.Parallel()
	for leave, want := range map[string]string{
		`"code":"sick"`:                     "sick",
		`"code":"on_duty"`:                  "on_duty",
		`"code":"sick","state":"requested"`: "absent",
		`"code":"excused","until":"09:00"`:  "absent",
		`"code":"excused","from":"12:00"`:   "ticked",
	} {
		s := newRollSchool(t)
		s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-23",`+leave+`}`)
		before := s.dayMarks("group_id=1")
		form := s.openRoll(teacherID, rollOfClass)
		wantAbsent(t, form.values.Encode(), "pick.")

		form.all().wantAnswers("ticked " + want + " ticked")
		s.openRoll(teacherID, rollOfClass+"?all=true").wantAnswers("ticked " + want + " ticked")
		s.wantClass(monday, before)
		form.all().save()
		s.openRoll(teacherID, rollOfClass).wantAnswers("ticked " + want + " ticked")
	}
}

func TestRollCallTurnsEachAnswerIntoEachOther(t *testing.T) {
	t.Parallel()
	letters := map[string]string{
		"present": "present", "late": "late", "sick": "sick", "excused": "excused", "absent": "absent",
	}
	s := newRollSchool(t)
	s.setClock(monday, "09:00")
	for _, day := range []string{monday, lastFriday} {
		for from := range letters {
			for to, want := range letters {
				for _, answer := range []string{from, to} {
					s.openRoll(teacherID, rollOfClass+"?date="+day).set(aniID, answer).sure().save()
				}
				if got := s.dayMarks("user_id=3&date=" + day); strings.TrimSuffix(got, " corrected") != want {
					t.Errorf("%s, from %s to %s: %s", day, from, to, got)
				}
			}
		}
	}
}

func TestUndoingPresentLeavesTheAttendanceCodeToLaterEvidence(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.openRoll(teacherID, rollOfClass).all().set(citraID, "sick").save()
	wantParts(t, s.page(teacherID, "/groups/1"), "Undo") // Citra has the note of the button S.
	form := s.openRoll(teacherID, rollOfClass).set(aniID, "never").set(budiID, "never").set(citraID, "present")
	form.confirm("Came after all? On leave: Citra.")
	wantParts(t, string(s.must(adminID, "GET /notes/1", "").body), `"state":"withdrawn"`)

	s.checkInAt("07:30", aniID, "in")
	s.must(teacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"excused"}`)
	s.wantClass(monday, "late 30, excused, present")
}

func TestRollCallThatMarksAPupilAbsentKeepsWhatWasSeen(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.openRoll(adminID, rollOfClass).all().set(citraID, "absent").save()
	s.checkInAt("07:30", citraID, "in")

	s.setClock(monday, "11:00")
	form := s.openRoll(teacherID, rollOfClass)
	for _, user := range []int{aniID, citraID} { // The teacher unchecks the boxes, and chooses no reason.
		form.values.Del(fmt.Sprint("pick.", user))
	}
	form.save()
	s.wantClass(monday, "present not_in_class, present, late 30 not_in_class")

	s.setClock(monday, "11:10")
	s.openRoll(teacherID, rollOfClass).set(aniID, "present").set(citraID, "never").save()
	s.wantClass(monday, "present, present, absent corrected")
}

func TestUncheckingAfterwardsRetractsOnlyTheRollCallsOwnObservation(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.must(deviceID, "POST /checkins", offline("in", lastFriday, "06:50"))
	s.openRoll(teacherID, rollOfFriday).all().save()

	form := s.openRoll(teacherID, rollOfFriday)
	for _, user := range []int{aniID, budiID} {
		form.values.Del(fmt.Sprint("pick.", user))
	}
	form.save()
	s.wantClass(lastFriday, "present, absent, present")
}

func TestSickNoteBeatsAllPresent(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.openRoll(teacherID, rollOfClass).all().save()
	s.must(teacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)

	s.wantClass(monday, "present, sick, present")
	wantParts(t, string(s.must(adminID, "GET /stats/today", "").body), `"arrived":2,"left":0,"present":2`)
}

func TestRollCallLeavesANoteOfSeveralDaysItsOtherDays(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-20","last":"2026-11-23","code":"sick"}`)
	for _, answer := range []string{"present", "absent", "sick"} {
		s.openRoll(teacherID, rollOfFriday).set(aniID, answer).sure().save()
		s.wantAni(lastFriday, answer+" corrected")
		s.wantAni(monday, "sick")
	}
}

func TestRollCallKeepsWhatArrivedWhileItsFormWasOpen(t *testing.T) {
	t.Parallel()
	const sick = `{"user_id":4,"first":"2026-11-23","code":"sick"}`
	for name, c := range map[string]struct {
		fill func(rollForm) rollForm
		kept string
	}{
		"untouched":   {func(f rollForm) rollForm { return f }, ""},
		"all present": {rollForm.all, "Budi, Citra"},
		"unticked": {func(f rollForm) rollForm {
			return f.all().set(aniID, "absent").set(budiID, "absent").set(citraID, "absent")
		}, "Ani, Budi, Citra"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newRollSchool(t)
			form := c.fill(s.openRoll(teacherID, rollOfClass))
			s.checkInAt("07:22", aniID, "in")
			s.must(adminID, "POST /notes", sick)
			s.must(adminID, "POST /corrections", `{"user_id":5,"date":"2026-11-23","code":"late","reason":"x"}`)
			s.setClock(monday, "07:25")

			next := form.save()
			s.wantClass(monday, "late 22, sick, late corrected")
			if c.kept != "" {
				s.wantConflicts(next, c.kept)
			} else {
				wantParts(t, next, "/groups/1?did=called")
			}
		})
	}
}

func TestTwoTeachersWhoSaveAtOnceLoseNothing(t *testing.T) {
	t.Parallel()
	type fill func(rollForm) rollForm
	for name, c := range map[string]struct {
		first, second fill
		want          string // who is disputed, and Citra's answer
	}{
		"each ticks some": {
			func(f rollForm) rollForm { return f.set(aniID, "present").sure() },
			func(f rollForm) rollForm { return f.set(budiID, "present").set(citraID, "sick") },
			"Ani Budi sick",
		},
		"each misses another": {
			func(f rollForm) rollForm { return f.all().set(aniID, "absent") },
			func(f rollForm) rollForm { return f.all().set(citraID, "excused") },
			"Ani Citra excused",
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, path := range []string{rollOfClass, rollOfFriday} {
				check := func(s school) {
					page := s.page(teacherID, path)
					var got []string
					for _, name := range disputedNames.FindAllStringSubmatch(page, -1) {
						got = append(got, name[1])
					}
					got = append(got, s.rollIn(teacherID, page).answer(citraID))
					if strings.Join(got, " ") != c.want {
						t.Errorf("%s has %q, want %q", path, got, c.want)
					}
				}
				for _, order := range [][2]int{{0, 1}, {1, 0}} {
					s := newRollSchool(t)
					forms := []rollForm{c.first(s.openRoll(teacherID, path)), c.second(s.openRoll(adminID, path))}
					forms[order[0]].save()
					forms[order[1]].save()
					check(s)
				}

				s := newRollSchool(t)
				forms := []rollForm{c.first(s.openRoll(teacherID, path)), c.second(s.openRoll(adminID, path))}
				var saves sync.WaitGroup
				for _, form := range forms {
					saves.Go(func() { form.save() })
				}
				saves.Wait()
				check(s)
			}
		})
	}
}

func TestRollCallIsDerivedAgainIfANoteComesFirstInTheLog(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	form := s.openRoll(teacherID, rollOfClass).all()
	proposed := 0
	s.node.onPropose = func(req cluster.Request) (err error) {
		proposed++
		if proposed == 1 {
			note := attendance.RollCall{Day: 20_780, Session: 1}.Note(budiID, attendance.Sick)
			req.Command = attendance.SystemCommand("n1", "", attendance.PutFact{Content: note})
			_, err = s.node.apply(req)
		}
		return err
	}

	for range 2 { // The second time is a retry under the same key.
		form.save()
	}
	s.wantClass(monday, "present, sick, present")
	if proposed != 2 {
		t.Errorf("%d commands, want the outdated one and one more", proposed)
	}
}

func TestRollCallOfAnEarlierDayConcernsOnlyThatDay(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.must(adminID, "POST /users", `{"name":"Dewi","role":"student"}`)
	s.must(adminID, "POST /groups/1/join", `{"users":[7],"since":"2026-11-23"}`)
	s.must(deviceID, "POST /checkins", offline("in", lastFriday, "06:50"))

	form := s.openRoll(teacherID, rollOfFriday)
	wantAbsent(t, form.values.Encode(), "was.7")
	form.wantAnswers("ticked absent absent")
	wantParts(t, form.all().set(aniID, "never").set(citraID, "absent").save(), "/groups/1?did=called_earlier")
	wantParts(t, string(s.must(teacherID, "GET /roll-calls?date="+lastFriday, "").body), `[3,5],"afterwards":true`)

	// Citra's check-in arrives later, and the time of the entry gives her no remark.
	s.must(deviceID, "POST /checkins", strings.Replace(offline("in", lastFriday, "06:55"), ":3,", ":5,", 1))
	s.wantClass(lastFriday, "absent corrected, present, present")
	s.wantClass(monday, "not_yet, not_yet, not_yet, not_yet")
	s.wantWords(adminID, "/desk/inside", "!Ani", "!Budi", "!Citra")
}

func TestRefusedRollCallSaysWhyAndKeepsItsInput(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.setClock("2026-12-10", "09:00")
	s.must(adminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	form := s.openRoll(teacherID, rollOfClass).all().set(budiID, "sick")
	for _, c := range []struct {
		day    string
		status int
		words  string
	}{
		{"2026-12-11", http.StatusBadRequest, "has not begun"},
		{"2026-12-06", http.StatusBadRequest, "Nobody in this class has school"},
		{"2026-12-02", http.StatusForbidden, "Ask the administrator to enter this day"},
		{"2026-11-30", http.StatusForbidden, "This month is closed"},
	} {
		s.wantWords(teacherID, rollOfClass+"?date="+c.day, c.words, "!"+texttest.English(t, "call.all"))
		form.values.Set("date", c.day)
		body := form.values.Encode()
		r := s.do(teacherID, "POST", rollOfClass, body, "Content-Type", formMedia, "Accept-Language", "en")
		s.wantPage(r, c.status, c.words)
		s.rollIn(teacherID, string(r.body)).wantAnswers("ticked sick ticked")
	}
	wantParts(t, string(s.must(adminID, "GET /roll-calls", "").body), `"items":[]`)

	s.openRoll(teacherID, rollOfClass+"?date=2026-12-03").all().save()
	s.openRoll(adminID, rollOfClass+"?date=2026-12-02").all().save()
	s.wantWords(adminID, rollOfClass+"?date=2026-11-30", "This month is closed")
}

func TestRollCallTurnsNoUnknownAttendanceCodeIntoAbsentBehindItsForm(t *testing.T) {
	t.Parallel()
	const today attendance.Day = 20_780
	s := newRollSchool(t)
	for _, name := range []string{"Dewi", "Eka"} {
		s.node.setUp(t, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
	}
	lastWeek := attendance.DayRange{Since: today - 7, Until: today - 1}
	s.node.setUpAll(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class},
		attendance.Join{GroupID: 3, Users: []uint64{aniID, budiID, citraID, 7}, DayRange: lastWeek.Since.Onwards()},
		attendance.Join{GroupID: 3, Users: []uint64{8}, DayRange: lastWeek},
		attendance.Join{GroupID: 3, Users: []uint64{teacherID}, AsTeachers: true, DayRange: today.Onwards()})

	const roll = `{"group_id":3,"date":"2026-11-20","all_present":true}`
	s.wantWords(teacherID, "/groups/3/roll-call?date="+lastFriday, "All present", "!Eka")
	s.must(teacherID, "POST /roll-calls", roll)
	wantParts(t, s.dayMarks("user_id=8&date="+lastFriday), "unknown")

	s.must(adminID, "POST /roll-calls", roll)
	wantAbsent(t, s.dayMarks("group_id=3&date="+lastFriday), "absent")
}

// addTwoPupils adds Dewi and Eka, as the users 7 and 8, to class 1.
func (s school) addTwoPupils() {
	for _, name := range []string{"Dewi", "Eka"} {
		s.must(adminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"student"}`, name))
	}
	s.must(adminID, "POST /groups/1/join", `{"users":[7,8],"since":"2026-11-23"}`)
}

func TestRollCallSaysNothingOfAPupilWhoJoinsWhileItsFormIsOpen(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	form := s.openRoll(teacherID, rollOfClass).all().set(budiID, "absent")
	s.addTwoPupils()
	form.save()
	s.setClock(monday, "09:00")
	s.wantClass(monday, "present, absent, present, unknown, unknown")
	s.wantWords(teacherID, "/groups/1", "2 not marked")

	s.openRoll(teacherID, rollOfClass).set(7, "present").save()
	s.wantClass(monday, "present, absent, present, present, absent")
}

func TestRollCallOfANightSaysNothingOfThePupilsOfTheDay(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	s.addTwoPupils()
	week := `[` + nightHours + `,[],[],[],[],[],[]]`
	s.must(adminID, "POST /schedules", `{"name":"Malam","since":"2026-11-23","week":`+week+`}`)
	for _, user := range []int{aniID, budiID, citraID, 7} {
		s.must(adminID, "POST /assignments",
			fmt.Sprintf(`{"to":"person","user_id":%d,"schedule_id":2,"since":"2026-11-23"}`, user))
	}

	s.setClock(tuesday, "00:30")
	s.openRoll(teacherID, rollOfClass).all().set(budiID, "absent").save()
	s.wantClass(monday, "present, absent, present, present, unknown")
}

func TestRollCallGivesAttendanceCodesThroughTheAPI(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	const roll = `{"group_id":1,"date":"2026-11-20","session":1,"all_present":true,"reason":"paper","missing":[5],` +
		`"marks":[{"user_id":4,"code":"sick"}]}`
	for range 2 {
		r := s.must(teacherID, "POST /roll-calls", roll, "Idempotency-Key", key1)
		wantParts(t, string(r.body), `"missing":[4,5]`)
	}
	other := strings.Replace(roll, "sick", "late", 1)
	s.want(s.send(teacherID, "POST /roll-calls", other, "Idempotency-Key", key1), 422, "key_reused")

	for _, marks := range []string{
		`{"user_id":2,"code":"sick"}`, `{"user_id":4,"code":"away"}`, `{"user_id":5,"code":"late"}`, `{"code":"late"}`,
		`{"user_id":4,"code":"sick"},{"user_id":4,"code":"late"}`,
	} {
		body := strings.Replace(roll, `{"user_id":4,"code":"sick"}`, `{"user_id":3,"code":"absent"},`+marks, 1)
		s.want(s.send(teacherID, "POST /roll-calls", body), http.StatusBadRequest, "invalid_body")
	}
	s.wantClass(lastFriday, "present, sick, absent")
}

func TestRollCallThroughTheAPILeavesOmittedPupilsAsTheyWere(t *testing.T) {
	t.Parallel()
	for _, names := range []string{`"missing":[3]`, `"marks":[{"user_id":3,"code":"absent"}]`} {
		s := newSchoolByRoll(t)
		s.setClock(monday, "08:05")
		others := s.dayMarks("user_id=4") + s.dayMarks("user_id=5")
		s.must(adminID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23",`+names+`}`)

		s.wantAni(monday, "absent")
		if got := s.dayMarks("user_id=4") + s.dayMarks("user_id=5"); got != others {
			t.Errorf("%s has changed the others from %q to %q", names, others, got)
		}
		s.openRoll(teacherID, "/").wantAnswers("absent absent absent") // The teacher still has to take the roll call.
	}
}

func TestReplacingAnOldRollCallKeepsWhatItImplied(t *testing.T) {
	t.Parallel()
	s := newSchoolByRoll(t)
	old := attendance.RollCall{GroupID: 1, Day: mustDay(t, monday), Session: 1, Missing: []uint64{aniID}}
	s.node.setUp(t, attendance.PutFact{Content: old})
	s.setClock(monday, "08:05")
	s.wantClass(monday, "absent, absent, absent")

	s.must(adminID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23","marks":[{"user_id":5,"code":"sick"}]}`)
	s.wantClass(monday, "absent, absent, sick")
}

func TestStatsCountThoseWhomARollCallHasMadePresent(t *testing.T) {
	t.Parallel()
	s := newRollSchool(t)
	wantCount := func(who int, want string) {
		t.Helper()
		wantParts(t, string(s.must(who, "GET /stats/today", "").body), `"people":{`+want+`}`)
	}
	s.openRoll(teacherID, rollOfFriday).all().save()
	wantCount(adminID, `"arrived":0,"left":0,"present":0`)
	s.openRoll(teacherID, rollOfClass).all().set(budiID, "late").save()
	wantCount(adminID, `"arrived":3,"left":0,"present":3`)
	wantCount(budiID, `"arrived":1,"left":0,"present":1`)

	s.openRoll(teacherID, rollOfClass).set(citraID, "sick").save()
	s.checkInAt("07:30", budiID, "in")
	s.checkInAt("12:00", aniID, "out")
	wantCount(adminID, `"arrived":2,"left":1,"present":1`)
}

func TestBlankListsHaveTheNamesAndNoAttendanceCodes(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("06:55", aniID, "in")
	s.wantWords(teacherID, "/groups/1/class-list", "list · X-1", "1 Ani 2 Budi Total present",
		"!"+texttest.Phrase(t, "blank.all", "all classes"))
	s.wantWords(adminID, "/class-lists", "1 Ani 2 Budi", "Attendance list · X-2", "1 Citra")
}
