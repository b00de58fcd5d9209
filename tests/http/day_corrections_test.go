package http_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

const anisMonday = "/people/3/days/" + monday

var (
	fixFormPattern  = regexp.MustCompile(`(?s)<form[^>]*/corrections".*?</form>`)
	fixInputPattern = regexp.MustCompile(`<input[^>]*name="([^"]*)"[^>]*>`)
	fixValuePattern = regexp.MustCompile(`value="([^"]*)"`)
)

// fixForm returns the fields that a browser would send from the first form of a correction on Ani's Monday.
func (s school) fixForm() url.Values {
	s.t.Helper()
	form := fixFormPattern.FindString(s.page(adminID, anisMonday))
	values := make(url.Values)
	for _, input := range fixInputPattern.FindAllStringSubmatch(form, -1) {
		isChoice := strings.Contains(input[0], `"checkbox"`) || strings.Contains(input[0], `"radio"`)
		if isChoice && !strings.Contains(input[0], " checked") {
			continue
		}
		values.Set(input[1], "")
		if value := fixValuePattern.FindStringSubmatch(input[0]); value != nil {
			values.Set(input[1], html.UnescapeString(value[1]))
		}
	}
	values.Del("key")
	return values
}

// sendFix sends a form with some changes, such as "in=06:55". The value "off" removes a field.
func (s school) sendFix(form url.Values, status int, changes ...string) {
	s.t.Helper()
	form.Set("reason", "kartu")
	for _, change := range changes {
		name, value, _ := strings.Cut(change, "=")
		if form.Set(name, value); value == "off" {
			form.Del(name)
		}
	}
	s.form(adminID, anisMonday+"/corrections", form.Encode(), status)
}

func fill(changes ...string) step {
	return func(s school) { s.sendFix(s.fixForm(), http.StatusSeeOther, changes...) }
}

func refuse(changes ...string) step {
	return func(s school) { s.sendFix(s.fixForm(), http.StatusBadRequest, changes...) }
}

// whole stores a correction of Ani's Monday as release 0.2.0 did: it replaces the earlier ones.
func whole(in, out attendance.Minute) step {
	return func(s school) {
		s.node.setUp(s.t, attendance.PutFact{Content: attendance.Correction{
			UserID: aniID, Day: weekStart, Session: 1, Reason: "kartu",
			In: attendance.Override{Set: true, At: in}, Out: attendance.Override{Set: true, At: out},
		}})
	}
}

func shows(field, want string) step {
	return func(s school) {
		if got := s.fixForm().Get(field); got != want {
			s.t.Errorf("the form has %s=%q, want %q", field, got, want)
		}
	}
}

func TestScenariosOfCorrections(t *testing.T) {
	t.Parallel()
	in := func(clock string) step { return gate("in", monday, clock) }
	is := func(want string) step { return expect(monday, want) }
	repeat := func(clock string) step {
		return func(s school) {
			s.want(s.send(deviceID, "POST /checkins", offline("in", monday, clock)), http.StatusConflict, "")
		}
	}
	const box0650, box0900 = "pick.in.1795391400000", "pick.in.1795399200000"
	for name, steps := range map[string][]step{
		"the form shows the standing correction": {
			fill("in=06.55"), shows("in", "06:55"), fill("out=11:30"), is("present -165 left_early corrected"),
			fill("code=sick"), shows("code", "sick"), fill("out=12:00"), is("sick corrected"),
			fill("in=07:30"), is("late 30 -135 left_early corrected"), fill("out="), is("late 30 corrected"),
			fill("code=absent"), fill("code="), is("late 30 corrected"),
			fill("in="), is("unknown corrected"),
		},
		"an old form keeps the work of another teacher": {
			func(s school) {
				form := s.fixForm()
				correct(`"in":"06:55"`)(s)
				s.sendFix(form, http.StatusSeeOther, "out=14:15")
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
			hoursOn(monday, `[{"start":"22:00","end":"30:00"}]`), fill("in=00.20", "out=06:00"),
			is("late 140 corrected"), shows("in", "00:20"), shows("out", "06:00"),
			fill("in=21:55", "out=23:30"), is("present -390 left_early corrected"),
		},
		"none discards no later check-in": {
			in("06:50"), in("09:00"), correct(`"in":"none"`), is("late 120 corrected"),
			correct(`"in":"none"`), is("absent corrected"), in("12:00"), is("late 300 corrected"),
			enter("PATCH /corrections/2", `{"text":"teman"}`), is("late 300 corrected"),
			enter("DELETE /corrections/2", ""), is("late 120 corrected"),
			enter("PATCH /corrections/1", `{"in":"keep"}`), is("present corrected"),
			enter("PATCH /corrections/1", `{"in":"none"}`), is("late 120 corrected"),
			correct(`"clear":["discards"]`), is("present corrected"),
		},
		"a duplicate counts if it follows the discard": {
			in("07:08"), repeat("07:09"), correct(`"in":"none"`), is("absent corrected"),
			repeat("07:08"), is("absent corrected"), repeat("07:12"), is("late 12 corrected"),
			repeat("07:05"), is("present corrected"),
		},
		"none discards the last departure": {
			in("06:50"), gate("out", monday, "09:00"), correct(`"out":"none"`), is("present corrected"),
			gate("out", monday, "14:00"), is("present -15 left_early corrected"),
		},
		"none leaves the other session of a stay alone": {
			hoursOn(monday, splitDay), in("06:55"), gate("out", monday, "17:05"),
			correct(`"session":2,"in":"none"`), is("present/absent corrected"), enter("DELETE /corrections/1", ""),
			correct(`"session":1,"out":"none"`), is("present corrected/present"),
		},
		"a key protects the boxes": {
			in("06:50"), in("09:00"),
			func(s school) {
				first, again, other := s.fixForm(), s.fixForm(), s.fixForm()
				s.sendFix(first, http.StatusSeeOther, "key="+key1, box0900+"=on")
				s.sendFix(again, http.StatusSeeOther, "key="+key1, box0900+"=on")
				s.sendFix(other, http.StatusUnprocessableEntity, "key="+key1, box0650+"=on")
			},
			is("present corrected"),
		},
		"deleting one of several": {
			in("07:25"), correct(`"in":"06:55"`), correct(`"out":"14:00"`), correct(`"code":"sick"`),
			enter("PATCH /corrections/1", `{"text":"benar"}`), is("sick corrected"),
			enter("DELETE /corrections/3", ""), is("present -15 left_early corrected"),
			enter("DELETE /corrections/1", ""), is("late 25 -15 left_early corrected"),
		},
		"a retry discards nothing more": {
			in("06:50"), in("09:00"),
			func(s school) {
				const none = `{"user_id":3,"date":"2026-11-23","reason":"teman","in":"none"}`
				for range 2 {
					s.must(adminID, "POST /corrections", none, "Idempotency-Key", key1)
				}
			},
			is("late 120 corrected"),
		},
		"after whole corrections": {
			in("06:50"), whole(7*60+30, 14*60), is("late 30 -15 left_early corrected"),
			whole(attendance.NoTime, 14*60), is("absent corrected"),
			func(s school) {
				s.want(s.send(adminID, "PATCH /corrections/2", `{"clear":["in"]}`), http.StatusBadRequest, "")
			},
			in("09:00"), is("absent corrected"), fill("out=14:15"), is("absent corrected"),
			fill("pick.in.0=off"), is("present corrected"),
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(t)
			s.setClock(sunday, "12:00")
			for _, step := range steps {
				step(s)
			}
		})
	}
}

func TestCorrectedArrivalInTheFutureIsRefused(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "07:10")

	form := s.fixForm()
	form.Set("in", "19:20")
	form.Set("reason", "kartu tertinggal")
	page := s.do(adminID, "POST", anisMonday+"/corrections", form.Encode(),
		"Content-Type", formMedia, "Accept-Language", "en")
	s.want(page, http.StatusBadRequest, "")
	wantParts(t, string(page.body), texttest.English(t, "wrong.in"), `value="19:20"`, "kartu tertinggal")

	const ani = `{"user_id":3,"reason":"kartu",`
	for _, fields := range []string{`"date":"2026-11-23","in":"07:11"}`, `"date":"2026-11-24","in":"06:55"}`} {
		r := s.send(adminID, "POST /corrections", ani+fields)
		s.want(r, http.StatusBadRequest, "invalid_body")
		wantParts(t, string(r.body), "in the future")
	}
	s.wantCount("corrections", 0)

	// A departure may be entered ahead.
	s.must(teacherID, "POST /corrections", ani+`"date":"2026-11-23","in":"07:10","out":"12:00"}`)
	s.want(s.send(teacherID, "PATCH /corrections/1", `{"in":"09:30"}`), http.StatusBadRequest, "invalid_body")
	s.want(s.send(adminID, "PATCH /corrections/1", `{"date":"2026-11-24"}`), http.StatusBadRequest, "invalid_body")
}

func TestOnlyAnAdministratorUndoesACorrectionInAClosedMonth(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	correct(`"code":"sick"`)(s)
	wantParts(t, s.page(teacherID, anisMonday), `action="/undo/`)
	s.setClock("2026-12-01", "09:00")
	s.must(adminID, "POST /closings", `{"month":"2026-11","group_id":1}`)
	wantAbsent(t, s.page(teacherID, anisMonday), `action="/undo/`)
	wantParts(t, s.page(adminID, anisMonday), `action="/undo/`)
	s.sendFix(s.fixForm(), http.StatusOK, "code=")
	fill("code=", "past_since="+monday, "closed.2026-11=on")(s)
	s.wantAni(monday, "unknown corrected")
}

func TestRecapCountsAStayAcrossTwoSessions(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	hoursOn(monday, splitDay)(s)
	s.setClock(monday, "20:00")
	gate("in", monday, "06:55")(s)
	gate("out", monday, "17:05")(s)
	s.wantAni(monday, "present/present")
	wantParts(t, string(s.must(aniID, "GET /recap?month=2026-11", "").body), `"present":1,`)
}

func TestEvacuationListNamesThoseWhoMayHaveLeft(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.checkInAt("07:00", aniID, "in")
	s.setClock(monday, "09:00")
	correct(`"code":"sick"`)(s)
	wantParts(t, wordsOf(s.page(adminID, "/desk/inside")),
		"Nobody is recorded as at school", "May still be at school (1)", "Ani")
	correct(`"out":"09:00"`)(s)
	wantAbsent(t, s.page(adminID, "/desk/inside"), "Ani", texttest.Phrase(t, "inside.unsure", "May still be"))
}

func TestOnlyALaterNoteReplacesACorrectedAbsence(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "10:00")
	const sick = `{"user_id":3,"first":"2026-11-23","code":"sick"}`
	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"2026-11-23","code":"present","reason":"kartu"}`)
	s.must(adminID, "POST /notes", sick)
	s.must(adminID, "PATCH /corrections/1", `{"code":"absent"}`)
	s.wantDayMarks(aniID, monday, "absent corrected")

	s.must(teacherID, "POST /notes", sick)
	s.wantDayMarks(aniID, monday, "sick corrected")
}
