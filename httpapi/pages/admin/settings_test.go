package admin_test

import (
	"maps"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// switches returns whether each switch is on, by name.
func switches(s world.School) map[string]bool {
	s.T.Helper()
	isOn := make(map[string]bool)
	if err := s.Node.Machine.State().View(func(tx *store.ReadTx) error {
		for _, setting := range settings.All {
			if setting.IsSwitch() {
				isOn[setting.Name] = setting.Switch.IsOn(tx)
			}
		}
		return nil
	}); err != nil {
		s.T.Fatal(err)
	}
	return isOn
}

func TestOneFormChangesParametersAndOnlyTheSwitchesThatWereTouched(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	page := s.Page(world.AdminID, "/admin/params")
	for _, setting := range settings.All {
		if !setting.IsReadOnly() {
			world.WantParts(t, page, `name="`+setting.Name+`"`)
		}
	}

	// The form turns the gate off and the wider permissions on. Meanwhile, another page ends the check-out.
	typed := s.SettingsForm() + "&was.gate=yes&was.check_out=yes&check_out=on&was.wider_rights=no&wider_rights=on"
	s.Node.SetUp(s.T, settings.CheckOut.Put(false))
	want := switches(s)
	maps.Copy(want, map[string]bool{"gate": true, "check_out": false, "wider_rights": false})
	asked := string(s.Form(world.AdminID, "/admin/params", typed, http.StatusOK).Bytes)
	if got := strings.Count(asked, `<th scope="row">`); got != 3 || !maps.Equal(switches(s), want) {
		t.Fatalf("%d changes are listed, and the switches are %v; want 3, and still %v", got, switches(s), want)
	}

	_, confirmation, _ := strings.Cut(asked, "card changes")
	confirmation, _, _ = strings.Cut(confirmation, "</form>")
	confirmed := url.Values{"step": {"apply"}}
	for _, m := range world.Inputs.FindAllStringSubmatch(confirmation, -1) {
		confirmed.Set(m[1], m[2])
	}
	s.Form(world.AdminID, "/admin/params", confirmed.Encode(), http.StatusSeeOther)
	want["gate"], want["wider_rights"] = false, true
	if got := switches(s); !maps.Equal(got, want) {
		t.Errorf("the switches are %v, want %v", got, want)
	}
	world.WantParts(t, s.Page(world.AdminID, "/admin/params"), `required value="6"`)
}

func TestSettingsShowThreeSwitchesAndFoldTheRest(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	page := s.Page(world.AdminID, "/admin/params")
	_, daily, _ := strings.Cut(page, `id="daily"`)
	daily, _, _ = strings.Cut(daily, "<details")
	world.WantParts(t, daily, `name="gate"`, `name="check_out"`, `name="staff_attendance"`)
	if n := strings.Count(daily, `type="checkbox"`); n != 3 || strings.Contains(daily, "<p") {
		t.Errorf("want three switches without a paragraph: %s", daily)
	}
	world.WantAbsent(t, page, " open>")
	world.WantParts(t, page, `href="/admin/first-day"`, `href="/admin/letterhead"`, `href="/admin/places"`,
		`href="/admin/limits"`, `href="/admin/checklist"`)

	// A mistake opens its section.
	typed := s.SettingsForm() + "&school_name=" + strings.Repeat("x", 201)
	world.WantParts(t, s.Posted("/admin/params", typed, http.StatusBadRequest), `id="general" open>`, `id="rules">`)
}

func TestExistingSchoolIsOfferedTheWiderPermissionsOnce(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]bool{"yes": true, "no": false} {
		s := world.NewSchool(t)
		world.WantParts(t, s.Page(world.AdminID, "/admin"), `action="/admin/params/wider-rights"`)
		answered := s.PostForm(world.AdminID, "/admin/params/wider-rights", "return=/admin&wider_rights="+answer)
		s.WantDone(answered, "/admin", map[bool]string{true: "switch_on", false: "switch_off"}[want])

		world.WantAbsent(t, s.Page(world.AdminID, "/admin"), "wider-rights")
		if got := switches(s)["wider_rights"]; got != want {
			t.Errorf("after %s, the rights are on: %v", answer, got)
		}
	}
}
