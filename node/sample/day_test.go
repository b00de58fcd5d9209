package sample

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/store"
)

// testNode applies commands to a state machine without Raft. A command that is rejected or repeated fails the test.
type testNode struct {
	t       *testing.T
	state   *store.State
	machine *fsm.Machine
	now     attendance.Millis

	mu       sync.Mutex
	index    uint64
	failFrom uint64 // index from which proposals fail; 0 for none
}

// startNode applies commands, each at its own time.
func startNode(t *testing.T, commands []cluster.Dated, now attendance.Millis) *testNode {
	t.Helper()
	path := filepath.Join(t.TempDir(), "state.db")
	state, err := store.OpenState(path, store.Options{NoSync: true, MmapSize: 1 << 26})
	must(t, err)
	t.Cleanup(func() { must(t, state.Close()) })
	n := &testNode{t: t, state: state, machine: fsm.New(state, fsm.Options{Halt: func(error) {}}), now: now}
	must(t, n.apply(commands...))
	return n
}

func (n *testNode) apply(commands ...cluster.Dated) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.failFrom != 0 && n.index >= n.failFrom {
		return cluster.ErrNoLeader
	}
	var entries []fsm.Entry
	for _, c := range commands {
		c.Node = n.Name()
		if c.At == 0 {
			c.At = n.now
		}
		data, err := attendance.EncodeEntry(attendance.Entry{
			Level: attendance.Level, Salt: attendance.Salt{1}, Cluster: attendance.ClusterID{1}, ProposedAt: c.At,
			Commands: []attendance.Command{c.Command},
		})
		if err != nil {
			return err
		}
		n.index++
		entries = append(entries, fsm.Entry{Index: n.index, Term: 1, Data: data})
	}
	outcomes, err := n.machine.Apply(entries)
	if err != nil {
		return err
	}
	for i, o := range outcomes {
		isStored := o[0].Status == attendance.DoneStatus || o[0].Status == attendance.AcceptedStatus
		if !isStored || o[0].Replayed || commands[i].At > n.now {
			n.t.Errorf("%+v: %+v", commands[i], o[0])
		}
	}
	return nil
}

func (n *testNode) Name() string { return "n1" }

func (n *testNode) Propose(_ context.Context, req cluster.Request) (cluster.Result, error) {
	if body, ok := req.Command.Body.(attendance.CheckIn); ok {
		body.Age = n.now - attendance.MillisOf(req.ReceivedAt)
		req.Command.Body = body
	}
	return cluster.Result{}, n.apply(cluster.Dated{Command: req.Command})
}

func (n *testNode) Read(_ context.Context, _ cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	return cluster.Freshness{}, n.state.View(f)
}

// codes returns the attendance codes of the first users, by day.
func (n *testNode) codes(users uint64, days attendance.DayRange) map[attendance.Day][]attendance.Code {
	n.t.Helper()
	out := make(map[attendance.Day][]attendance.Code)
	must(n.t, n.state.View(func(tx *store.ReadTx) error {
		register, err := tx.Register(days)
		must(n.t, err)
		for id := uint64(1); id <= users; id++ {
			_, f, err := register.Read(id)
			must(n.t, err)
			for day := days.Since; day < days.Until; day++ {
				out[day] = append(out[day], attendance.Evaluate(f, day, n.now).Marks[0].Code)
			}
		}
		return nil
	}))
	return out
}

func (n *testNode) checkIn(user uint64, kind attendance.Kind) {
	n.t.Helper()
	must(n.t, n.apply(cluster.Dated{Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: user},
		Key:       fmt.Sprint("visitor-", n.index), Body: attendance.CheckIn{UserID: user, Kind: kind},
	}}))
}

// visitedSchool returns a school whose first two pupils are visitors. It is large enough for sick and late pupils.
func visitedSchool(history int) *School {
	s := twoClasses(history)
	s.HasGuardians = false
	s.Users[0].Email, s.Users[1].Email = "first"+domain, "second"+domain
	s.Accounts = append(s.Accounts, s.Users[0].Account(), s.Users[1].Account())
	for range 160 {
		s.Users = append(s.Users, Person{Name: "Siswa", Role: "student"})
		s.Groups[1].Members = append(s.Groups[1].Members, uint64(len(s.Users)))
	}
	for range 5 {
		s.Users = append(s.Users, Person{Name: "Guru", Role: "teacher"})
	}
	return s
}

func TestVisitorIsOnTimeAtEachStartAndPastDaysStay(t *testing.T) {
	const monday = sunday + 1
	at := func(days attendance.Day, hour, minute attendance.Minute) attendance.Millis {
		return params.Zone.At(monday+days, 60*hour+minute)
	}
	both := []attendance.Code{attendance.Sick, attendance.Late}
	for name, tc := range map[string]struct {
		history       int
		first, second attendance.Millis
		want          []attendance.Code
	}{
		"after a rehearsal":          {1, at(0, 9, 0), at(0, 9, 40), both},
		"in the evening":             {1, at(0, 9, 0), at(0, 21, 0), both},
		"earlier on the next day":    {1, at(0, 14, 0), at(1, 7, 0), both},
		"before midnight":            {1, at(0, 9, 0), at(1, 23, 59), both},
		"across midnight":            {1, at(0, 23, 50), at(1, 0, 1), both[:1]},
		"during yesterday's session": {1, at(0, 23, 50), at(2, 1, 0), both},
		"after a start at midnight":  {1, at(0, 0, 0), at(0, 9, 0), both},
		"a week later, on a Sunday":  {1, at(0, 9, 0), at(6, 14, 0), both},
		"without a history":          {0, at(0, 9, 0), at(1, 14, 0), nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := visitedSchool(tc.history)
			users := uint64(len(s.Users))
			n := startNode(t, s.Commands(params, tc.first), tc.first)
			n.checkIn(1, attendance.In)
			n.now += attendance.MinuteMillis
			n.checkIn(1, attendance.Out)

			n.now = tc.second
			today, _ := params.Zone.Day(n.now)
			past := attendance.DayRange{Since: monday - attendance.Day(tc.history), Until: today}
			before := n.codes(users, past)
			must(t, s.BeginDay(t.Context(), n, n.now.Time()))
			n.checkIn(1, attendance.In)
			n.checkIn(2, attendance.In)

			codes := n.codes(users, today.Only())[today]
			if codes[0] != attendance.Present || codes[1] != attendance.Present {
				t.Errorf("the visitors are %v", codes[:2])
			}
			for _, code := range both {
				if has := slices.Contains(codes, code); has != slices.Contains(tc.want, code) {
					t.Errorf("a pupil is %s: %t", code, has)
				}
			}
			if diff := cmp.Diff(before, n.codes(users, past)); diff != "" {
				t.Errorf("past days have changed: %s", diff)
			}
		})
	}
}

func TestInterruptedDayIsCompletedLikeAFirstStart(t *testing.T) {
	const today = sunday + 2
	first, second := params.Zone.At(sunday, 9*60), params.Zone.At(today, 14*60)
	s, withoutGate := visitedSchool(1), visitedSchool(1)
	withoutGate.HasCampus = false
	resumed := startNode(t, withoutGate.Commands(params, first), second)
	fresh := startNode(t, s.Commands(params, second), second)

	resumed.failFrom = resumed.index + 50
	if err := s.BeginDay(t.Context(), resumed, second.Time()); !errors.Is(err, cluster.ErrNoLeader) {
		t.Fatalf("without a leader: %v", err)
	}
	resumed.failFrom = 0
	must(t, s.BeginDay(t.Context(), resumed, second.Time()))
	users := uint64(len(s.Users))
	if diff := cmp.Diff(fresh.codes(users, today.Only()), resumed.codes(users, today.Only())); diff != "" {
		t.Error(diff)
	}

	for _, n := range []*testNode{fresh, resumed} {
		n.failFrom = n.index // A complete day needs no further command.
		must(t, s.BeginDay(t.Context(), n, second.Time()))
	}
}

func TestVisitorsPupilIsNeverOnLeaveToday(t *testing.T) {
	s := visitedSchool(1)
	for day := sunday; day < sunday+200; day++ {
		for _, c := range s.Commands(params, params.Zone.At(day, 10*60)) {
			if put, ok := c.Body.(attendance.PutFact); ok && put.Subject() == 1 && put.Days().Has(day) {
				t.Fatalf("on %s: %+v", day, put)
			}
		}
	}
}

func TestSampleCheckInsAreSpreadOverTheNodes(t *testing.T) {
	s := visitedSchool(1)
	s.Nodes = []string{"n1", "n2", "n3"}
	count, total := make(map[string]int), 0
	for _, c := range s.Commands(params, params.Zone.At(sunday, 10*60)) {
		if _, ok := c.Body.(attendance.CheckIn); ok {
			count[c.Node]++
			total++
		}
	}
	for _, node := range s.Nodes {
		if count[node] < max(1, total/len(s.Nodes)) {
			t.Errorf("%s has too few of the check-ins: %v", node, count)
		}
	}
}
