package fsm

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// Cards, machines, claims, time corrections, undo, erasure and the daily Prune are in one log over years, on two
// machines. The second commits late, loses what it has not committed, and moves through backups. HADIR_CASES / 1 000 is
// the number of logs.
func TestAllCommandsTogether(t *testing.T) {
	first := number(t, "HADIR_SEED")
	for i := range max(1, number(t, "HADIR_CASES")/1_000) {
		t.Run(fmt.Sprint(first+i), func(t *testing.T) {
			j := newJointRun(t, uint64(first+i))
			for step := range 400 {
				j.step()
				if step%100 == 99 {
					j.compare()
				}
			}
		})
	}
}

const (
	jointHour = attendance.Millis(3_600_000)
	jointZone = 7 * jointHour
)

// jointRun is one random log.
type jointRun struct {
	*rand.Rand
	t            *testing.T
	steady, late *machine

	now     attendance.Millis
	log     []Entry
	params  attendance.Params
	token   attendance.Token // of the attendance machine
	lines   []attendance.MachineLine
	keys    int
	decided []jointDecision
}

type jointDecision struct {
	command attendance.Command
	outcome attendance.Outcome
	elapsed attendance.Millis
	hasCopy bool // another node has proposed a copy
}

func newJointRun(t *testing.T, seed uint64) *jointRun {
	j := &jointRun{
		Rand: rand.New(rand.NewPCG(seed, 7)), t: t, now: 1_774_742_400_000, params: attendance.DefaultParams(),
		steady: newMachine(t, Options{}), late: newMachine(t, Options{Later: func(uint64) {}}),
	}
	t.Cleanup(func() {
		j.late.drop()
		j.steady.close(t)
		j.late.close(t)
	})
	j.params.KeepYears, j.params.ExportMargin = 1, 0
	hash := attendance.MachineHash("S")
	for _, body := range []attendance.Body{
		attendance.SetLevel{Level: attendance.Level},
		attendance.SetParams{Params: j.params},
		attendance.PutUser{Name: "A", Email: "a@example.test", Role: attendance.Admin, Active: new(true)},
		attendance.PutGroup{Name: "G", Kind: attendance.Class},
		attendance.PutToken{Name: "M", Hash: hash[:], Scope: attendance.MachineScope, Serial: "S"},
		attendance.PutToken{Name: "K", Hash: make([]byte, 32)},
		attendance.PutToken{Name: "L", Hash: append(make([]byte, 31), 1), Groups: []uint64{1}},
	} {
		if out := j.apply(j.bySystem(body))[0]; out.Status != attendance.DoneStatus {
			t.Fatalf("%s: %+v", body.Op(), out)
		}
	}
	j.read(func(tx *store.ReadTx) (err error) { j.token, err = tx.Token(1); return err })
	return j
}

func (j *jointRun) must(err error) {
	j.t.Helper()
	if err != nil {
		j.t.Fatal(err)
	}
}

func (j *jointRun) read(f func(*store.ReadTx) error) { j.must(j.steady.State().View(f)) }

func (j *jointRun) meta() (m store.Meta) {
	j.read(func(tx *store.ReadTx) error { m = tx.Meta(); return nil })
	return m
}

// apply applies one entry to both machines, which must agree.
func (j *jointRun) apply(commands ...attendance.Command) []attendance.Outcome {
	data, err := attendance.EncodeEntry(attendance.Entry{
		Level: attendance.Level, Salt: attendance.Salt{1, byte(len(j.log))}, Cluster: testCluster, ProposedAt: j.now,
		Commands: commands,
	})
	j.must(err)
	entry := []Entry{{Index: uint64(len(j.log) + 1), Term: 1, Data: data}}
	j.log = append(j.log, entry...)
	want, err := j.steady.Apply(entry)
	j.must(err)
	if got, err := j.late.Apply(entry); err != nil || !reflect.DeepEqual(got, want) {
		j.t.Fatalf("entry %d: %+v, %v, want %+v", len(j.log), got, err, want)
	}
	for _, o := range want[0] {
		if decoded, err := attendance.DecodeOutcome(o.Encode()); err != nil || decoded.Seq != o.Seq {
			j.t.Fatalf("outcome %+v: %v", o, err)
		}
	}
	return want[0]
}

func (j *jointRun) step() {
	j.moveClock()
	j.decide()
	if len(j.decided) > 0 && j.oneIn(3) {
		j.retry()
	}
	if j.oneIn(2) {
		j.prune()
	}
	if m := j.meta(); j.oneIn(10) {
		j.apply(j.bySystem(attendance.Verify{Seq: m.Seq, Hash: m.Chain}))
	}

	switch n := j.IntN(40); {
	case n == 0: // a crash loses the open transaction, and the log is applied again
		j.late.drop()
		j.late.restart(j.t)
		_, err := j.late.Apply(j.log[max(0, len(j.log)-1_500):])
		j.must(err)
	case n == 1:
		j.must(j.late.Sync())
		j.late = viaBackup(j.t, j.late)
	case n < 8:
		j.must(j.late.Sync())
	}
}

func (j *jointRun) moveClock() {
	switch n := j.IntN(300); {
	case n < 6:
		j.now += j.below(500 * attendance.DayMillis)
	case n < 30:
		j.now += j.below(20 * attendance.DayMillis)
	case n == 30:
		j.now -= j.below(anyOf[attendance.Millis](j, 1, 40, 800) * attendance.DayMillis)
		j.apply(j.bySystem(attendance.SetClock{Clock: j.now}))
	default:
		j.now += j.below(200_000)
	}
}

// decide applies an entry with up to three new commands.
func (j *jointRun) decide() {
	var commands []attendance.Command
	for range 1 + j.IntN(3) {
		if c := anyOf(j, j.checkIn, j.change)(); c.Check() == nil {
			commands = append(commands, c)
		}
	}
	if len(commands) == 0 {
		return
	}
	for i, o := range j.apply(commands...) {
		if c := commands[i]; c.Key != "" && !c.Body.Op().Quiet() && o.Reason != attendance.KeyReused && !o.Replayed {
			j.decided = append(j.decided, jointDecision{command: c, outcome: o, elapsed: j.meta().Elapsed()})
		}
	}
}

// retry repeats a recent command, which must get its first decision while its key is valid. A check-in may be an
// earlier copy instead, which can replace that decision.
func (j *jointRun) retry() {
	first := &j.decided[len(j.decided)-1-j.IntN(min(len(j.decided), 60))]
	command := first.command
	if body, ok := command.Body.(attendance.CheckIn); ok {
		body.Age = 0
		if body.Badge.Kind != attendance.MachinePIN && j.oneIn(2) {
			body, first.hasCopy = j.copyOf(body, first.outcome), true
			command.Node = "n2"
		}
		command.Body = body
	}
	o := j.apply(command)[0]
	same := o.Replayed && (first.hasCopy || o.Seq == first.outcome.Seq && o.Status == first.outcome.Status ||
		j.isRedecided(first.outcome, o))
	if first.elapsed > j.meta().KeyFloor && !same {
		j.t.Fatalf("retry of %+v: %+v, want %+v", first.command, o, first.outcome)
	}
	if !o.Replayed {
		key := first.command.Key
		j.decided = slices.DeleteFunc(j.decided, func(d jointDecision) bool { return d.command.Key == key })
	}
}

// isRedecided reports whether now has replaced the decision of a duplicate, at the same time. That happens when an
// earlier copy of another check-in moves the duplicate's record away.
func (j *jointRun) isRedecided(first, now attendance.Outcome) (isReplaced bool) {
	if first.Status != attendance.DuplicateStatus || now.At != first.At {
		return false
	}
	j.read(func(tx *store.ReadTx) error {
		c, err := tx.Copies(first.Seq)
		isReplaced = tx.IsWithdrawn(first.Record.ID) && c.Standing.Seq == now.Seq
		return err
	})
	return isReplaced
}

// copyOf returns a check-in as another node has received it, at some time before its decision.
func (j *jointRun) copyOf(body attendance.CheckIn, decided attendance.Outcome) attendance.CheckIn {
	received := decided.DecidedAt - j.below(anyOf(j, j.params.Window, 2*j.params.Window, 30*jointHour))
	body.Recorded = true
	if j.oneIn(3) {
		body.WallClock, body.ReceivedAt = true, received
		body.InDoubt = j.oneIn(2)
		return body
	}
	body.Age = max(0, j.now-received)
	return body
}

// prune proposes Prune for as long as a leader would.
func (j *jointRun) prune() {
	for range 1_000 {
		due := false
		j.read(func(tx *store.ReadTx) (err error) { due, err = tx.PruneDue(tx.DayAt(j.now)); return err })
		if !due {
			return
		}
		j.apply(j.bySystem(attendance.Prune{}))
	}
	j.t.Fatal("Prune stays due")
}

// compare checks that the states are equal and sound, and that no check-in is counted twice.
func (j *jointRun) compare() {
	j.must(j.late.Sync())
	if fingerprintOf(j.t, j.steady.Machine) != fingerprintOf(j.t, j.late.Machine) {
		j.t.Fatal("states differ")
	}
	j.must(j.steady.State().Check())
	j.read(func(tx *store.ReadTx) error {
		var records []attendance.Record
		for seq := tx.Meta().FirstSeq; seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			a, ok := e.Record()
			if !ok || tx.IsWithdrawn(seq) {
				continue
			}
			for _, b := range records {
				if a.UserID == b.UserID && a.Kind == b.Kind && max(a.At-b.At, b.At-a.At) < j.params.Window {
					return fmt.Errorf("counted twice: %+v and %+v", a, b)
				}
			}
			records = append(records, a)
		}
		return nil
	})
}

// checkIn returns a check-in of any kind.
func (j *jointRun) checkIn() attendance.Command {
	body := attendance.CheckIn{Kind: j.kind()}
	if j.oneIn(2) {
		body.Location = attendance.Location{Known: true, LatE7: j.Int32N(1e6), LonE7: 5, AccuracyCM: 9}
	}
	switch n := j.IntN(52); {
	case n < 15:
		body.UserID, body.Age = j.user(), anyOf(j, 0, max(0, j.now-j.past()))
		body.Recorded, body.Phone = j.oneIn(3), attendance.PhoneID(j.IntN(4))
		return j.by(attendance.UserPrincipal, body.UserID, body)
	case n < 30:
		body.UserID, body.ClientTime = j.user(), j.past()
		body.Offline = true
		if !j.oneIn(4) {
			body.Session = attendance.Span{From: body.ClientTime - j.below(4e6), Until: body.ClientTime + j.below(2e7)}
		}
		return j.by(attendance.UserPrincipal, anyOf(j, body.UserID, body.UserID, body.UserID, 1), body)
	case n < 44:
		body.Badge = j.card()
		if j.oneIn(2) {
			body.ClientTime, body.ClaimTrusted = j.past(), true
		}
		return j.by(attendance.DevicePrincipal, 2+j.Uint64N(2), body)
	}
	line := j.line()
	body = attendance.CheckIn{
		Badge: line.Badge(), Kind: line.Kind, ClientTime: line.Wall - jointZone, ClaimTrusted: true,
	}
	c := j.by(attendance.DevicePrincipal, 1, body)
	c.Key = line.Key(j.token)
	return c
}

// change returns a command other than a check-in.
func (j *jointRun) change() attendance.Command {
	var body attendance.Body
	lines := func() []attendance.MachineLine { return []attendance.MachineLine{j.line(), j.line(), j.line()} }
	switch n := j.IntN(62); {
	case n < 5:
		return j.by(attendance.DevicePrincipal, 1, attendance.Upload{Lines: lines()})
	case n < 10:
		body = attendance.DecideLines{MachineID: 1, Accept: !j.oneIn(4), Lines: lines()}
	case n < 20:
		open := []uint64{1 + j.Uint64N(j.meta().Seq)}
		j.read(func(tx *store.ReadTx) error { open = append(open, tx.Open(0, 100)...); return nil })
		body = attendance.Resolve{Seq: anyOf(j, open...), Accept: !j.oneIn(3), Note: anyOf(j, "", "n")}
	case n < 23:
		ids := []attendance.Identifier{j.card(), j.pin()}[j.IntN(3):]
		body = attendance.PutUser{Name: "P", Role: attendance.Student, Active: new(true), Identifiers: ids}
	case n < 31:
		none := attendance.Identifier{Kind: anyOf(j, attendance.Card, attendance.MachinePIN)}
		ids := []attendance.Identifier{anyOf(j, j.card(), j.card(), j.pin(), none, none)}
		body = attendance.PutUser{UserID: j.user(), Active: new(!j.oneIn(4)), Identifiers: ids}
	case n < 35:
		body = attendance.EraseUser{UserID: j.user()}
	case n < 37:
		body = attendance.PutGroup{GroupID: 1, AddMembers: []uint64{j.user()}, RemoveMembers: []uint64{j.user()}}
	case n < 40:
		day := attendance.UTCDay(j.past())
		body = attendance.PutFact{Content: attendance.Note{
			UserID: j.user(), Dates: attendance.Dates{First: day, Last: day}, Code: attendance.Sick,
			State: attendance.Approved, Text: "t",
		}}
	case n < 42:
		j.params.KeepYears = 1 + j.Uint32N(2)
		j.params.KeyRetention = anyOf[attendance.Millis](j, 8, 45, 90) * attendance.DayMillis
		body = attendance.SetParams{Params: j.params}
	case n < 43:
		return j.bySystem(attendance.PutWatermark{Target: "x", Seq: j.meta().Seq, Retired: j.oneIn(2)})
	case n < 46:
		last := j.meta().Seq
		body = attendance.PutTimeCorrection{TimeCorrection: attendance.TimeCorrection{
			First: last - min(last-1, j.Uint64N(300)), Last: last, State: attendance.TimeCorrectionState(1 + j.IntN(3)),
			Span: attendance.Span{From: j.past(), Until: j.now + 1},
			By:   anyOf(j, 100_000, jointHour, 3*attendance.DayMillis) * anyOf[attendance.Millis](j, 1, -1),
		}}
	case n < 53:
		last := j.meta().Seq
		body = attendance.Undo{Seq: last - j.Uint64N(min(last, anyOf[uint64](j, 5, 50, 500))), Reason: "r"}
	case n < 56:
		body = attendance.CheckIn{UserID: j.user(), Kind: j.kind()}
	case n < 57:
		body = attendance.RemoveUser{UserID: j.user()}
	default:
		return j.bySystem(attendance.Prune{})
	}

	c := j.by(attendance.UserPrincipal, 1, body)
	if j.oneIn(2) {
		c.Act = attendance.NameAct(attendance.ImportAct, fmt.Sprint(j.keys/40))
	}
	return c
}

func (j *jointRun) by(kind attendance.PrincipalKind, id uint64, body attendance.Body) attendance.Command {
	j.keys++
	return attendance.Command{
		Principal: attendance.Principal{Kind: kind, ID: id}, Key: fmt.Sprint("k", j.keys), Node: "n1", Body: body,
	}
}

func (j *jointRun) bySystem(body attendance.Body) attendance.Command {
	return attendance.Command{Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1", Body: body}
}

func anyOf[T any](j *jointRun, all ...T) T { return all[j.IntN(len(all))] }

func (j *jointRun) oneIn(n int) bool      { return j.IntN(n) == 0 }
func (j *jointRun) kind() attendance.Kind { return anyOf(j, attendance.In, attendance.Out) }
func (j *jointRun) user() uint64          { return 2 + j.Uint64N(max(j.meta().NextUser, 3)-1) }

func (j *jointRun) below(limit attendance.Millis) attendance.Millis {
	return attendance.Millis(j.Int64N(int64(limit)))
}

func (j *jointRun) card() attendance.Identifier {
	return attendance.Identifier{Kind: attendance.Card, Value: fmt.Sprintf("%010d", 1+j.IntN(6))}
}

func (j *jointRun) pin() attendance.Identifier {
	return attendance.Identifier{Kind: attendance.MachinePIN, Value: anyOf(j, "1", "11", "2", "a", "A", "p1")}
}

// past returns a time between seconds and years ago, and rarely one in the future.
func (j *jointRun) past() attendance.Millis {
	const day = attendance.DayMillis
	at := j.now - j.below(anyOf(j, 1_000, 600_000, 600_000, 13*jointHour, 9*day, 900*day))
	if j.oneIn(40) {
		at += 400_000
	}
	return at
}

// line returns a new line of the attendance machine, or an earlier one.
func (j *jointRun) line() attendance.MachineLine {
	if len(j.lines) > 0 && j.oneIn(2) {
		return anyOf(j, j.lines...)
	}
	line := attendance.MachineLine{PIN: j.pin().Value, Wall: (j.past() + jointZone) / 1_000 * 1_000, Kind: j.kind()}
	j.lines = append(j.lines, line)
	return line
}
