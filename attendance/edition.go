package attendance

// Attendance is computed on each read, so a new rule would also change months that a school has closed and signed. The
// rules therefore have editions, and a closed month keeps the edition under which it was first closed.

// Editions of the rules that compute attendance codes and hours worked. Each equals the command level of the release
// that changed a result for previously stored data.
const (
	// firstEdition is the lowest edition that a closing can state. Closings of 0.4.0 and earlier state none.
	firstEdition uint32 = 16
	// RollHoursEdition makes saving a roll call or a lesson start a teacher's hours worked.
	RollHoursEdition uint32 = 17
	// EvidenceEdition separates clubs from the school day, keeps a teacher's answer, and lets leave outlast a short
	// visit or an earlier correction to Absent.
	EvidenceEdition uint32 = 20

	// Edition is the current edition.
	Edition = EvidenceEdition
)

// ClosedMonth is a month that a group has closed, with the edition of its first revision. Later revisions keep those
// rules, so that correcting one pupil changes no classmate.
type ClosedMonth struct {
	GroupID uint64
	Days    DayRange
	Edition uint32
}

// Edition returns the edition of the rules for the person's day: the oldest among the closed months of the person's
// groups, or the current edition in an open month. It returns 0 within [EvalInput.Settle], whose rules never change.
func (f *EvalInput) Edition(day Day) uint32 {
	if f.settles {
		return 0
	}

	edition := Edition
	for _, m := range f.Closed {
		if m.Days.Has(day) && f.InAny(day, m.GroupID) {
			edition = min(edition, m.Edition)
		}
	}
	return edition
}
