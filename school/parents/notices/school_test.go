package notices

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// classSize is the number of pupils in each of the classes 1 and 2. Their ids count from 1. Two missing ones are a
// fifth.
const classSize = 10

var keys = items.Keys{bytes.Repeat([]byte{1}, 32)}

// school is a state machine with two nodes and a gateway. Its tests call the steps of the senders themselves.
type school struct {
	t       *testing.T
	clock   *clocktest.Clock
	state   *store.State
	machine *fsm.Machine
	zone    attendance.Zone
	monday  attendance.Day
	log     bytes.Buffer

	nodes   [2]*node
	leader  int
	term    uint64
	reasons incomplete.Reasons
	gates   map[uint64]int // the node at which each connected gate calls

	answer   func(gateway.Message) error // of the gateway; nil takes everything
	onCommit func(attendance.Body)
	taken    []gateway.Message
	attempts []time.Time

	mu    sync.Mutex
	index uint64
}

// node implements what a sender needs of access.Node.
type node struct {
	access.Node
	*school
	name      string
	sender    *Sender
	devices   *activity.Devices
	answerers map[string]cluster.Answerer
	isDown    bool
	ahead     time.Duration // its clock
}

func (n *node) Name() string                                    { return n.name }
func (n *node) Now() time.Time                                  { return n.clock.Now().Add(n.ahead) }
func (n *node) Answer(name string, f cluster.Answerer)          { n.answerers[name] = f }
func (n *node) AfterFunc(d time.Duration, f func()) func() bool { return n.clock.AfterFunc(d, f) }

func (n *node) Status() cluster.Status {
	return cluster.Status{
		Node: n.name, Leader: n.nodes[n.leader].name, Term: n.term,
		Nodes: []cluster.NodeStatus{
			{Name: "n1", Reachable: !n.nodes[0].isDown}, {Name: "n2", Reachable: !n.nodes[1].isDown},
		},
	}
}

func (n *node) Ask(ctx context.Context, member, question string, body []byte) ([]byte, error) {
	other := n.nodes[slices.IndexFunc(n.nodes[:], func(x *node) bool { return x.name == member })]
	if other.isDown {
		return nil, cluster.ErrUnknownServer
	}
	return other.answerers[question](ctx, body)
}

func (n *node) Read(_ context.Context, _ cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	if n.isDown {
		return cluster.Freshness{}, cluster.ErrNoLeader
	}
	return cluster.Freshness{}, n.state.View(f)
}

func (n *node) Propose(_ context.Context, req cluster.Request) (cluster.Result, error) {
	if n.isDown {
		return cluster.Result{}, cluster.ErrNoLeader
	}
	outcomes, err := n.apply(req.Command)
	if err != nil {
		return cluster.Result{}, err
	}
	if n.onCommit != nil {
		n.onCommit(req.Command.Body)
	}
	return cluster.Result{Outcome: outcomes[0]}, nil
}

func (s *school) apply(commands ...attendance.Command) ([]attendance.Outcome, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	level := uint32(1)
	if s.index > 0 {
		level = attendance.Level
	}
	entry, errEntry := attendance.NewEntry(level, attendance.ClusterID{1}, s.now(), rand.Reader)
	entry.Commands = commands
	data, err := attendance.EncodeEntry(entry)
	if err := errors.Join(errEntry, err); err != nil {
		return nil, err
	}
	s.index++
	outcomes, err := s.machine.Apply([]fsm.Entry{{Index: s.index, Term: 1, Data: data}})
	if err != nil {
		return nil, err
	}
	return outcomes[0], nil
}

func (s *school) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// do decides commands, and returns the outcome of the last one.
func (s *school) do(bodies ...attendance.Body) attendance.Outcome {
	s.t.Helper()
	return s.doAs(attendance.Principal{Kind: attendance.SystemPrincipal}, bodies...)
}

func (s *school) doAs(by attendance.Principal, bodies ...attendance.Body) attendance.Outcome {
	s.t.Helper()
	commands := make([]attendance.Command, len(bodies))
	for i, b := range bodies {
		commands[i] = attendance.Command{Principal: by, Node: "n1", Body: b, Key: fmt.Sprint(s.index, ".", i)}
		if b.Op().Quiet() {
			commands[i].Key = ""
		}
	}
	outcomes, err := s.apply(commands...)
	s.must(err)
	for i, o := range outcomes {
		if o.Status == attendance.RejectedStatus {
			s.t.Fatalf("%+v was refused: %s", bodies[i], o.Reason)
		}
	}
	return outcomes[len(outcomes)-1]
}

func (s *school) enter(c attendance.Content) attendance.Outcome {
	s.t.Helper()
	return s.do(attendance.PutFact{Content: c})
}

func (s *school) remove(kind attendance.FactKind, entered attendance.Outcome) {
	s.t.Helper()
	s.do(attendance.DeleteFact{Kind: kind, ID: entered.ID, Seq: entered.Seq})
}

func phoneOf(pupil uint64) attendance.PhoneNumber {
	return attendance.PhoneNumber(fmt.Sprintf("628120000%04d", pupil))
}

// newSchool returns a school on Monday at 06:00. It has lessons from Monday to Friday, by default from 07:00 to 14:00
// with a cut-off at 08:00. Each pupil has one guardian.
func newSchool(t *testing.T, sessions ...attendance.Hours) *school {
	s := &school{t: t, clock: clocktest.New(), term: 1, gates: make(map[uint64]int)}
	var err error
	s.state, err = store.OpenState(filepath.Join(t.TempDir(), "state.db"), store.Options{NoSync: true})
	s.must(err)
	t.Cleanup(func() { s.must(s.state.Close()) })
	s.machine = fsm.New(s.state, fsm.Options{Halt: func(err error) { t.Error(err) }})
	s.zone, err = attendance.SiteZone(time.FixedZone("WIB", 7*3600), s.clock.Now())
	s.must(err)
	s.monday, _ = s.zone.Day(s.now())

	s.clock.Set(s.zone.At(s.monday-14, 12*60).Time())
	s.do(attendance.SetLevel{Level: attendance.Level})
	params := attendance.DefaultParams()
	params.Zone = s.zone
	setUp := []attendance.Body{attendance.SetParams{Params: params}}
	var members [2][]uint64
	for id := uint64(1); id <= 2*classSize; id++ {
		members[(id-1)/classSize] = append(members[(id-1)/classSize], id)
		setUp = append(setUp,
			attendance.PutUser{
				Name: fmt.Sprint("p", id), Email: fmt.Sprint(id, "@sekolah.test"), Role: attendance.Student,
				Active:      new(true),
				Identifiers: []attendance.Identifier{{Kind: attendance.MachinePIN, Value: fmt.Sprint(id)}},
			},
			attendance.PutFact{Content: attendance.Guardian{UserID: id, Phone: phoneOf(id)}})
	}
	if len(sessions) == 0 {
		sessions = []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	}
	week := attendance.Week{sessions, sessions, sessions, sessions, sessions}
	s.do(append(setUp,
		attendance.PutGroup{Name: "X-1", Kind: attendance.Class, AddMembers: members[0]},
		attendance.PutGroup{Name: "X-2", Kind: attendance.Class, AddMembers: members[1]},
		attendance.PutFact{Content: attendance.Schedule{
			Name: "week", Versions: []attendance.Version{{Since: s.monday - 14, Week: week}},
		}},
		attendance.PutFact{Content: attendance.Assignment{ScheduleID: 1, Period: (s.monday - 14).Onwards()}})...)
	s.configure(func(*Settings) {})

	for i := range s.nodes {
		n := &node{school: s, name: fmt.Sprint("n", i+1), answerers: make(map[string]cluster.Answerer)}
		n.devices = activity.OpenDevices(n, slog.New(slog.DiscardHandler), "")
		s.nodes[i] = n
		n.restart()
	}
	s.jump("06:00")
	return s
}

func (n *node) restart() {
	n.isDown = false
	n.sender = New(Config{
		Cluster: access.Cluster{
			Node: n, Clock: n, Rand: rand.Reader, Budget: time.Minute,
			Incomplete: func() incomplete.Reasons { return n.reasons },
		},
		Peers: n, Devices: n.devices, Keys: keys, Log: slog.New(slog.NewTextHandler(&n.log, nil)), Send: n.receive,
		ChildPath: func(pupil uint64) string { return fmt.Sprint("/family/", pupil) },
	})
}

// configure stores settings whose texts are short: type, name and letter.
func (s *school) configure(change func(*Settings)) {
	settings := Settings{
		Enabled: true, Language: English,
		Texts: Texts{Absent: "{name} absent", Late: "{name} late", Retraction: "{name} {status}"},
	}
	change(&settings)
	put, err := SettingsItem(keys).Put(settings)
	s.must(err)
	s.do(put)
}

func (s *school) receive(_ context.Context, _ gateway.Endpoint, m gateway.Message) (err error) {
	s.attempts = append(s.attempts, s.clock.Now())
	if s.answer != nil {
		err = s.answer(m)
	}
	if err == nil || errors.Is(err, gateway.ErrUnknown) {
		s.taken = append(s.taken, m)
	}
	return err
}

func (s *school) now() attendance.Millis { return attendance.MillisOf(s.clock.Now()) }

// at returns a time after the midnight that begins Monday, such as "08:00" or "104:30".
func (s *school) at(clock string) attendance.Millis {
	var h, m attendance.Millis
	_, err := fmt.Sscanf(clock, "%d:%d", &h, &m)
	s.must(err)
	return s.zone.Start(s.monday) + h*hour + m*minute
}

// jump moves the clock while no sender runs.
func (s *school) jump(clock string) { s.clock.Set(s.at(clock).Time()) }

// runUntil runs the senders up to a time. The connected gates call every 20 seconds.
func (s *school) runUntil(clock string) {
	s.t.Helper()
	s.runFor(s.at(clock).Time().Sub(s.clock.Now()))
}

func (s *school) runFor(d time.Duration) {
	s.t.Helper()
	for end, busy := s.clock.Now().Add(d), 0; s.clock.Now().Before(end); busy++ {
		wait := min(tick, end.Sub(s.clock.Now()))
		for _, n := range s.nodes {
			next, err := n.sender.step(s.t.Context())
			if err != nil && !n.isDown {
				s.t.Fatal(err)
			}
			if err == nil {
				wait = min(wait, next)
			}
		}
		if busy > 1000 {
			s.t.Fatal("the sender does not come to rest")
		}
		if wait > 0 {
			busy = 0
		}
		before := s.now()
		s.clock.Advance(wait)
		for id, at := range s.gates {
			if n := s.nodes[at]; before/(20*second) != s.now()/(20*second) {
				n.devices.Note(id, attendance.MillisOf(n.Now()))
			}
		}
	}
}

// elect makes a node the leader of a new term.
func (s *school) elect(i int) {
	s.leader = i
	s.term++
}

// arrive checks pupils in now.
func (s *school) arrive(pupils ...uint64) {
	s.t.Helper()
	s.deliver(s.now(), pupils...)
}

// deliver checks pupils in as of an earlier time.
func (s *school) deliver(at attendance.Millis, pupils ...uint64) {
	s.t.Helper()
	var all []attendance.Body
	for _, id := range pupils {
		all = append(all, attendance.CheckIn{UserID: id, Kind: attendance.In, Age: s.now() - at, Recorded: true})
	}
	s.do(all...)
}

// allBut returns all pupils but some.
func allBut(missing ...uint64) (pupils []uint64) {
	for id := uint64(1); id <= 2*classSize; id++ {
		if !slices.Contains(missing, id) {
			pupils = append(pupils, id)
		}
	}
	return pupils
}

// morning lets all pupils but some arrive at 06:50, and runs the senders from 07:58 to the cut-off.
func (s *school) morning(missing ...uint64) {
	s.t.Helper()
	s.jump("06:50")
	s.arrive(allBut(missing...)...)
	s.jump("07:58")
	s.runUntil("08:00")
}

// addGate adds a device that node 2 has heard just now, and no later.
func (s *school) addGate(name string, scope attendance.TokenScope, groups ...uint64) uint64 {
	hash := sha256.Sum256([]byte(name))
	token := attendance.PutToken{Name: name, Hash: hash[:], Scope: scope, Groups: groups}
	if scope == attendance.MachineScope {
		token.Serial = "SN1"
	}
	id := s.do(token).ID
	s.nodes[1].devices.Note(id, attendance.MillisOf(s.nodes[1].Now()))
	return id
}

func (s *school) note(pupil uint64, code attendance.Code, state attendance.NoteState) attendance.Outcome {
	s.t.Helper()
	days := attendance.Dates{First: s.monday, Last: s.monday}
	return s.enter(attendance.Note{UserID: pupil, Dates: days, Code: code, State: state})
}

func (s *school) correct(pupil uint64, code attendance.Code) attendance.Outcome {
	s.t.Helper()
	return s.enter(attendance.Correction{UserID: pupil, Day: s.monday, Session: 1, Code: code, Reason: "seen"})
}

// setHours sets the special hours of Monday, or removes them.
func (s *school) setHours(sessions ...attendance.Hours) attendance.Outcome {
	s.t.Helper()
	days := attendance.Dates{First: s.monday, Last: s.monday}
	return s.enter(attendance.SpecialDay{Name: "flood", Dates: days, Sessions: sessions})
}

// wantTaken checks the texts that the gateway has taken since the last call.
func (s *school) wantTaken(want ...string) (taken []gateway.Message) {
	s.t.Helper()
	var got []string
	for _, m := range s.taken {
		got = append(got, m.Text)
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("by %s the gateway took %q, want %q", s.now().Time().In(time.FixedZone("", 7*3600)), got, want)
	}
	taken, s.taken = s.taken, nil
	return taken
}

func (s *school) notices() (all []store.Notice) {
	s.must(s.state.View(func(tx *store.ReadTx) (err error) {
		all, err = tx.Notices(attendance.Always())
		return err
	}))
	return all
}

// wantStates checks all notices, as a follower shows them: pupil, type, and the state or the holds.
func (s *school) wantStates(want ...string) {
	s.t.Helper()
	follower := s.nodes[1-s.leader]
	holdsOf := follower.sender.LeadersReport(s.t.Context()).holder()
	var got []string
	for _, n := range s.notices() {
		var holds []string
		for _, h := range holdsOf(n) {
			holds = append(holds, strings.TrimSpace(string(h.Reason)+" "+h.Name))
		}
		if len(holds) == 0 {
			holds = []string{n.State.String()}
		}
		got = append(got, fmt.Sprint(n.UserID, " ", n.Type(), " ", strings.Join(holds, ", ")))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("notices are %q, want %q", got, want)
	}
}

// decide applies a decision of the desk to all notices.
func (s *school) decide(d Decision) {
	s.t.Helper()
	for _, n := range s.notices() {
		if next := d.apply(n); next != n {
			s.do(next.Put())
		}
	}
}
