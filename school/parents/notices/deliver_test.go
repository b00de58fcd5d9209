package notices

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/queue/backlog"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/hosting"
	"github.com/hadir-school/hadir/store"
)

var (
	errDown    = &gateway.Error{Class: gateway.ErrUnavailable, Fault: gateway.Unreachable, Detail: "p1 6281200000001"}
	errLimited = &gateway.Error{Class: gateway.ErrUnavailable, Fault: gateway.RateLimited, RetryAfter: 45 * time.Second}
	errRefused = &gateway.Error{Class: gateway.ErrRefused, Fault: gateway.WrongNumber}
	errLost    = &gateway.Error{Class: gateway.ErrUnknown, Fault: gateway.NoAnswer}
)

func always(err error) func(gateway.Message) error { return func(gateway.Message) error { return err } }

// only returns an answer that fails for one pupil.
func only(pupil uint64, err error) func(gateway.Message) error {
	return func(m gateway.Message) error {
		if m.Phone == string(phoneOf(pupil)) {
			return err
		}
		return nil
	}
}

func isReservation(b attendance.Body) bool {
	put, _ := b.(attendance.PutFact)
	n, _ := put.Content.(attendance.Notice)
	return n.State == attendance.NoticeSending
}

func (s *school) wantGaps(least time.Duration) {
	s.T.Helper()
	for i := 1; i < len(s.attempts); i++ {
		if gap := s.attempts[i].Sub(s.attempts[i-1]); gap < least {
			s.T.Errorf("attempt %d follows after %s, want at least %s", i, gap, least)
		}
	}
}

func (s *school) failures() (reasons []string) {
	all, err := s.nodes[1].sender.Failures(s.T.Context())
	s.Must(err)
	for _, f := range all {
		reasons = append(reasons, f.Reason)
	}
	return reasons
}

func TestUnavailableGatewayLosesNoMessage(t *testing.T) {
	for _, failure := range []*gateway.Error{errDown, errLimited} {
		s := newSchool(t)
		s.answer = always(failure)
		s.morning(1, 11)
		s.runUntil("08:10")
		s.wantGaps(max(time.Second, failure.RetryAfter))
		want := "message is being retried: " + string(failure.Fault)
		if got := s.failures(); !slices.Equal(got, []string{want, want}) || !s.nodes[0].sender.Report().IsFailing {
			t.Errorf("the backlog has %q", got)
		}

		s.answer = nil
		s.runUntil("08:12")
		s.wantStates("1 absent sent", "11 absent sent")
		if log := s.log.String(); len(s.taken) != 2 || strings.Contains(log, "6281") || strings.Contains(log, "p1") {
			t.Errorf("the gateway took %v, and the log has %s", s.taken, log)
		}
	}
}

func TestAbsenceHasOnlyAPageThatOpensFromHome(t *testing.T) {
	const page = "Report sickness or request leave: https://hadir.example.org/family/1"
	for name, tc := range map[string]struct {
		text    string
		hasLink bool
		end     string // "" for a text without the page
	}{
		"default":       {"", true, "\n\n" + page},
		"no link":       {"", false, ""},
		"own text":      {"{name}", true, ""},
		"own with page": {"{name}? {page}.", true, "? " + page + "."},
	} {
		s := newSchool(t)
		put, err := home.Item.Put(home.Settings{IsOpen: true, Address: "https://hadir.example.org"})
		s.Must(err)
		s.Do(put)
		s.configure(func(c *Settings) { c.Texts.Absent = tc.text })
		if tc.hasLink {
			s.Put(attendance.Link{UserID: 1, Change: attendance.LinkIssued, Secret: strings.Repeat("a", 26)})
		}
		s.morning(1)
		s.runUntil("08:10")

		if len(s.taken) != 1 {
			t.Fatalf("%s: the gateway took %v", name, s.taken)
		}
		if text := s.taken[0].Text; !strings.HasSuffix(text, tc.end) || strings.Contains(text, page) != (tc.end != "") {
			t.Errorf("%s: %q", name, text)
		}
	}
}

func TestFailingMessageBlocksNoOther(t *testing.T) {
	for failure, state := range map[*gateway.Error]string{errRefused: "failed", errLost: "failed", errDown: "waiting"} {
		s := newSchool(t)
		s.answer = only(1, failure)
		s.morning(1, 2, 11)
		s.runUntil("08:03")
		s.wantStates("1 absent "+state, "2 absent sent", "11 absent sent")
		if failure == errLost && len(s.taken) != 2+maxUnsure {
			t.Errorf("the gateway took %v", s.taken)
		}

		s.answer = nil
		found, err := s.nodes[1].sender.Act(t.Context(), backlog.Action{All: true})
		s.runUntil("08:04")
		s.wantStates("1 absent sent", "2 absent sent", "11 absent sent")
		if found != 1 || err != nil || len(s.failures()) > 0 {
			t.Errorf("retried %d: %v", found, err)
		}
	}
}

func TestMessageThatMayHaveArrivedIsRetracted(t *testing.T) {
	for failure, want := range map[*gateway.Error][]string{
		errLost: {"p1 absent", "p1 is recorded as present"},
		errDown: nil,
	} {
		s := newSchool(t)
		s.answer = func(gateway.Message) error {
			s.answer = nil
			s.correct(1, attendance.Present)
			return failure
		}
		s.morning(1)
		s.runUntil("08:02")
		s.wantTaken(want...)
	}
}

func TestRetractionPassesAPacedQueue(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Pause = MaxPause })
	s.morning(1, 2, 3, 11, 12)
	s.runFor(tick)
	s.decide(Decision{})
	s.runFor(35 * time.Second) // the next turn is after the wait of a retraction
	var first uint64
	_, err := fmt.Sscanf(s.taken[0].Text, "p%d", &first)
	s.Must(err)

	s.taken = nil
	s.correct(first, attendance.Present)
	s.runFor(maxRetractionPause)
	s.wantTaken(fmt.Sprintf("p%d is recorded as present", first))
	s.wantGaps(maxRetractionPause)
}

func TestAttendanceCodeAndLeadershipAreCheckedAfterTheReservation(t *testing.T) {
	for want, happens := range map[string]func(*school){
		"1 absent withdrawn": func(s *school) { s.arrive(1) },
		"1 absent waiting":   func(s *school) { s.elect(1) },
	} {
		s := newSchool(t)
		s.onCommit = func(b attendance.Body) {
			if isReservation(b) {
				s.onCommit = nil
				happens(s)
			}
		}
		s.morning(1)
		s.runFor(40 * time.Second)
		s.wantTaken()
		s.wantStates(want)
	}
}

func TestNewLeaderRepeatsOnlyTheMessageWhoseResultIsLost(t *testing.T) {
	for _, isKilled := range []bool{true, false} {
		s := newSchool(t)
		old := s.nodes[0]
		s.answer = func(gateway.Message) error {
			if len(s.taken) == 1 {
				s.answer, old.isDown = nil, true
				s.elect(1)
			}
			return nil
		}
		s.morning(1, 2, 11, 12)
		s.runFor(45 * time.Second)
		if len(s.taken) != 2 {
			t.Fatalf("the gateway took %v before the election had settled", s.taken)
		}

		want := 4 // a node that was only cut off still has the result
		old.isDown = false
		if isKilled {
			old.restart()
			want++
		}
		s.runUntil("08:04")
		s.wantStates("1 absent sent", "2 absent sent", "11 absent sent", "12 absent sent")
		ids := make(map[string]bool)
		for _, m := range s.taken {
			ids[m.ID] = true
		}
		if len(s.taken) != want || len(ids) != 4 {
			t.Errorf("killed %t: the gateway took %v", isKilled, s.taken)
		}
	}
}

// TestNoMessageContradictsTheAttendanceCode changes attendance codes, leaders and the gateway at random, even between a
// reservation and its attempt. At the end, each guardian who was notified of a code that has since changed has a
// retraction.
func TestNoMessageContradictsTheAttendanceCode(t *testing.T) {
	for seed := range uint64(8) {
		s, random := newSchool(t), rand.New(rand.NewPCG(seed, 0))
		s.configure(func(m *Settings) {
			m.Lateness, m.Pause = true, 3*time.Second
			m.Texts.Absent, m.Texts.Late, m.Texts.Retraction = "A {name}", "T {name}", "R {name} {status}"
		})
		failures := []error{nil, nil, nil, errDown, errLost, errRefused}
		s.answer = func(m gateway.Message) error {
			s.checkAgainstCode(m)
			return failures[random.IntN(len(failures))]
		}
		s.onCommit = func(b attendance.Body) {
			if isReservation(b) && random.IntN(3) == 0 {
				s.changeCode(random, b.(attendance.PutFact).Subject())
			}
		}
		s.morning(1, 2, 3, 11, 12)
		for range 50 {
			switch random.IntN(8) {
			case 0:
				s.nodes[s.leader].restart()
				s.elect(random.IntN(2))
			case 1:
				s.reasons ^= incomplete.Queued
			case 2, 3:
				s.decide(Decision{})
			default:
				s.changeCode(random, 1+random.Uint64N(2*classSize))
			}
			s.runFor(time.Duration(random.IntN(20)) * time.Second)
		}

		failures, s.onCommit = []error{nil}, nil
		s.decide(Decision{})
		s.runFor(3 * time.Minute)
		s.checkRetractions()
	}
}

func (s *school) changeCode(random *rand.Rand, pupil uint64) {
	switch codes := []attendance.Code{attendance.Present, attendance.Late, attendance.Absent}; random.IntN(4) {
	case 0:
		s.arrive(pupil)
	case 1:
		s.note(pupil, attendance.Sick, attendance.Approved)
	default:
		s.correct(pupil, codes[random.IntN(len(codes))])
	}
}

func (s *school) markOf(pupil uint64) (m attendance.Mark) {
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		g, err := tx.Register(s.monday.Only())
		s.Must(err)
		_, facts, err := g.Read(pupil)
		s.Must(err)
		m = attendance.Evaluate(facts, s.monday, s.Now()).Marks[0]
		return nil
	}))
	return m
}

func (s *school) checkAgainstCode(m gateway.Message) {
	var kind string
	var pupil uint64
	_, err := fmt.Sscanf(m.Text, "%s p%d", &kind, &pupil)
	s.Must(err)
	code := s.markOf(pupil).Code
	words := "is recorded as " + code.String()
	if code == attendance.Absent {
		words = "is not recorded as present"
	}
	isRight := map[string]bool{
		"A": code == attendance.Absent, "T": code == attendance.Late, "R": strings.Contains(m.Text, words),
	}
	if !isRight[kind] || m.Phone != string(phoneOf(pupil)) {
		s.T.Errorf("%v was sent for the letter %s", m, code)
	}
}

func (s *school) checkRetractions() {
	isTaken := func(key attendance.NoticeKey) bool {
		return slices.ContainsFunc(s.taken, func(m gateway.Message) bool { return m.ID == messageID(key) })
	}
	for _, n := range s.notices() {
		switch {
		case n.Retracts && !isTaken(n.Original()):
			s.T.Errorf("%+v retracts nothing", n)
		case !n.Retracts && isTaken(n.NoticeKey) && s.markOf(n.UserID).Code != n.About && !isTaken(n.Retraction()):
			s.T.Errorf("%+v has no retraction", n)
		}
	}
	if len(s.taken) < 5 {
		s.T.Errorf("only %d messages were sent", len(s.taken))
	}
}

// Pupil 13 becomes absent after the kill, and before the new leader sends the rest. Those reservations prove
// nothing.
func TestLeaderThatStaysDownStopsOnlyLaterMessages(t *testing.T) {
	s := newSchool(t)
	s.configure(func(m *Settings) { m.Pause = MaxPause })
	excuse := s.note(13, attendance.Sick, attendance.Approved)
	s.morning(1, 2, 11, 13)
	s.runFor(40 * time.Second)
	s.wantTaken(fmt.Sprintf("p%d absent", s.notices()[slices.IndexFunc(s.notices(), isSent)].UserID))

	s.nodes[0].isDown, s.reasons = true, incomplete.NodeAway|incomplete.Queued
	s.elect(1)
	s.remove(attendance.NoteFact, excuse)
	s.runUntil("08:03")
	s.wantTaken()
	s.reasons = incomplete.NodeAway
	s.runUntil("08:10")
	s.wantStates("1 absent sent", "2 absent sent", "11 absent sent", "13 absent node_away n1")
}

func isSent(n store.Notice) bool { return n.State == attendance.NoticeSent }

func TestReleasedMessageProvesNothingAboutANode(t *testing.T) {
	s := newSchool(t)
	s.nodes[1].isDown = true
	s.morning(1, 11)
	s.runUntil("08:01")
	s.Do(Decision{}.apply(s.notices()[0]).Put())
	s.runUntil("08:05")
	s.wantStates("1 absent sent", "11 absent node_away n2")
}

func TestHostedSchoolSendsItsURLAndCannotChooseAPrivateGateway(t *testing.T) {
	s := newSchool(t)
	var used gateway.Endpoint
	cfg := &s.nodes[0].sender.cfg
	cfg.Hosting = hosting.Hosting{URL: "https://smp1.absen.example.org"}
	cfg.Send = func(ctx context.Context, e gateway.Endpoint, m gateway.Message) error {
		used = e
		return s.receive(ctx, e, m)
	}
	s.configure(func(c *Settings) { c.Texts.Absent, c.Gateway.Private = "{page}", true })
	s.Put(attendance.Link{UserID: 1, Change: attendance.LinkIssued, Secret: strings.Repeat("a", 26)})
	s.morning(1)
	s.runUntil("08:10")

	if len(s.taken) != 1 || !strings.HasSuffix(s.taken[0].Text, cfg.Hosting.URL+"/family/1") {
		t.Errorf("the gateway took %v", s.taken)
	}
	if used.Private || !used.IsHosted {
		t.Errorf("the message was sent to %+v", used)
	}
}
