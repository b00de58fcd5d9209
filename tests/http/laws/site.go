package laws

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/http/world"
)

const (
	origin    = "http://school.test"
	apiPrefix = "/api/v1"
)

// site is the school in one state, with a server. One goroutine uses it.
type site struct {
	*School
	t       *testing.T
	node    *world.FakeNode
	api     *world.QuietAPI
	secrets map[string]secret // by marker
	latest  *view             // nil if time has passed since
	faults  *[]Fault          // shared with the forks
}

// must ends the test if the harness itself has failed.
func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// fork calls f with a copy of the site, which has a clock of its own.
func (s *site) fork(f func(*site)) { s.keepState(func(now past) { now(f) }) }

// past calls a function with a site in an earlier state.
type past func(func(*site))

// keepState calls f with a copy of the present state. The copy gets a server only if f needs one.
func (s *site) keepState(f func(past)) {
	s.must(s.node.Fork(s.dir, func(node *world.FakeNode) error {
		node.Clock = clocktest.New()
		node.Clock.Set(s.node.Clock.Now())
		fork := *s
		fork.node, fork.secrets = node, maps.Clone(s.secrets)
		f(fork.withNewServer)
		return nil
	}))
}

// withNewServer calls f with another server of the same state.
func (s *site) withNewServer(f func(*site)) {
	api, err := world.NewQuietAPI(s.api.Config, s.node)
	s.must(err)
	defer api.Close(context.Background())

	other := *s
	other.api = api
	f(&other)
}

func (s *site) read(f func(*store.ReadTx) error) { s.must(s.node.Machine.State().View(f)) }

func (s *site) today() attendance.Day {
	return dayOf(s.node.Clock.Now().In(world.JakartaZone).Format(time.DateOnly))
}

// wait lets time pass, and begins the day as the leader does.
func (s *site) wait(d time.Duration) {
	s.node.Clock.Advance(d)
	s.node.SetUp(s.t, attendance.BeginDay{})
	s.latest = nil
}

// lastSeq returns the seq of the newest event.
func (s *site) lastSeq() (seq uint64) {
	s.read(func(tx *store.ReadTx) error {
		seq = tx.Meta().Seq
		return nil
	})
	return seq
}

// itemVersions returns a number that changes with each stored item. Such a change has no event.
func (s *site) itemVersions() (sum uint64) {
	s.read(func(tx *store.ReadTx) error {
		for _, name := range tx.ItemNames("") {
			sum += tx.ItemVersion(name)
		}
		return nil
	})
	return sum
}

// changesAfter returns the events after a seq, without those that even a refusal may store.
func (s *site) changesAfter(seq uint64) (changes []attendance.Event) {
	s.read(func(tx *store.ReadTx) error {
		for seq++; seq <= tx.Meta().Seq; seq++ {
			e, err := tx.Event(seq)
			if err != nil {
				return err
			}
			if !onlyRecordsAttempt(e) {
				changes = append(changes, e)
			}
		}
		return nil
	})
	return changes
}

// signIn returns the token of a new session.
func (s *site) signIn(user uint64) (token string) {
	s.read(func(tx *store.ReadTx) error {
		u, err := tx.User(user)
		until := s.node.Clock.Now().Add(time.Hour)
		token = world.SignToken(bytes.Repeat([]byte{7}, 32), user, u.SignInEpoch, tx.Meta().SignInEpoch, until)
		return err
	})
	return token
}

// watched returns the server as an actor reaches it. It checks law 2 for every response.
func (s *site) watched(who actor) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		response := httptest.NewRecorder()
		s.api.ServeHTTP(response, r)
		s.checkShown(who, r.Method+" "+r.URL.RequestURI(), response.Body.Bytes())

		maps.Copy(w.Header(), response.Header())
		w.WriteHeader(response.Code)
		_, err := response.Body.WriteTo(w)
		s.must(err)
	})
}

func (s *site) cookies(who actor) []*http.Cookie {
	if who.user == 0 {
		return s.guardianCookies
	}
	english := &http.Cookie{Name: "hadir_lang", Value: "en", Path: "/"}
	return []*http.Cookie{english, {Name: "hadir_session", Value: s.signIn(who.user), Path: "/"}}
}

func (s *site) browser(who actor) presstest.Browser {
	return presstest.NewBrowser(s.watched(who), s.cookies(who)...)
}

// request sends a line such as "GET /notes" to the JSON API as an actor.
func (s *site) request(who actor, line, body string) *httptest.ResponseRecorder {
	return s.send(s.watched(who), s.signIn(who.user), line, body)
}

func (s *site) send(to http.Handler, token, line, body string) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(line, " ")
	r := httptest.NewRequestWithContext(s.t.Context(), method, origin+apiPrefix+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer "+token)
	if body != "" {
		r.Header.Set("Content-Type", mediaTypeOf(body))
	}
	response := httptest.NewRecorder()
	to.ServeHTTP(response, r)
	return response
}

func mediaTypeOf(body string) string {
	if strings.HasPrefix(body, "{") {
		return "application/json"
	}
	if mediaType := http.DetectContentType([]byte(body)); strings.HasPrefix(mediaType, "image/") {
		return mediaType
	}
	return "text/csv"
}

// isAccepted reports whether a token belongs to a session that has not ended.
func (s *site) isAccepted(token string) bool {
	return s.send(s.api, token, "GET /session", "").Code == http.StatusOK
}

// adminToken returns the token of an administrator. The school has two, because a press may lock one of them out.
func (s *site) adminToken() string {
	for _, user := range []uint64{secondAdminID, world.AdminID} {
		if token := s.signIn(user); s.send(s.api, token, "GET /settings", "").Code == http.StatusOK {
			return token
		}
	}
	s.t.Fatal("no administrator can sign in")
	return ""
}
