package settings

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/structure"
)

// Value is a setting as a person types and reads it. A value without a text has a word as its unit, such as "always".
type Value struct{ Text, Unit string }

// YesOrNo returns the value of a checkbox, a setting of the kind Box.
func YesOrNo(yes bool) Value {
	if yes {
		return Value{Unit: "yes"}
	}
	return Value{Unit: "no"}
}

// IsYes reports whether the value represents a checked Box.
func (v Value) IsYes() bool { return v == YesOrNo(true) }

// Values are all settings of a school.
type Values struct {
	attendance.Params

	// IsHeld is set while the deletion of old data is suspended, because the school was upgraded from a release that
	// kept everything, and has not chosen its limits yet. The settings of the section Retention are then empty, and a
	// change must fill in either all of them or none.
	IsHeld bool

	on  []Switch          // the switches that are on
	now attendance.Millis // see Read
}

// Read returns the stored settings. now matters only if [Values.With] later changes the time zone: the new zone stores
// its UTC offsets for a range of years around now; see [attendance.SiteZone].
func Read(tx structure.Reader, now attendance.Millis) Values {
	v := Values{Params: tx.Params(), IsHeld: tx.IsHeld(), now: now}
	for _, s := range All {
		if s.IsSwitch() && s.Switch.IsOn(tx) {
			v.on = append(v.on, s.Switch)
		}
	}
	return v
}

// Of returns the value of a setting.
func (v Values) Of(s Setting) Value { return s.get(&v) }

// IsUnchosen reports whether a setting is a retention limit that waits for the school's choice. It may stay empty.
func (v Values) IsUnchosen(s Setting) bool { return v.Of(s) == unlimited }

// With returns the settings with the typed values applied, or a problem that lists all invalid values. typed is indexed
// by the setting's name. A value that equals the current one is skipped. So a default stays unset in the parameters.
func (v Values) With(typed map[string]Value) (Values, error) {
	// Typing any retention limit ends the suspension of deletion. All retention limits are then required.
	isChoice := func(s Setting) bool { return s.Section == Retention && typed[s.Name].Text != "" }
	next := v
	next.IsHeld = v.IsHeld && !slices.ContainsFunc(All, isChoice)

	var wrong []invalid.Field
	for _, s := range All {
		value, isTyped := typed[s.Name]
		if s.Section == Retention && v.IsHeld {
			isTyped = !next.IsHeld
		} else if v.IsUnchosen(s) {
			isTyped = value.Text != ""
		}
		if isTyped && value != v.Of(s) && (s.IsReadOnly() || !s.set(&next, value)) {
			wrong = append(wrong, s.invalidField())
		}
	}
	if wrong != nil {
		return v, problem.InvalidBody(wrong...)
	}
	return next, next.Validate()
}

func (s Setting) invalidField() invalid.Field {
	switch s.Kind {
	case Number:
		return invalid.New(s.Name, invalid.Range, s.Min, s.Max)
	case Zone:
		return invalid.New(s.Name, invalid.Unknown)
	}
	return invalid.New(s.Name, invalid.Malformed)
}

// Change is a setting with its old and its new value.
type Change struct {
	Setting
	Before, After Value
}

// Changes returns the settings in which next differs.
func (v Values) Changes(next Values) (all []Change) {
	for _, s := range All {
		if v.Of(s) != next.Of(s) {
			all = append(all, Change{s, v.Of(s), next.Of(s)})
		}
	}
	return all
}

// Commands returns the commands that change the settings from v to next. The command for the parameters comes last. If
// an earlier command fails, the form can be sent again, because it still matches the stored parameters.
func (v Values) Commands(next Values) (all []attendance.Body) {
	hasParams := false
	for _, c := range v.Changes(next) {
		if c.IsSwitch() {
			all = append(all, c.Switch.Put(c.After.IsYes()))
		} else {
			hasParams = true
		}
	}
	if hasParams {
		all = append(all, attendance.SetParams{Params: next.Params})
	}
	return all
}
