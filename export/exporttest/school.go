// Package exporttest provides an in-process cluster for testing package export. It uses the real state machine and
// store, applies each proposal as one log entry, and can generate events of all kinds.
package exporttest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// School is a cluster of one node, with the users, groups and check-ins of a school. Its methods
// may be called concurrently.
type School struct {
	Level uint32 // command level of the entries; it may be lowered before the first command

	name  string
	state *store.State
	leads atomic.Bool
	term  atomic.Uint64

	mu           sync.Mutex
	machine      *fsm.Machine
	halted       error
	applied      uint64
	now          attendance.Millis
	commands     int
	proposeError error
	audits       []attendance.Audit

	users, groups int
}

// Monday is the time at which the clock of a new school starts: a Monday at 06:00 in Jakarta.
const Monday attendance.Millis = 1_795_388_400_000

// Cluster is the cluster id of every school.
var Cluster = attendance.ClusterID{0x5c, 0x40, 0x01}

// New opens or creates a school in a directory. It does not sync writes: it is for tests only.
func New(dir, name string) (*School, error) {
	state, err := store.OpenState(filepath.Join(dir, "state.db"), store.Options{NoSync: true, MmapSize: 1 << 26})
	if err != nil {
		return nil, err
	}
	s := &School{Level: attendance.Level, name: name, state: state, now: Monday}
	s.machine = fsm.New(state, fsm.Options{Halt: func(reason error) { s.halted = reason }})
	err = state.View(func(tx *store.ReadTx) error {
		m := tx.Meta()
		s.applied, s.users, s.groups = m.Applied, int(m.Users), int(m.Groups)
		s.now = max(s.now, m.Clock)
		return nil
	})
	s.Lead(1)
	return s, err
}

// Close closes the state.
func (s *School) Close() error { return s.state.Close() }

// Lead makes this node the leader in a term.
func (s *School) Lead(term uint64) {
	s.term.Store(term)
	s.leads.Store(true)
}

// Follow makes another node the leader.
func (s *School) Follow() { s.leads.Store(false) }

// FailProposals makes every proposal fail with err, until it is called with nil.
func (s *School) FailProposals(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.proposeError = err
}

// Audits returns the recorded audit events, the oldest first.
func (s *School) Audits() []attendance.Audit {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]attendance.Audit(nil), s.audits...)
}

// Name implements export.Cluster.
func (s *School) Name() string { return s.name }

// IsLeader implements export.Cluster.
func (s *School) IsLeader() (term uint64, ok bool) {
	if !s.leads.Load() {
		return 0, false
	}
	return s.term.Load(), true
}

// Read implements export.Cluster.
func (s *School) Read(_ context.Context, _ cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	return cluster.Freshness{}, s.state.View(f)
}

// Propose implements export.Cluster.
func (s *School) Propose(_ context.Context, req cluster.Request) (cluster.Result, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.proposeError != nil {
		return cluster.Result{}, s.proposeError
	}
	out, err := s.apply([]attendance.Command{req.Command})
	if err != nil {
		return cluster.Result{}, err
	}
	if a, ok := req.Command.Body.(attendance.Audit); ok && !out[0].Replayed {
		s.audits = append(s.audits, a)
	}
	return cluster.Result{Outcome: out[0], Index: s.applied}, nil
}

func (s *School) apply(commands []attendance.Command) ([]attendance.Outcome, error) {
	data, err := attendance.EncodeEntry(attendance.Entry{
		Level: s.Level, Salt: attendance.Salt{1}, Cluster: Cluster, ProposedAt: s.now, Commands: commands,
	})
	if err != nil {
		return nil, err
	}
	out, err := s.machine.Apply([]fsm.Entry{{Index: s.applied + 1, Term: 1, Data: data}})
	if err != nil {
		return nil, errors.Join(err, s.halted)
	}
	s.applied++
	return out[0], nil
}

// Do applies commands as one entry. Each of them makes an event.
func (s *School) Do(bodies ...attendance.Body) ([]attendance.Outcome, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.do(bodies)
}

func (s *School) do(bodies []attendance.Body) ([]attendance.Outcome, error) {
	commands := make([]attendance.Command, len(bodies))
	for i, b := range bodies {
		commands[i] = attendance.Command{Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: s.name, Body: b}
	}
	return s.apply(commands)
}

// Advance moves the clock forward.
func (s *School) Advance(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now += attendance.Millis(d.Milliseconds())
}

// Now returns the time of the next proposal.
func (s *School) Now() attendance.Millis {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now
}

// Seq returns the seq of the newest event.
func (s *School) Seq() (seq uint64) {
	if err := s.state.View(func(tx *store.ReadTx) error { seq = tx.Meta().Seq; return nil }); err != nil {
		return 0
	}
	return seq
}

// Events returns all events that are kept.
func (s *School) Events() (out []attendance.Event, err error) {
	err = s.state.View(func(tx *store.ReadTx) error {
		var failed error
		tx.Events(0, 1<<62, func(_ uint64, b []byte) bool {
			var e attendance.Event
			e, failed = attendance.DecodeEvent(b)
			out = append(out, e)
			return failed == nil
		})
		return failed
	})
	return out, err
}

// commandsPerEntry is the maximum number of commands in an entry.
const commandsPerEntry = 250

// AddEvents adds n events: mostly check-ins, which are accepted, duplicate, late or held for
// review, and also changes of users, groups and everything else. The same calls make the same
// events.
func (s *School) AddEvents(n int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n > 0 {
		size := min(n, commandsPerEntry)
		bodies := make([]attendance.Body, 0, size)
		for range size {
			bodies = append(bodies, s.next())
		}
		if _, err := s.do(bodies); err != nil {
			return err
		}
		s.now += 240_000 // four minutes
		n -= size
	}
	return nil
}

// next returns the next generated command. The first commands create 20 users and 2 groups. After that, remainders of
// the counter choose the command and its details. The divisors are mostly primes, so that many combinations occur.
func (s *School) next() attendance.Body {
	s.commands++
	i := s.commands
	switch {
	case s.users < 20 || i%97 == 0:
		s.users++
		role := attendance.Student
		if s.users%10 == 1 {
			role = attendance.Teacher
		}
		return attendance.PutUser{
			Name: fmt.Sprintf("Śiswa %d 学生 🙂", s.users), Email: fmt.Sprintf("p%d@sekolah.example", s.users), Role: role, Active: new(true),
		}
	case s.groups < 2 || i%401 == 0:
		s.groups++
		return attendance.PutGroup{
			Name: fmt.Sprintf("X-%d", s.groups), Kind: attendance.Class, AddMembers: []uint64{2, 3}, AddTeachers: []uint64{1},
		}
	}
	// About 9 in 43 commands are administrative. They never change user 1, who teaches the groups.
	user := uint64(2 + i*7%(s.users-1))
	switch i % 43 {
	case 1:
		return attendance.PutUser{
			UserID: user, Name: fmt.Sprintf("Siti %d", i), Email: fmt.Sprintf("s%d@sekolah.example", i), Role: attendance.Teacher,
			Active: new(true),
		}
	case 2:
		return attendance.PutGroup{
			GroupID: uint64(1 + i%s.groups), Name: fmt.Sprintf("XI-%d", i), Kind: attendance.Department, AddMembers: []uint64{user},
			RemoveMembers: []uint64{uint64(2 + i*11%(s.users-1))},
		}
	case 3:
		return attendance.SetPassword{UserID: user, PasswordHash: "$argon2id$nothing"}
	case 4:
		if i%3 > 0 {
			s.groups++
			return attendance.PutGroup{Name: fmt.Sprintf("Ekskul %d", i), Kind: attendance.Class, AddMembers: []uint64{user}}
		}
		return attendance.DeleteGroup{GroupID: uint64(1 + i%(s.groups+3))} // some do not exist: refused
	case 5:
		return attendance.Resolve{Seq: uint64(i / 2), Accept: i%2 == 0, Note: "dilihat di gerbang"}
	case 6:
		return attendance.Audit{Action: "backup.taken", Subject: s.name, Note: "malam"}
	case 7:
		return attendance.BumpSignInEpoch{}
	case 8:
		return attendance.DeactivateUser{UserID: user}
	case 9:
		return attendance.PutUser{
			UserID: user, Name: "Kembali", Email: fmt.Sprintf("k%d@sekolah.example", i), Role: attendance.Student, Active: new(true),
		}
	}
	// The other commands are check-ins, which vary in direction, location and delay.
	checkIn := attendance.CheckIn{UserID: user, Kind: attendance.In, Age: attendance.Millis(i * 37 % 900)}
	if i%2 == 0 {
		checkIn.Kind = attendance.Out
	}
	switch i % 5 {
	case 0:
		checkIn.Location = attendance.Location{Error: attendance.LocationDenied}
	case 1:
		checkIn.Location = attendance.Location{
			Known: true, LatE7: -62_009_000 - int32(i%1000), LonE7: 1_068_451_000 + int32(i), AccuracyCM: uint32(i % 5000),
		}
	}
	switch i % 17 {
	case 0: // delivered late from a queue: a duplicate with an earlier time, or accepted
		checkIn.Recorded, checkIn.Age = true, attendance.Millis(i%13)*60_000
	case 1: // from a phone that was offline: held for review
		checkIn.Offline, checkIn.ClientTime = true, s.now-attendance.Millis(i%600)*1_000
	case 2: // too old
		checkIn.Recorded, checkIn.Age = true, 9*attendance.DayMillis
	case 3:
		checkIn.UserID = 1_000_000 // does not exist
	}
	return checkIn
}

// Prune removes all events up to a seq.
func (s *School) Prune(through uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	params := attendance.DefaultParams()
	params.ExportMargin = 0
	if _, err := s.do([]attendance.Body{attendance.SetParams{Params: params}}); err != nil {
		return err
	}
	// A review is a check-in that waits for a person's decision. Prune keeps those events, so reject them first.
	var open []uint64
	if err := s.state.View(func(tx *store.ReadTx) error { open = tx.Open(0, store.MaxPage); return nil }); err != nil {
		return err
	}
	for _, seq := range open {
		if _, err := s.do([]attendance.Body{attendance.Resolve{Seq: seq}}); err != nil {
			return err
		}
	}
	s.now += 30 * attendance.DayMillis
	out, err := s.do([]attendance.Body{
		attendance.Audit{Action: "time.passed"}, // moves the clock
		attendance.Prune{Floor: s.now - 20*attendance.DayMillis, ThroughSeq: through},
	})
	if err != nil {
		return err
	}
	if reason := out[1].Reason; reason != attendance.NoReason {
		return fmt.Errorf("prune was refused: %s", reason)
	}
	// The following entries delete the events in small steps.
	for range 10_000 {
		if first := s.first(); first > through {
			return nil
		}
		if _, err := s.do([]attendance.Body{attendance.SetLevel{Level: attendance.Level}}); err != nil {
			return err
		}
	}
	return fmt.Errorf("event %d is still kept", s.first())
}

// first returns the seq of the oldest event that is kept.
func (s *School) first() (seq uint64) {
	if err := s.state.View(func(tx *store.ReadTx) error { seq = tx.Meta().FirstSeq; return nil }); err != nil {
		return 0
	}
	return seq
}

// Restore starts a new epoch, as a restore from a backup does.
func (s *School) Restore(epoch uint64) error {
	return s.state.Update(func(tx *store.Tx) error {
		tx.SetMeta(func(m *store.Meta) { m.Epoch = epoch })
		return nil
	})
}

// AddFormer notes that the school was restored from a backup of another cluster.
func (s *School) AddFormer(id attendance.ClusterID) error {
	return s.state.Update(func(tx *store.Tx) error { return tx.AddFormer(id) })
}
