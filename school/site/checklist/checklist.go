// Package checklist computes a school's progress through its initial setup and the start of each school year.
// Progress is derived from the state rather than checked off manually, but a school can dismiss a step, or declare
// that it has no gate: an entrance at which pupils check in.
//
// Each step is a function from a [School] to a [Progress], such as [Hours]. What a step "reports" is in
// [Progress.Figures].
package checklist

import (
	"errors"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// Progress is the state of one step.
type Progress struct {
	Done bool
	// Figures contains the numbers and times that describe what exists so far. It is empty if nothing exists.
	Figures []any
}

// School is the state from which the steps compute their progress. Its pupils are the current and planned members of
// the classes; see [people.Coming].
type School struct {
	*access.Scope
	Year      Year
	Vacancies []Vacancy       // the jobs, such as principal, that need a teacher
	Groups    []people.Coming // all of them, the classes first

	classes []people.Coming
	ready   people.Readiness // counts the pupils, and those with a card or a guardian
}

// Read reads what several steps need. The caller must be an administrator.
func Read(s *access.Scope) (School, error) {
	year, errYear := ReadYear(s)
	vacancies, errDuties := Vacancies(s)
	groups, err := people.Selection{}.Read(s)
	if err := errors.Join(errYear, errDuties, err); err != nil {
		return School{}, err
	}

	classes := slices.DeleteFunc(slices.Clone(groups), func(g people.Coming) bool { return g.Kind != attendance.Class })
	ready, err := people.ReadinessOf(s, classes...)
	return School{Scope: s, Year: year, Vacancies: vacancies, Groups: groups, classes: classes, ready: ready}, err
}

// Hours is done when a person has saved the school's hours. The default hours of a new cluster do not count.
func Hours(s School) (Progress, error) {
	id, _, err := facts.SiteSchedule(s.Scope, s.Today())
	if err != nil || id == 0 {
		return Progress{}, err
	}
	isDefault, err := facts.HasDefaultHours(s.Scope, id)
	if err != nil {
		return Progress{}, err
	}
	return Progress{Done: !isDefault}, nil
}

// Calendar is done when the calendar has an entry. It reports the number of entries.
func Calendar(s School) (Progress, error) {
	n := 0
	for range unchecked.Tx(s).FactRows(attendance.SpecialDayFact, 0) {
		n++
	}
	return counted(n), nil
}

// Kiosk is done when a device takes check-ins: a paired kiosk (a browser that scans cards), a card reader or a
// fingerprint terminal. It reports the number of such devices.
func Kiosk(s School) (Progress, error) {
	tokens, err := people.ActiveTokens(s.Scope)
	if err != nil {
		return Progress{}, err
	}
	tokens = slices.DeleteFunc(tokens, func(t attendance.Token) bool {
		return !people.TakesCheckIns(t) || t.PairBy != 0 // PairBy is set until the device is paired.
	})
	return counted(len(tokens)), nil
}

// Counting is done when the school has chosen the first day on which attendance counts. It reports that day. A school
// that counts all days is done once it is in use.
func Counting(s School) (Progress, error) {
	from := s.Params().CountsFrom
	if from == 0 || from == attendance.Undecided {
		return Progress{Done: from == 0 && inUse(unchecked.Tx(s))}, nil
	}
	return Progress{Done: true, Figures: []any{from.Time()}}, nil
}

// counted returns the progress of a step that is done as soon as one thing exists.
func counted(n int) Progress {
	if n == 0 {
		return Progress{}
	}
	return Progress{Done: true, Figures: []any{n}}
}

// share returns the progress of a step that has covered n of all things. It is done when n equals all.
func share(n, all int) Progress {
	if n == 0 {
		return Progress{}
	}
	return Progress{Done: n == all, Figures: []any{n, all}}
}

// settledRecords is the number of records for each user after which a school has left its setup behind: about six
// weeks of arrivals and departures.
const settledRecords = 60

// inUse reports whether the school is past its setup, whatever the steps say. That normally takes settledRecords for
// each user. A school whose CountsFrom is 0 counts all days, and never went through the steps. It is in use once it has
// as many records as users or, if it has no gate, a roll call.
func inUse(tx *store.ReadTx) bool {
	m, from := tx.Meta(), tx.Params().CountsFrom
	if from == 0 {
		return (m.Users > 1 && m.Records >= m.Users) || (!settings.Gate.IsOn(tx) && hasRollCall(tx))
	}
	return m.Records >= settledRecords*m.Users
}

// HasBegun reports whether the school has reached the first day on which attendance counts, or is otherwise in use.
func HasBegun(tx structure.Reader, today attendance.Day) bool {
	from := tx.Params().CountsFrom
	isReached := from != 0 && from != attendance.Undecided && from <= today
	return isReached || inUse(unchecked.Tx(tx))
}

func hasRollCall(tx *store.ReadTx) bool {
	for range tx.FactRows(attendance.RollCallFact, 0) {
		return true
	}
	return false
}
