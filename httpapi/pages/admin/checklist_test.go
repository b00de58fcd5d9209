package admin_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// beginsWithChecklist reports whether the first page of the administrator has the progress of the checklist.
func beginsWithChecklist(w *world.World) bool {
	w.T.Helper()
	return strings.Contains(w.WantPage(w.Get(world.AdminID, "/admin"), http.StatusOK), "<progress")
}

func TestChecklistIsOnTheFirstPageUntilItIsDone(t *testing.T) {
	t.Parallel()
	w := world.New(t, world.WithoutDemo)
	week := attendance.Version{Since: 20_000, Week: facts.UsualWeek()}
	w.Node.SetUp(t, attendance.PutFact{Content: facts.NewSiteSchedule(week)})
	w.Node.SetUp(t, attendance.PutFact{Content: facts.SiteAssignment(1)})
	want := func(step, state string) {
		t.Helper()
		if got := w.Steps("/admin/checklist")[step]; got != state {
			t.Fatalf("step %s is %q, want %q", step, got, state)
		}
	}
	api := func(method, path, body string) {
		t.Helper()
		if r := w.Do(world.AdminID, method, "/api/v1"+path, body); r.StatusCode >= http.StatusMultipleChoices {
			t.Fatalf("%s: %s", path, r.Bytes)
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
	for _, pupil := range []uint64{world.AniID, world.BudiID, world.CitraID} {
		want("guardians", "open")
		w.AddGuardian(pupil, "6280000001234")
	}
	want("guardians", "done")
	w.WantPage(w.Get(world.AdminID, "/check-in"), http.StatusOK, `class="checkin"`)
	w.WantPage(w.Get(world.AdminID, "/admin"), http.StatusOK, "langkah selesai")

	// The hours of a new cluster count once a person has saved them, also unchanged.
	want("hours", "open")
	day := `[{"start":"07:00","end":"14:15"}]`
	api("PATCH", "/schedules/1", fmt.Sprintf(`{"since":%q,"week":[%s[],[]]}`, week.Since, strings.Repeat(day+",", 5)))
	want("hours", "done")

	want("calendar", "open")
	api("POST", "/special-days", `{"name":"Libur","first":"2027-02-08","kind":"off"}`)
	want("calendar", "done")

	for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
		want("cards", "open")
		api("PUT", fmt.Sprintf("/users/%d/identifiers/card", pupil), fmt.Sprintf(`{"value":"056353748%d"}`, pupil))
		w.WantPage(w.Get(world.AdminID, "/admin/checklist"), http.StatusOK,
			fmt.Sprintf("%d dari 3 siswa", pupil-world.AniID+1))
	}
	want("cards", "done")

	api("POST", "/tokens", `{"name":"Belum dipasangkan","scope":"kiosk"}`)
	want("kiosk", "open")
	w.WantDone(w.PostForm(world.AdminID, "/admin/checklist", "aside=kiosk"), "/admin/checklist", "step_skipped")
	want("kiosk", "aside")
	w.WantDone(w.PostForm(world.AdminID, "/admin/checklist", "resume=kiosk"), "/admin/checklist", "step_resumed")
	want("kiosk", "open")
	api("POST", "/tokens", `{"name":"Pembaca"}`)
	want("kiosk", "done")

	for _, form := range []string{"aside=counting", "aside=nothing", ""} {
		w.WantPage(w.PostForm(world.AdminID, "/admin/checklist", form), http.StatusBadRequest)
	}
	want("backup", "open")
	for step, state := range w.Steps("/admin/checklist") {
		if state == "open" && step != "counting" {
			w.WantDone(w.PostForm(world.AdminID, "/admin/checklist", "aside="+step), "/admin/checklist", "step_skipped")
		}
	}
	params := attendance.DefaultParams()
	params.CountsFrom = attendance.Undecided
	w.Node.SetUp(t, attendance.SetParams{Params: params})
	want("counting", "open")
	saved := w.PostForm(world.AdminID, "/admin/first-day", "counts_from=2027-03-23&return=/admin")
	world.WantParts(t, w.WantDone(saved, "/admin", "first_day"), "<strong>Selasa, 23 Maret 2027</strong>")
	w.WantPage(w.Get(world.AdminID, "/admin/checklist"), http.StatusOK, "Sekolah siap", "Mulai 23 Mar 2027")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin"), http.StatusOK),
		texttest.Phrase(t, "checklist.tally", "langkah selesai"))
}

func TestSetupEndsWithTheFirstDayThatCounts(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	steps := world.StepPattern.FindAllStringSubmatch(s.Page(world.AdminID, "/admin/checklist"), -1)
	if last := steps[len(steps)-1][1]; last != "counting" {
		t.Errorf("the last step is %s", last)
	}

	s.Must(world.AdminID, "POST /special-days", `{"name":"Libur","first":"2027-02-08","kind":"off"}`)
	const result = "/admin/time?did=saved"
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"`+world.Tuesday+`"}`)
	world.WantParts(t, s.Page(world.AdminID, result), `id="next-step"`)
	if !beginsWithChecklist(s.World) {
		t.Error("the first page lacks the checklist before the first day")
	}

	s.SetClock(world.Tuesday, "05:00")
	world.WantAbsent(t, s.Page(world.AdminID, result), `id="next-step"`)
	if beginsWithChecklist(s.World) {
		t.Errorf("on the first day, the first page still has the steps %v", s.Steps("/admin"))
	}
	if got := s.Steps("/admin/checklist")["principal"]; got != "open" {
		t.Errorf("the whole list has the step principal as %q, want it open", got)
	}
}

func TestFirstDayHasItsOwnForm(t *testing.T) {
	t.Parallel()
	const path = "/admin/first-day"
	s := world.NewSchool(t)
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"undecided"}`)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/params"), `name="counts_from"`)
	s.WantWords(world.AdminID, "/admin/params", "First day that counts not chosen yet")
	world.WantParts(t, s.Posted(path, "counts_from=besok", http.StatusBadRequest), `id="wrong-counts_from"`,
		`value="besok"`)

	// A coming day is saved at once, and the other settings leave it alone.
	s.Form(world.AdminID, path, "counts_from="+world.Tuesday, http.StatusSeeOther)
	s.Form(world.AdminID, "/admin/params", s.SettingsForm()+"&school_name=B&step=apply", http.StatusSeeOther)
	world.WantParts(t, s.Page(world.AdminID, path), `value="`+world.Tuesday+`"`)
	s.WantWords(world.AdminID, "/admin/params", "First day that counts 24 Nov 2026")

	// A change of past days is confirmed first.
	s.Form(world.AdminID, path, "counts_from="+world.LastFriday, http.StatusOK)
	s.WantDayMarks(world.BudiID, world.LastFriday, "no_school")
	s.Confirm(world.AdminID, path, "always=true")
	s.WantDayMarks(world.BudiID, world.LastFriday, world.Unknown)
	s.WantWords(world.AdminID, "/admin/params", "First day that counts every day")
}

func TestSchoolInUseAndDemoKeepTheirFirstPage(t *testing.T) {
	t.Parallel()
	if beginsWithChecklist(world.New(t)) {
		t.Error("the demo begins with the checklist")
	}

	w := world.New(t, world.WithoutDemo)
	for _, kind := range []string{"in", "out"} {
		if !beginsWithChecklist(w) {
			t.Fatal("a few check-ins have ended the checklist")
		}
		for _, pupil := range []int{world.AniID, world.BudiID, world.CitraID} {
			w.Want(w.Do(pupil, "POST", "/api/v1/checkins", `{"type":"`+kind+`"}`), http.StatusCreated, "")
		}
	}
	if beginsWithChecklist(w) {
		t.Error("a school in use begins with the checklist")
	}
	if got := w.Steps("/admin/checklist")["counting"]; got != "done" {
		t.Errorf("a school that counts all days is asked for the first: %s", got)
	}
}

func TestDevicesShowTheirLastContactAfterARestart(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "devices.json")
	keep := func(c *httpapi.Config) { c.DevicesFile = file }
	w := world.New(t, keep)
	secret, _ := w.Do(world.AdminID, "POST", "/api/v1/tokens", `{"name":"Gerbang"}`).Doc["token"].(string)
	w.WantPage(w.Get(world.AdminID, "/admin/tokens"), http.StatusOK, "Belum ada kontak yang tercatat")
	w.Do(0, "POST", "/api/v1/checkins", `{"type":"in","user_id":3}`, "Authorization", "Bearer "+secret)
	w.WantPage(w.Get(world.AdminID, "/admin/tokens"), http.StatusOK, "Terhubung, pukul",
		"Ada server yang tidak menjawab")
	w.API.Close(t.Context())

	w = world.New(t, keep)
	w.Do(world.AdminID, "POST", "/api/v1/tokens", `{"name":"Gerbang"}`)
	w.Clock.Advance(10 * time.Minute)
	w.WantPage(w.Get(world.AdminID, "/admin/tokens"), http.StatusOK, "Terakhir terhubung 23 Nov 2026")
}

func TestOnlyTheFirstKioskGetsAProposedName(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t, world.WithoutDemo)
	const form, proposal = "/admin/tokens?scope=kiosk", `value="Gate"`
	world.WantAbsent(t, s.Page(world.AdminID, form), proposal) // The school has a card reader.

	s.Must(world.AdminID, "DELETE /tokens/1", "")
	world.WantParts(t, s.Page(world.AdminID, form), proposal)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/tokens?scope=display"), proposal)
	s.Posted("/admin/tokens", "name=Gate&scope=kiosk", http.StatusCreated)
	world.WantAbsent(t, s.Page(world.AdminID, form), proposal)
}

func TestBegunPhoneNumbersGiveWayToTheOtherSteps(t *testing.T) {
	t.Parallel()
	w := world.New(t, world.WithoutDemo)
	day := `[{"start":"07:00","end":"14:15"}]`
	week := attendance.Version{Since: 20_000, Week: facts.UsualWeek()}
	w.Node.SetUp(t, attendance.PutFact{Content: facts.NewSiteSchedule(week)})
	w.Node.SetUp(t, attendance.PutFact{Content: facts.SiteAssignment(1)})
	hours := fmt.Sprintf(`{"since":%q,"week":[%s[],[]]}`, week.Since, strings.Repeat(day+",", 5))
	w.Want(w.Do(world.AdminID, "PATCH", "/api/v1/schedules/1", hours), http.StatusOK, "")
	for _, step := range []string{"homerooms", "principal", "front_desk"} {
		w.WantDone(w.PostForm(world.AdminID, "/admin/checklist", "aside="+step), "/admin/checklist", "step_skipped")
	}
	world.WantOrder(t, "Home", w.EnglishPage("/admin"), "step-guardians", "step-calendar")

	w.AddGuardian(world.AniID, "6280000001234")
	world.WantOrder(t, "Home", w.EnglishPage("/admin"), "step-calendar", "step-guardians")
	w.EnglishPage("/admin/time?did=saved", `id="next-step"><a class="row" href="/admin/calendar`)
}

func TestHomeShowsOnlyFailuresOfBackupsAboveTheSteps(t *testing.T) {
	t.Parallel()
	k := &world.FakeKeeper{}
	w := world.New(t, world.WithoutDemo, func(c *httpapi.Config) { c.Backups = world.NewBackups(k) })
	result := backup.Result{Good: clocktest.Start, SameDisk: true, Fault: backup.ErrMissing}
	k.Set(nil, backup.Report{Node: "n1", Result: result})

	above, below, _ := strings.Cut(w.EnglishPage("/admin"), `id="checklist"`)
	world.WantParts(t, above, "backup_failed")
	world.WantAbsent(t, above, "same_disk", "no_sheet", "backup_setup", texttest.English(t, "health.good"))
	world.WantParts(t, below, "backup_setup")
}

func TestOpenBackupStepIsShownOnceOnHomeAndInNoHeader(t *testing.T) {
	t.Parallel()
	pc := world.NewSinglePC(t)
	pc.Set(nil, func(r *backup.Report) { r.SameDisk = true })
	const step, warning = `id="step-backup"`, `data-warning="same_disk"`
	wantOnHome := func(shown, absent string) {
		t.Helper()
		home := pc.EnglishPage("/admin", shown)
		world.WantAbsent(t, home, absent, `class="state`, texttest.English(t, "health.good"))
		world.WantAbsent(t, pc.EnglishPage("/admin/people")+pc.EnglishPage("/pulse"), `class="state`)
	}
	wantOnHome(warning, step) // Earlier steps fill the list.
	world.WantAbsent(t, pc.EnglishPage("/admin/checklist", step), warning)

	for _, name := range []string{"homerooms", "principal", "front_desk", "guardians", "calendar", "cards"} {
		pc.WantDone(pc.PostForm(world.AdminID, "/admin/checklist", "aside="+name), "/admin/checklist", "step_skipped")
	}
	wantOnHome(step, warning)

	params := attendance.DefaultParams()
	params.CountsFrom = 20_000
	pc.Node.SetUp(t, attendance.SetParams{Params: params})
	wantOnHome(warning, step)

	pc.Set(nil, func(r *backup.Report) { r.Fault = backup.ErrMissing })
	pc.EnglishPage("/pulse", `class="state warn"`)
}
