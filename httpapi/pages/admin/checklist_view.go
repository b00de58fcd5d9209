package admin

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Checklists is the page with the checklists for a school's setup and for a new school year.
type Checklists struct {
	ui.Inputs
	Setup, Year Checklist

	// HasGate and CountsStaff are the school's answers to two questions of the setup: whether pupils check in at a
	// gate, and whether the attendance of staff is recorded.
	HasGate, CountsStaff bool
}

// Checklist is a list of steps.
type Checklist struct {
	// Year is the calendar year in which the new school year begins. It is 0 in the checklist of the setup.
	Year int
	// FirstDay is the day from which attendance counts. It is zero unless that day is chosen and still to come.
	FirstDay time.Time
	Steps    []ui.Step
}

// EndYear returns the year in which the new school year ends.
func (c Checklist) EndYear() int { return c.Year + 1 }

// Open returns the steps that are still to be done.
func (c Checklist) Open() []ui.Step {
	return slices.DeleteFunc(slices.Clone(c.Steps), func(s ui.Step) bool { return !s.Open() })
}

// Settled returns how many steps are done or put aside.
func (c Checklist) Settled() int { return len(c.Steps) - len(c.Open()) }

// IsSettled reports whether no step is open.
func (c Checklist) IsSettled() bool { return !slices.ContainsFunc(c.Steps, ui.Step.Open) }

// AsksFor reports whether the step with a key is open.
func (c Checklist) AsksFor(key string) bool {
	return slices.ContainsFunc(c.Open(), func(s ui.Step) bool { return s.Key == key })
}

// Next returns the first open step; nil for none. A step that can wait comes last.
func (c Checklist) Next() *ui.Step {
	open := c.Open()
	if len(open) == 0 {
		return nil
	}
	// If all open steps can wait, the index is -1, and the first step is used.
	return &open[max(0, slices.IndexFunc(open, func(s ui.Step) bool { return !s.CanWait }))]
}

// Unlisted returns the health warnings that an open step will fix, if that step is neither Next nor among Later. The
// home page shows these warnings below the listed steps.
func (c Checklist) Unlisted(all []ui.Warning) []ui.Warning {
	listed := Checklist{Steps: c.Later()}
	if next := c.Next(); next != nil {
		listed.Steps = append(listed.Steps, *next)
	}
	return slices.DeleteFunc(listed.Uncovered(all), func(w ui.Warning) bool { return !c.AsksFor(w.Step) })
}

// Uncovered returns the health warnings that no open step will fix. A page that shows the step omits its warning.
func (c Checklist) Uncovered(all []ui.Warning) []ui.Warning {
	return slices.DeleteFunc(slices.Clone(all), func(w ui.Warning) bool { return c.AsksFor(w.Step) })
}

// maxLaterSteps limits the steps on the home page, so that a phone shows today's attendance without much scrolling.
const maxLaterSteps = 3

// Later returns the first few open steps other than Next.
func (c Checklist) Later() []ui.Step {
	open := c.Open()
	if next := c.Next(); next != nil {
		open = slices.DeleteFunc(open, func(s ui.Step) bool { return s.Key == next.Key })
	}
	return open[:min(len(open), maxLaterSteps)]
}
