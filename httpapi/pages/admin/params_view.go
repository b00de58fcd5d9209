package admin

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/ui"
)

// Params is the page "Profile and rules".
type Params struct {
	ui.Inputs
	Seen     string    // fingerprint of the parameters that the form was made from
	Settings []Setting // in display order
	Zones    []string  // the time zones to choose from
	// Units lists the units that the fields for durations offer.
	Units   []string
	Changes []Change // changes to confirm; nil for none
	// Past lists what Changes would alter in the attendance of past days.
	Past schoolday.PastChanges
	Same bool // the form would change nothing
	Now  time.Time

	Counting ui.Counting // the day from which attendance counts; see [FirstDay]

	FirstKept time.Time // first day of the oldest school year that is kept
	// DeleteOn is the day on which the school years before FirstKept will be deleted, or zero.
	DeleteOn time.Time
	Oldest   time.Time // day of the oldest event
	// Loss describes the data that Changes would delete.
	Loss Loss
	// NeedsChoice reports whether the school has data that is kept only until an administrator chooses for how long.
	NeedsChoice bool
	// Held reports whether all data is kept because no administrator has chosen yet how long to keep it.
	Held    bool
	Removed []string // SQL exports and webhooks that were removed, but still block deleting old school years
}

// Setting is the form field of one setting. Package settings defines the values of Kind, and those of
// Section except "daily".
type Setting struct {
	Quantity
	// Name is the name of the form field. It also selects the setting's texts.
	Name          string
	Section, Kind string
	Min, Max      uint64
	IsOn          bool // the box is checked
	// Was is the stored value of an on/off setting. The form sends it back in a hidden field.
	Was        string
	IsRequired bool
	IsWrong    bool
}

// Section returns the settings of one part of the page.
func (p Params) Section(name string) (part []Setting) {
	for _, s := range p.Settings {
		if s.Section == name {
			s.IsWrong = slices.Contains(p.Form.Wrong, s.Name)
			part = append(part, s)
		}
	}
	return part
}

// SettingsPart is the template data for one section of [Params].
type SettingsPart struct {
	Params
	Name string
}

// Part returns the template data for the named section, which includes the whole page.
func (p Params) Part(name string) SettingsPart { return SettingsPart{p, name} }

// IsOpen reports whether the section is unfolded. That is so if one of its settings is invalid or about to change, and
// for the retention while the page has a notice about it.
func (p SettingsPart) IsOpen() bool {
	hasNotice := p.NeedsChoice || p.Held || !p.DeleteOn.IsZero() || len(p.Removed) > 0
	if p.Name == "retention" && hasNotice {
		return true
	}
	return slices.ContainsFunc(p.Section(p.Name), func(s Setting) bool {
		return s.IsWrong || slices.ContainsFunc(p.Changes, func(c Change) bool { return c.Name == s.Name })
	})
}

// Loss contains the days before which a change of the settings deletes the coordinates of check-ins, and the attendance
// records themselves. A day is zero if the change deletes no additional data.
type Loss struct{ Coordinates, Records time.Time }

// Change is a setting with its old and new value.
type Change struct {
	Name          string
	Before, After Quantity
}

// Quantity is a number with its unit, or a name.
type Quantity struct {
	Text string
	Unit string // "" for a name
}
