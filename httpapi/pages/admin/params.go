package admin

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/paths"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the page with the school's settings. Saving takes two steps: the first submission shows a preview
// of the changes, and the second applies them. A switch is an on/off setting. Other pages can ask about a single switch
// in a small form ("offer" it), until the administrator has answered.

func (s *Pages) paramsRoutes() []auth.Route {
	p := page.New(s.Site, "admin", s.readParams)
	routes := []auth.Route{
		page.Get(paths.Params, access.Admins, p.Show),
		page.Post(paths.Params, access.Admins, p.Form(setParams)),
	}
	for _, sw := range settings.Offered {
		routes = append(routes, page.Post(switchPath(sw), access.Admins, p.Form(setSwitch[Params](sw, paths.Params))))
	}
	return routes
}

// switchPath returns the path of the form that sets one switch.
func switchPath(s settings.Switch) string {
	return paths.Params + "/" + strings.ReplaceAll(s.Name, "_", "-")
}

// commonZones are suggested. Any other zone may be typed.
var commonZones = []string{
	"Asia/Jakarta", "Asia/Pontianak", "Asia/Makassar", "Asia/Jayapura", "Asia/Singapore", "Asia/Kuala_Lumpur",
	"Asia/Dili",
	"Asia/Manila", "Asia/Tokyo", "Australia/Perth", "Europe/Berlin", "UTC",
}

// readParams reads the settings form. A submitted form keeps what the administrator has typed.
func (s *Pages) readParams(r *page.Request, d *Params) (err error) {
	databases, err := s.Operator.Copies.List(r.Context())
	if err != nil {
		return err
	}
	d.Removed = admin.RemovedTargets(databases)

	d.Zones = commonZones
	for _, unit := range settings.Units {
		d.Units = append(d.Units, unit.Name)
	}
	return r.ReadState(func(tx *access.Scope) error {
		present := settings.Read(tx, tx.Now())
		d.Now, d.Held = page.Zone(present.Zone).Local(tx.Now()), present.IsHeld
		d.Counting = page.FirstCounted(tx.Params())
		if d.Seen == "" {
			d.Seen = fingerprint(present.Params)
		}

		typed := typedSettings(d.Values)
		for _, setting := range settings.All {
			if isOnForm(tx, setting, typed) {
				d.Settings = append(d.Settings, uiSetting(setting, present, typed))
			}
		}
		return describeRetention(tx, tx.Today(), d)
	})
}

// isOnForm reports whether the form shows a setting. The check-out switch needs a gate, unless the user has changed it.
func isOnForm(tx *access.Scope, s settings.Setting, typed map[string]settings.Value) bool {
	_, isTyped := typed[s.Name]
	return !s.IsReadOnly() && (s.Switch != settings.CheckOut || isTyped || settings.Gate.IsOn(tx))
}

// dailySwitches decide which pages the school uses every day. The form shows them first, and folds the other settings.
var dailySwitches = []settings.Switch{settings.Gate, settings.CheckOut, settings.StaffAttendance}

func uiSetting(s settings.Setting, present settings.Values, typed map[string]settings.Value) Setting {
	value, isTyped := typed[s.Name]
	if !isTyped {
		value = present.Of(s)
	}
	row := Setting{
		Name: s.Name, Section: string(s.Section), Kind: string(s.Kind), Min: s.Min, Max: s.Max,
		Quantity: Quantity(value), IsOn: value.IsYes(), IsRequired: !present.IsUnchosen(s),
	}
	if s.IsSwitch() {
		row.Was = present.Of(s).Unit
	}
	if slices.Contains(dailySwitches, s.Switch) {
		row.Section = "daily"
	}
	return row
}

// typedSettings returns the values in a form. It omits a field that the form lacks. It also omits a switch that the
// user has left unchanged, because another page may have changed that switch since.
func typedSettings(form url.Values) map[string]settings.Value {
	typed := make(map[string]settings.Value)
	if !form.Has("time_zone") { // The settings form was not submitted.
		return typed
	}

	for _, s := range settings.All {
		value := settings.Value{Text: strings.TrimSpace(form.Get(s.Name)), Unit: form.Get(s.Name + "_unit")}
		isTyped := form.Has(s.Name)
		// A browser omits an unchecked box. For a switch, the hidden field "was." contains the value that the form
		// showed.
		if s.Kind == settings.Box {
			value = settings.YesOrNo(isTyped)
			isTyped = !s.IsSwitch() || (form.Has("was."+s.Name) && form.Get("was."+s.Name) != value.Unit)
		}
		if isTyped {
			typed[s.Name] = value
		}
	}
	return typed
}

// fingerprint identifies the parameters that a form was made from, so that it does not undo a concurrent change.
//
// During an upgrade, one version may render a form that another version receives, so the hashed text never changes. A
// new parameter is appended only if it is set: until then, an older version computes the same fingerprint.
func fingerprint(p attendance.Params) string {
	var offsets []string
	for _, c := range p.Zone.Changes {
		offsets = append(offsets, fmt.Sprintf("{From:%d OffsetS:%d}", c.From, c.OffsetS))
	}
	fields := []string{
		fmt.Sprintf("Window:%d", p.Window),
		fmt.Sprintf("Skew:%d", p.Skew),
		fmt.Sprintf("Deferral:%d", p.Deferral),
		fmt.Sprintf("KeyRetention:%d", p.KeyRetention),
		fmt.Sprintf("ExportMargin:%d", p.ExportMargin),
		fmt.Sprintf("Zone:{Name:%s Changes:[%s]}", p.Zone.Name, strings.Join(offsets, " ")),
		fmt.Sprintf("School:%s", p.School),
		fmt.Sprintf("KeepYears:%d", p.KeepYears),
		fmt.Sprintf("NoRequests:%t", p.NoRequests),
	}
	if p.CoordinateDays != 0 || p.CountsFrom != 0 {
		fields = append(fields, fmt.Sprintf("CoordinateDays:%d", p.CoordinateDays))
	}
	if p.CountsFrom != 0 {
		fields = append(fields, fmt.Sprintf("CountsFrom:%s", p.CountsFrom))
	}

	sum := sha256.Sum256([]byte("{" + strings.Join(fields, " ") + "}"))
	return hex.EncodeToString(sum[:8])
}

// setParams shows what a form would change and, when that page is confirmed, changes it.
func setParams(r *page.Request, in *page.Form, d *Params) (page.Next, error) {
	d.Seen = in.Get("seen")
	before, err := admin.SettingsToChange(r.Context(), r.Caller, in.Key)
	if err != nil {
		return nil, err
	}
	after, err := before.With(typedSettings(in.Values))
	if err != nil {
		return nil, err
	}

	// Build the preview: the changed settings, the data that they would delete, and their effect on past days.
	for _, c := range before.Changes(after) {
		row := Change{Name: c.Name, Before: Quantity(c.Before), After: Quantity(c.After)}
		d.Changes = append(d.Changes, row)
	}
	d.Loss = lossOf(before, after, attendance.MillisOf(r.Began))
	impact, err := admin.PreviewParams(r.Context(), r.Caller, after.Params)
	if err != nil {
		return nil, problem.NotDone(in.Key, err)
	}
	if d.Past, err = schoolday.PastChangesView(impact); err != nil {
		return nil, err
	}

	status := http.StatusOK
	switch {
	case len(d.Changes) == 0:
		d.Same = true
	case d.Seen != fingerprint(before.Params): // Another administrator has changed the settings meanwhile.
		r.Problem, status = problem.CodeNotNow, http.StatusConflict
		d.Seen, d.Form.Problem = fingerprint(before.Params), "changed_meanwhile"
	case in.Get("step") == "apply": // The user has confirmed the preview.
		r.Confirmation = new(schoolday.Confirmation(in))
		err := changeSettings(r, in.Key, before, after)
		if _, asks := errors.AsType[classlist.UnconfirmedError](err); !asks { // The preview contains the question.
			return page.Done(paths.Params, "params_set").Naming(changedSettings(page.LangOf(r.Request), d.Changes)), err
		}
	}
	d.Form.Key = in.Key // The key is still unused.
	return page.Stay(status), nil
}

// changedSettings returns the names of the settings that some changes concern.
func changedSettings(lang ui.Lang, changes []Change) page.Details {
	var names []string
	for _, c := range changes {
		names = append(names, lang.Text("param."+c.Name))
	}
	return page.Details{Name: page.JoinSome(names, " · ")}
}

// changeSettings stores the changes. Once a switch has changed, the pages no longer suggest changing it.
func changeSettings(r *page.Request, key string, before, after settings.Values) error {
	if err := admin.ChangeSettings(r.Context(), r.Caller, key, before, after); err != nil {
		return err
	}
	for _, c := range before.Changes(after) {
		if err := endOffer(r, c.Switch); err != nil {
			return err
		}
	}
	return nil
}

// endOffer stops the pages from suggesting a switch.
func endOffer(r *page.Request, s settings.Switch) error {
	if !slices.Contains(settings.Offered, s) {
		return nil
	}
	return checklist.SetAside(r.Context(), r.Caller, s.Name, true)
}

// setSwitch returns the action that sets a switch from the answer yes or no, for the page at path. After either answer,
// the pages no longer suggest changing the switch.
func setSwitch[T any](s settings.Switch, path string) page.Action[T] {
	return func(r *page.Request, in *page.Form, _ *T) (page.Next, error) {
		answer := in.Get(s.Name)
		if answer != "yes" && answer != "no" {
			return nil, invalid.New(s.Name, invalid.Choice, "yes, no")
		}
		if err := checklist.SetSwitch(r.Context(), r.Caller, s, answer == "yes"); err != nil {
			return nil, err
		}

		then := in.OrReturn("switch_off", page.Done(path, "switch_off"))
		if answer == "yes" {
			then = in.OrReturn("switch_on", page.Done(path, "switch_on"))
		}
		return then.Naming(page.Details{Label: "param." + s.Name}), endOffer(r, s)
	}
}

// readOffers reads the switches to suggest: those that are off, would have an effect, and have no answer yet.
func (s *Pages) readOffers(tx *access.Scope, d *AdminHome) error {
	answered, err := checklist.Aside(tx)
	if err != nil {
		return err
	}
	canSendKeys, err := notices.CanSendKeys(tx, s.ItemKeys, s.Hosting)
	if err != nil {
		return err
	}

	for _, offered := range settings.Offered {
		hasEffect := offered != settings.GuardianKeys || canSendKeys
		if hasEffect && !offered.IsOn(tx) && !slices.Contains(answered, offered.Name) {
			d.Offers = append(d.Offers, ui.Link{Name: offered.Name, Href: switchPath(offered)})
		}
	}
	return nil
}
