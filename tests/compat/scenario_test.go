package compat_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// The scenario covers two terms of a small school, from the night before summer time
// begins to the morning after it ends. It is deterministic: it uses no clock and no random numbers.
// It applies each entry at once, because later commands may depend on earlier outcomes. The
// expected outcome is next to each command, which documents the golden log.

const (
	minute = attendance.Millis(60_000)
	hour   = 60 * minute
	day    = attendance.DayMillis

	springForward = attendance.Millis(1_774_746_000_000) // 2026-03-29T01:00Z
	fallBack      = attendance.Millis(1_792_890_000_000) // 2026-10-25T01:00Z
)

var (
	cluster = attendance.ClusterID([]byte("compat, level 1."))
	berlin  = attendance.Zone{Name: "Europe/Berlin", Changes: []attendance.ZoneChange{
		{From: 0, OffsetS: 3_600}, {From: springForward, OffsetS: 7_200}, {From: fallBack, OffsetS: 3_600},
	}}
	system = attendance.Principal{Kind: attendance.SystemPrincipal}
	admin  = attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}
)

func user(id uint64) attendance.Principal {
	return attendance.Principal{Kind: attendance.UserPrincipal, ID: id}
}

func device(id uint64) attendance.Principal {
	return attendance.Principal{Kind: attendance.DevicePrincipal, ID: id}
}

// writer writes the log of a scenario.
type writer struct {
	t           *testing.T
	machine     *fsm.Machine
	now         attendance.Millis // the leader's wall clock
	index, term uint64
	log         []fsm.Entry
}

// entry proposes commands as one entry.
func (w *writer) entry(commands ...attendance.Command) []attendance.Outcome {
	w.t.Helper()
	w.index++
	data := encode(w.t, attendance.Level, w.index, w.now, commands)
	return w.apply(fsm.Entry{Index: w.index, Term: w.term, Data: data})
}

// encode returns an entry. Its salt depends on the index alone.
func encode(t *testing.T, level uint32, index uint64, now attendance.Millis, commands []attendance.Command) []byte {
	t.Helper()
	random := sha256.Sum256(fmt.Append(nil, index))
	e, err := attendance.NewEntry(level, cluster, now, bytes.NewReader(random[:]))
	if err != nil {
		t.Fatal(err)
	}
	e.Commands = commands
	data, err := attendance.EncodeEntry(e)
	if err != nil {
		t.Fatalf("entry %d: %v", index, err)
	}
	return data
}

// apply applies an entry, which may be applied already.
func (w *writer) apply(e fsm.Entry) []attendance.Outcome {
	w.t.Helper()
	w.log = append(w.log, e)
	out, err := w.machine.Apply([]fsm.Entry{e})
	if err != nil {
		w.t.Fatalf("entry %d: %v", e.Index, err)
	}
	return out[0]
}

// applyAgain applies the last n entries again, as raft does after a restart.
func (w *writer) applyAgain(n int) {
	w.t.Helper()
	for _, e := range w.log[len(w.log)-n:] {
		for _, o := range w.apply(e) {
			if o.Status != attendance.SkippedStatus {
				w.t.Fatalf("entry %d was applied twice: %+v", e.Index, o)
			}
		}
	}
}

// propose proposes one command, a minute after the previous one, and checks its outcome.
func (w *writer) propose(p attendance.Principal, key string, body attendance.Body, status attendance.Status, reason attendance.Reason) attendance.Outcome {
	w.t.Helper()
	w.now += minute
	out := w.entry(attendance.Command{Principal: p, Key: key, Node: "n1", Body: body})[0]
	w.expect(body, out, status, reason)
	return out
}

func (w *writer) expect(body attendance.Body, out attendance.Outcome, status attendance.Status, reason attendance.Reason) {
	w.t.Helper()
	if out.Status != status || out.Reason != reason {
		w.t.Fatalf("entry %d, %s %+v: %s %q, want %s %q", w.index, body.Op(), body, out.Status, out.Reason, status, reason)
	}
}

func (w *writer) mustDo(p attendance.Principal, key string, body attendance.Body) attendance.Outcome {
	w.t.Helper()
	return w.propose(p, key, body, attendance.DoneStatus, attendance.NoReason)
}

func (w *writer) mustReject(p attendance.Principal, key string, body attendance.Body, reason attendance.Reason) attendance.Outcome {
	w.t.Helper()
	return w.propose(p, key, body, attendance.RejectedStatus, reason)
}

func (w *writer) meta() (m store.Meta) {
	w.t.Helper()
	if err := w.machine.State().View(func(tx *store.ReadTx) error { m = tx.Meta(); return nil }); err != nil {
		w.t.Fatal(err)
	}
	return m
}

// scenario applies the scenario to an empty state, with entries of attendance.Level, and returns the log.
func scenario(t *testing.T, m *fsm.Machine) []fsm.Entry {
	w := &writer{t: t, machine: m, now: springForward - 19*hour, index: 2, term: 1} // 1 and 2 are raft's own
	w.mustDo(system, "", attendance.SetLevel{Level: attendance.Level})
	w.people()
	w.housekeeping()
	w.applyAgain(5)
	w.groups()
	w.devices()
	w.term, w.index = 3, w.index+2 // an election that took two rounds, and its no-op
	w.checkIns()
	w.reviews()
	w.applyAgain(30)

	for _, part := range []func(){
		w.clock, w.retention, w.autumn, w.newYear, w.accounts, w.deletions, w.schoolDay, w.desks, w.closings,
		w.cards, w.machines, w.places, w.phones, w.claims, w.wrongClock, w.shifts, w.breaks, w.spans, w.longDuty,
		w.rolls, w.replacedSecrets, w.unknownCodes, w.bulletins, w.noticesByHand, w.outside, w.lessons,
		w.closedMinutes, w.nonTeaching, w.nicknames, w.observations, w.staffPause, w.stretches, w.doubtfulReceipts,
		w.delayedForms, w.earlierTotals, w.secondClass, w.largeClosing, w.bothLists, w.unmentioned, w.oldClock,
		w.actingTeacher, w.apiTokens, w.senders, w.items, w.lists, w.directions, w.hours, w.printedCards, w.leave,
		w.guardians, w.links, w.notices, w.photos, w.outages, w.copies, w.exits, w.lastDays, w.removals,
		w.imprints, w.undos, w.vicePrincipal,
	} {
		part()
	}
	return w.log
}

func put(name, email string, role attendance.Role, active bool) attendance.PutUser {
	return attendance.PutUser{Name: name, Email: email, Role: role, Active: &active}
}

func (w *writer) people() {
	root := put("Kepala Sekolah 管理者", "Kepala@Sekolah.example", attendance.Admin, true)
	root.PasswordHash = "$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA"
	w.mustDo(system, "root", root)
	w.mustDo(admin, "u2", put("Bu Sítî Nurhaliza", "siti@sekolah.example", attendance.Teacher, true))
	w.mustDo(admin, "u3", put("Ægir Þórsson", "aegir@sekolah.example", attendance.Student, true))
	w.mustDo(admin, "u4", put("王小明", "wang@sekolah.example", attendance.Student, true))
	w.mustDo(admin, "u5", put("עומר בן־דוד", "omer@sekolah.example", attendance.Student, true))
	w.mustDo(admin, "", put("Zoë 👩‍🏫 n\u0303", "zoe@sekolah.example", attendance.Teacher, false)) // a joined emoji, and a letter with a combining mark

	w.mustReject(admin, "twin", put("Twin", "AEGIR@sekolah.EXAMPLE", attendance.Student, true), attendance.EmailTaken)
	unknownUser := put("Nobody", "nobody@sekolah.example", attendance.Student, true)
	unknownUser.UserID = 99
	w.mustReject(admin, "", unknownUser, attendance.UnknownUser)
	change := put("Ægir Þórsson yngri", "AEGIR@sekolah.example", attendance.Student, true)
	change.UserID, change.PasswordHash = 3, "$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$bmV3"
	w.mustDo(admin, "u3b", change)

	demoted := put(root.Name, root.Email, attendance.Teacher, true)
	demoted.UserID = 1
	w.mustReject(admin, "", demoted, attendance.LastAdmin)
	w.mustReject(admin, "", attendance.DeactivateUser{UserID: 1}, attendance.LastAdmin)
	w.mustReject(admin, "", attendance.DeactivateUser{UserID: 99}, attendance.UnknownUser)
	w.mustDo(admin, "bye", attendance.DeactivateUser{UserID: 5})

	w.mustDo(user(4), "pw", attendance.SetPassword{UserID: 4, PasswordHash: "$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$cHc"})
	w.mustReject(admin, "", attendance.SetPassword{UserID: 99, PasswordHash: "x"}, attendance.UnknownUser)
	w.mustDo(system, "", attendance.BumpSignInEpoch{})
	w.mustDo(admin, "", attendance.BumpSignInEpoch{UserID: 4})
	w.mustReject(admin, "", attendance.BumpSignInEpoch{UserID: 99}, attendance.UnknownUser)

	// A retry gets the first outcome. The same key with another command is refused.
	if out := w.mustDo(admin, "u4", put("王小明", "wang@sekolah.example", attendance.Student, true)); !out.Replayed || out.ID != 4 {
		w.t.Fatalf("retry: %+v", out)
	}
	if out := w.mustReject(admin, "twin", put("Twin", "AEGIR@sekolah.EXAMPLE", attendance.Student, true), attendance.EmailTaken); !out.Replayed {
		w.t.Fatalf("retry of a refused command: %+v", out)
	}
	w.mustReject(admin, "u4", put("王大明", "wang@sekolah.example", attendance.Student, true), attendance.KeyReused)
	w.mustReject(admin, "bye", attendance.DeactivateUser{UserID: 4}, attendance.KeyReused)
	w.mustDo(user(2), "u4", attendance.Audit{Action: "roster.printed", Subject: "kelas 7", Note: "key of another principal"})
}

func (w *writer) housekeeping() {
	p := attendance.DefaultParams()
	p.Deferral, p.KeyRetention, p.ExportMargin, p.Zone = day, 2*day, 20, berlin
	w.mustDo(admin, "params", attendance.SetParams{Params: p})
	w.mustReject(system, "", attendance.SetLevel{Level: 1}, attendance.LevelFalls)
	w.mustDo(admin, "", attendance.Audit{Action: "backup.taken", Subject: "NAS – “Gudang”", Note: strings.Repeat("ü", 500)})

	for i := range attendance.MaxSecrets {
		w.mustDo(system, "", attendance.RotateSecret{Name: "secret." + string(rune('a'+i)), Value: []byte(fmt.Sprintf("secret value %03d.", i))})
	}
	w.mustReject(system, "", attendance.RotateSecret{Name: "one.more", Value: make([]byte, 16)}, attendance.TooMany)
	w.mustDo(system, "rotate", attendance.RotateSecret{Name: "secret.a", Value: []byte("another value of the secret")})
	w.mustDo(system, "", attendance.RotateSecret{Name: "secret.b", Value: make([]byte, 64), DropPrevious: true})

	for i := range attendance.MaxTargets {
		w.mustDo(system, "", attendance.PutWatermark{Target: fmt.Sprint("target ", i), Seq: uint64(i)})
	}
	w.mustReject(system, "", attendance.PutWatermark{Target: "one more", Seq: 1}, attendance.TooMany)
	w.mustReject(system, "", attendance.PutWatermark{Target: "target 3", Seq: 1 << 40}, attendance.UnknownSeq)
	w.mustDo(system, "", attendance.PutWatermark{Target: "target 9", Seq: 2}) // a mark may become lower
	for i := 2; i < attendance.MaxTargets; i++ {
		w.mustDo(system, "", attendance.PutWatermark{Target: fmt.Sprint("target ", i), Retired: true})
	}
}

func (w *writer) groups() {
	class := attendance.PutGroup{Name: "Kelas 7 – Αθήνα", Kind: attendance.Class, AddMembers: []uint64{3, 4, 5}, AddTeachers: []uint64{2}}
	w.mustDo(admin, "g1", class)
	w.mustDo(admin, "", attendance.PutGroup{Name: "Tata Usaha", Kind: attendance.Department, AddMembers: []uint64{1, 2}})
	w.mustReject(admin, "", attendance.PutGroup{Name: "x", Kind: attendance.Class, AddMembers: []uint64{3, 98}}, attendance.UnknownUser)
	w.mustReject(admin, "", attendance.PutGroup{Name: "x", Kind: attendance.Class, AddTeachers: []uint64{2, 98}}, attendance.UnknownUser)
	w.mustReject(admin, "", attendance.PutGroup{Name: "x", Kind: attendance.Class, AddTeachers: []uint64{3}}, attendance.NotATeacher)
	w.mustReject(admin, "", attendance.PutGroup{GroupID: 77, Name: "x", Kind: attendance.Class}, attendance.UnknownGroup)
	// User 5 is removed, 4 is a member already, 1 is new, 3 is both added and removed.
	w.mustDo(admin, "g1b", attendance.PutGroup{
		GroupID: 1, Name: "Kelas 8 – Αθήνα", Kind: attendance.Class,
		AddMembers: []uint64{1, 3, 4}, RemoveMembers: []uint64{3, 5, 6}, AddTeachers: []uint64{6}, RemoveTeachers: []uint64{2},
	})
	w.mustDo(admin, "", attendance.DeleteGroup{GroupID: 2})
	w.mustReject(admin, "", attendance.DeleteGroup{GroupID: 2}, attendance.UnknownGroup)

	// One teacher more than a group may have, created by entries with 67 commands.
	first := w.meta().NextUser
	full := attendance.PutGroup{Name: "Penuh", Kind: attendance.Department}
	for id := first; id <= first+attendance.MaxGroupTeachers; {
		var commands []attendance.Command
		for ; len(commands) < 67 && id <= first+attendance.MaxGroupTeachers; id++ {
			commands = append(commands, attendance.Command{Principal: system, Node: "n2", Body: put(
				fmt.Sprint("Guru ", id), fmt.Sprintf("guru%d@sekolah.example", id), attendance.Teacher, id%2 == 0,
			)})
			full.AddTeachers = append(full.AddTeachers, id)
		}
		w.now += minute
		w.entry(commands...)
	}
	w.mustReject(admin, "", full, attendance.GroupFull)
	full.AddTeachers = full.AddTeachers[1:]
	w.mustDo(admin, "", full)
}

func (w *writer) devices() {
	hash := func(s string) []byte { h := sha256.Sum256([]byte(s)); return h[:] }
	w.mustDo(admin, "t1", attendance.PutToken{Name: "Gerbang Utara", Hash: hash("north"), Groups: []uint64{1, 3}})
	w.mustDo(admin, "", attendance.PutToken{Name: "Gerbang Selatan", Hash: hash("south")})
	w.mustReject(admin, "", attendance.PutToken{Name: "copy", Hash: hash("north")}, attendance.TokenTaken)
	w.mustReject(admin, "", attendance.PutToken{TokenID: 2, Name: "copy", Hash: hash("north")}, attendance.TokenTaken)
	w.mustReject(admin, "", attendance.PutToken{Name: "x", Hash: hash("x"), Groups: []uint64{2}}, attendance.UnknownGroup)
	w.mustReject(admin, "", attendance.PutToken{TokenID: 9, Name: "x"}, attendance.UnknownToken)
	w.mustDo(admin, "", attendance.PutToken{TokenID: 1, Name: "Gerbang Barat 🚪"})
	w.mustDo(admin, "", attendance.PutToken{TokenID: 2, Name: "Gerbang Selatan", Hash: hash("south, again"), Groups: []uint64{1}})
	w.mustDo(admin, "", attendance.RevokeToken{TokenID: 2})
	w.mustReject(admin, "", attendance.PutToken{TokenID: 2, Name: "x"}, attendance.UnknownToken)
	w.mustReject(admin, "", attendance.RevokeToken{TokenID: 9}, attendance.UnknownToken)
	w.mustDo(admin, "", attendance.RevokeToken{TokenID: 2})
}

func (w *writer) checkIns() {
	in := attendance.CheckIn{UserID: 3, Kind: attendance.In}
	accepted := func(key string, p attendance.Principal, b attendance.CheckIn) attendance.Outcome {
		w.t.Helper()
		return w.propose(p, key, b, attendance.AcceptedStatus, attendance.NoReason)
	}
	duplicate := func(key string, p attendance.Principal, b attendance.CheckIn) attendance.Outcome {
		w.t.Helper()
		return w.propose(p, key, b, attendance.DuplicateStatus, attendance.NoReason)
	}

	b := in
	b.Location = attendance.Location{Known: true, LatE7: -61_753_924, LonE7: 1_068_271_528, AccuracyCM: 1_250}
	b.ClientTime = w.now
	accepted("tap", user(3), b)
	b.Age = 90_000 // a retry is older and may have been queued
	b.Recorded = true
	if out := accepted("tap", user(3), b); !out.Replayed {
		w.t.Fatalf("retry: %+v", out)
	}
	b.Kind = attendance.Out
	w.mustReject(user(3), "tap", b, attendance.KeyReused)
	duplicate("tap2", user(3), in)
	late := in
	late.Age, late.Recorded = 6*minute, true
	if out := duplicate("tap3", user(3), late); out.Record.FirstSeenAt >= out.Record.At {
		w.t.Fatalf("an earlier check-in did not lower first_seen_at: %+v", out.Record)
	}
	accepted("", user(3), attendance.CheckIn{UserID: 3, Kind: attendance.Out, Location: attendance.Location{Error: attendance.LocationDenied}})
	if out := duplicate("tap2", user(3), in); !out.Replayed {
		w.t.Fatalf("retry of a duplicate: %+v", out)
	}

	// A distance of W − 1 ms is a duplicate and one of W is not, on both sides.
	for i, off := range []struct {
		age    attendance.Millis
		status attendance.Status
	}{{0, 1}, {300_001, 1}, {300_000, 2}, {1, 2}, {600_001, 1}, {900_000, 2}, {600_002, 2}} {
		// An hour without check-ins, so that only the age matters.
		if i == 0 {
			w.now += hour
		}
		body := attendance.CheckIn{UserID: 4, Kind: attendance.In, Age: off.age, Recorded: off.age > 0, Location: attendance.Location{Error: attendance.LocationTimeout}}
		w.expect(body, w.entry(attendance.Command{Principal: device(1), Node: "n3", Body: body})[0], off.status, attendance.NoReason)
	}

	// Summer time begins: local days and minutes jump, and the rule must not change.
	w.now = springForward - 3*minute
	var commands []attendance.Command
	for i := range 8 {
		commands = append(commands, attendance.Command{Principal: device(1), Key: fmt.Sprint("night ", i), Node: "n2", Body: attendance.CheckIn{
			UserID: uint64(1 + i%4), Kind: attendance.Kind(1 + i/4), Age: attendance.Millis(i) * 17_000,
			Location: attendance.Location{Error: attendance.LocationUnavailable},
		}})
	}
	w.entry(commands...)
	w.now = springForward - 1
	w.entry(commands...) // retries, in another entry
	w.now = springForward + 3*minute
	w.entry(commands[0], attendance.Command{Principal: user(1), Node: "n1", Body: attendance.CheckIn{UserID: 1, Kind: attendance.In}})
	w.now = springForward + 21*hour // around local midnight, 22:00Z
	accepted("", user(1), attendance.CheckIn{UserID: 1, Kind: attendance.In})
	w.now = springForward + 21*hour + 2*minute
	accepted("", user(2), attendance.CheckIn{UserID: 2, Kind: attendance.In})
}

// reviews covers check-ins that need the decision of a person.
func (w *writer) reviews() {
	review := func(p attendance.Principal, b attendance.CheckIn, reason attendance.Reason) uint64 {
		w.t.Helper()
		return w.propose(p, fmt.Sprint("review ", w.index), b, attendance.ReviewStatus, reason).Seq
	}
	resolve := func(seq uint64, accept bool, status attendance.Status) {
		w.t.Helper()
		w.propose(admin, fmt.Sprint("resolve ", w.index), attendance.Resolve{Seq: seq, Accept: accept, Note: "sudah dicek ✓"}, status, attendance.NoReason)
	}
	w.now += 10 * hour
	in := func(user uint64) attendance.CheckIn { return attendance.CheckIn{UserID: user, Kind: attendance.In} }
	wall := func(b attendance.CheckIn, at attendance.Millis) attendance.CheckIn {
		b.WallClock, b.ReceivedAt, b.Recorded = true, at, true
		return b
	}
	old := in(3)
	old.Age, old.Recorded = day+hour, true
	tooOld := review(user(3), old, attendance.TooOld)
	suspect := review(user(3), wall(in(3), w.now+10*hour), attendance.ClockSuspect)
	again := review(user(3), wall(in(3), w.now+11*hour), attendance.ClockSuspect)
	// Within the skew bound the check-in is accepted, as of the clock.
	w.propose(user(4), "", wall(in(4), w.now+minute+2_000), attendance.AcceptedStatus, attendance.NoReason)
	w.propose(user(4), "", wall(attendance.CheckIn{UserID: 4, Kind: attendance.Out}, w.now-hour), attendance.AcceptedStatus, attendance.NoReason)

	w.mustReject(user(99), "", in(999), attendance.UnknownUser)
	w.mustReject(user(5), "gone", in(5), attendance.InactiveUser)
	kept := in(999)
	kept.Recorded = true
	unknown := review(device(1), kept, attendance.UnknownUser)
	kept.UserID = 5
	inactive := review(device(1), kept, attendance.InactiveUser)

	resolve(tooOld, true, attendance.AcceptedStatus)
	resolve(suspect, true, attendance.AcceptedStatus)
	resolve(again, true, attendance.DuplicateStatus)
	w.mustReject(admin, "r", attendance.Resolve{Seq: unknown, Accept: true}, attendance.UnknownUser)
	resolve(unknown, false, attendance.DoneStatus)
	resolve(inactive, true, attendance.AcceptedStatus)
	w.mustReject(admin, "", attendance.Resolve{Seq: inactive}, attendance.UnknownReview)
	w.mustReject(admin, "", attendance.Resolve{Seq: 1 << 40}, attendance.UnknownReview)
	w.mustReject(admin, "r", attendance.Resolve{Seq: unknown, Accept: false}, attendance.KeyReused)

	// A person decides about the check-in of an offline phone.
	claim := func(id uint64) uint64 {
		w.t.Helper()
		w.now += hour
		b := in(id)
		b.Offline, b.ClientTime = true, w.now-30*minute
		return review(user(id), b, attendance.OfflineClaim)
	}
	resolve(claim(3), true, attendance.AcceptedStatus)
	resolve(claim(3), false, attendance.DoneStatus)
	claim(4) // this claim stays open
}

func (w *writer) clock() {
	w.mustReject(admin, "", attendance.SetClock{Clock: w.now + 10*minute}, attendance.ClockNotBehind)
	w.now += 40 * day // a leader with a wrong clock
	w.mustDo(admin, "mistake", attendance.Audit{Action: "clock.wrong"})
	right := w.now - 40*day
	w.mustDo(admin, "repair", attendance.SetClock{Clock: right})
	// The clock of the leader is still wrong: another 40 days pass, and the key expires.
	w.propose(user(3), "late", attendance.CheckIn{UserID: 3, Kind: attendance.Out}, attendance.AcceptedStatus, attendance.NoReason)
	w.mustDo(admin, "repair", attendance.SetClock{Clock: right + 5*minute})
	w.now = right + 10*minute
	w.propose(user(3), "", attendance.CheckIn{UserID: 3, Kind: attendance.Out}, attendance.AcceptedStatus, attendance.NoReason)
}

// retention covers the expiry of keys and events.
func (w *writer) retention() {
	// Event 1000 is a permanent checkpoint of the chain.
	for w.meta().Seq < 1_050 {
		var commands []attendance.Command
		for i := range 90 {
			commands = append(commands, attendance.Command{Principal: system, Node: "n1", Body: attendance.Audit{Action: "noise", Note: fmt.Sprint(i)}})
		}
		w.now += minute
		w.entry(commands...)
	}
	m := w.meta()
	w.mustDo(system, "", attendance.Verify{Seq: m.Seq, Hash: m.Chain})
	var thousand attendance.Hash
	if err := w.machine.State().View(func(tx *store.ReadTx) error { thousand, _ = tx.ChainAt(1_000); return nil }); err != nil {
		w.t.Fatal(err)
	}
	w.mustDo(system, "", attendance.Verify{Seq: 1_000, Hash: thousand})

	retried := attendance.CheckIn{UserID: 3, Kind: attendance.In}
	w.propose(user(3), "again", retried, attendance.AcceptedStatus, attendance.NoReason)
	w.now += 2*day - 2*minute
	if out := w.propose(user(3), "again", retried, attendance.AcceptedStatus, attendance.NoReason); !out.Replayed {
		w.t.Fatalf("a key expired too early: %+v", out)
	}
	if out := w.propose(user(3), "again", retried, attendance.AcceptedStatus, attendance.NoReason); out.Replayed {
		w.t.Fatalf("a key expired too late: %+v", out)
	}

	old := attendance.CheckIn{UserID: 4, Kind: attendance.In, Age: day + hour, Recorded: true}
	waiting := w.propose(user(4), "", old, attendance.ReviewStatus, attendance.TooOld).Seq
	w.now += 30 * day
	limit := func() attendance.Millis { return w.now + minute - day - 5*minute } // the next command is proposed a minute later
	w.mustReject(system, "", attendance.Prune{Floor: limit() + 1}, attendance.TooRecent)
	w.mustReject(system, "", attendance.Prune{Floor: limit() - 2*day + 1, ThroughSeq: 5}, attendance.TooRecent)
	w.mustReject(system, "", attendance.Prune{Floor: limit() - 2*day, ThroughSeq: 5}, attendance.NotExported)
	w.mustDo(system, "", attendance.PutWatermark{Target: "target 0", Retired: true})
	w.mustDo(system, "", attendance.PutWatermark{Target: "target 1", Seq: 70})
	w.mustReject(system, "", attendance.Prune{Floor: limit() - 2*day, ThroughSeq: 51}, attendance.NotExported)
	w.mustReject(system, "", attendance.Prune{Floor: limit() - 2*day, ThroughSeq: 1 << 40}, attendance.UnknownSeq)
	w.mustDo(system, "", attendance.Prune{Floor: limit() - 2*day, ThroughSeq: 50})
	if m := w.meta(); m.FirstSeq != 51 {
		w.t.Fatalf("first event %d, want 51", m.FirstSeq)
	}
	w.mustReject(system, "", attendance.Prune{Floor: limit() - 3*day, ThroughSeq: 50}, attendance.FloorFalls)
	w.mustDo(system, "", attendance.Prune{Floor: limit()})
	w.mustReject(admin, "", attendance.Resolve{Seq: waiting, Accept: true}, attendance.TooOld)
	w.mustReject(admin, "", attendance.Resolve{Seq: 7, Accept: true}, attendance.UnknownReview)
	w.propose(user(4), "", attendance.CheckIn{UserID: 4, Kind: attendance.In, Age: 23*hour + 59*minute, Recorded: true}, attendance.AcceptedStatus, attendance.NoReason)
}

func (w *writer) autumn() {
	w.term++
	w.now = fallBack - 2*minute
	m := w.meta()
	w.mustDo(system, "", attendance.PutWatermark{Target: "target 1", Seq: m.Seq})
	w.mustDo(system, "", attendance.Prune{Floor: w.now - 10*day, ThroughSeq: m.Seq - 40})
	// Summer time ends: 02:00 to 03:00 happens twice on one day.
	for i := range 6 {
		w.now = fallBack + attendance.Millis(i-3)*30*minute
		var commands []attendance.Command
		for u := range 4 {
			commands = append(commands, attendance.Command{Principal: device(1), Key: fmt.Sprintf("autumn %d %d", i, u), Node: "n3", Body: attendance.CheckIn{
				UserID: uint64(1 + u), Kind: attendance.In, Age: attendance.Millis(u) * minute, Recorded: true,
			}})
		}
		w.entry(commands...)
		w.applyAgain(1)
	}
	// The term ends with a record with a lower first_seen_at, and a decision by a person.
	w.now += hour
	w.propose(user(3), "", attendance.CheckIn{UserID: 3, Kind: attendance.Out}, attendance.AcceptedStatus, attendance.NoReason)
	w.propose(user(3), "", attendance.CheckIn{UserID: 3, Kind: attendance.Out, Age: 3 * minute, Recorded: true}, attendance.DuplicateStatus, attendance.NoReason)
	kept := w.propose(device(1), "", attendance.CheckIn{UserID: 5, Kind: attendance.Out, Recorded: true}, attendance.ReviewStatus, attendance.InactiveUser).Seq
	w.propose(admin, "", attendance.Resolve{Seq: kept, Accept: true, Note: "ada di kelas"}, attendance.AcceptedStatus, attendance.NoReason)
	// Each entry deletes a few dozen events, up to the open claim.
	for i := range 12 {
		w.mustDo(admin, fmt.Sprint("last ", i), attendance.Audit{Action: "door.opened", Subject: "Gerbang Barat 🚪"})
	}
	m = w.meta()
	w.mustDo(system, "", attendance.Verify{Seq: m.Seq, Hash: m.Chain})
}

// newYear covers identifiers and dated memberships.
func (w *writer) newYear() {
	b := put("Ani", "", attendance.Student, true)
	b.Sex = attendance.Female
	for _, kind := range attendance.IdentifierKinds()[1:] {
		b.SetIdentifier(attendance.Identifier{Kind: kind, Value: fmt.Sprintf("%010d", kind)})
	}
	ani := w.mustDo(admin, "ani", b).ID
	w.mustReject(admin, "", b, attendance.IdentifierTaken)
	w.mustDo(admin, "", attendance.PutUser{UserID: 3, Identifiers: []attendance.Identifier{{Kind: attendance.Email}}})

	today, _ := berlin.Day(w.now)
	next := w.mustDo(admin, "", attendance.PutGroup{Name: "Kelas 9", Kind: attendance.Class, AddMembers: []uint64{3, ani}}).ID
	w.mustDo(admin, "move", attendance.Join{GroupID: 1, Users: []uint64{ani}, DayRange: (today - 3).Onwards()})
	w.mustDo(
		admin, "", attendance.Join{GroupID: next, Users: []uint64{2}, AsTeachers: true, DayRange: (today + 1).Only()},
	)
	w.mustDo(admin, "promote", attendance.Promote{From: 1, To: next, On: today + 1, Except: []uint64{4}})
	w.mustDo(admin, "", attendance.Promote{From: next, On: today + 1})
	w.mustReject(admin, "", attendance.Promote{From: next, On: today + 1}, attendance.NoMembers)
	w.now += day
	w.mustDo(system, "", attendance.BeginDay{})
	w.now += day // the next command begins the day itself
	w.mustDo(admin, "undo", attendance.UndoPromotion{From: next})
	w.mustReject(admin, "", attendance.UndoPromotion{From: next}, attendance.NoPromotion)
}

// accounts covers stored sessions and temporary passwords.
func (w *writer) accounts() {
	w.mustDo(admin, "", attendance.SetPassword{UserID: 4, PasswordHash: "temporary"})
	s := attendance.SignIn{
		UserID: 3, Epoch: 99, Global: 99, Issued: w.now, Expires: w.now + day, Device: "Chrome, Android",
	}
	for s.ID = range 2 {
		w.mustDo(system, "", attendance.ListSignIn(s))
	}
	w.mustDo(admin, "sign out", attendance.EndSignIn(s))
}

// deletions covers a finished erasure, the deletion of school years, and an erasure that has only begun.
func (w *writer) deletions() {
	erase := func(name string) {
		id := w.mustDo(admin, "", attendance.PutUser{Name: name, Role: attendance.Student, Active: new(true)}).ID
		w.mustReject(admin, "", attendance.EraseUser{UserID: id}, attendance.ActiveUser)
		w.mustDo(admin, "", attendance.DeactivateUser{UserID: id})
		w.mustDo(admin, name, attendance.EraseUser{UserID: id})
		w.mustReject(admin, "", attendance.EraseUser{UserID: id}, attendance.ErasedUser)
	}
	p := attendance.DefaultParams()
	p.KeepYears, p.Zone = 1, berlin
	w.mustDo(admin, "", attendance.SetParams{Params: p})
	erase("Lulus")
	for _, later := range []attendance.Millis{0, 730 * day, 7 * day, 0} {
		w.now += later
		w.mustDo(system, "", attendance.Prune{})
	}
	erase("Pindah")
}

// schoolDay covers facts, check-ins at their own time, and days of deactivation.
func (w *writer) schoolDay() {
	today, _ := berlin.Day(w.now)
	dates, hours := attendance.Dates{First: today, Last: today + 1}, []attendance.Hours{attendance.NewHours(420, 855)}
	from := func(since attendance.Day) attendance.Schedule {
		return attendance.Schedule{Name: "Pagi", Versions: []attendance.Version{{Since: since, Week: attendance.Week{hours}}}}
	}
	assign := attendance.PutFact{Content: attendance.Assignment{ScheduleID: 1, GroupID: 1, DayRange: today.Onwards()}}
	w.mustReject(admin, "", assign, attendance.UnknownSchedule)
	change := attendance.PutFact{ID: 1, Content: from(today + 7)}
	change.Seq = w.mustDo(admin, "schedule", attendance.PutFact{Content: from(today)}).Seq
	w.mustDo(admin, "", assign)
	remove := attendance.DeleteFact{Kind: attendance.ScheduleFact, ID: 1, Seq: w.mustDo(admin, "", change).Seq}
	w.mustReject(admin, "", change, attendance.FactChanged)
	w.mustReject(admin, "", remove, attendance.ScheduleInUse)
	remove.Since = today + 7
	w.mustDo(admin, "", remove)
	w.mustDo(admin, "", attendance.PutFact{Content: attendance.SpecialDay{Name: "Ujian", Dates: dates, Sessions: hours, KeepDaysOff: true}})
	w.mustDo(user(3), "", attendance.PutFact{Content: attendance.Note{UserID: 3, Dates: dates, Code: attendance.Sick, State: attendance.Requested, Text: "demam"}})
	fix := attendance.PutFact{Content: attendance.Correction{UserID: 3, Day: today, Session: 1, Code: attendance.Late, Reason: "kartu"}}
	w.mustReject(user(3), "", fix, attendance.OwnCase)
	remove = attendance.DeleteFact{Kind: attendance.CorrectionFact, ID: 1, Seq: w.mustDo(admin, "", fix).Seq}
	w.mustDo(admin, "remove", remove)
	w.mustReject(admin, "", remove, attendance.UnknownFact)

	stored := attendance.CheckIn{UserID: 3, Kind: attendance.In, Offline: true, ClientTime: w.now - hour}
	w.propose(device(1), "", stored, attendance.AcceptedStatus, attendance.NoReason)
	stored.ClientTime -= hour
	w.propose(user(3), "", stored, attendance.ReviewStatus, attendance.OfflineClaim)
	claim := w.propose(user(3), "", stored, attendance.ReviewStatus, attendance.OfflineClaim).Seq
	w.propose(admin, "", attendance.Resolve{Seq: claim, Accept: true}, attendance.AcceptedStatus, attendance.NoReason)
	w.mustDo(admin, "", attendance.PutUser{UserID: 5, Active: new(true)})
}

// desks covers duties, roll calls, reasons for lateness, and the switch for requests.
func (w *writer) desks() {
	today, _ := berlin.Day(w.now)
	dates := attendance.Dates{First: today, Last: today + 30}
	duty := attendance.Duty{UserID: 3, Post: attendance.FrontDeskDuty, Dates: dates, Weekday: 1}
	w.mustReject(admin, "", attendance.PutFact{Content: duty}, attendance.NotATeacher)
	duty.UserID = 1
	w.mustDo(admin, "duty", attendance.PutFact{Content: duty})

	call := attendance.RollCall{GroupID: 99, Day: today, Session: 1, Missing: []uint64{3, 4}}
	w.mustReject(admin, "", attendance.PutFact{Content: call}, attendance.UnknownGroup)
	call.GroupID = 1
	w.mustDo(admin, "roll call", attendance.PutFact{Content: call})
	w.now += hour
	call.Missing = nil
	w.mustDo(admin, "", attendance.PutFact{Content: call})

	late := attendance.Note{UserID: 3, Dates: dates, Code: attendance.Late, State: attendance.Approved, Text: "macet"}
	w.mustDo(admin, "", attendance.PutFact{Content: late})
	params := attendance.DefaultParams()
	params.Zone, params.NoRequests = berlin, true
	w.mustDo(admin, "", attendance.SetParams{Params: params})
}

// closings covers the revisions of a month.
func (w *writer) closings() {
	today, _ := berlin.Day(w.now)
	days := make([]attendance.DayCodes, today.Month().Len())
	days[0] = attendance.DayCodes{attendance.NoSchool}
	days[1] = attendance.DayCodes{attendance.Present, attendance.Absent}
	x := attendance.Closing{
		GroupID: 1, Month: today.Month().Since, Revision: 1, Name: "X-1", Lines: []attendance.Line{{UserID: 3, Days: days}},
	}
	w.mustDo(admin, "closing", attendance.PutFact{Content: x})
	w.mustReject(admin, "", attendance.PutFact{Content: x}, attendance.FactChanged)
	x.Revision, x.Reason, x.Lines = 2, "pindah", nil
	w.mustDo(admin, "", attendance.PutFact{Content: x})
}

// unknownCodes covers a revision with a session that is not taken.
func (w *writer) unknownCodes() {
	today, _ := berlin.Day(w.now)
	month := today.Month().Until.Month()
	days := make([]attendance.DayCodes, month.Len())
	days[0] = attendance.DayCodes{attendance.Absent, attendance.Unknown}
	lines := []attendance.Line{{UserID: 3, Days: days}}
	x := attendance.Closing{GroupID: 1, Month: month.Since, Revision: 1, Name: "X-1", Lines: lines}
	w.mustDo(admin, "", attendance.PutFact{Content: x})
}

// cards covers a kiosk, a card that is linked on the day of its check-in, and one that stays unknown.
func (w *writer) cards() {
	code := sha256.Sum256([]byte("kiosk"))
	kiosk := device(w.mustDo(admin, "kiosk", attendance.PutToken{Name: "Gerbang", Hash: code[:], Scope: attendance.KioskScope}).ID)
	b := attendance.CheckIn{Badge: attendance.Identifier{Kind: attendance.Card, Value: "0563537489"}, Kind: attendance.In}
	w.propose(kiosk, "card-1", b, attendance.ReviewStatus, attendance.UnknownCard)
	w.mustDo(admin, "", attendance.PutUser{UserID: 3, Identifiers: []attendance.Identifier{b.Badge}})
	w.propose(kiosk, "card-2", b, attendance.DuplicateStatus, attendance.NoReason)
	b.Kind, b.ClientTime, b.ClaimTrusted = attendance.Out, w.now, true
	w.propose(kiosk, "card-3", b, attendance.AcceptedStatus, attendance.NoReason)
	code[0]++
	class := w.mustDo(admin, "", attendance.PutGroup{Name: "Kosong", Kind: attendance.Class}).ID
	reader := device(w.mustDo(admin, "", attendance.PutToken{Name: "Kelas", Hash: code[:], Groups: []uint64{class}}).ID)
	w.propose(reader, "card-1", b, attendance.ReviewStatus, attendance.OtherGroup)
	b.Badge.Value = "0000000007"
	w.propose(kiosk, "card-3", b, attendance.RejectedStatus, attendance.KeyReused)
	w.propose(kiosk, "card-4", b, attendance.ReviewStatus, attendance.UnknownCard)
}

// machines covers a PIN that is linked on the day of its line, a bundle, and a machine that is added again.
func (w *writer) machines() {
	hash := attendance.MachineHash("CKJF1")
	add := attendance.PutToken{Name: "Mesin", Hash: hash[:], Scope: attendance.MachineScope, Serial: "CKJF1"}
	id := w.mustDo(admin, "machine", add).ID
	lines := []attendance.MachineLine{
		{PIN: "17", Wall: w.now, Kind: attendance.In}, {PIN: "17", Wall: w.now - 9*attendance.DayMillis, Kind: attendance.Out},
		{PIN: "17", Kind: attendance.In}, {PIN: "18", Wall: 1000},
	}
	b := attendance.CheckIn{Badge: lines[0].Badge(), Kind: attendance.In, ClientTime: w.now, ClaimTrusted: true}
	var token attendance.Token
	if err := w.machine.State().View(func(tx *store.ReadTx) (err error) {
		token, err = tx.Token(id)
		return err
	}); err != nil {
		w.t.Fatal(err)
	}
	w.propose(device(id), lines[0].Key(token), b, attendance.ReviewStatus, attendance.UnknownCard)
	w.mustDo(admin, "", attendance.PutUser{UserID: 3, Identifiers: []attendance.Identifier{b.Badge}})
	w.mustDo(device(id), "", attendance.Upload{Lines: lines, Stamp: "9999"})
	w.mustDo(admin, "", attendance.DecideLines{MachineID: id, Accept: true, Lines: lines[:3]})
	w.mustDo(admin, "", attendance.DecideLines{MachineID: id, Lines: lines[3:]})
	w.mustDo(admin, "", attendance.RevokeToken{TokenID: id})
	add.OwnDirection = true
	w.mustDo(admin, "", add)
}

// wrongClock covers a request for the memory, a PIN with zeros, a time correction, a discarded line from the
// future, and a misdated line.
func (w *writer) wrongClock() {
	hash := attendance.MachineHash("CKJF2")
	add := attendance.PutToken{Name: "Mesin", Hash: hash[:], Scope: attendance.MachineScope, Serial: "CKJF2"}
	id := w.mustDo(admin, "", add).ID
	ahead := []attendance.MachineLine{
		{PIN: "0017", Wall: w.now + attendance.DayMillis, Kind: attendance.In},
		{PIN: "18", Wall: w.now + attendance.DayMillis},
	}
	memory := attendance.Memory{Request: 7, Stage: attendance.MemoryRewound, AccessControl: true}
	w.mustDo(device(id), "", attendance.Upload{Lines: ahead, Memory: memory})
	shift := -2 * attendance.DayMillis
	w.mustDo(admin, "", attendance.DecideLines{MachineID: id, Accept: true, Lines: ahead[:1], Shift: shift})
	w.mustDo(admin, "", attendance.DecideLines{MachineID: id, Lines: ahead[1:]})
	behind := []attendance.MachineLine{{PIN: "18", Wall: w.now - attendance.DayMillis}}
	w.mustDo(device(id), "", attendance.Upload{Lines: behind, IsMisdated: true})
}

// places covers both shapes, the evidence of a check-in and of a review, and the expiry of coordinates.
func (w *writer) places() {
	centre := attendance.Point{LatE7: -61_753_924, LonE7: 1_068_271_528}
	w.mustDo(admin, "place", attendance.PutFact{Content: attendance.Place{Name: "Kampus", Points: []attendance.Point{centre}, RadiusM: 150}})
	field := attendance.Place{Name: "Lapangan", Points: []attendance.Point{{}, {LatE7: 9_000}, {LonE7: -9_000}}}
	created := w.mustDo(admin, "", attendance.PutFact{Content: field})
	w.mustDo(admin, "", attendance.DeleteFact{Kind: attendance.PlaceFact, ID: created.ID, Seq: created.Seq})

	w.now += hour
	b := attendance.CheckIn{
		UserID: 3, Kind: attendance.In, Location: attendance.Location{Known: true, LatE7: 1, LonE7: 2}, Place: attendance.Outside,
	}
	w.propose(admin, "outside", b, attendance.AcceptedStatus, attendance.NoReason)
	b.Kind, b.Place = attendance.Out, attendance.Uncertain
	b.Offline, b.ClientTime = true, w.now-minute
	claim := w.propose(user(3), "uncertain", b, attendance.ReviewStatus, attendance.OfflineClaim)
	w.propose(admin, "", attendance.Resolve{Seq: claim.Seq, Accept: true, Note: "benar"}, attendance.AcceptedStatus, attendance.NoReason)
	w.now += attendance.CoordinateDays * day
	for range 3 {
		w.mustDo(system, "", attendance.Prune{})
	}
}

// phones covers a gate screen, each status of a phone, and the deletion of a user's phones.
func (w *writer) phones() {
	w.mustDo(admin, "", attendance.PutToken{Name: "Gerbang", Hash: bytes.Repeat([]byte{12}, 32), Scope: attendance.GateScope})
	friend := w.mustDo(admin, "", put("Teman", "teman@sekolah.id", attendance.Student, true)).ID
	for _, b := range []attendance.CheckIn{{UserID: 3, Phone: 10, GateCode: true}, {UserID: 3, Phone: 20}, {UserID: friend, Phone: 10}} {
		w.now += hour
		b.Kind = attendance.In
		w.propose(user(b.UserID), "", b, attendance.AcceptedStatus, attendance.NoReason)
	}
	w.mustDo(admin, "", attendance.BumpSignInEpoch{UserID: friend})
}

// claims covers each rejection of a claim, a second session, and each way in which a second claim is kept.
func (w *writer) claims() {
	day, _ := berlin.Day(w.now)
	noon := berlin.At(day+1, 12*60)
	w.now = noon + 5*hour
	claim := func(kind attendance.Kind, at, age attendance.Millis, status attendance.Status, reason attendance.Reason) {
		b := attendance.CheckIn{UserID: 3, Kind: kind, Offline: true, ClientTime: at, Age: age}
		b.Session = attendance.Span{From: noon - 12*hour, Until: noon}
		if at >= noon {
			b.Session, b.OnlineAt = attendance.Span{From: noon, Until: noon + 6*hour}, at+minute
		}
		w.propose(user(3), "", b, status, reason)
	}
	claim(attendance.In, noon-8*hour, 0, attendance.RejectedStatus, attendance.ClaimExpired)
	claim(attendance.In, noon-5*hour, 0, attendance.ReviewStatus, attendance.OfflineClaim)
	claim(attendance.In, noon-4*hour, 0, attendance.RejectedStatus, attendance.ClaimExists)
	claim(attendance.In, noon-6*hour, hour, attendance.ReviewStatus, attendance.OfflineClaim)
	claim(attendance.In, noon+hour, 0, attendance.ReviewStatus, attendance.OfflineClaim)
	claim(attendance.In, noon+6*hour, 0, attendance.AcceptedStatus, attendance.NoReason)
	claim(attendance.Out, noon+2*hour, 0, attendance.ReviewStatus, attendance.OfflineClaim)
	claim(attendance.Out, noon+3*hour, 0, attendance.ReviewStatus, attendance.OfflineClaim)
}
