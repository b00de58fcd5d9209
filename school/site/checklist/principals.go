package checklist

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
)

// SecondPrincipal is a principal's duty that runs beside another teacher's, so that both names sign each sheet.
type SecondPrincipal struct {
	Duty
	// From is the first day on which the holder can be the vice-principal instead. She remains the principal in closed
	// months, whose sheets she has signed, and on days without another principal.
	//
	// For example, she has had the duty since July, another teacher has had it since 10 October, and October is closed.
	// From is 1 November. If no month is closed, it is 10 October.
	From attendance.Day
}

// SecondPrincipals returns the duties of the principals, if several teachers have that post. It looks at today or, if
// this month is closed already, at the first day of the next. It checks no permissions.
func SecondPrincipals(s *access.Scope) (all []SecondPrincipal, _ error) {
	var firstOpen attendance.Day
	for row := range unchecked.Tx(s).FactRows(attendance.ClosingFact, 0) {
		firstOpen = max(firstOpen, row.Until)
	}
	duties, err := dutiesSince(s, firstOpen)
	if err != nil {
		return nil, err
	}
	duties = slices.DeleteFunc(duties, func(d Duty) bool { return d.Post != attendance.PrincipalDuty })

	day := max(s.Today(), firstOpen)
	signs := func(d Duty) bool { return !d.isVoid() && d.AppliesOn(day) }
	for _, d := range duties {
		others := slices.DeleteFunc(slices.Clone(duties), func(other Duty) bool { return other.UserID == d.UserID })
		if !signs(d) || !slices.ContainsFunc(others, signs) {
			continue
		}

		var covered attendance.DaySet
		for _, other := range others {
			covered = covered.With(other.Days())
		}
		shared, _ := covered.Find(day.Only())
		all = append(all, SecondPrincipal{Duty: d, From: max(d.First, shared.Since, firstOpen)})
	}
	return all, nil
}
