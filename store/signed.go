package store

import (
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// At the end of a month, a school closes each group's attendance report, and prints and signs it. Closing the month
// again adds a revision. This file reads the signed attendance codes, so that a closed month keeps them.

// signedCode returns the code that a closed month's signed report has for a user's absence: Absent or Unknown. It uses
// the first of the groups whose last revision has one of those codes, and returns 0 if none has. The choice between the
// two codes depends on the classmates' check-ins and on the rules, and later changes to either must not alter a signed
// report.
func (t *Turnouts) signedCode(user uint64, a attendance.Absence) (attendance.Code, error) {
	groups, s := a.Groups, a.Session
	if t.Unsigned[user].Overlaps(s.Day.Only()) {
		return 0, nil
	}
	// The group whose report is being read takes precedence.
	if t.Sheet != 0 {
		groups = slices.Concat([]uint64{t.Sheet}, groups)
	}

	for _, group := range groups {
		x, err := t.closing(group, s.Day.Month())
		if err != nil {
			return 0, err
		}
		line, ok := x.Line(user) // the user's row in the report
		if !ok {
			continue
		}
		if code := line.Days[s.Day-x.Month][s.Number-1]; code == attendance.Absent || code == attendance.Unknown {
			return code, nil
		}
	}
	return 0, nil
}

// closing returns the last revision of a group's closed month, or the zero value if the month is open. It caches the
// result.
func (t *Turnouts) closing(group uint64, month attendance.DayRange) (attendance.Closing, error) {
	key := during{group, month}
	if x, ok := t.closings[key]; ok {
		return x, nil
	}

	x, err := t.tx.lastRevision(group, month)
	if err == nil {
		t.closings[key] = x
	}
	return x, err
}

// lastRevision returns the last revision of a group's closed month, or the zero value if the month is open.
func (r *ReadTx) lastRevision(group uint64, month attendance.DayRange) (x attendance.Closing, _ error) {
	stored := r.lastClosing(group, month)
	if stored == nil {
		return x, nil
	}
	f, err := decodeFact(stored)
	if err != nil {
		return x, err
	}
	x, _ = f.Content.(attendance.Closing)
	return x, nil
}

// lastClosing returns the stored form of the last revision of a month, or nil.
func (r *ReadTx) lastClosing(group uint64, month attendance.DayRange) (stored []byte) {
	for _, v := range r.rows(bucketFacts, keyFact(closingBit|group, month.Until, nil), idLen+dayLen) {
		stored = v
	}
	return stored
}

// closedMonths returns the closed months of the groups, in any order, for the Register's range and the adjacent days.
func (g *Register) closedMonths(groups map[uint64]attendance.DaySet) (all []attendance.ClosedMonth, err error) {
	for group := range groups {
		months, isRead := g.closed[group]
		if !isRead {
			if months, err = g.tx.closedMonths(group, g.period.Widen(1)); err != nil {
				return nil, err
			}
			g.closed[group] = months
		}
		all = append(all, months...)
	}
	return all, nil
}

// closedMonths returns a group's closed months that overlap p. It decodes only the first revision of each.
func (r *ReadTx) closedMonths(group uint64, p attendance.DayRange) (all []attendance.ClosedMonth, _ error) {
	for k, v := range r.rows(bucketFacts, keyFact(closingBit|group, p.Since+1, nil), idLen) {
		month := (dayOf(k[idLen:]) - 1).Month()
		if month.Since >= p.Until {
			break
		}
		if len(all) > 0 && all[len(all)-1].Days == month {
			continue
		}

		f, err := decodeFact(v)
		if err != nil {
			return nil, err
		}
		x, _ := f.Content.(attendance.Closing)
		all = append(all, attendance.ClosedMonth{GroupID: group, Days: month, Edition: x.Edition})
	}
	return all, nil
}
