package family

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
)

// FamilyRequest is a guardian's request for leave, with what has become of its days.
type FamilyRequest struct {
	schoolday.Note
	// SentAt is when a request that still awaits its decision was sent. It is zero if that is unknown.
	SentAt time.Time
	// Parts contains the days of the request. There are several parts if the days stand differently.
	Parts []FamilyDays
	// Withdraws contains the days that the guardian may withdraw. It is nil for none.
	Withdraws *schoolday.NoteDays
}

// FamilyDays contains the days of a request that stand alike. If Note.IsRecorded is set, Note.Code is what the school
// has recorded.
type FamilyDays struct {
	schoolday.Note
	// IsWithTeacher reports whether the homeroom teacher decides the days, instead of an administrator.
	IsWithTeacher bool
	// Overruled lists the days on which another code counts than the approved or recorded leave.
	Overruled []FamilyDay
}

// IsRefused reports whether a day is refused, and the school has recorded no leave for it since.
func (r FamilyRequest) IsRefused() bool {
	return r.State == "refused" && slices.ContainsFunc(r.Parts, func(d FamilyDays) bool { return !d.IsRecorded })
}
