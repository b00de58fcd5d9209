package settings

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// All has one row for each setting, in the order of the page. The form, its errors and the list of changes follow from
// the rows. A new row needs the text param.NAME and, unless it is a plain checkbox, explain.NAME.
//
// A value that the state machine reads in a decision is a field of [attendance.Params]. Any other is a [Switch]. Adding
// a switch needs no new command level.
var All = []Setting{
	{Name: "school_name", Section: General, Kind: Text, get: getSchool, set: setSchool},
	{Name: "time_zone", Section: General, Kind: Zone, get: getZone, set: setZone},
	{Name: "counts_from", Section: General, Kind: Date, get: getCountsFrom}, // It has its own page.

	Gate.row(),
	CheckOut.row(),
	StaffAttendance.row(),
	WiderPermissions.row(),
	GuardianKeys.row(),
	Photos.row(),
	{Name: "no_requests", Section: Rules, Kind: Box, get: getNoRequests, set: setNoRequests},

	{
		Name: "keep_years", Section: Retention, Kind: Number, Min: 1, Max: attendance.MaxKeepYears,
		get: getYears, set: setYears,
	},
	{
		Name: "coordinate_days", Section: Retention, Kind: Number, Min: 1, Max: attendance.MaxCoordinateDays,
		get: getCoordinateDays, set: setCoordinateDays,
	},

	duration("window", func(v *Values) *attendance.Millis { return &v.Window }),
	duration("skew", func(v *Values) *attendance.Millis { return &v.Skew }),
	duration("deferral", func(v *Values) *attendance.Millis { return &v.Deferral }),
	duration("key_retention", func(v *Values) *attendance.Millis { return &v.KeyRetention }),
	{
		Name: "export_margin", Section: Advanced, Kind: Number, Max: attendance.MaxExportMargin,
		get: getMargin, set: setMargin,
	},
}

// Offered contains the switches that are on in a new school. An existing school is asked whether it wants them.
var Offered = []Switch{WiderPermissions, GuardianKeys}

// Setting describes one school-wide setting. [All] lists them.
type Setting struct {
	Name     string // names its field in a form, and is part of the keys of its translations
	Section  Section
	Kind     Kind
	Min, Max uint64 // the valid range, if Kind is Number
	Switch   Switch // zero if the setting is a field of attendance.Params

	get func(*Values) Value
	set func(*Values, Value) bool // reports whether the value is valid; nil if the setting is read-only
}

// IsReadOnly reports whether [Values.With] refuses to change the setting. [Values.Changes] still lists it.
func (s Setting) IsReadOnly() bool { return s.set == nil }

// Section is a part of the settings page.
type Section string

// The sections.
const (
	General   Section = "general"
	Rules     Section = "rules"
	Retention Section = "retention"
	Advanced  Section = "advanced"
)

// Kind is the type of a value.
type Kind string

// The kinds.
const (
	Text     Kind = "text"
	Zone     Kind = "zone"
	Date     Kind = "date"
	Box      Kind = "box" // a checkbox; see [YesOrNo]
	Number   Kind = "number"
	Duration Kind = "duration" // an integer with one of the [Units]
)

// IsSwitch reports whether the setting is stored as a [Switch].
func (s Setting) IsSwitch() bool { return s.Switch != Switch{} }

// row returns the switch as an element of All.
func (s Switch) row() Setting {
	return Setting{
		Name: s.Name, Section: Rules, Kind: Box, Switch: s,
		get: func(v *Values) Value { return YesOrNo(slices.Contains(v.on, s)) },
		set: func(v *Values, to Value) bool {
			v.on = slices.DeleteFunc(slices.Clone(v.on), func(other Switch) bool { return other == s })
			if to.IsYes() {
				v.on = append(v.on, s)
			}
			return true
		},
	}
}
