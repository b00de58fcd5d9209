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

// Letter returns Absent or Unknown from the first of some groups whose last revision has one of them for a session of
// a user. Otherwise it returns 0.
func (s *SignedAbsences) Letter(user uint64, groups []uint64, day attendance.Day, n uint8) (attendance.Code, error) {
	for _, group := range groups {
		x, err := s.lastClosing(group, day.Month())
		if err != nil {
			return 0, err
		}
		line, ok := x.Line(user)
		if !ok {
			continue
		}
		if code := line.Days[day-x.Month][n-1]; code == attendance.Absent || code == attendance.Unknown {
			return code, nil
		}
	}
	return 0, nil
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
