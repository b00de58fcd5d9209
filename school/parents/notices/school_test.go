package notices

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/gates"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// classSize is the number of pupils in each of the classes 1 and 2. Their ids count from 1. The gate has worked if at
// most three of them lack a check-in.
const classSize = 10

var keys = schooltest.Keys

// school has two nodes and a gateway. Its tests call the steps of the senders themselves.
type school struct {
	*schooltest.School
	zone   attendance.Zone
	monday attendance.Day
	log    bytes.Buffer

	nodes   [2]*node
	leader  int
	term    uint64
	reasons incomplete.Reasons
	gates   map[uint64]int // the node at which each connected gate calls

	answer   func(gateway.Message) error // of the gateway; nil takes everything
	onCommit func(attendance.Body)
	taken    []gateway.Message
	attempts []time.Time
}

// node is one of the nodes of a school. They share its state.
type node struct {
	*school
	name      string
	sender    *Sender
	watcher   *gates.Watcher
	devices   *activity.Devices
	answerers map[string]cluster.Answerer
	isDown    bool
	ahead     time.Duration // its clock
}

func (n *node) Name() string                                    { return n.name }
func (n *node) Now() time.Time                                  { return n.Clock.Now().Add(n.ahead) }
func (n *node) Answer(name string, f cluster.Answerer)          { n.answerers[name] = f }
func (n *node) AfterFunc(d time.Duration, f func()) func() bool { return n.Clock.AfterFunc(d, f) }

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

func (n *node) Read(ctx context.Context, how cluster.Read, f func(*store.ReadTx) error) (cluster.Freshness, error) {
	if n.isDown {
		return cluster.Freshness{}, cluster.ErrNoLeader
	}
	return n.School.Read(ctx, how, f)
}

func (n *node) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	if n.isDown {
		return cluster.Result{}, cluster.ErrNoLeader
	}
	result, err := n.School.Propose(ctx, req)
	if err != nil {
		return cluster.Result{}, err
	}
	if n.onCommit != nil {
		n.onCommit(req.Command.Body)
	}
	return result, nil
}

func (s *school) remove(kind attendance.FactKind, entered attendance.Outcome) {
	s.T.Helper()
	s.Do(attendance.DeleteFact{Kind: kind, ID: entered.ID, Seq: entered.Seq})
}

func phoneOf(pupil uint64) attendance.PhoneNumber {
	return attendance.PhoneNumber(fmt.Sprintf("628120000%04d", pupil))
}

// newSchool returns a school on Monday at 06:00. It has lessons from Monday to Friday, by default from 07:00 to 14:00
// with a cut-off at 08:00. Each pupil has one guardian.
func newSchool(t *testing.T, sessions ...attendance.Hours) *school {
	s := &school{term: 1, monday: schooltest.Monday, gates: make(map[uint64]int)}
	zone, err := attendance.SiteZone(time.FixedZone("WIB", 7*3600), clocktest.Start)
	if err != nil {
		t.Fatal(err)
	}
	s.zone = zone
	s.School = schooltest.NewAt(t, zone.At(s.monday-14, 12*60).Time())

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
	s.Do(setUp...)
	s.AddGroup("X-1", attendance.Class, members[0])
	s.AddGroup("X-2", attendance.Class, members[1])
	s.AddSchedule(0, attendance.Week{sessions, sessions, sessions, sessions, sessions})
	s.configure(func(*Settings) {})

	for i := range s.nodes {
		n := &node{school: s, name: fmt.Sprint("n", i+1), answerers: make(map[string]cluster.Answerer)}
		n.devices = activity.OpenDevices(n, slog.New(slog.DiscardHandler), "", 0)
		s.nodes[i] = n
		n.restart()
	}
	s.jump("06:00")
	return s
}

func (n *node) restart() {
	n.isDown = false
	c := access.Cluster{
		Node: n, Clock: n, Rand: rand.Reader, Budget: time.Minute,
		Incomplete: func() incomplete.Reasons { return n.reasons },
	}
	contacts := gates.NewContacts(n, n, n.devices)
	n.watcher = &gates.Watcher{Cluster: c, Contacts: contacts, Log: slog.New(slog.DiscardHandler)}
	n.sender = New(Config{
		Cluster: c, Peers: n, Contacts: contacts, Keys: keys,
		Log: slog.New(slog.NewTextHandler(&n.log, nil)), Send: n.receive,
		ChildPath: func(pupil uint64) string { return fmt.Sprint("/family/", pupil) },
		KeyPath:   func(code string) string { return "/family/key?k=" + code },
	})
}

// configure stores settings whose texts are short: type, name and attendance code.
func (s *school) configure(change func(*Settings)) {
	settings := Settings{
		Enabled: true, Language: English,
		Texts: Texts{Absent: "{name} absent", Late: "{name} late", Retraction: "{name} {status}"},
	}
	change(&settings)
	put, err := SettingsItem(keys).Put(settings)
	s.Must(err)
	s.Do(put)
}

func (s *school) receive(_ context.Context, _ gateway.Endpoint, m gateway.Message) (err error) {
	s.attempts = append(s.attempts, s.Clock.Now())
	if s.answer != nil {
		err = s.answer(m)
	}
	if err == nil || errors.Is(err, gateway.ErrUnknown) {
		s.taken = append(s.taken, m)
	}
	return err
}

// at returns a time after the midnight that begins Monday, such as "08:00" or "104:30".
func (s *school) at(clock string) attendance.Millis {
	var h, m attendance.Millis
	_, err := fmt.Sscanf(clock, "%d:%d", &h, &m)
	s.Must(err)
	return s.zone.Start(s.monday) + h*hour + m*minute
}

// jump moves the clock while no sender runs.
func (s *school) jump(clock string) { s.Clock.Set(s.at(clock).Time()) }

// runUntil runs the senders up to a time. The connected gates call every 20 seconds.
func (s *school) runUntil(clock string) {
	s.T.Helper()
	s.runFor(s.at(clock).Time().Sub(s.Clock.Now()))
}

func (s *school) runFor(d time.Duration) {
	s.T.Helper()
	for end, busy := s.Clock.Now().Add(d), 0; s.Clock.Now().Before(end); busy++ {
		wait := min(tick, end.Sub(s.Clock.Now()))
		for _, n := range s.nodes {
			next, err := n.sender.step(s.T.Context())
			if err != nil && !n.isDown {
				s.T.Fatal(err)
			}
			if err == nil {
				wait = min(wait, next)
			}
		}
		if busy > 1000 {
			s.T.Fatal("the sender does not come to rest")
		}
		if wait > 0 {
			busy = 0
		}
		before := s.Now()
		s.Clock.Advance(wait)
		for id, at := range s.gates {
			if n := s.nodes[at]; before/(20*second) != s.Now()/(20*second) {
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
	s.T.Helper()
	s.deliver(s.Now(), pupils...)
}

// deliver checks pupils in as of an earlier time.
func (s *school) deliver(at attendance.Millis, pupils ...uint64) {
	s.T.Helper()
	var all []attendance.Body
	for _, id := range pupils {
		all = append(all, attendance.CheckIn{UserID: id, Kind: attendance.In, Age: s.Now() - at, Recorded: true})
	}
	s.Do(all...)
}

// checkOut checks pupils out now.
func (s *school) checkOut(pupils ...uint64) {
	s.T.Helper()
	s.CheckIn(attendance.Out, pupils...)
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
	s.T.Helper()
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
	id := s.Do(token).ID
	s.nodes[1].devices.Note(id, attendance.MillisOf(s.nodes[1].Now()))
	return id
}

func (s *school) note(pupil uint64, code attendance.Code, state attendance.NoteState) attendance.Outcome {
	s.T.Helper()
	days := attendance.Dates{First: s.monday, Last: s.monday}
	return s.Put(attendance.Note{UserID: pupil, Dates: days, Code: code, State: state})
}

func (s *school) correct(pupil uint64, code attendance.Code) attendance.Outcome {
	s.T.Helper()
	return s.Put(attendance.Correction{UserID: pupil, Day: s.monday, Session: 1, Code: code, Reason: "seen"})
}

// look returns the observations of a teacher of class 1 who looks at some pupils now, or at the end of Monday's first
// session.
func (s *school) look(saw attendance.Code, pupils ...uint64) (x attendance.ObservationChanges) {
	at := min(s.Now(), s.at("14:00"))
	for _, id := range pupils {
		x.Added = append(x.Added, attendance.Observation{
			UserID: id, Day: s.monday, Session: 1, Saw: saw, At: at, Afterwards: at < s.Now(), GroupID: 1,
		})
	}
	return x
}

// miss stores a roll call of class 1 that marks some pupils absent on Monday.
func (s *school) miss(pupils ...uint64) {
	s.T.Helper()
	call := attendance.RollCall{GroupID: 1, Day: s.monday, Session: 1, Missing: pupils, ByName: true, IsObserved: true}
	s.Do(attendance.PutRoll{
		Seq: s.Meta().Seq, Call: call, Reason: "roll call", Observations: s.look(attendance.Absent, pupils...),
	})
}

// teach stores a lesson of class 1 on Monday that marks a pupil present.
func (s *school) teach(pupil uint64) attendance.Outcome {
	s.T.Helper()
	now := attendance.Minute((s.Now() - s.zone.Start(s.monday)) / minute)
	slot := attendance.Slot{GroupID: 1, TeacherID: 20, Day: s.monday, From: now, Until: now + 45}
	return s.Put(attendance.Lesson{
		Slot: slot, Title: "IPA", State: attendance.LessonHeld, Present: []uint64{pupil},
		Observations: s.look(attendance.Present, pupil),
	})
}

// claim lets the phone of a pupil claim now that it has arrived at 06:55.
func (s *school) claim(pupil uint64) attendance.Outcome {
	s.T.Helper()
	return s.Do(attendance.CheckIn{UserID: pupil, Kind: attendance.In, Offline: true, ClientTime: s.at("06:55")})
}

// setHours sets the special hours of Monday, or removes them.
func (s *school) setHours(sessions ...attendance.Hours) attendance.Outcome {
	s.T.Helper()
	days := attendance.Dates{First: s.monday, Last: s.monday}
	return s.Put(attendance.SpecialDay{Name: "flood", Dates: days, Sessions: sessions})
}

// wantTaken checks the texts that the gateway has taken since the last call.
func (s *school) wantTaken(want ...string) (taken []gateway.Message) {
	s.T.Helper()
	var got []string
	for _, m := range s.taken {
		got = append(got, m.Text)
	}
	if !slices.Equal(got, want) {
		s.T.Errorf("by %s the gateway took %q, want %q", s.Now().Time().In(time.FixedZone("", 7*3600)), got, want)
	}
	taken, s.taken = s.taken, nil
	return taken
}

func (s *school) notices() (all []store.Notice) {
	s.Must(s.State.View(func(tx *store.ReadTx) (err error) {
		all, err = tx.Notices(attendance.Always())
		return err
	}))
	return all
}

// wantStates checks all notices, as a follower shows them: pupil, type, and the state or the holds.
func (s *school) wantStates(want ...string) {
	s.T.Helper()
	follower := s.nodes[1-s.leader]
	holdsOf := follower.sender.LeadersReport(s.T.Context()).holdsLookup()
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
		s.T.Errorf("notices are %q, want %q", got, want)
	}
}

// decide applies a decision of the desk to all notices.
func (s *school) decide(d Decision) {
	s.T.Helper()
	for _, n := range s.notices() {
		if next := d.apply(n); next != n {
			s.Do(next.Put())
		}
	}
}
