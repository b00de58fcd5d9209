package risk

import (
	"context"
	"errors"
	"net/url"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/reports/recap"
)

// Outlook summarises the attendance of all classes that the caller may see: the totals of each week, and how many
// pupils are at risk because they have reached a limit for absence or lateness.
type Outlook struct {
	Weeks      // up to today
	AtRisk int // number of pupils at risk in the current semester
}

// Outlook returns the weekly totals up to today, and the number of pupils at risk. The weeks begin at since or at the
// start of the semester, whichever is earlier. It reads each pupil only once for both results.
func (r Reader) Outlook(ctx context.Context, since, today attendance.Day) (*Outlook, error) {
	o, l := new(Outlook), &List{rule: r.Rule}
	semester := recap.Semester(today)
	// One scan fills both o and the list of pupils at risk. The list shares the scan's classes, but counts only the
	// semester.
	prepare := func(s *access.Scope) error {
		l.Survey = o.Survey
		l.Days, l.Evaluated = semester, o.Evaluated.Within(semester)
		return errors.Join(o.prepare(s), l.prepare(s))
	}
	dates := url.Values{"from": {min(since, semester.Since).String()}, "to": {today.String()}}
	err := o.run(ctx, r, input.NewQuery(dates, Params()...), prepare, func(m *member) error {
		return errors.Join(o.add(m), l.add(m))
	})
	o.AtRisk = l.AtRisk
	return o, err
}
