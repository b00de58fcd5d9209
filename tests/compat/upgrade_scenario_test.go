package compat_test

import "hadir/attendance"

// upgrade takes the school from level 1 to ChoiceLevel. It covers the hold, other settings during it, and the choice.
func (w *writer) upgrade() {
	w.mustDo(system, "", attendance.SetLevel{Level: attendance.ChoiceLevel})
	w.level = attendance.ChoiceLevel
	prune := func(want uint64) {
		before := w.meta().Seq
		w.mustDo(system, "", attendance.Prune{})
		if got := w.meta().Seq - before; got != want {
			w.t.Fatalf("entry %d: Prune has %d events, want %d", w.index, got, want)
		}
	}
	located := attendance.CheckIn{UserID: 3, Kind: attendance.In, Location: attendance.Location{Known: true, LatE7: 1}}
	w.now += hour
	w.propose(user(3), "", located, attendance.AcceptedStatus, attendance.NoReason)

	w.now += 5 * 366 * day
	p := attendance.DefaultParams()
	p.Zone, p.School = berlin, "Sekolah Lama"
	w.mustDo(admin, "name", attendance.SetParams{Params: p})
	prune(0)

	p.KeepYears, p.CoordinateDays = 2, 45
	w.mustDo(admin, "choice", attendance.SetParams{Params: p})
	prune(2) // the notice, and the rejection of a review that was released at level 1
	prune(1) // the erasure of coordinates
}
