package rollcall_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestAllPresentMarksAllButThoseOnLeaveAndSavesNothing(t *testing.T) {
	t.Parallel()
	for leave, want := range map[string]string{
		`"code":"sick"`:                     "sick",
		`"code":"on_duty"`:                  "on_duty",
		`"code":"sick","state":"requested"`: "absent",
		`"code":"excused","until":"09:00"`:  "absent",
		`"code":"excused","from":"12:00"`:   "ticked",
	} {
		s := world.NewRollSchool(t)
		s.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-23",`+leave+`}`)
		before := s.DayMarks("group_id=1")
		form := s.OpenRoll(world.TeacherID, world.RollOfClass)
		world.WantAbsent(t, form.Values.Encode(), "pick.")

		form.All().WantAnswers("ticked " + want + " ticked")
		s.OpenRoll(world.TeacherID, world.RollOfClass+"?all=true").WantAnswers("ticked " + want + " ticked")
		s.WantClass(world.Monday, before)
		form.All().Save()
		s.OpenRoll(world.TeacherID, world.RollOfClass).WantAnswers("ticked " + want + " ticked")
	}
}

func TestRollCallTurnsEachAnswerIntoEachOther(t *testing.T) {
	t.Parallel()
	letters := map[string]string{
		"present": "present", "late": "late", "sick": "sick", "excused": "excused", "absent": "absent",
	}
	s := world.NewRollSchool(t)
	s.SetClock(world.Monday, "09:00")
	for _, day := range []string{world.Monday, world.LastFriday} {
		for from := range letters {
			for to, want := range letters {
				for _, answer := range []string{from, to} {
					s.OpenRoll(world.TeacherID, world.RollOfClass+"?date="+day).Set(world.AniID, answer).Sure().Save()
				}
				if got := s.DayMarks("user_id=3&date=" + day); strings.TrimSuffix(got, " corrected") != want {
					t.Errorf("%s, from %s to %s: %s", day, from, to, got)
				}
			}
		}
	}
}

func TestUndoingPresentLeavesTheAttendanceCodeToLaterEvidence(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.CitraID, "sick").Save()
	world.WantParts(t, s.Page(world.TeacherID, "/groups/1"), "Withdraw") // The roll call has entered Citra's note.
	form := s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.AniID, "never").Set(world.BudiID, "never").
		Set(world.CitraID, "present")
	form.Confirm("Came after all? On leave: Citra.")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /notes/1", "").Bytes), `"state":"withdrawn"`)

	s.CheckInAt("07:30", world.AniID, "in")
	s.Must(world.TeacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"excused"}`)
	s.WantClass(world.Monday, "late 30, excused, present")
}

func TestRollCallThatMarksAPupilAbsentKeepsWhatWasSeen(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.OpenRoll(world.AdminID, world.RollOfClass).All().Set(world.CitraID, "absent").Save()
	s.CheckInAt("07:30", world.CitraID, "in")

	s.SetClock(world.Monday, "11:00")
	form := s.OpenRoll(world.TeacherID, world.RollOfClass)
	for _, user := range []int{world.AniID, world.CitraID} { // The teacher unchecks the boxes, and chooses no reason.
		form.Values.Del(fmt.Sprint("pick.", user))
	}
	form.Save()
	s.WantClass(world.Monday, "present not_in_class, present, late 30 not_in_class")

	s.SetClock(world.Monday, "11:10")
	s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.AniID, "present").Set(world.CitraID, "never").Save()
	s.WantClass(world.Monday, "present, present, absent corrected")
}

func TestUncheckingAfterwardsRetractsOnlyTheRollCallsOwnObservation(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.Must(world.DeviceID, "POST /checkins", world.Offline("in", world.LastFriday, "06:50"))
	s.OpenRoll(world.TeacherID, world.RollOfFriday).All().Save()

	form := s.OpenRoll(world.TeacherID, world.RollOfFriday)
	for _, user := range []int{world.AniID, world.BudiID} {
		form.Values.Del(fmt.Sprint("pick.", user))
	}
	form.Save()
	s.WantClass(world.LastFriday, "present, absent, present")
}

func TestSickNoteBeatsAllPresent(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Save()
	s.Must(world.TeacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)

	s.WantClass(world.Monday, "present, sick, present")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /stats/today", "").Bytes), `"arrived":2,"left":0,"present":2`)
}

func TestRollCallLeavesANoteOfSeveralDaysItsOtherDays(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-20","last":"2026-11-23","code":"sick"}`)
	for _, answer := range []string{"present", "absent", "sick"} {
		s.OpenRoll(world.TeacherID, world.RollOfFriday).Set(world.AniID, answer).Sure().Save()
		s.WantAni(world.LastFriday, answer+" corrected")
		s.WantAni(world.Monday, "sick")
	}
}

func TestRollCallKeepsWhatArrivedWhileItsFormWasOpen(t *testing.T) {
	t.Parallel()
	const sick = `{"user_id":4,"first":"2026-11-23","code":"sick"}`
	for name, c := range map[string]struct {
		fill func(world.RollForm) world.RollForm
		kept string
	}{
		"untouched":   {func(f world.RollForm) world.RollForm { return f }, ""},
		"all present": {world.RollForm.All, "Budi, Citra"},
		"unticked": {func(f world.RollForm) world.RollForm {
			return f.All().Set(world.AniID, "absent").Set(world.BudiID, "absent").Set(world.CitraID, "absent")
		}, "Ani, Budi, Citra"},
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewRollSchool(t)
			form := c.fill(s.OpenRoll(world.TeacherID, world.RollOfClass))
			s.CheckInAt("07:22", world.AniID, "in")
			s.Must(world.AdminID, "POST /notes", sick)
			s.Must(world.AdminID, "POST /corrections", `{"user_id":5,"date":"2026-11-23","code":"late","reason":"x"}`)
			s.SetClock(world.Monday, "07:25")

			next := form.Save()
			s.WantClass(world.Monday, "late 22, sick, late corrected")
			if c.kept != "" {
				wantConflicts(s, next, c.kept)
			} else {
				world.WantParts(t, next, "/groups/1?did=called")
			}
		})
	}
}

func TestTwoTeachersWhoSaveAtOnceLoseNothing(t *testing.T) {
	t.Parallel()
	type fill func(world.RollForm) world.RollForm
	for name, c := range map[string]struct {
		first, second fill
		want          string // who is disputed, and Citra's answer
	}{
		"each ticks some": {
			func(f world.RollForm) world.RollForm { return f.Set(world.AniID, "present").Sure() },
			func(f world.RollForm) world.RollForm {
				return f.Set(world.BudiID, "present").Set(world.CitraID, "sick")
			},
			"Ani Budi sick",
		},
		"each misses another": {
			func(f world.RollForm) world.RollForm { return f.All().Set(world.AniID, "absent") },
			func(f world.RollForm) world.RollForm { return f.All().Set(world.CitraID, "excused") },
			"Ani Citra excused",
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, path := range []string{world.RollOfClass, world.RollOfFriday} {
				check := func(s world.School) {
					page := s.Page(world.TeacherID, path)
					var got []string
					for _, name := range disputedNames.FindAllStringSubmatch(page, -1) {
						got = append(got, name[1])
					}
					got = append(got, answer(s.RollIn(world.TeacherID, page), world.CitraID))
					if strings.Join(got, " ") != c.want {
						t.Errorf("%s has %q, want %q", path, got, c.want)
					}
				}
				for _, order := range [][2]int{{0, 1}, {1, 0}} {
					s := world.NewRollSchool(t)
					forms := []world.RollForm{
						c.first(s.OpenRoll(world.TeacherID, path)), c.second(s.OpenRoll(world.AdminID, path)),
					}
					forms[order[0]].Save()
					forms[order[1]].Save()
					check(s)
				}

				s := world.NewRollSchool(t)
				forms := []world.RollForm{
					c.first(s.OpenRoll(world.TeacherID, path)), c.second(s.OpenRoll(world.AdminID, path)),
				}
				var saves sync.WaitGroup
				for _, form := range forms {
					saves.Go(func() { form.Save() })
				}
				saves.Wait()
				check(s)
			}
		})
	}
}

func TestRollCallIsDerivedAgainIfANoteComesFirstInTheLog(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	form := s.OpenRoll(world.TeacherID, world.RollOfClass).All()
	proposed := 0
	s.Node.OnPropose = func(req cluster.Request) (err error) {
		proposed++
		if proposed == 1 {
			note := attendance.RollCall{Day: 20_780, Session: 1}.Note(world.BudiID, attendance.Sick)
			req.Command = attendance.SystemCommand("n1", "", attendance.PutFact{Content: note})
			_, err = s.Node.Apply(req)
		}
		return err
	}

	for range 2 { // The second time is a retry under the same key.
		form.Save()
	}
	s.WantClass(world.Monday, "present, sick, present")
	if proposed != 2 {
		t.Errorf("%d commands, want the outdated one and one more", proposed)
	}
}

func TestRollCallOfAnEarlierDayConcernsOnlyThatDay(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.Must(world.AdminID, "POST /users", `{"name":"Dewi","role":"student"}`)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[7],"since":"2026-11-23"}`)
	s.Must(world.DeviceID, "POST /checkins", world.Offline("in", world.LastFriday, "06:50"))

	form := s.OpenRoll(world.TeacherID, world.RollOfFriday)
	world.WantAbsent(t, form.Values.Encode(), "was.7")
	form.WantAnswers("ticked absent absent")
	world.WantParts(t, form.All().Set(world.AniID, "never").Set(world.CitraID, "absent").Save(),
		"/groups/1?did=called_earlier")
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /roll-calls?date="+world.LastFriday, "").Bytes),
		`[3,5],"afterwards":true`)

	// Citra's check-in arrives later, and the time of the entry gives her no remark.
	s.Must(world.DeviceID, "POST /checkins",
		strings.Replace(world.Offline("in", world.LastFriday, "06:55"), ":3,", ":5,", 1))
	s.WantClass(world.LastFriday, "absent corrected, present, present")
	s.WantClass(world.Monday, "not_yet, not_yet, not_yet, not_yet")
	s.WantWords(world.AdminID, "/desk/inside", "!Ani", "!Budi", "!Citra")
}

func TestRefusedRollCallSaysWhyAndKeepsItsInput(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	s.SetClock("2026-12-10", "09:00")
	s.Must(world.AdminID, "POST /closings", `{"group_id":1,"month":"2026-11"}`)
	form := s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "sick")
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
		s.WantWords(world.TeacherID, world.RollOfClass+"?date="+c.day, c.words, "!"+texttest.English(t, "call.all"))
		form.Values.Set("date", c.day)
		body := form.Values.Encode()
		r := s.Do(world.TeacherID, "POST", world.RollOfClass, body, "Content-Type", world.FormMedia,
			"Accept-Language", "en")
		s.WantPage(r, c.status, c.words)
		s.RollIn(world.TeacherID, string(r.Bytes)).WantAnswers("ticked sick ticked")
	}
	world.WantParts(t, string(s.Must(world.AdminID, "GET /roll-calls", "").Bytes), `"items":[]`)

	s.OpenRoll(world.TeacherID, world.RollOfClass+"?date=2026-12-03").All().Save()
	s.OpenRoll(world.AdminID, world.RollOfClass+"?date=2026-12-02").All().Save()
	s.WantWords(world.AdminID, world.RollOfClass+"?date=2026-11-30", "This month is closed")
}

func TestRollCallTurnsNoUnknownAttendanceCodeIntoAbsentBehindItsForm(t *testing.T) {
	t.Parallel()
	const today attendance.Day = 20_780
	s := world.NewRollSchool(t)
	for _, name := range []string{"Dewi", "Eka"} {
		s.Node.SetUp(t, attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)})
	}
	lastWeek := attendance.DayRange{Since: today - 7, Until: today - 1}
	s.Node.SetUpAll(t, attendance.PutGroup{Name: "X-3", Kind: attendance.Class},
		attendance.Join{
			GroupID: 3, Users: []uint64{world.AniID, world.BudiID, world.CitraID, 7},
			DayRange: lastWeek.Since.Onwards(),
		},
		attendance.Join{GroupID: 3, Users: []uint64{8}, DayRange: lastWeek},
		attendance.Join{GroupID: 3, Users: []uint64{world.TeacherID}, AsTeachers: true, DayRange: today.Onwards()})

	const roll = `{"group_id":3,"date":"2026-11-20","all_present":true}`
	s.WantWords(world.TeacherID, "/groups/3/roll-call?date="+world.LastFriday, "All present", "!Eka")
	s.Must(world.TeacherID, "POST /roll-calls", roll)
	world.WantParts(t, s.DayMarks("user_id=8&date="+world.LastFriday), "unknown")

	s.Must(world.AdminID, "POST /roll-calls", roll)
	world.WantAbsent(t, s.DayMarks("group_id=3&date="+world.LastFriday), "absent")
}

// addTwoPupils adds Dewi and Eka, as the users 7 and 8, to class 1.
func addTwoPupils(s world.School) {
	for _, name := range []string{"Dewi", "Eka"} {
		s.Must(world.AdminID, "POST /users", fmt.Sprintf(`{"name":%q,"role":"student"}`, name))
	}
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[7,8],"since":"2026-11-23"}`)
}

func TestRollCallSaysNothingOfAPupilWhoJoinsWhileItsFormIsOpen(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	form := s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "absent")
	addTwoPupils(s)
	form.Save()
	s.SetClock(world.Monday, "09:00")
	s.WantClass(world.Monday, "present, absent, present, unknown, unknown")
	s.WantWords(world.TeacherID, "/groups/1", "2 not marked")

	s.OpenRoll(world.TeacherID, world.RollOfClass).Set(7, "present").Save()
	s.WantClass(world.Monday, "present, absent, present, present, absent")
}

func TestRollCallOfANightSaysNothingOfThePupilsOfTheDay(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	addTwoPupils(s)
	week := `[` + world.NightHours + `,[],[],[],[],[],[]]`
	s.Must(world.AdminID, "POST /schedules", `{"name":"Malam","since":"2026-11-23","week":`+week+`}`)
	for _, user := range []int{world.AniID, world.BudiID, world.CitraID, 7} {
		s.Must(world.AdminID, "POST /assignments",
			fmt.Sprintf(`{"to":"person","user_id":%d,"schedule_id":2,"since":"2026-11-23"}`, user))
	}

	s.SetClock(world.Tuesday, "00:30")
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "absent").Save()
	s.WantClass(world.Monday, "present, absent, present, present, unknown")
}

func TestRollCallThroughTheAPILeavesOmittedPupilsAsTheyWere(t *testing.T) {
	t.Parallel()
	for _, names := range []string{`"missing":[3]`, `"marks":[{"user_id":3,"code":"absent"}]`} {
		s := world.NewSchoolByRoll(t)
		s.SetClock(world.Monday, "08:05")
		others := s.DayMarks("user_id=4") + s.DayMarks("user_id=5")
		s.Must(world.AdminID, "POST /roll-calls", `{"group_id":1,"date":"2026-11-23",`+names+`}`)

		s.WantAni(world.Monday, "absent")
		if got := s.DayMarks("user_id=4") + s.DayMarks("user_id=5"); got != others {
			t.Errorf("%s has changed the others from %q to %q", names, others, got)
		}
		// The teacher still has to take the roll call.
		s.OpenRoll(world.TeacherID, "/").WantAnswers("absent absent absent")
	}
}

func TestReplacingAnOldRollCallKeepsWhatItImplied(t *testing.T) {
	t.Parallel()
	s := world.NewSchoolByRoll(t)
	old := attendance.RollCall{
		GroupID: 1, Day: world.MustDay(t, world.Monday), Session: 1, Missing: []uint64{world.AniID},
	}
	s.Node.SetUp(t, attendance.PutFact{Content: old})
	s.SetClock(world.Monday, "08:05")
	s.WantClass(world.Monday, "absent, absent, absent")

	s.Must(world.AdminID, "POST /roll-calls",
		`{"group_id":1,"date":"2026-11-23","marks":[{"user_id":5,"code":"sick"}]}`)
	s.WantClass(world.Monday, "absent, absent, sick")
}

func TestStatsCountThoseWhomARollCallHasMadePresent(t *testing.T) {
	t.Parallel()
	s := world.NewRollSchool(t)
	wantCount := func(who int, want string) {
		t.Helper()
		world.WantParts(t, string(s.Must(who, "GET /stats/today", "").Bytes), `"people":{`+want+`}`)
	}
	s.OpenRoll(world.TeacherID, world.RollOfFriday).All().Save()
	wantCount(world.AdminID, `"arrived":0,"left":0,"present":0`)
	s.OpenRoll(world.TeacherID, world.RollOfClass).All().Set(world.BudiID, "late").Save()
	wantCount(world.AdminID, `"arrived":3,"left":0,"present":3`)
	wantCount(world.BudiID, `"arrived":1,"left":0,"present":1`)

	s.OpenRoll(world.TeacherID, world.RollOfClass).Set(world.CitraID, "sick").Save()
	s.CheckInAt("07:30", world.BudiID, "in")
	s.CheckInAt("12:00", world.AniID, "out")
	wantCount(world.AdminID, `"arrived":2,"left":1,"present":1`)
}

func TestBlankListsHaveTheNamesAndNoAttendanceCodes(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("06:55", world.AniID, "in")
	s.WantWords(world.TeacherID, "/groups/1/class-list", "list · X-1", "1 Ani 2 Budi Total present",
		"!"+texttest.Phrase(t, "blank.all", "all classes"))
	s.WantWords(world.AdminID, "/class-lists", "1 Ani 2 Budi", "Attendance list · X-2", "1 Citra")
}
