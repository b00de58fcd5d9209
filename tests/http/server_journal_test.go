package http_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/scratch"
)

// The journal has rejected requests, failed sign-ins and replays. Decisions are events instead.
func TestJournalHasRejectedRequests(t *testing.T) {
	t.Parallel()
	w, journal, _ := world.WithJournal(t)
	w.TokenOf(world.AniID)
	w.TokenOf(world.AdminID)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.AniID, world.Key2, world.CheckInBody), http.StatusConflict, "")
	w.Want(w.CheckIn(world.AniID, world.Key2, `{"type":"out"}`), http.StatusUnprocessableEntity, "key_reused") // decided: an event
	w.Want(w.Get(world.AniID, "/api/v1/attendances/999"), http.StatusNotFound, "not_found")                    // not recorded

	w.Want(w.CheckIn(world.AniID, world.Key3, `{"type":"sideways"}`), http.StatusBadRequest, "invalid_body")
	w.Want(w.SignIn("ANI@sekolah.test", "falsch-hunter2"), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.SignIn("hunter2", "x"), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.Get(0, "/api/v1/attendances"), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.Get(world.AniID, "/api/v1/journal"), http.StatusForbidden, "forbidden")
	w.Want(w.CheckIn(world.AniID, "", `{"type":"`+strings.Repeat("x", 65<<10)+`"}`), http.StatusRequestEntityTooLarge, "too_large")
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.Get(world.AniID, "/api/v1/attendances?page=2"), http.StatusBadRequest, "invalid_query")
	fields := url.Values{"login": {"Budi@sekolah.test"}, "password": {"hunter2"}}
	form := w.Do(0, "POST", "/sign-in", fields.Encode(), "Content-Type", "application/x-www-form-urlencoded")
	if form.StatusCode != http.StatusUnauthorized {
		t.Errorf("sign-in on the page: %d", form.StatusCode)
	}
	if err := journal.Close(); err != nil { // writes waiting rows
		t.Fatal(err)
	}
	want := []string{ // newest first
		"sign_in_failed 401  budi@sekolah.test POST /sign-in ",
		"invalid_query 400 user:3  GET /api/v1/attendances ",
		"replayed 201 user:3  POST /api/v1/checkins " + world.Key1,
		"too_large 413 user:3  POST /api/v1/checkins ",
		"forbidden 403 user:3  GET /api/v1/journal ",
		"unauthenticated 401   GET /api/v1/attendances ",
		"sign_in_failed 401  (not shown) POST /api/v1/session ",
		"sign_in_failed 401  ani@sekolah.test POST /api/v1/session ",
		"invalid_body 400 user:3  POST /api/v1/checkins " + world.Key3,
	}
	var got []string
	cursor := ""
	for range want {
		r := w.Get(world.AdminID, "/api/v1/journal?limit=2"+cursor)
		w.Want(r, http.StatusOK, "")
		if strings.Contains(string(r.Bytes), "hunter2") || strings.Contains(string(r.Bytes), "falsch") {
			t.Errorf("the journal has a password: %s", r.Bytes)
		}
		var page struct {
			NodeID string `json:"node_id"`
			Items  []struct {
				No, Count, Status                                   int
				First, Last                                         time.Time
				Why, From, Principal, Tried, Action, Key, RequestID string
			}
			Next *string `json:"next_cursor"`
		}
		if err := json.Unmarshal(r.Bytes, &page); err != nil {
			t.Fatal(err)
		}
		for _, i := range page.Items {
			got = append(got, fmt.Sprint(i.Why, " ", i.Status, " ", i.Principal, " ", i.Tried, " ", i.Action, " ", i.Key))
			if i.No != len(want)-len(got)+1 || i.Count != 1 || i.From != "127.0.0.1" || !i.First.Equal(i.Last) || i.First.IsZero() {
				t.Errorf("row: %+v", i)
			}
		}
		if page.NodeID != "n1" {
			t.Errorf("journal of %q", page.NodeID)
		}
		if page.Next == nil {
			break
		}
		cursor = "&cursor=" + *page.Next
	}
	if !slices.Equal(got, want) {
		t.Errorf("journal:\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for _, query := range []string{"limit=0", "cursor=x", "cursor=-1", "why=x", "min_index=1"} {
		w.Want(w.Get(world.AdminID, "/api/v1/journal?"+query), http.StatusBadRequest, "invalid_query")
	}
	w.Clock.Advance(31 * 24 * time.Hour)
	w.Token = map[int]string{}
	if r := w.Get(world.AdminID, "/api/v1/journal"); len(world.IDs(r, "no")) != 0 {
		t.Errorf("a month later: %s", r.Bytes)
	}
}

// A node without a journal serves an empty one.
func TestMissingJournalIsEmpty(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Want(w.SignIn("x@y", "z"), http.StatusUnauthorized, "unauthenticated")
	r := w.Get(world.AdminID, "/api/v1/journal")
	if w.Want(r, http.StatusOK, ""); len(world.IDs(r, "no")) != 0 || r.Doc["next_cursor"] != nil {
		t.Errorf("journal: %s", r.Bytes)
	}
}

// The limit keeps one user from filling the log. Other users are not affected.
func TestCheckInsOfAUserAreLimited(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	token := w.TokenOf(world.AniID)
	checkIn := func(token string) *httptest.ResponseRecorder {
		r := httptest.NewRequest(http.MethodPost, "/api/v1/checkins", strings.NewReader(`{"type":"in"}`))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+token)
		to := httptest.NewRecorder()
		w.API.ServeHTTP(to, r)
		return to
	}
	sent := 0
	for to := checkIn(token); to.Code != http.StatusTooManyRequests; to = checkIn(token) {
		if sent++; sent > 10_000 {
			t.Fatal("10 000 requests at one moment are not limited")
		}
	}
	if sent < 60 {
		t.Errorf("the limit is only %d requests at one moment", sent)
	}
	before := w.Node.Proposals()
	r := w.CheckIn(world.AniID, world.Key1, world.CheckInBody)
	w.Want(r, http.StatusTooManyRequests, "rate_limited")
	if r.Header.Get("Retry-After") != "1" || w.Node.Proposals() != before {
		t.Errorf("Retry-After %q, %d proposed", r.Header.Get("Retry-After"), w.Node.Proposals()-before)
	}
	w.Want(w.Get(world.AniID, "/api/v1/attendances"), http.StatusOK, "") // reads are not limited
	w.Want(w.CheckIn(world.BudiID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Clock.Advance(time.Minute)
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusConflict, "")
}

// 1 500 people behind one address check in within 60 seconds. Each request is sent twice, as after a
// lost response, and none is rejected.
func TestSchoolBehindOneAddressIsNotLimited(t *testing.T) {
	t.Parallel()
	w, _, _ := world.WithJournal(t)
	w.Clock.Freeze()
	const crowd = 1_500
	var people []attendance.Body
	for i := range crowd {
		people = append(people, attendance.PutUser{Name: fmt.Sprint("P", i), Email: fmt.Sprintf("p%d@x.test", i), Role: attendance.Student, Active: new(true)})
	}
	for chunk := range slices.Chunk(people, 50) {
		w.Node.SetUpAll(t, chunk...)
	}
	checkIn := func(i int) int {
		user := uint64(world.GoneID + 1 + i)
		r := httptest.NewRequest(http.MethodPost, "/api/v1/checkins", strings.NewReader(`{"type":"in"}`))
		r.RemoteAddr = "203.0.113.7:40000"
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Idempotency-Key", fmt.Sprintf("01930000-0000-7000-8000-%012d", i))
		r.Header.Set("Authorization", "Bearer "+world.SignToken(bytes.Repeat([]byte{7}, 32), user, 0, 0, w.Clock.Now().Add(time.Hour)))
		to := httptest.NewRecorder()
		w.API.ServeHTTP(to, r)
		return to.Code
	}
	var all sync.WaitGroup
	var mu sync.Mutex
	codes := make(map[int]int)
	turn := make(chan int)
	for range 8 {
		all.Go(func() {
			for i := range turn {
				for range 2 {
					code := checkIn(i)
					mu.Lock()
					codes[code]++
					mu.Unlock()
				}
			}
		})
	}
	for i := range crowd {
		w.Clock.Advance(time.Minute / crowd)
		turn <- i
	}
	close(turn)
	all.Wait()
	if len(codes) != 1 || codes[http.StatusCreated] != 2*crowd {
		t.Errorf("responses by status: %v", codes)
	}
	r := w.Get(world.AdminID, "/api/v1/stats/today")
	if r.At("people.arrived") != json.Number(fmt.Sprint(crowd)) || r.Doc["in"] != json.Number(fmt.Sprint(crowd)) {
		t.Errorf("counted: %s", r.Bytes[:min(len(r.Bytes), 300)])
	}
}

func TestBrokenJournalStopsNoRequest(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	own, err := store.OpenNode(filepath.Join(scratch.Dir(t), "node.db"), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if err := own.Close(); err != nil {
		t.Fatal(err)
	}
	var j *journal.Journal
	w := world.New(t, func(c *httpapi.Config) {
		j = journal.New(own, c.Clock, slog.New(slog.NewTextHandler(&log, nil)))
		c.Journal = j
	})
	w.Want(w.SignIn("x@y", "z"), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	if j.Close() == nil || !strings.Contains(log.String(), "cannot write journal of refused requests") {
		t.Errorf("log: %q", log.String())
	}
}
