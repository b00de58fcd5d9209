package http_test

import (
	"maps"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

// switches returns whether each switch is on, by name.
func (s school) switches() map[string]bool {
	s.t.Helper()
	isOn := make(map[string]bool)
	if err := s.node.machine.State().View(func(tx *store.ReadTx) error {
		for _, setting := range settings.All {
			if setting.IsSwitch() {
				isOn[setting.Name] = setting.Switch.IsOn(tx)
			}
		}
		return nil
	}); err != nil {
		s.t.Fatal(err)
	}
	return isOn
}

func TestOneFormChangesParametersAndOnlyTheSwitchesThatWereTouched(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	page := s.page(adminID, "/admin/params")
	for _, setting := range settings.All {
		if !setting.IsReadOnly() {
			wantParts(t, page, `name="`+setting.Name+`"`)
		}
	}

	// The form turns the gate off and the wider permissions on. Meanwhile, another page ends the check-out.
	typed := s.settingsForm() + "&was.gate=yes&was.check_out=yes&check_out=on&was.wider_rights=no&wider_rights=on"
	s.node.setUp(s.t, settings.CheckOut.Put(false))
	want := s.switches()
	maps.Copy(want, map[string]bool{"gate": true, "check_out": false, "wider_rights": false})
	asked := string(s.form(adminID, "/admin/params", typed, http.StatusOK).body)
	if got := strings.Count(asked, `<th scope="row">`); got != 3 || !maps.Equal(s.switches(), want) {
		t.Fatalf("%d changes are listed, and the switches are %v; want 3, and still %v", got, s.switches(), want)
	}

	_, confirmation, _ := strings.Cut(asked, "card changes")
	confirmation, _, _ = strings.Cut(confirmation, "</form>")
	confirmed := url.Values{"step": {"apply"}}
	for _, m := range inputs.FindAllStringSubmatch(confirmation, -1) {
		confirmed.Set(m[1], m[2])
	}
	s.form(adminID, "/admin/params", confirmed.Encode(), http.StatusSeeOther)
	want["gate"], want["wider_rights"] = false, true
	if got := s.switches(); !maps.Equal(got, want) {
		t.Errorf("the switches are %v, want %v", got, want)
	}
	wantParts(t, s.page(adminID, "/admin/params"), `required value="6"`)
}

func TestSettingsShowThreeSwitchesAndFoldTheRest(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	page := s.page(adminID, "/admin/params")
	_, daily, _ := strings.Cut(page, `id="daily"`)
	daily, _, _ = strings.Cut(daily, "<details")
	wantParts(t, daily, `name="gate"`, `name="check_out"`, `name="staff_attendance"`)
	if n := strings.Count(daily, `type="checkbox"`); n != 3 || strings.Contains(daily, "<p") {
		t.Errorf("want three switches without a paragraph: %s", daily)
	}
	wantAbsent(t, page, " open>")
	wantParts(t, page, `href="/admin/first-day"`, `href="/admin/letterhead"`, `href="/admin/places"`,
		`href="/admin/limits"`, `href="/admin/checklist"`)

	// A mistake opens its section.
	typed := s.settingsForm() + "&school_name=" + strings.Repeat("x", 201)
	wantParts(t, s.posted("/admin/params", typed, http.StatusBadRequest), `id="general" open>`, `id="rules">`)
}

func TestExistingSchoolIsOfferedTheWiderPermissionsOnce(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]bool{"yes": true, "no": false} {
		s := newSchool(t)
		wantParts(t, s.page(adminID, "/admin"), `action="/admin/params/wider-rights"`)
		answered := s.postForm(adminID, "/admin/params/wider-rights", "return=/admin&wider_rights="+answer)
		s.wantDone(answered, "/admin", map[bool]string{true: "switch_on", false: "switch_off"}[want])

		wantAbsent(t, s.page(adminID, "/admin"), "wider-rights")
		if got := s.switches()["wider_rights"]; got != want {
			t.Errorf("after %s, the rights are on: %v", answer, got)
		}
	}
}
