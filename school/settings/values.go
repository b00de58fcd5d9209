package settings

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/store"
)

// Value is a setting as a person types and reads it. A value without a text has a word as its unit, such as "always".
type Value struct{ Text, Unit string }

// YesOrNo returns the value of a Box.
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

	// IsHeld is set while old data is kept without a limit. The section Retention then has no values, and takes either
	// all or none.
	IsHeld bool

	on  []Switch
	now attendance.Millis
}

// Read returns the settings in a state. A new time zone gets its offsets for the years around now.
func Read(tx *store.ReadTx, now attendance.Millis) (Values, error) {
	isHeld, err := AwaitsChoice(tx)
	if err != nil {
		return Values{}, err
	}

	v := Values{Params: tx.Params(), IsHeld: isHeld, now: now}
	for _, s := range All {
		if s.IsSwitch() && s.Switch.IsOn(tx) {
			v.on = append(v.on, s.Switch)
		}
	}
	return v, nil
}

// AwaitsChoice reports whether old data is held, or will be when the command level rises.
func AwaitsChoice(tx *store.ReadTx) (bool, error) {
	isOld, err := tx.PredatesRetention()
	if err != nil {
		return false, err
	}
	return isOld || tx.IsHeld(), nil
}

// Of returns the value of a setting.
func (v Values) Of(s Setting) Value { return s.get(&v) }

// With returns the settings with some others, by name, or a problem with all invalid ones. A value that equals the
// present one leaves a default unset, so that the change works at every command level.
func (v Values) With(typed map[string]Value) (Values, error) {
	isChoice := func(s Setting) bool { return s.Section == Retention && typed[s.Name].Text != "" }
	next := v
	next.IsHeld = v.IsHeld && !slices.ContainsFunc(All, isChoice)

	var wrong []invalid.Field
	for _, s := range All {
		value, isTyped := typed[s.Name]
		if s.Section == Retention && v.IsHeld {
			isTyped = !next.IsHeld
		}
		if isTyped && value != v.Of(s) && !s.set(&next, value) {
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
	case Date:
		return invalid.New(s.Name, invalid.NotDay)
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

// Commands returns the commands that lead to next. The parameters come last: a form that is sent again after a failure
// then still matches the stored ones.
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
