package link_test

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/parents/link"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/store"
)

const (
	ani         = 1
	phone       = "628123456789"
	rightDigits = "6789"
)

// school has one pupil, whose guardian has a phone number.
type school struct{ *schooltest.School }

func newSchool(s *schooltest.School) school {
	s.AddUser("Ani", attendance.Student)
	s.Put(attendance.Guardian{UserID: ani, Phone: phone})
	return school{s}
}

// putLink issues or replaces Ani's link, and returns a visit with its code.
func (s school) putLink(change attendance.LinkChange) link.Visit {
	secret, err := attendance.NewLinkSecret(rand.Reader)
	s.Must(err)
	l := attendance.Link{UserID: ani, Change: change, Secret: secret}
	s.Put(l)
	return link.Visit{Code: l.Code()}
}

func (s school) open(v link.Visit, digits string) (token string, err error) {
	token, _, err = link.Open(s.T.Context(), &s.Cluster, v, digits)
	return token, err
}

// sendKey returns the code of a key to a number, which is valid for one minute.
func (s school) sendKey(to attendance.PhoneNumber) (code string) {
	s.Do(settings.GuardianKeys.Put(true))
	key := attendance.NoticeKey{UserID: ani, Day: s.Today(), Phone: to, Topic: attendance.KeyTopic, Number: 1}
	sent := s.Put(attendance.Notice{
		NoticeKey: key, State: attendance.NoticeSent, Due: s.Now(), Expires: s.Now() + 60_000,
	})
	s.Must(s.State.View(func(tx *store.ReadTx) error {
		notice, err := tx.Notice(sent.ID)
		if err != nil {
			return err
		}
		code, err = notices.KeyCode(tx, notice)
		return err
	}))
	return code
}

// Otherwise a client could guess the digits without a limit while the cluster has no quorum.
func TestUncountedTryRevealsNothing(t *testing.T) {
	t.Parallel()
	for _, digits := range []string{rightDigits, "0000"} {
		t.Run(digits, func(t *testing.T) {
			schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
				s := newSchool(base)
				visit := s.putLink(attendance.LinkIssued)
				before := s.Entries()
				inject(func() {
					token, err := s.open(visit, digits)
					if (err == nil || errors.Is(err, link.ErrWrongDigits)) && s.Entries() == before {
						s.T.Errorf("the result %v was not counted", err)
					}
					if (token != "") != (err == nil && digits == rightDigits) {
						s.T.Errorf("token %q with error %v", token, err)
					}
				})
			})
		})
	}
}

// racingNode runs a function before it decides a proposal.
type racingNode struct {
	*schooltest.School
	before func()
}

func (n racingNode) Propose(ctx context.Context, req cluster.Request) (cluster.Result, error) {
	n.Cluster.Node = n.School
	n.before()
	return n.School.Propose(ctx, req)
}

func TestRightDigitsFailIfTheLinkClosesDuringTheTry(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		want   error
		change func(school, link.Visit)
	}{
		"replaced": {access.ErrNoLink, func(s school, _ link.Visit) { s.putLink(attendance.LinkReplaced) }},
		"locked": {link.ErrLocked, func(s school, v link.Visit) {
			entrance, err := link.Find(s.T.Context(), &s.Cluster, v, access.Strong)
			s.Must(err)
			for range entrance.TriesLeft {
				if _, err := s.open(v, "0000"); !errors.Is(err, link.ErrWrongDigits) {
					s.T.Fatalf("wrong digits: %v", err)
				}
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(schooltest.New(t))
			visit := s.putLink(attendance.LinkIssued)
			s.Cluster.Node = racingNode{s.School, func() { tt.change(s, visit) }}
			if token, err := s.open(visit, rightDigits); !errors.Is(err, tt.want) || token != "" {
				t.Errorf("got %q, %v, want %v", token, err, tt.want)
			}
		})
	}
}

func TestKeyOpensOneDeviceUnderEachFault(t *testing.T) {
	t.Parallel()
	schooltest.EachFault(t, func(base *schooltest.School, inject func(func())) {
		s, ctx := newSchool(base), base.T.Context()
		code := s.sendKey(phone)
		var tokens map[uint64]string
		var err error
		inject(func() { tokens, err = link.UseKey(ctx, &s.Cluster, code, "first") })
		if err != nil {
			tokens, err = link.UseKey(ctx, &s.Cluster, code, "first")
			s.Must(err)
		}

		_, err = s.Cluster.Guardian(ctx, ani, tokens[ani], access.Purpose{})
		s.Must(err)
		if _, err := link.UseKey(ctx, &s.Cluster, code, "second"); !errors.Is(err, link.ErrKeyUsed) {
			s.T.Errorf("second device: got %v, want ErrKeyUsed", err)
		}
	})
}

func TestInvalidKeyOpensNothing(t *testing.T) {
	t.Parallel()
	after := func(change func(school)) func(school) string {
		return func(s school) string {
			code := s.sendKey(phone)
			change(s)
			return code
		}
	}
	for name, tt := range map[string]struct {
		want error
		code func(school) string
	}{
		"malformed":      {access.ErrNoLink, func(s school) string { return "x" + s.sendKey(phone) }},
		"unknown":        {access.ErrNoLink, func(s school) string { return "9" + s.sendKey(phone) }},
		"truncated":      {access.ErrNoLink, func(s school) string { return s.sendKey(phone)[:10] }},
		"former number":  {access.ErrNoLink, func(s school) string { return s.sendKey("628111111111") }},
		"expired":        {link.ErrKeyExpired, after(func(s school) { s.Clock.Advance(time.Minute) })},
		"turned off":     {link.ErrKeyExpired, after(func(s school) { s.Do(settings.GuardianKeys.Put(false)) })},
		"damaged secret": {store.ErrCorrupt, after(func(s school) { s.Damage("secrets") })},
		"damaged key":    {store.ErrCorrupt, after(func(s school) { s.Damage("facts") })},
		"damaged pupil":  {store.ErrCorrupt, after(func(s school) { s.Damage("users") })},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSchool(schooltest.New(t))
			tokens, err := link.UseKey(t.Context(), &s.Cluster, tt.code(s), "press")
			if !errors.Is(err, tt.want) || tokens != nil {
				t.Errorf("got %v, %v, want %v", tokens, err, tt.want)
			}
		})
	}
}

func TestGuardianLosesAccessDuringARequest(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		want   error
		change func(school)
	}{
		"replaced link":  {access.ErrNoLink, func(s school) { s.putLink(attendance.LinkReplaced) }},
		"damaged link":   {store.ErrCorrupt, func(s school) { s.Damage("facts") }},
		"damaged secret": {store.ErrCorrupt, func(s school) { s.Damage("secrets") }},
	} {
		t.Run(name, func(t *testing.T) {
			s, ctx := newSchool(schooltest.New(t)), t.Context()
			token, err := s.open(s.putLink(attendance.LinkIssued), rightDigits)
			s.Must(err)
			c, err := s.Cluster.Guardian(ctx, ani, token, access.Purpose{})
			s.Must(err)
			tt.change(s)

			_, err = c.Read(ctx, cluster.Read{}, func(*access.Scope) error { return nil })
			if !errors.Is(err, tt.want) {
				t.Errorf("running request: got %v, want %v", err, tt.want)
			}
			if _, err := s.Cluster.Guardian(ctx, ani, token, access.Purpose{}); !errors.Is(err, tt.want) {
				t.Errorf("new request: got %v, want %v", err, tt.want)
			}
		})
	}
}

func TestMalformedCodeOrTokenOpensNothing(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	s.putLink(attendance.LinkIssued)
	for _, text := range []string{"", "1", "1.", "1-", "x.y"} {
		if _, err := s.open(link.Visit{Code: text}, rightDigits); !errors.Is(err, access.ErrNoLink) {
			t.Errorf("code %q: got %v, want ErrNoLink", text, err)
		}
		if _, err := s.Cluster.Guardian(t.Context(), ani, text, access.Purpose{}); !errors.Is(err, access.ErrNoLink) {
			t.Errorf("token %q: got %v, want ErrNoLink", text, err)
		}
	}
}

func TestRequestOfAnEarlierDayIsListedWhileItWaits(t *testing.T) {
	t.Parallel()
	s := newSchool(schooltest.New(t))
	note := attendance.Note{
		UserID: ani, Dates: attendance.Dates{First: s.Today(), Last: s.Today()},
		Code: attendance.Sick, ByGuardian: true,
	}
	for _, note.State = range []attendance.NoteState{attendance.Approved, attendance.Refused, attendance.Requested} {
		s.Put(note)
	}

	all, err := schooltest.Read(s.School, ani, func(scope *access.Scope) ([]link.Request, error) {
		return link.Requests(scope, (s.Today() + 1).Onwards())
	})
	if err != nil || len(all) != 1 || all[0].State != attendance.Requested {
		t.Errorf("got %+v, %v; want only the open request", all, err)
	}
}
