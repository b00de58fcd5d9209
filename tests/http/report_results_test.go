package http_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// fakeCache is a cache that nodes share.
type fakeCache struct {
	mu         sync.Mutex
	by         map[[sha256.Size]byte][]byte
	hits, puts int
}

func (f *fakeCache) Get(_ context.Context, key [sha256.Size]byte) ([]byte, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	v, hit := f.by[key]
	if hit {
		f.hits++
	}
	return v, hit
}

func (f *fakeCache) Put(key [sha256.Size]byte, value []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.puts++
	f.by[key] = value
}

func (f *fakeCache) counts() (hits, puts int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.hits, f.puts
}

// uncached returns the response of a new API without a cache.
func uncached(w *world.World, who int, path string) []byte {
	w.T.Helper()
	c := w.Config
	c.Cache = nil
	api, err := httpapi.New(c)
	if err != nil {
		w.T.Fatal(err)
	}
	defer api.Close(w.T.Context())
	r := httptest.NewRequest(http.MethodGet, path, nil)
	r.Header.Set("Authorization", "Bearer "+w.TokenOf(who))
	to := httptest.NewRecorder()
	api.ServeHTTP(to, r)
	return to.Body.Bytes()
}

// After every kind of change the response equals that of a node without a cache.
func TestResultsAreNeverStale(t *testing.T) {
	t.Parallel()
	f := &fakeCache{by: make(map[[sha256.Size]byte][]byte)}
	w := world.New(t, func(c *httpapi.Config) { c.Cache = f })
	w.Clock.Freeze()
	addCheckIns(w, 2*store.MaxPage+10) // of Ani and Citra in turn
	questions := []string{"?format=csv", "?format=csv&q=a", "?format=csv&type=out"}
	compare := func() {
		t.Helper()
		for range 2 { // the second time from the cache
			for _, who := range []int{world.AdminID, world.TeacherID, world.AniID} {
				for _, q := range questions {
					got := w.Get(who, "/api/v1/attendances"+q)
					w.Want(got, http.StatusOK, "")
					if want := uncached(w, who, "/api/v1/attendances"+q); !bytes.Equal(got.Bytes, want) {
						t.Fatalf("user %d, %s: %.300s, want %.300s", who, q, got.Bytes, want)
					}
				}
			}
		}
	}
	compare()
	for _, change := range []func(){
		func() { w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "") },
		func() {
			w.Node.SetUp(t, attendance.PutUser{UserID: world.AniID, Name: "Hani", Email: world.Emails[world.AniID], Role: attendance.Student, Active: new(true)})
		},
		func() {
			w.Node.SetUp(t, attendance.PutGroup{GroupID: 1, Name: "X-1", Kind: attendance.Class, RemoveMembers: []uint64{world.AniID}})
		},
	} {
		change()
		compare()
	}
	hits, puts := f.counts()
	if puts == 0 || hits != 0 {
		t.Errorf("%d hits and %d puts in the shared cache: this node has its own results", hits, puts)
	}
	// Another node finds the results in the shared cache.
	other := world.New(t, func(c *httpapi.Config) { c.Cache, c.Node = f, w.Node })
	other.Token = w.Token
	if a, b := other.Get(world.AdminID, "/api/v1/attendances?format=csv"), w.Get(world.AdminID,
		"/api/v1/attendances?format=csv"); !bytes.Equal(a.Bytes, b.Bytes) {
		t.Error("the files differ")
	}
	if hits, _ := f.counts(); hits != 1 {
		t.Errorf("%d hits", hits)
	}
	other.Get(world.AdminID, "/api/v1/attendances?format=csv")
	other.Get(world.AdminID, "/api/v1/attendances?format=xlsx")
	if got := other.API.CacheView(); got.RedisHits != 1 || got.MemoryHits != 1 || got.Misses != 1 {
		t.Errorf("the other node counts %+v, want one of each", got)
	}
}

// A cached result is only used for callers with the same scope.
func TestResultsAreCachedForEachScope(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	addCheckIns(w, 2*store.MaxPage+10) // each of Ani and Citra has more than one part
	of := func(who int) string {
		t.Helper()
		r := w.Get(who, "/api/v1/attendances?format=csv")
		w.Want(r, http.StatusOK, "")
		return string(r.Bytes)
	}
	citra := world.Emails[world.CitraID]
	for range 2 {
		sees := func(who int) bool { return strings.Contains(of(who), citra) }
		if !sees(world.AdminID) || sees(world.TeacherID) || sees(world.AniID) || !sees(world.CitraID) {
			t.Fatal("a caller gets the result of another scope")
		}
	}
	ofCitra := fmt.Sprintf("/api/v1/attendances?format=csv&user_id=%d", world.CitraID)
	w.Want(w.Get(world.TeacherID, ofCitra), http.StatusForbidden, "forbidden")
	// A request for a newer state gets no cached result.
	w.Want(w.Get(world.AdminID, "/api/v1/attendances?format=csv&min_index=99999"), http.StatusServiceUnavailable,
		"behind")
	w.Node.Set(func(n *world.FakeNode) { n.ReadErr = cluster.ErrBehind })
	if r := w.Get(world.AdminID, "/api/v1/attendances?format=csv"); r.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("an unreadable state: %d", r.StatusCode)
	}
}
