package person_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// sendFix sends a form with some changes, such as "in=06:55". The value "off" removes a field.
func sendFix(s world.School, form url.Values, status int, changes ...string) {
	s.T.Helper()
	form.Set("reason", "kartu")
	for _, change := range changes {
		name, value, _ := strings.Cut(change, "=")
		if form.Set(name, value); value == "off" {
			form.Del(name)
		}
	}
	s.Form(world.AdminID, world.AnisMonday+"/corrections", form.Encode(), status)
}

func fill(changes ...string) world.Step {
	return func(s world.School) { sendFix(s, s.FixForm(), http.StatusSeeOther, changes...) }
}

func refuse(changes ...string) world.Step {
	return func(s world.School) { sendFix(s, s.FixForm(), http.StatusBadRequest, changes...) }
}

// whole stores a correction of Ani's Monday as release 0.2.0 did: it replaces the earlier ones.
func whole(in, out attendance.Minute) world.Step {
	return func(s world.School) {
		s.Node.SetUp(s.T, attendance.PutFact{Content: attendance.Correction{
			UserID: world.AniID, Day: world.WeekStart, Session: 1, Reason: "kartu",
			In: attendance.Override{Set: true, At: in}, Out: attendance.Override{Set: true, At: out},
		}})
	}
}

func shows(field, want string) world.Step {
	return func(s world.School) {
		if got := s.FixForm().Get(field); got != want {
			s.T.Errorf("the form has %s=%q, want %q", field, got, want)
		}
	}
}

func TestScenariosOfCorrections(t *testing.T) {
	t.Parallel()
	in := func(clock string) world.Step { return world.Gate("in", world.Monday, clock) }
	is := func(want string) world.Step { return world.Expect(world.Monday, want) }
	repeat := func(clock string) world.Step {
		return func(s world.School) {
			s.Want(s.Send(world.DeviceID, "POST /checkins", world.Offline("in", world.Monday, clock)),
				http.StatusConflict, "")
		}
	}
	const box0650, box0900 = "pick.in.1795391400000", "pick.in.1795399200000"
	for name, steps := range map[string][]world.Step{
		"the form shows the standing correction": {
			fill("in=06.55"), shows("in", "06:55"), fill("out=11:30"), is("present -165 left_early corrected"),
			fill("code=sick"), shows("code", "sick"), fill("out=12:00"), is("sick corrected"),
			fill("in=07:30"), is("late 30 -135 left_early corrected"), fill("out="), is("late 30 corrected"),
			fill("code=absent"), fill("code="), is("late 30 corrected"),
			fill("in="), is("unknown corrected"),
		},
		"an old form keeps the work of another teacher": {
			func(s world.School) {
				form := s.FixForm()
				world.Correct(`"in":"06:55"`)(s)
				sendFix(s, form, http.StatusSeeOther, "out=14:15")
			},
			is("present corrected"),
		},
		"a departure before the arrival": {
			in("07:00"), refuse("out=06:30"), fill("out=11:00"), refuse("in=12:00"), refuse("in=7 o'clock"),
		},
		"a box discards one check-in": {
			in("06:50"), in("09:00"), fill(box0650 + "=on"), is("late 120 corrected"), shows(box0650, "on"),
			fill("out=14:15"), is("late 120 corrected"), fill(box0650 + "=off"), is("present corrected"),
		},
		"a night is typed as on a clock": {
			world.HoursOn(world.Monday, `[{"start":"22:00","end":"30:00"}]`), fill("in=00.20", "out=06:00"),
			is("late 140 corrected"), shows("in", "00:20"), shows("out", "06:00"),
			fill("in=21:55", "out=23:30"), is("present -390 left_early corrected"),
		},
		"none discards no later check-in": {
			in("06:50"), in("09:00"), world.Correct(`"in":"none"`), is("late 120 corrected"),
			world.Correct(`"in":"none"`), is("absent corrected"), in("12:00"), is("late 300 corrected"),
			world.Enter("PATCH /corrections/2", `{"text":"teman"}`), is("late 300 corrected"),
			world.Enter("DELETE /corrections/2", ""), is("late 120 corrected"),
			world.Enter("PATCH /corrections/1", `{"in":"keep"}`), is("present corrected"),
			world.Enter("PATCH /corrections/1", `{"in":"none"}`), is("late 120 corrected"),
			world.Correct(`"clear":["discards"]`), is("present corrected"),
		},
		"a duplicate counts if it follows the discard": {
			in("07:08"), repeat("07:09"), world.Correct(`"in":"none"`), is("absent corrected"),
			repeat("07:08"), is("absent corrected"), repeat("07:12"), is("late 12 corrected"),
			repeat("07:05"), is("present corrected"),
		},
		"none discards the last departure": {
			in("06:50"), world.Gate("out", world.Monday, "09:00"), world.Correct(`"out":"none"`),
			is("present corrected"),
			world.Gate("out", world.Monday, "14:00"), is("present -15 left_early corrected"),
		},
		"none leaves the other session of a stay alone": {
			world.HoursOn(world.Monday, world.SplitDay), in("06:55"), world.Gate("out", world.Monday, "17:05"),
			world.Correct(`"session":2,"in":"none"`), is("present/absent corrected"),
			world.Enter("DELETE /corrections/1", ""),
			world.Correct(`"session":1,"out":"none"`), is("present corrected/present"),
		},
		"a key protects the boxes": {
			in("06:50"), in("09:00"),
			func(s world.School) {
				first, again, other := s.FixForm(), s.FixForm(), s.FixForm()
				sendFix(s, first, http.StatusSeeOther, "key="+world.Key1, box0900+"=on")
				sendFix(s, again, http.StatusSeeOther, "key="+world.Key1, box0900+"=on")
				sendFix(s, other, http.StatusUnprocessableEntity, "key="+world.Key1, box0650+"=on")
			},
			is("present corrected"),
		},
		"deleting one of several": {
			in("07:25"), world.Correct(`"in":"06:55"`), world.Correct(`"out":"14:00"`), world.Correct(`"code":"sick"`),
			world.Enter("PATCH /corrections/1", `{"text":"benar"}`), is("sick corrected"),
			world.Enter("DELETE /corrections/3", ""), is("present -15 left_early corrected"),
			world.Enter("DELETE /corrections/1", ""), is("late 25 -15 left_early corrected"),
		},
		"a retry discards nothing more": {
			in("06:50"), in("09:00"),
			func(s world.School) {
				const none = `{"user_id":3,"date":"2026-11-23","reason":"teman","in":"none"}`
				for range 2 {
					s.Must(world.AdminID, "POST /corrections", none, "Idempotency-Key", world.Key1)
				}
			},
			is("late 120 corrected"),
		},
		"after whole corrections": {
			in("06:50"), whole(7*60+30, 14*60), is("late 30 -15 left_early corrected"),
			whole(attendance.NoTime, 14*60), is("absent corrected"),
			func(s world.School) {
				s.Want(s.Send(world.AdminID, "PATCH /corrections/2", `{"clear":["in"]}`), http.StatusBadRequest, "")
			},
			in("09:00"), is("absent corrected"), fill("out=14:15"), is("absent corrected"),
			fill("pick.in.0=off"), is("present corrected"),
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := world.NewSchool(t)
			s.SetClock(world.Sunday, "12:00")
			for _, step := range steps {
				step(s)
			}
		})
	}
}

func TestCorrectedArrivalInTheFutureIsRefused(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "07:10")

	form := s.FixForm()
	form.Set("in", "19:20")
	form.Set("reason", "kartu tertinggal")
	page := s.Do(world.AdminID, "POST", world.AnisMonday+"/corrections", form.Encode(),
		"Content-Type", world.FormMedia, "Accept-Language", "en")
	s.Want(page, http.StatusBadRequest, "")
	world.WantParts(t, string(page.Bytes), texttest.English(t, "wrong.in"), `value="19:20"`, "kartu tertinggal")

	const ani = `{"user_id":3,"reason":"kartu",`
	for _, fields := range []string{`"date":"2026-11-23","in":"07:11"}`, `"date":"2026-11-24","in":"06:55"}`} {
		r := s.Send(world.AdminID, "POST /corrections", ani+fields)
		s.Want(r, http.StatusBadRequest, "invalid_body")
		world.WantParts(t, string(r.Bytes), "in the future")
	}
	s.WantCount("corrections", 0)

	// A departure may be entered ahead.
	s.Must(world.TeacherID, "POST /corrections", ani+`"date":"2026-11-23","in":"07:10","out":"12:00"}`)
	s.Want(s.Send(world.TeacherID, "PATCH /corrections/1", `{"in":"09:30"}`), http.StatusBadRequest, "invalid_body")
	s.Want(s.Send(world.AdminID, "PATCH /corrections/1", `{"date":"2026-11-24"}`), http.StatusBadRequest,
		"invalid_body")
}

func TestOnlyAnAdministratorUndoesACorrectionInAClosedMonth(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.Correct(`"code":"sick"`)(s)
	world.WantParts(t, s.Page(world.TeacherID, world.AnisMonday), `action="/undo/`)
	s.SetClock("2026-12-01", "09:00")
	s.Must(world.AdminID, "POST /closings", `{"month":"2026-11","group_id":1}`)
	world.WantAbsent(t, s.Page(world.TeacherID, world.AnisMonday), `action="/undo/`)
	world.WantParts(t, s.Page(world.AdminID, world.AnisMonday), `action="/undo/`)
	sendFix(s, s.FixForm(), http.StatusOK, "code=")
	fill("code=", "past_since="+world.Monday, "closed.2026-11=on")(s)
	s.WantAni(world.Monday, "unknown corrected")
}

func TestRecapCountsAStayAcrossTwoSessions(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.HoursOn(world.Monday, world.SplitDay)(s)
	s.SetClock(world.Monday, "20:00")
	world.Gate("in", world.Monday, "06:55")(s)
	world.Gate("out", world.Monday, "17:05")(s)
	s.WantAni(world.Monday, "present/present")
	world.WantParts(t, string(s.Must(world.AniID, "GET /recap?month=2026-11", "").Bytes), `"present":1,`)
}

func TestEvacuationListNamesThoseWhoMayHaveLeft(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.CheckInAt("07:00", world.AniID, "in")
	s.SetClock(world.Monday, "09:00")
	world.Correct(`"code":"sick"`)(s)
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/desk/inside")),
		"Nobody is recorded as at school", "May still be at school (1)", "Ani")
	world.Correct(`"out":"09:00"`)(s)
	world.WantAbsent(t, s.Page(world.AdminID, "/desk/inside"), "Ani",
		texttest.Phrase(t, "inside.unsure", "May still be"))
}

func TestOnlyALaterNoteReplacesACorrectedAbsence(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "10:00")
	const sick = `{"user_id":3,"first":"2026-11-23","code":"sick"}`
	s.Must(world.AdminID, "POST /corrections", `{"user_id":3,"date":"2026-11-23","code":"present","reason":"kartu"}`)
	s.Must(world.AdminID, "POST /notes", sick)
	s.Must(world.AdminID, "PATCH /corrections/1", `{"code":"absent"}`)
	s.WantDayMarks(world.AniID, world.Monday, "absent corrected")

	s.Must(world.TeacherID, "POST /notes", sick)
	s.WantDayMarks(world.AniID, world.Monday, "sick corrected")
}
