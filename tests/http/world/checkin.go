package world

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/queue/mirror"
	"github.com/hadir-school/hadir/school/checkin/proof"
	"github.com/hadir-school/hadir/store"
)

const (
	Key1 = "01930000-0000-7000-8000-000000000001"
	Key2 = "01930000-0000-7000-8000-000000000002"
	Key3 = "01930000-0000-7000-8000-000000000003"
)

const CheckInBody = `{"type":"in","latitude":-6.2009,"longitude":106.8451,"accuracy_m":18,"client_time":"2026-11-23T06:58:13.902Z"}`

func (w *World) CheckIn(user int, key, body string) Reply {
	w.T.Helper()
	return w.Do(user, "POST", "/api/v1/checkins", body, "Idempotency-Key", key)
}

// Claim sends a user's own claim of an arrival on Tuesday, with further fields, and returns its seq.
func (s School) Claim(who int, clock, fields string) any {
	s.T.Helper()
	return s.Must(who, "POST /checkins", fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q%s}`, Local(Tuesday, clock), fields)).Doc["seq"]
}

func (s School) WantOpen(seqs ...any) {
	s.T.Helper()
	if got := IDs(s.Must(AdminID, "GET /reviews?all=true", ""), "seq"); fmt.Sprintf("%v", got) != fmt.Sprintf("%v", seqs) {
		s.T.Errorf("open reviews: %v, want %v", got, seqs)
	}
}

// SendCard sends a card of the kiosk with further fields, and returns the look and the type of the result.
func (s School) SendCard(key string, card int, more string) string {
	s.T.Helper()
	r := s.Do(KioskID, "POST", "/kiosk/cards", fmt.Sprintf(`{"card":"%d"%s}`, card, more), "Idempotency-Key", key)
	return fmt.Sprint(r.Doc["look"], " ", r.Doc["type"])
}

// ReadAt returns the field of a card that was read at a time of Monday.
func ReadAt(clock string) string { return fmt.Sprintf(`,"client_time":%q`, Local(Monday, clock)) }

const (
	Campus   = `{"name":"Kampus","latitude":-6.2009,"longitude":106.8451,"radius_m":100}`
	Triangle = `[{"latitude":-6.2,"longitude":106.8},{"latitude":-6.201,"longitude":106.8},{"latitude":-6.2,"longitude":106.801}]`

	AtSchool = `"latitude":-6.2009,"longitude":106.8451,"accuracy_m":12`
	InBed    = `"latitude":-6.2109,"longitude":106.8451,"accuracy_m":30`
	InParis  = `"latitude":48.8566,"longitude":2.3522,"accuracy_m":5000`
)

// NewCampus returns a school with a place, on Tuesday at 06:50.
func NewCampus(t *testing.T) School {
	t.Helper()
	s := NewSchool(t)
	s.Must(AdminID, "POST /places", Campus)
	s.SetClock(Tuesday, "06:50")
	return s
}

const Arrive = `{"type":"in"}`

// GateScreen pairs a screen, and returns its id and a function that returns its present code.
func (s School) GateScreen(groups ...uint64) (id uint64, scan func() string) {
	s.T.Helper()
	s.PairAs(GateID, attendance.GateScope, groups...)
	var state struct {
		Screen uint64
		Key    []byte
	}
	if err := json.Unmarshal(s.Get(GateID, "/gate/state").Bytes, &state); err != nil {
		s.T.Fatal(err)
	}
	return state.Screen, func() string { return proof.GateCode(state.Key, state.Screen, attendance.MillisOf(s.Clock.Now())) }
}

// Phone returns the headers of a new check-in with a gate code.
type Phone func(code string) []string

func NewPhone(t *testing.T) Phone {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return func(code string) []string {
		id := uuid.NewString()
		signed := sha256.Sum256([]byte("hadir-check-in-1 " + id + " " + code))
		r, s, errSign := ecdsa.Sign(rand.Reader, key, signed[:])
		public, err := key.PublicKey.Bytes()
		if errSign != nil || err != nil {
			t.Fatal(errSign, err)
		}
		signature := slices.Concat(public, r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32)))
		return []string{"Idempotency-Key", id, proof.GateCodeHeader, code, proof.SignatureHeader, base64.RawURLEncoding.EncodeToString(signature)}
	}
}

// FakeQueue queues all check-ins, decides all, or fails.
type FakeQueue struct {
	Node *FakeNode

	mu      sync.Mutex
	Queues  bool
	Fails   error
	Unable  error
	Entries map[string]store.OutboxEntry
}

func (q *FakeQueue) Set(f func(*FakeQueue)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	f(q)
}

func KeyOf(p attendance.Principal, key string) string { return p.String() + " " + key }

func (q *FakeQueue) CheckIn(ctx context.Context, req cluster.Request) (queue.Answer, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.Fails != nil {
		return queue.Answer{}, q.Fails
	}
	if !q.Queues {
		result, err := q.Node.Propose(ctx, req)
		return queue.Answer{Result: result}, err
	}
	e := store.OutboxEntry{N: 1, State: store.OutboxWaiting, Command: req.Command, Receipt: store.Receipt{Wall: attendance.MillisOf(req.ReceivedAt)}}
	q.Entries[KeyOf(req.Command.Principal, req.Command.Key)] = e
	return queue.Answer{Queued: &e, Copies: []queue.Copy{{Where: "n1", Fsync: true}}}, nil
}

func (q *FakeQueue) FindAnywhere(_ context.Context, p attendance.Principal, key string) (queue.Found, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	e, ok := q.Entries[KeyOf(p, key)]
	if !ok {
		return queue.Found{}, store.ErrNotFound
	}
	return queue.Found{OutboxEntry: e, Node: "n1"}, nil
}

func (q *FakeQueue) Usable() error {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.Unable
}

func (q *FakeQueue) Received() uint64 { return q.Depth().Waiting }

func (q *FakeQueue) Depth() store.OutboxDepth {
	q.mu.Lock()
	defer q.mu.Unlock()
	return store.OutboxDepth{Waiting: uint64(len(q.Entries))}
}

func (q *FakeQueue) Waiting(uint64, int) ([]store.OutboxEntry, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Collect(maps.Values(q.Entries)), nil
}

const QueuedKey = "01930000-0000-7000-8000-0000000000aa"

// FakeBacklog records the actions that it receives.
type FakeBacklog struct {
	Actions []string
	Gone    string // a node that does not answer
	Jobs    []jobs.Job

	RedisError string // why n1 cannot use Redis; "" if it can

	mu      sync.Mutex
	Waiting uint64 // at n1; at least 3
}

// Wait sets the number of queued check-ins at n1.
func (b *FakeBacklog) Wait(n uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.Waiting = n
}

func (b *FakeBacklog) View(context.Context) (backlog.View, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	v := backlog.View{
		Nodes: []queue.View{
			{
				Node: "n1", Waiting: max(3, b.Waiting), Failed: 1, Bytes: 512, OldestAge: 1500 * time.Millisecond, Decided: 9, PerSecond: 1.5,
				EmptyIn: 1200 * time.Millisecond, Waited: 9, WaitHalf: 800 * time.Millisecond, Wait99: 4 * time.Second, Mirror: &queue.MirrorView{Up: true, Fsync: true},
			},
			{Node: "n2", Error: "out of reach"},
		},
		Redis: &mirror.Tasks{Scheduled: 3, Archived: 1}, Jobs: b.Jobs, FailedTotal: 2,
		Failed: []backlog.Failed{
			{
				Place: "n1", ID: "17", Principal: "user:3", Key: QueuedKey, UserID: AniID, Kind: "in", ReceivedAt: 1_700_000_000_000,
				FailedAt: 1_700_000_001_000, Reason: "no",
			},
			{Place: backlog.Redis, ID: "rubbish", Reason: "foreign", FailedAt: 5},
		},
	}
	if b.RedisError != "" {
		v.Nodes[0].Mirror, v.Redis = &queue.MirrorView{Why: b.RedisError}, nil
	}
	for _, j := range b.Jobs {
		if j.State == jobs.Failed {
			place, id := backlog.Locate(j.ID)
			v.Failed = append(v.Failed, backlog.Failed{
				Place: place, ID: id, Key: j.ID, JobKind: j.Kind, Reason: j.Kind + ": " + j.Reason,
			})
			v.FailedTotal++
		}
	}
	return v, nil
}

func (b *FakeBacklog) Act(_ context.Context, a backlog.Action) (int, error) {
	if a.Place == b.Gone {
		return 0, errors.New("out of reach")
	}
	b.Actions = append(b.Actions, fmt.Sprintf("%+v", a))
	return max(1, len(a.IDs)), nil
}

// Audit returns the audit events of the state as "action subject note".
func (w *World) Audit() (notes []string) {
	w.T.Helper()
	err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
		for seq := uint64(1); seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if n, ok := e.Detail.(attendance.AuditNote); ok {
				notes = append(notes, strings.TrimSpace(n.Action+" "+n.Subject+" "+n.Note))
			}
		}
		return nil
	})
	if err != nil {
		w.T.Fatal(err)
	}
	return notes
}

func (*FakeBacklog) Import(sealed []byte) (bool, error) {
	switch string(sealed) {
	case "known":
		return true, nil
	case "foreign":
		return false, backlog.ErrForeign
	case "full":
		return false, store.ErrOutboxFull
	}
	return false, nil
}

const Leaves = `{"type":"out"}`

// AfterRestart sends a check-in that has waited under a doubtful clock, and returns the path of its review.
func (s School) AfterRestart(user uint64, body attendance.CheckIn) string {
	s.T.Helper()
	body.UserID, body.Kind = user, attendance.In
	body.Recorded, body.WallClock = true, true
	sender := attendance.Principal{Kind: attendance.UserPrincipal, ID: user}
	command := attendance.Command{Principal: sender, Key: "waited", Node: "n3", Body: body}
	result, err := s.Node.Propose(s.T.Context(), cluster.Request{Command: command, ReceivedAt: s.Clock.Now()})
	if err != nil || result.Outcome.Status != attendance.ReviewStatus {
		s.T.Fatalf("%+v: %v", result.Outcome, err)
	}
	return fmt.Sprint("/reviews/", result.Outcome.Seq)
}

// NewRestartedSchool returns a school on Monday at 09:00, and a check-in that its machine has dated 06:50.
func NewRestartedSchool(t *testing.T) (School, attendance.CheckIn) {
	t.Helper()
	s := NewRollSchool(t)
	s.SetClock(Monday, "09:00")
	return s, attendance.CheckIn{ReceivedAt: attendance.MillisOf(s.Clock.Now().Add(-130 * time.Minute)), InDoubt: true}
}
