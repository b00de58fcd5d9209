package machines

import (
	"cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// A line is one check-in in the log of an attendance machine. This file keeps lines that are accepted late, from a USB
// file or by an administrator's [Decision], from changing a closed month unnoticed. A school closes a month when its
// attendance is final, so an administrator must confirm any check-in that is added to it.

// checkClosedMonths returns a [classlist.UnconfirmedError] if the decision would accept lines in a closed month that
// confirmed does not cover. For a request to the API, confirmed is nil, and nothing is checked.
func (d Decision) checkClosedMonths(s *access.Scope, confirmed *classlist.Confirmation) error {
	if confirmed == nil || !d.Accept {
		return nil
	}
	d.ReceivedUntil = cmp.Or(d.ReceivedUntil, s.Now())
	x := newExaminer(s)
	accept := attendance.DecideLines{Shift: d.shift()}
	if err := Examine(s, d.MachineID, "", func(l Line) bool {
		if d.covers(x, l) {
			accept.Lines = append(accept.Lines, l.MachineLine)
		}
		return true
	}); err != nil {
		return err
	}
	return x.checkClosedMonths(accept, *confirmed)
}

// checkClosedMonths is like [Decision.checkClosedMonths], for the lines of a file. It does not rely on the preview,
// because a month may have been closed since.
func (o FileOptions) checkClosedMonths(
	s *access.Scope, confirmed *classlist.Confirmation, machine attendance.Token, lines []attendance.MachineLine,
) error {
	if confirmed == nil || o.DryRun {
		return nil
	}
	x := newExaminer(s)
	run := fileRun{FileOptions: o, seen: make(map[string]bool)}
	accept := attendance.DecideLines{Shift: attendance.Millis(o.Shift) * minute}
	// Sort the lines as the import would, only to learn which of them it would accept.
	var upload attendance.Upload
	for _, line := range lines {
		if err := run.classify(x, machine, line, &upload, &accept); err != nil {
			return err
		}
	}
	return x.checkClosedMonths(accept, *confirmed)
}

// checkClosedMonths finds the user and the day of each line in accept, and compares the effect on closed months with
// what the administrator has confirmed.
func (x examiner) checkClosedMonths(accept attendance.DecideLines, confirmed classlist.Confirmation) error {
	late := make(classlist.LateCheckIns)
	for _, line := range accept.Lines {
		l, err := x.examine(store.WaitingLine{MachineLine: line})
		if err != nil {
			return err
		}
		day, _ := x.Params().Zone.Day(x.shift(l, accept.Shift).At)
		late.Add(l.UserID, day)
	}

	impact, err := late.Impact(unchecked.Tx(x))
	if err != nil {
		return err
	}
	return confirmed.Check(impact)
}
