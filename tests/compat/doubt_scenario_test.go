package compat_test

import "github.com/hadir-school/hadir/attendance"

// doubtfulReceipts covers check-ins whose time of receipt is in doubt: one counts at it, and one gets another time.
func (w *writer) doubtfulReceipts() {
	pupil := w.mustDo(admin, "", attendance.PutUser{Name: "Gita", Role: attendance.Student, Active: new(true)}).ID
	checkIn := attendance.CheckIn{
		UserID: pupil, Kind: attendance.In, Recorded: true, WallClock: true, ReceivedAt: w.now - 3*hour, InDoubt: true,
	}
	for _, given := range []attendance.Millis{0, w.now - hour} {
		review := w.propose(admin, "", checkIn, attendance.ReviewStatus, attendance.ClockSuspect).Seq
		w.mustReject(admin, "", attendance.Resolve{Seq: review, Accept: true, At: w.now + day}, attendance.ClockSuspect)
		accept := attendance.Resolve{Seq: review, Accept: true, At: given}
		w.propose(admin, "", accept, attendance.AcceptedStatus, attendance.NoReason)
	}
}
