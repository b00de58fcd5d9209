package compat_test

import (
	"bytes"

	"github.com/hadir-school/hadir/attendance"
)

// apiTokens covers a command with an API token, both refusals, and the revocation with the sessions of its owner.
func (w *writer) apiTokens() {
	create := attendance.PutToken{Name: "Cadangan", Hash: bytes.Repeat([]byte{14}, 32), Scope: attendance.APIScope}
	id := w.mustDo(admin, "script", create).ID
	send := func(body attendance.Body, status attendance.Status, reason attendance.Reason) {
		w.now += minute
		out := w.entry(attendance.Command{Principal: admin, APIToken: id, Node: "n1", Body: body})[0]
		w.expect(body, out, status, reason)
	}
	send(put("Dari skrip", "skrip@sekolah.example", attendance.Student, true),
		attendance.DoneStatus, attendance.NoReason)
	send(create, attendance.RejectedStatus, attendance.NeedsSignIn)

	w.mustDo(admin, "", attendance.BumpSignInEpoch{UserID: admin.ID})
	send(attendance.Audit{Action: "backup.taken"}, attendance.RejectedStatus, attendance.RevokedToken)
	send(attendance.CheckIn{UserID: 3, Kind: attendance.Out}, attendance.AcceptedStatus, attendance.NoReason)
}

// senders covers a command with a session, both refusals, which leave the key unused, and a retry after the end.
func (w *writer) senders() {
	id := w.mustDo(admin, "", put("Wakil", "wakil@sekolah.example", attendance.Admin, true)).ID
	by := attendance.Sender{Role: attendance.Admin, SignIn: 14, Global: w.meta().SignInEpoch}
	send := func(key string, status attendance.Status, reason attendance.Reason) {
		w.now += minute
		body := attendance.Audit{Action: "backup.taken"}
		out := w.entry(attendance.Command{Principal: user(id), Sender: by, Key: key, Node: "n1", Body: body})[0]
		w.expect(body, out, status, reason)
	}
	by.Secret = 1 // the state has none
	send("first", attendance.RejectedStatus, attendance.SignInEnded)
	by.Secret = 0
	send("first", attendance.DoneStatus, attendance.NoReason)

	w.mustDo(admin, "", attendance.PutUser{UserID: id, Role: attendance.Teacher})
	send("second", attendance.RejectedStatus, attendance.RoleChanged)
	w.mustDo(admin, "", attendance.DeactivateUser{UserID: id})
	send("second", attendance.RejectedStatus, attendance.SignInEnded)
	send("first", attendance.DoneStatus, attendance.NoReason)
}

// lists covers the records of changes during a day, an earlier day that overrules one, a change of kind, and both
// kinds of deletion.
func (w *writer) lists() {
	pupil := w.mustDo(admin, "", put("Pindah", "pindah@sekolah.example", attendance.Student, true)).ID
	create := attendance.PutGroup{Name: "X-9", Kind: attendance.Class}
	old, next := w.mustDo(admin, "", create).ID, w.mustDo(admin, "", create).ID
	today, _ := berlin.Day(w.now)
	w.mustDo(admin, "", attendance.PutGroup{GroupID: old, AddMembers: []uint64{pupil}})
	w.mustDo(admin, "", attendance.Join{GroupID: old, Users: []uint64{pupil}, DayRange: (today - 3).Onwards()})
	w.mustDo(admin, "", attendance.DeleteGroup{GroupID: old})
	w.mustReject(admin, "", attendance.DeleteGroup{GroupID: old}, attendance.UnknownGroup)

	w.mustDo(admin, "", attendance.Join{GroupID: next, Users: []uint64{pupil}, DayRange: (today - 1).Onwards()})
	w.mustDo(admin, "", attendance.DeactivateUser{UserID: pupil})
	w.mustDo(admin, "", attendance.PutGroup{GroupID: next, Kind: attendance.Department})
	w.mustDo(admin, "", attendance.DeleteGroup{GroupID: w.mustDo(admin, "", create).ID})
}

// directions covers cards that follow the schedule of their holder: on a day off, at night, and when linked later.
func (w *writer) directions() {
	today, _ := berlin.Day(w.now)
	var week attendance.Week
	week[(today + 2).Weekday()] = []attendance.Hours{attendance.NewHours(795, 1065)}
	schedule := attendance.Schedule{Name: "Siang", Versions: []attendance.Version{{Since: today, Week: week}}}
	own := attendance.Assignment{UserID: 3, DayRange: today.Onwards()}
	own.ScheduleID = w.mustDo(admin, "", attendance.PutFact{Content: schedule}).ID
	w.mustDo(admin, "", attendance.PutFact{Content: own})
	token := attendance.PutToken{Name: "Siang", Hash: bytes.Repeat([]byte{44}, 32)}
	reader := device(w.mustDo(admin, "", token).ID)

	card := attendance.Identifier{Kind: attendance.Card, Value: "0000000044"}
	b := attendance.CheckIn{Badge: card, Kind: attendance.Out, BySchedule: true}
	w.now = berlin.At(today+1, 18*60)
	w.propose(reader, "linked", b, attendance.ReviewStatus, attendance.UnknownCard)
	w.mustDo(admin, "", attendance.PutUser{UserID: 3, Identifiers: []attendance.Identifier{card}})
	for _, at := range []attendance.Minute{2 * 60, 12 * 60, 23 * 60} {
		w.now = berlin.At(today+2, at)
		w.propose(reader, "", b, attendance.AcceptedStatus, attendance.NoReason)
	}
}

// hours covers the appended fields of assignments and special days, and both kinds of Params.CountsFrom.
func (w *writer) hours() {
	enter := func(c attendance.Content) uint64 { return w.mustDo(admin, "", attendance.PutFact{Content: c}).ID }
	today, _ := berlin.Day(w.now)
	club := w.mustDo(admin, "", attendance.PutGroup{Name: "Pramuka", Kind: attendance.Department}).ID
	schedule := enter(attendance.Schedule{Name: "Sore", Versions: []attendance.Version{{Since: today}}})
	enter(attendance.Assignment{
		ScheduleID: schedule, GroupID: club, DayRange: today.Onwards(), ClassWeek: attendance.KeepClass,
	})
	enter(attendance.SpecialDay{
		Name: "PKL", Dates: attendance.Dates{First: today, Last: today}, Groups: []uint64{club},
		ClassWeek: attendance.ReplaceClass, Except: attendance.Exception{UserID: admin.ID, Until: today + 1},
	})

	p := attendance.DefaultParams()
	p.Zone, p.KeepYears, p.CoordinateDays = berlin, 2, 45
	for _, p.CountsFrom = range []attendance.Day{attendance.Undecided, today} {
		w.mustDo(admin, "", attendance.SetParams{Params: p})
	}
}

// items covers an item that is set, compared and deleted, and one that stays.
func (w *writer) items() {
	logo := attendance.PutItem{Name: "logo", Value: []byte{0, 1, 255}}
	version := w.mustDo(system, "", logo.IfVersion(0)).Seq
	w.mustReject(system, "", logo.IfVersion(0), attendance.FactChanged)
	w.mustDo(system, "", attendance.PutItem{Name: "logo"}.IfVersion(version))
	w.mustDo(system, "logo", logo)
}

// leave covers a note with hours, each operation on a batch, and a note that keeps its rank.
func (w *writer) leave() {
	today, _ := berlin.Day(w.now)
	trip := attendance.Note{
		Dates: attendance.Dates{First: today - 3, Last: today}, Code: attendance.OnDuty, State: attendance.Approved,
		Text: "Museum",
	}
	other := w.mustDo(admin, "", put("Peserta", "peserta@sekolah.example", attendance.Student, true)).ID
	batch := attendance.PutBatch{Note: trip, Users: []uint64{3}, Members: []uint64{other + 1}}
	w.mustReject(admin, "", batch, attendance.UnknownUser)
	batch.Members[0] = other
	last := w.mustDo(admin, "trip", batch)

	dentist := batch.For(3)
	dentist.Last, dentist.Reason = dentist.First, attendance.Permit
	dentist.From, dentist.Until = attendance.Bound{Set: true, At: 540}, attendance.Bound{Set: true, At: 600}
	w.mustDo(admin, "permit", attendance.PutFact{Content: dentist})

	id := last.ID - 1
	batch.Note.Last++
	last = w.mustDo(admin, "longer", attendance.PutBatch{ID: id, Seq: last.Seq, Note: batch.Note})
	batch.Note.Last++
	w.mustDo(admin, "", attendance.PutFact{ID: id, Seq: last.Seq - 1, Content: batch.For(3)})
	w.mustDo(admin, "", attendance.PutBatch{ID: id, Seq: last.Seq, Delete: true})
}

// lastDays covers a last day that is cancelled, one that passes, the refusal that keeps an administrator, a backdated
// return, and a departure that replaces a last day.
func (w *writer) lastDays() {
	today := attendance.UTCDay(w.now)
	id := w.mustDo(admin, "", put("Pensiun", "pensiun@sekolah.example", attendance.Teacher, true)).ID
	for _, day := range []attendance.Day{today + 9, 0, today + 1} {
		w.mustDo(admin, "", attendance.PutUser{UserID: id, LastDay: &day})
	}
	w.mustReject(admin, "", attendance.PutUser{UserID: admin.ID, LastDay: new(today + 9)}, attendance.LastAdmin)

	w.now += 3 * attendance.DayMillis
	w.mustDo(admin, "", attendance.BeginDay{})

	w.mustDo(admin, "", attendance.PutUser{UserID: id, Active: new(true), ActiveSince: today + 2})
	w.mustDo(admin, "", attendance.PutUser{UserID: id, LastDay: new(today + 9)})
	w.mustDo(admin, "", attendance.PutUser{UserID: id, Active: new(false), LastDay: new(attendance.Day)})
}

// removals covers a removal, the reuse of the removed user's address, and her erasure.
func (w *writer) removals() {
	pupil := put("Ganda", "ganda@sekolah.example", attendance.Student, true)
	id := w.mustDo(admin, "", pupil).ID
	w.mustDo(admin, "", attendance.PutGroup{Name: "Salah", Kind: attendance.Class, AddMembers: []uint64{id}})
	w.mustDo(admin, "", attendance.RemoveUser{UserID: id})
	w.mustReject(admin, "", attendance.PutUser{UserID: id, Active: new(true)}, attendance.UnknownUser)
	w.mustDo(admin, "", pupil)
	w.mustDo(admin, "", attendance.EraseUser{UserID: id})
}
