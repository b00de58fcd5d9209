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
func (w *world) uncached(who int, path string) []byte {
	w.t.Helper()
	c := w.config
	c.Cache = nil
	api, err := httpapi.New(c)
	if err != nil {
		w.t.Fatal(err)
	}
	defer api.Close(w.t.Context())
	r := httptest.NewRequest(http.MethodGet, path, nil)
	r.Header.Set("Authorization", "Bearer "+w.tokenOf(who))
	to := httptest.NewRecorder()
	api.ServeHTTP(to, r)
	return to.Body.Bytes()
}

// After every kind of change the response equals that of a node without a cache.
func TestResultsAreNeverStale(t *testing.T) {
	t.Parallel()
	f := &fakeCache{by: make(map[[sha256.Size]byte][]byte)}
	w := newWorld(t, func(c *httpapi.Config) { c.Cache = f })
	w.clock.Freeze()
	w.addCheckIns(2*store.MaxPage + 10) // of Ani and Citra in turn
	questions := []string{"?format=csv", "?format=csv&q=a", "?format=csv&type=out"}
	compare := func() {
		t.Helper()
		for range 2 { // the second time from the cache
			for _, who := range []int{adminID, teacherID, aniID} {
				for _, q := range questions {
					got := w.get(who, "/api/v1/attendances"+q)
					w.want(got, http.StatusOK, "")
					if want := w.uncached(who, "/api/v1/attendances"+q); !bytes.Equal(got.body, want) {
						t.Fatalf("user %d, %s: %.300s, want %.300s", who, q, got.body, want)
					}
				}
			}
		}
	}
	compare()
	for _, change := range []func(){
		func() { w.want(w.checkIn(aniID, key1, checkInBody), http.StatusCreated, "") },
		func() {
			w.node.setUp(t, attendance.PutUser{UserID: aniID, Name: "Hani", Email: emails[aniID], Role: attendance.Student, Active: new(true)})
		},
		func() {
			w.node.setUp(t, attendance.PutGroup{GroupID: 1, Name: "X-1", Kind: attendance.Class, RemoveMembers: []uint64{aniID}})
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
	other := newWorld(t, func(c *httpapi.Config) { c.Cache, c.Node = f, w.node })
	other.token = w.token
	if a, b := other.get(adminID, "/api/v1/attendances?format=csv"), w.get(adminID, "/api/v1/attendances?format=csv"); !bytes.Equal(a.body, b.body) {
		t.Error("the files differ")
	}
	if hits, _ := f.counts(); hits != 1 {
		t.Errorf("%d hits", hits)
	}
	other.get(adminID, "/api/v1/attendances?format=csv")
	other.get(adminID, "/api/v1/attendances?format=xlsx")
	if got := other.api.CacheView(); got.RedisHits != 1 || got.MemoryHits != 1 || got.Misses != 1 {
		t.Errorf("the other node counts %+v, want one of each", got)
	}
}

// A cached result is only used for callers with the same scope.
func TestResultsAreCachedForEachScope(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.clock.Freeze()
	w.addCheckIns(2*store.MaxPage + 10) // each of Ani and Citra has more than one part
	of := func(who int) string {
		t.Helper()
		r := w.get(who, "/api/v1/attendances?format=csv")
		w.want(r, http.StatusOK, "")
		return string(r.body)
	}
	citra := emails[citraID]
	for range 2 {
		sees := func(who int) bool { return strings.Contains(of(who), citra) }
		if !sees(adminID) || sees(teacherID) || sees(aniID) || !sees(citraID) {
			t.Fatal("a caller gets the result of another scope")
		}
	}
	ofCitra := fmt.Sprintf("/api/v1/attendances?format=csv&user_id=%d", citraID)
	w.want(w.get(teacherID, ofCitra), http.StatusForbidden, "forbidden")
	// A request for a newer state gets no cached result.
	w.want(w.get(adminID, "/api/v1/attendances?format=csv&min_index=99999"), http.StatusServiceUnavailable, "behind")
	w.node.set(func(n *fakeNode) { n.readErr = cluster.ErrBehind })
	if r := w.get(adminID, "/api/v1/attendances?format=csv"); r.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("an unreadable state: %d", r.StatusCode)
	}
}
