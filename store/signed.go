package store

import "github.com/hadir-school/hadir/attendance"

// SignedAbsences reads how closed months have signed absences. Whether one is A or unknown depends on the classmates
// and on the rules, and neither may change a signed sheet.
//
// It is valid as long as its transaction, reads the month of a group at most once, and checks no rights.
type SignedAbsences struct {
	tx   *ReadTx
	last map[during]attendance.Closing // by group and month; zero for an open month
}

// SignedAbsences returns a reader that has read nothing yet.
func (r *ReadTx) SignedAbsences() *SignedAbsences {
	return &SignedAbsences{r, make(map[during]attendance.Closing)}
}

// Letter returns Absent or Unknown if the last revision of one of the user's groups has that letter for a session,
// and otherwise 0. If a class and a club differ, it returns Absent. groups is as in [attendance.Facts].
func (s *SignedAbsences) Letter(
	user uint64, groups map[uint64]attendance.Periods, day attendance.Day, session uint8,
) (signed attendance.Code, err error) {
	for group, days := range groups {
		if !days.Overlaps(day.Only()) {
			continue
		}
		x, err := s.lastClosing(group, day.Month())
		if err != nil {
			return 0, err
		}
		line, ok := x.Line(user)
		if !ok {
			continue
		}

		code := line.Days[day-x.Month][session-1]
		if code == attendance.Absent {
			return code, nil
		}
		if code == attendance.Unknown {
			signed = code
		}
	}
	return signed, nil
}

// lastClosing decodes only the last revision of a month. It returns the zero value if there is none.
func (s *SignedAbsences) lastClosing(group uint64, month attendance.Period) (x attendance.Closing, err error) {
	key := during{group, month}
	if x, ok := s.last[key]; ok {
		return x, nil
	}

	var stored []byte
	for _, v := range s.tx.rows(bucketFacts, keyFact(closingBit|group, month.Until, nil), idLen+dayLen) {
		stored = v
	}
	if stored != nil {
		f, err := decodeFact(stored)
		if err != nil {
			return x, err
		}
		x, _ = f.Content.(attendance.Closing)
	}
	s.last[key] = x
	return x, nil
}
