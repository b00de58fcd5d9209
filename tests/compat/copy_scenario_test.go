package compat_test

import "github.com/hadir-school/hadir/attendance"

// copies covers the earlier copies of a check-in, and an arrival after a mistaken departure.
func (w *writer) copies() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Hana", Role: attendance.Student, Active: new(true)}).ID
	arrival := attendance.CheckIn{UserID: pupil, Kind: attendance.In, ClientTime: w.now}
	departure := attendance.CheckIn{UserID: pupil, Kind: attendance.Out}

	// The first copy is a claim. The next replaces it, the third lowers first_seen_at, and the last moves the record.
	w.now += hour
	claim := arrival
	claim.Offline = true
	w.propose(user(pupil), "copied", claim, attendance.ReviewStatus, attendance.OfflineClaim)
	for _, age := range []attendance.Millis{2 * minute, 5 * minute, 30 * minute} {
		queued := arrival
		queued.Recorded, queued.Age = true, age
		w.propose(user(pupil), "copied", queued, attendance.AcceptedStatus, attendance.NoReason)
	}

	w.propose(user(pupil), "", arrival, attendance.AcceptedStatus, attendance.NoReason)
	w.propose(user(pupil), "", departure, attendance.AcceptedStatus, attendance.NoReason)
	w.propose(user(pupil), "", arrival, attendance.DuplicateStatus, attendance.Reversal)
}
