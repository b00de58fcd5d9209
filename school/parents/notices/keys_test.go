package notices

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	switches "github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/school/site/home"
)

// newSchoolWithKeys returns a school at 06:00 that is open from home, and sends keys.
func newSchoolWithKeys(t *testing.T) *school {
	s := newSchool(t)
	put, err := home.Item.Put(home.Settings{IsOpen: true, Address: "https://hadir.example.org"})
	s.Must(err)
	s.Do(put, switches.GuardianKeys.Put(true))
	return s
}

// requestKey sends a request through the follower.
func (s *school) requestKey(phone attendance.PhoneNumber) {
	s.T.Helper()
	s.Must(s.nodes[1-s.leader].sender.RequestKey(s.T.Context(), phone))
}

var keyPattern = regexp.MustCompile(`https://hadir\.example\.org/family/key\?k=(\d+-[a-z2-7]{24})\n`)

// wantKeys checks that the gateway has taken one key for each of some pupils since the last call, and nothing else.
func (s *school) wantKeys(pupils ...uint64) (codes []string) {
	s.T.Helper()
	var got, want []string
	for _, m := range s.taken {
		found := keyPattern.FindStringSubmatch(m.Text)
		if found == nil {
			s.T.Fatalf("the message has no key: %s", m.Text)
		}
		got, codes = append(got, m.Phone), append(codes, found[1])
	}
	for _, id := range pupils {
		want = append(want, string(phoneOf(id)))
	}
	if !slices.Equal(got, want) {
		s.T.Fatalf("keys went to %q, want %q", got, want)
	}
	s.taken = nil
	return codes
}

func TestKeyGoesOnlyToTheStoredNumberOfAnActivePupil(t *testing.T) {
	t.Parallel()
	s := newSchoolWithKeys(t)
	s.Do(attendance.PutUser{UserID: 2, Active: new(false)})
	s.runFor(time.Minute)
	before := s.Meta().Seq

	s.requestKey("6281299990000")
	s.requestKey(phoneOf(2))
	s.runFor(time.Minute)
	s.wantKeys()
	if s.Meta().Seq != before {
		t.Error("an unknown number has caused an event")
	}

	s.requestKey(phoneOf(1))
	s.runFor(time.Minute)
	if code := s.wantKeys(1)[0]; strings.Contains(s.log.String(), code) {
		t.Errorf("the log has the key:\n%s", &s.log)
	}
}

func TestNumberGetsThreeKeysADayFromAllLeaders(t *testing.T) {
	t.Parallel()
	s := newSchoolWithKeys(t)
	s.Put(attendance.Guardian{UserID: 5, Phone: phoneOf(1)}) // A sibling adds no keys.
	for i := range 6 {
		s.elect(i % 2)
		s.requestKey(phoneOf(1))
		s.runFor(10 * time.Second)
		s.requestKey(phoneOf(1)) // The last key answers it.
		s.runFor(2 * time.Minute)
	}
	if codes := s.wantKeys(1, 1, 1); len(slices.Compact(codes)) != 3 {
		t.Errorf("the keys repeat: %q", codes)
	}

	s.jump("24:30") // A guardian who asks at night is awake.
	s.requestKey(phoneOf(1))
	s.runFor(time.Minute)
	s.wantKeys(1)
}

func TestKeyWaitsBehindTheAbsences(t *testing.T) {
	t.Parallel()
	s := newSchoolWithKeys(t)
	s.configure(func(c *Settings) { c.Pause = 5 * time.Second })
	s.morning(1, 2, 3)
	s.requestKey(phoneOf(9))
	s.runUntil("08:05")

	var kinds []gateway.Kind
	for _, m := range s.taken {
		kinds = append(kinds, m.Kind)
	}
	absence := gateway.AbsenceWithLink // It has the link, although no slip was ever printed.
	if want := []gateway.Kind{absence, absence, absence, gateway.GuardianKey}; !slices.Equal(kinds, want) {
		t.Errorf("the gateway took %q, want %q", kinds, want)
	}
}

func TestSchoolHasACapOfKeys(t *testing.T) {
	t.Parallel()
	s := newSchoolWithKeys(t)
	var sent []attendance.Body
	for i := range uint64(maxKeysOfSchool - 1) {
		key := attendance.NoticeKey{
			UserID: 1 + i%20, Day: s.monday, Phone: phoneOf(100 + i), Topic: attendance.KeyTopic, Number: 1,
		}
		n := attendance.Notice{NoticeKey: key, State: attendance.NoticeSent}
		sent = append(sent, attendance.PutFact{Content: n})
	}
	s.Do(sent...)

	s.requestKey(phoneOf(1))
	s.requestKey(phoneOf(2))
	s.runFor(time.Minute)
	s.wantKeys(1)
	for _, phone := range []attendance.PhoneNumber{phoneOf(3), "6281299990000"} {
		if err := s.nodes[1].sender.RequestKey(t.Context(), phone); !errors.Is(err, ErrNoKeysLeft) {
			t.Errorf("beyond the cap, %s gets %v", phone, err)
		}
	}

	s.jump("24:30")
	s.runFor(tick)
	s.requestKey(phoneOf(2))
	s.runFor(time.Minute)
	s.wantKeys(2)
}

func TestKeyOutlastsAnOutageAndIsNeverSentTwice(t *testing.T) {
	t.Parallel()
	s := newSchoolWithKeys(t)
	failWith := func(class error) {
		s.answer = func(gateway.Message) error { return &gateway.Error{Class: class, Fault: gateway.NoAnswer} }
	}

	failWith(gateway.ErrUnavailable)
	s.requestKey(phoneOf(1))
	s.runFor(time.Minute)
	s.jump("07:00")
	s.arrive(allBut()...)
	s.requestKey(phoneOf(2))
	s.runFor(time.Minute)
	s.jump("08:01")
	s.answer = nil
	s.runFor(time.Minute)
	s.wantKeys(2) // The first guardian has stopped waiting.

	failWith(gateway.ErrUnknown)
	s.requestKey(phoneOf(3))
	s.runFor(10 * time.Minute)
	s.wantKeys(3)
}

func TestKeysNeedTheSwitchMessagesAndAPublicAddress(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*school){
		"switch":   func(s *school) { s.Do(switches.GuardianKeys.Put(false)) },
		"messages": func(s *school) { s.configure(func(c *Settings) { c.Enabled = false }) },
		"address":  func(s *school) { s.Do(home.Item.Delete()) },
	} {
		s := newSchoolWithKeys(t)
		s.requestKey(phoneOf(1))
		change(s)
		if err := s.nodes[1].sender.RequestKey(t.Context(), phoneOf(2)); !errors.Is(err, ErrNoKeys) {
			t.Errorf("without the %s, a request gets %v", name, err)
		}
		s.runFor(time.Minute)
		s.wantKeys()
	}
}
