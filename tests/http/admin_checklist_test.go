package http_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func withoutDemo(c *httpapi.Config) { c.Demo, c.Accounts = nil, nil }

var stepPattern = regexp.MustCompile(`id="step-(\w+)" data-state="(\w+)"`)

// steps returns the state of each step on a page of the administrator.
func (w *world) steps(path string) map[string]string {
	w.t.Helper()
	states := make(map[string]string)
	for _, m := range stepPattern.FindAllStringSubmatch(w.wantPage(w.get(adminID, path), http.StatusOK), -1) {
		states[m[1]] = m[2]
	}
	return states
}

// beginsWithChecklist reports whether the first page of the administrator has the progress of the checklist.
func (w *world) beginsWithChecklist() bool {
	w.t.Helper()
	return strings.Contains(w.wantPage(w.get(adminID, "/admin"), http.StatusOK), "<progress")
}

func TestChecklistIsOnTheFirstPageUntilItIsDone(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withoutDemo)
	week := attendance.Version{Since: 20_000, Week: facts.UsualWeek()}
	w.node.setUp(t, attendance.PutFact{Content: facts.NewSiteSchedule(week)})
	w.node.setUp(t, attendance.PutFact{Content: facts.SiteAssignment(1)})
	want := func(step, state string) {
		t.Helper()
		if got := w.steps("/admin/checklist")[step]; got != state {
			t.Fatalf("step %s is %q, want %q", step, got, state)
		}
	}
	api := func(method, path, body string) {
		t.Helper()
		if r := w.do(adminID, method, "/api/v1"+path, body); r.StatusCode >= http.StatusMultipleChoices {
			t.Fatalf("%s: %s", path, r.body)
		}
	}
	want("people", "done")
	want("teachers", "done")
	want("homerooms", "open")
	api("PATCH", "/groups/2", `{"add_teachers":[2]}`)
	want("homerooms", "done")
	for _, duty := range []string{"principal", "front_desk"} {
		want(duty, "open")
		api("POST", "/duties", fmt.Sprintf(`{"user_id":2,"kind":%q,"first":"2026-11-23","last":"9999-12-31"}`, duty))
		want(duty, "done")
	}
	for _, pupil := range []uint64{aniID, budiID, citraID} {
		want("guardians", "open")
		w.addGuardian(pupil, "6280000001234")
	}
	want("guardians", "done")
	w.wantPage(w.get(adminID, "/check-in"), http.StatusOK, `class="checkin"`)
	w.wantPage(w.get(adminID, "/admin"), http.StatusOK, "langkah selesai")

	// The hours of a new cluster count once a person has saved them, also unchanged.
	want("hours", "open")
	day := `[{"start":"07:00","end":"14:15"}]`
	api("PATCH", "/schedules/1", fmt.Sprintf(`{"since":%q,"week":[%s[],[]]}`, week.Since, strings.Repeat(day+",", 5)))
	want("hours", "done")

	want("calendar", "open")
	api("POST", "/special-days", `{"name":"Libur","first":"2027-02-08","kind":"off"}`)
	want("calendar", "done")

	for _, pupil := range []int{aniID, budiID, citraID} {
		want("cards", "open")
		api("PUT", fmt.Sprintf("/users/%d/identifiers/card", pupil), fmt.Sprintf(`{"value":"056353748%d"}`, pupil))
		w.wantPage(w.get(adminID, "/admin/checklist"), http.StatusOK, fmt.Sprintf("%d dari 3 siswa", pupil-aniID+1))
	}
	want("cards", "done")

	api("POST", "/tokens", `{"name":"Belum dipasangkan","scope":"kiosk"}`)
	want("kiosk", "open")
	w.wantDone(w.postForm(adminID, "/admin/checklist", "aside=kiosk"), "/admin/checklist", "step_skipped")
	want("kiosk", "aside")
	w.wantDone(w.postForm(adminID, "/admin/checklist", "resume=kiosk"), "/admin/checklist", "step_resumed")
	want("kiosk", "open")
	api("POST", "/tokens", `{"name":"Pembaca"}`)
	want("kiosk", "done")

	for _, form := range []string{"aside=counting", "aside=nothing", ""} {
		w.wantPage(w.postForm(adminID, "/admin/checklist", form), http.StatusBadRequest)
	}
	want("backup", "open")
	for step, state := range w.steps("/admin/checklist") {
		if state == "open" && step != "counting" {
			w.wantDone(w.postForm(adminID, "/admin/checklist", "aside="+step), "/admin/checklist", "step_skipped")
		}
	}
	params := attendance.DefaultParams()
	params.CountsFrom = attendance.Undecided
	w.node.setUp(t, attendance.SetParams{Params: params})
	want("counting", "open")
	saved := w.postForm(adminID, "/admin/first-day", "counts_from=2027-03-23&return=/admin")
	wantParts(t, w.wantDone(saved, "/admin", "first_day"), "<strong>Selasa, 23 Maret 2027</strong>")
	w.wantPage(w.get(adminID, "/admin/checklist"), http.StatusOK, "Sekolah siap", "Mulai 23 Mar 2027")
	wantAbsent(t, w.wantPage(w.get(adminID, "/admin"), http.StatusOK),
		texttest.Phrase(t, "checklist.tally", "langkah selesai"))
}

func TestSetupEndsWithTheFirstDayThatCounts(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	steps := stepPattern.FindAllStringSubmatch(s.page(adminID, "/admin/checklist"), -1)
	if last := steps[len(steps)-1][1]; last != "counting" {
		t.Errorf("the last step is %s", last)
	}

	s.must(adminID, "POST /special-days", `{"name":"Libur","first":"2027-02-08","kind":"off"}`)
	const result = "/admin/time?did=saved"
	s.must(adminID, "PATCH /settings", `{"counts_from":"`+tuesday+`"}`)
	wantParts(t, s.page(adminID, result), `id="next-step"`)
	if !s.beginsWithChecklist() {
		t.Error("the first page lacks the checklist before the first day")
	}

	s.setClock(tuesday, "05:00")
	wantAbsent(t, s.page(adminID, result), `id="next-step"`)
	if s.beginsWithChecklist() {
		t.Errorf("on the first day, the first page still has the steps %v", s.steps("/admin"))
	}
	if got := s.steps("/admin/checklist")["principal"]; got != "open" {
		t.Errorf("the whole list has the step principal as %q, want it open", got)
	}
}

func TestFirstDayHasItsOwnForm(t *testing.T) {
	t.Parallel()
	const path = "/admin/first-day"
	s := newSchool(t)
	s.must(adminID, "PATCH /settings", `{"counts_from":"undecided"}`)
	wantAbsent(t, s.page(adminID, "/admin/params"), `name="counts_from"`)
	s.wantWords(adminID, "/admin/params", "First day that counts not chosen yet")
	wantParts(t, s.posted(path, "counts_from=besok", http.StatusBadRequest), `id="wrong-counts_from"`, `value="besok"`)

	// A coming day is saved at once, and the other settings leave it alone.
	s.form(adminID, path, "counts_from="+tuesday, http.StatusSeeOther)
	s.form(adminID, "/admin/params", s.settingsForm()+"&school_name=B&step=apply", http.StatusSeeOther)
	wantParts(t, s.page(adminID, path), `value="`+tuesday+`"`)
	s.wantWords(adminID, "/admin/params", "First day that counts 24 Nov 2026")

	// A change of past days is confirmed first.
	s.form(adminID, path, "counts_from="+lastFriday, http.StatusOK)
	s.wantDayMarks(budiID, lastFriday, "no_school")
	s.confirm(adminID, path, "always=true")
	s.wantDayMarks(budiID, lastFriday, unknown)
	s.wantWords(adminID, "/admin/params", "First day that counts every day")
}

func TestSchoolInUseAndDemoKeepTheirFirstPage(t *testing.T) {
	t.Parallel()
	if newWorld(t).beginsWithChecklist() {
		t.Error("the demo begins with the checklist")
	}

	w := newWorld(t, withoutDemo)
	for _, kind := range []string{"in", "out"} {
		if !w.beginsWithChecklist() {
			t.Fatal("a few check-ins have ended the checklist")
		}
		for _, pupil := range []int{aniID, budiID, citraID} {
			w.want(w.do(pupil, "POST", "/api/v1/checkins", `{"type":"`+kind+`"}`), http.StatusCreated, "")
		}
	}
	if w.beginsWithChecklist() {
		t.Error("a school in use begins with the checklist")
	}
	if got := w.steps("/admin/checklist")["counting"]; got != "done" {
		t.Errorf("a school that counts all days is asked for the first: %s", got)
	}
}

func TestDevicesShowTheirLastContactAfterARestart(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "devices.json")
	keep := func(c *httpapi.Config) { c.DevicesFile = file }
	w := newWorld(t, keep)
	secret, _ := w.do(adminID, "POST", "/api/v1/tokens", `{"name":"Gerbang"}`).doc["token"].(string)
	w.wantPage(w.get(adminID, "/admin/tokens"), http.StatusOK, "Belum ada kontak yang tercatat")
	w.do(0, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, "Authorization", "Bearer "+secret)
	w.wantPage(w.get(adminID, "/admin/tokens"), http.StatusOK, "Terhubung, pukul", "Ada server yang tidak menjawab")
	w.api.Close(t.Context())

	w = newWorld(t, keep)
	w.do(adminID, "POST", "/api/v1/tokens", `{"name":"Gerbang"}`)
	w.clock.Advance(10 * time.Minute)
	w.wantPage(w.get(adminID, "/admin/tokens"), http.StatusOK, "Terakhir terhubung 23 Nov 2026")
}

func TestOnlyTheFirstKioskGetsAProposedName(t *testing.T) {
	t.Parallel()
	s := newSchool(t, withoutDemo)
	const form, proposal = "/admin/tokens?scope=kiosk", `value="Gate"`
	wantAbsent(t, s.page(adminID, form), proposal) // The school has a card reader.

	s.must(adminID, "DELETE /tokens/1", "")
	wantParts(t, s.page(adminID, form), proposal)
	wantAbsent(t, s.page(adminID, "/admin/tokens?scope=display"), proposal)
	s.posted("/admin/tokens", "name=Gate&scope=kiosk", http.StatusCreated)
	wantAbsent(t, s.page(adminID, form), proposal)
}

func TestBegunPhoneNumbersGiveWayToTheOtherSteps(t *testing.T) {
	t.Parallel()
	w := newWorld(t, withoutDemo)
	day := `[{"start":"07:00","end":"14:15"}]`
	week := attendance.Version{Since: 20_000, Week: facts.UsualWeek()}
	w.node.setUp(t, attendance.PutFact{Content: facts.NewSiteSchedule(week)})
	w.node.setUp(t, attendance.PutFact{Content: facts.SiteAssignment(1)})
	hours := fmt.Sprintf(`{"since":%q,"week":[%s[],[]]}`, week.Since, strings.Repeat(day+",", 5))
	w.want(w.do(adminID, "PATCH", "/api/v1/schedules/1", hours), http.StatusOK, "")
	for _, step := range []string{"homerooms", "principal", "front_desk"} {
		w.wantDone(w.postForm(adminID, "/admin/checklist", "aside="+step), "/admin/checklist", "step_skipped")
	}
	wantOrder(t, "Home", w.englishPage("/admin"), "step-guardians", "step-calendar")

	w.addGuardian(aniID, "6280000001234")
	wantOrder(t, "Home", w.englishPage("/admin"), "step-calendar", "step-guardians")
	w.englishPage("/admin/time?did=saved", `id="next-step"><a class="row" href="/admin/calendar`)
}

func TestHomeShowsOnlyFailuresOfBackupsAboveTheSteps(t *testing.T) {
	t.Parallel()
	k := &fakeKeeper{}
	w := newWorld(t, withoutDemo, func(c *httpapi.Config) { c.Backups = newBackups(k) })
	result := backup.Result{Good: clocktest.Start, SameDisk: true, Fault: backup.ErrMissing}
	k.set(nil, backup.Report{Node: "n1", Result: result})

	above, below, _ := strings.Cut(w.englishPage("/admin"), `id="checklist"`)
	wantParts(t, above, "backup_failed")
	wantAbsent(t, above, "same_disk", "no_sheet", "backup_setup", texttest.English(t, "health.good"))
	wantParts(t, below, "backup_setup")
}

func TestOpenBackupStepIsShownOnceOnHomeAndInNoHeader(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	pc.set(nil, func(r *backup.Report) { r.SameDisk = true })
	const step, warning = `id="step-backup"`, `data-warning="same_disk"`
	wantOnHome := func(shown, absent string) {
		t.Helper()
		home := pc.englishPage("/admin", shown)
		wantAbsent(t, home, absent, `class="state`, texttest.English(t, "health.good"))
		wantAbsent(t, pc.englishPage("/admin/people")+pc.englishPage("/pulse"), `class="state`)
	}
	wantOnHome(warning, step) // Earlier steps fill the list.
	wantAbsent(t, pc.englishPage("/admin/checklist", step), warning)

	for _, name := range []string{"homerooms", "principal", "front_desk", "guardians", "calendar", "cards"} {
		pc.wantDone(pc.postForm(adminID, "/admin/checklist", "aside="+name), "/admin/checklist", "step_skipped")
	}
	wantOnHome(step, warning)

	params := attendance.DefaultParams()
	params.CountsFrom = 20_000
	pc.node.setUp(t, attendance.SetParams{Params: params})
	wantOnHome(warning, step)

	pc.set(nil, func(r *backup.Report) { r.Fault = backup.ErrMissing })
	pc.englishPage("/pulse", `class="state warn"`)
}
