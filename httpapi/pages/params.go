package pages

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/ui"
)

const paramsPath = "/admin/params"

func (s *Site) paramsRoutes() []auth.Route {
	p := newPage(s, "admin", s.readParams)
	return []auth.Route{
		get(paramsPath, access.Admins, p.show),
		post(paramsPath, access.Admins, p.form(s.setParams)),
		post(paramsPath+"/gate", access.Admins, p.form(setGate[ui.Params](paramsPath))),
		post(paramsPath+"/check-out", access.Admins, p.form(setCheckOut)),
	}
}

// unit is a unit of durations.
type unit struct {
	name string
	size attendance.Millis
}

// units start with the largest.
var units = []unit{
	{"day", attendance.DayMillis}, {"hour", 3_600_000}, {"minute", 60_000}, {"second", 1_000}, {"ms", 1},
}

// unitOf returns the largest unit that divides a duration without a remainder.
func unitOf(m attendance.Millis) unit {
	for _, u := range units {
		if m != 0 && m%u.size == 0 {
			return u
		}
	}
	return units[len(units)-2] // 0 seconds
}

func quantity(m attendance.Millis) ui.Quantity {
	u := unitOf(m)
	return ui.Quantity{Value: strconv.FormatInt(int64(m/u.size), 10), Unit: u.name}
}

// span is a duration among the parameters, with the name of its field.
type span struct {
	name string
	of   func(*attendance.Params) *attendance.Millis
}

var spans = []span{
	{"window", func(p *attendance.Params) *attendance.Millis { return &p.Window }},
	{"skew", func(p *attendance.Params) *attendance.Millis { return &p.Skew }},
	{"deferral", func(p *attendance.Params) *attendance.Millis { return &p.Deferral }},
	{"key_retention", func(p *attendance.Params) *attendance.Millis { return &p.KeyRetention }},
}

// Names of the other fields.
const (
	schoolField   = "school_name"
	marginField   = "export_margin"
	yearsField    = "keep_years"
	daysField     = "coordinate_days"
	zoneField     = "time_zone"
	requestsField = "no_requests"
)

// commonZones are suggested. Any other zone may be typed.
var commonZones = []string{
	"Asia/Jakarta", "Asia/Pontianak", "Asia/Makassar", "Asia/Jayapura", "Asia/Singapore", "Asia/Kuala_Lumpur", "Asia/Dili",
	"Asia/Manila", "Asia/Tokyo", "Australia/Perth", "Europe/Berlin", "UTC",
}

// readParams reads the form. One that was not sent has the present values.
func (s *Site) readParams(r *request, d *ui.Params) (err error) {
	if d.Removed, err = s.Operator.RemovedTargets(r.Context()); err != nil {
		return err
	}

	d.Zones = commonZones
	return r.readState(func(tx *access.Scope) error {
		p := tx.Params()
		d.Now = site(p.Zone).local(attendance.MillisOf(r.Began))
		today := tx.DayAt(attendance.MillisOf(r.Began))
		if err := describeRetention(tx.ReadTx, today, d); err != nil {
			return err
		}
		d.Gate = ui.GateChoice{Page: paramsPath, HasGate: settings.Gate.IsOn(tx.ReadTx)}
		d.PupilsCheckOut = settings.PupilsCheckOut(tx.ReadTx)
		d.Undecided = p.CountsFrom == attendance.Undecided
		if d.Sizes == nil {
			for _, span := range spans {
				q := quantity(*span.of(&p))
				d.Sizes = append(d.Sizes, amount(span.name, q.Value, q.Unit))
			}
			d.School, d.Zone = p.School, p.Zone.Name
			d.Margin = strconv.FormatUint(p.ExportMargin, 10)
			d.Years, d.Days = retentionTexts(p, d.Held)
			d.NoRequests, d.CountsFrom = p.NoRequests, countsText(p)
			d.Seen = fingerprint(p)
		}
		return nil
	})
}

func amount(name, value, unit string) ui.Amount {
	a := ui.Amount{Name: name, Value: value, Unit: unit}
	for _, u := range units {
		a.Units = append(a.Units, u.name)
	}
	return a
}

// fingerprint identifies the parameters that a form was made from, so that it does not undo a concurrent change.
//
// During an upgrade, a form goes from one program to another, so the hashed text never changes. A new parameter is
// appended only if it is set: until then, an older program has the same fingerprint.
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
func (s *Site) setParams(r *request, in *form, d *ui.Params) (next, error) {
	before, held, err := admin.ParamsToChange(r.Context(), r.Caller, in.key)
	keepTyped(in, before, d)
	if err != nil {
		return nil, err
	}
	after, err := in.params(before, held, s.Clock.Now())
	if err != nil {
		return nil, err
	}

	d.Changes = paramChanges(before, after, held)
	d.Loss = lossOf(before, after, held, attendance.MillisOf(r.Began))
	status := http.StatusOK
	switch {
	case len(d.Changes) == 0:
		d.Same = true
	case d.Seen != fingerprint(before):
		r.Problem, status = problem.CodeNotNow, http.StatusConflict
		d.Seen, d.Form.Problem = fingerprint(before), "changed_meanwhile"
	case in.text("step") == "apply":
		return done(paramsPath, "params_set"), admin.SetParams(r.Context(), r.Caller, in.key, after)
	}
	d.Form.Key = in.key // Nothing was proposed under it.
	return stay(status), nil
}

// keepTyped copies the fields of the form into the page.
func keepTyped(in *form, before attendance.Params, d *ui.Params) {
	d.Seen, d.School = in.text("seen"), in.text(schoolField)
	d.Margin, d.Zone = in.text(marginField), in.text(zoneField)
	d.Years, d.Days = in.text(yearsField), in.text(daysField)
	d.NoRequests, d.CountsFrom = in.text(requestsField) != "", in.text(countsField)
	if !in.values.Has(countsField) { // The form of an older program lacks it.
		d.CountsFrom = countsText(before)
	}
	for _, span := range spans {
		d.Sizes = append(d.Sizes, amount(span.name, in.text(span.name), in.text(span.name+"_unit")))
	}
}

// params returns the parameters in a form. The offsets of the time zone change only with its
// name, because they have placed records into days.
func (f *form) params(before attendance.Params, held bool, now time.Time) (attendance.Params, error) {
	after := before
	after.School = f.text(schoolField)
	after.NoRequests = f.text(requestsField) != ""
	wrong := f.countsFrom(&after)
	for _, span := range spans {
		m, ok := f.span(span.name)
		if !ok {
			wrong = append(wrong, invalid.New(span.name, invalid.Malformed))
		}
		*span.of(&after) = m
	}
	var err error
	if after.ExportMargin, err = strconv.ParseUint(f.text(marginField), 10, 63); err != nil {
		wrong = append(wrong, invalid.New(marginField, invalid.NotNumber))
	}
	wrong = append(wrong, f.retention(&after, held)...)
	if name := f.text(zoneField); name != before.Zone.Name {
		if after.Zone, err = loadZone(name, now); err != nil {
			wrong = append(wrong, invalid.New(zoneField, invalid.Unknown))
		}
	}
	if wrong != nil {
		return after, problem.InvalidBody(wrong...)
	}
	return after, after.Validate()
}

// span reads a duration: an integer and a unit.
func (f *form) span(name string) (attendance.Millis, bool) {
	n, err := strconv.ParseUint(f.text(name), 10, 63)
	if err != nil {
		return 0, false
	}
	for _, u := range units {
		if u.name == f.text(name+"_unit") && n <= uint64(attendance.MaxMillis/u.size) {
			return attendance.Millis(n) * u.size, true
		}
	}
	return 0, false
}

// loadZone returns a time zone with its offsets in the years around now.
func loadZone(name string, now time.Time) (attendance.Zone, error) {
	if name == "" || name == "Local" { // UTC and the zone of this machine
		return attendance.Zone{}, fmt.Errorf("unknown time zone %q", name)
	}
	loc, err := time.LoadLocation(name)
	if err != nil {
		return attendance.Zone{}, err
	}
	return attendance.SiteZone(loc, now)
}

// paramChanges returns the differences.
func paramChanges(before, after attendance.Params, held bool) (changes []ui.Change) {
	add := func(name string, before, after ui.Quantity) {
		if before != after {
			changes = append(changes, ui.Change{Name: name, Before: before, After: after})
		}
	}
	add(countsField, countsQuantity(before), countsQuantity(after))
	add(schoolField, ui.Quantity{Value: before.School}, ui.Quantity{Value: after.School})
	answer := map[bool]ui.Quantity{true: {Unit: "yes"}, false: {Unit: "no"}}
	add(requestsField, answer[before.NoRequests], answer[after.NoRequests])
	for _, span := range spans {
		add(span.name, quantity(*span.of(&before)), quantity(*span.of(&after)))
	}
	number := func(n uint64) ui.Quantity { return ui.Quantity{Value: strconv.FormatUint(n, 10)} }
	oldYears, oldDays := retentionTexts(before, held)
	newYears, newDays := retentionTexts(after, held && after.CoordinateDays == 0)
	add(yearsField, limitOf(oldYears), limitOf(newYears))
	add(daysField, limitOf(oldDays), limitOf(newDays))
	add(marginField, number(before.ExportMargin), number(after.ExportMargin))
	add(zoneField, ui.Quantity{Value: before.Zone.Name}, ui.Quantity{Value: after.Zone.Name})
	return changes
}

// setCheckOut stores whether pupils check out.
func setCheckOut(r *request, in *form, _ *ui.Params) (next, error) {
	answer := in.text("check_out")
	if answer != "yes" && answer != "no" {
		return nil, invalid.New("check_out", invalid.Choice, "yes, no")
	}
	return done(paramsPath, "changed"), r.turn(settings.CheckOut, answer == "yes")
}

// turn turns a switch on or off. The route must admit only administrators.
func (r *request) turn(s settings.Switch, on bool) error {
	_, err := r.Step(r.Context(), s.Put(on))
	return err
}
