package http_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/queue"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/tests/http/world"
)

// maxAllocations bounds what the handlers allocate for one check-in. Under load, a fifth of the CPU time goes into
// allocations and their collection.
const maxAllocations = 70

func TestCheckInAllocatesLittle(t *testing.T) {
	for sender, send := range checkInSenders(t) {
		got := math.Inf(1)
		for range 5 { // the least: other goroutines allocate, too
			got = min(got, testing.AllocsPerRun(10, send))
		}
		if got > maxAllocations {
			t.Errorf("%s: %.0f allocations, want at most %d", sender, got, maxAllocations)
		}
		t.Logf("%s: %.0f allocations", sender, got)
	}
}

// checkInSenders returns functions that pass a check-in to the handlers, by the kind of the sender.
func checkInSenders(t *testing.T) map[string]func() {
	w := world.New(t)
	secret, hash, err := access.NewDeviceSecret(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	w.Node.SetUp(t, attendance.PutToken{Name: "Gate", Hash: hash[:]})
	config := w.Config
	config.Queue = acceptingQueue{w.Queue}
	api, err := httpapi.New(config) // without the checks of the contract
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { api.Close(context.Background()) })
	senders := make(map[string]func())
	for sender, c := range map[string]struct{ token, body string }{
		"phone": {w.TokenOf(world.AniID), world.CheckInBody},
		"gate": {
			secret, fmt.Sprintf(`{"user_id":%d,"type":"in","latitude":-6.2009,"longitude":106.8451}`, world.BudiID),
		},
	} {
		body := bytes.NewReader([]byte(c.body))
		r := httptest.NewRequest(http.MethodPost, "/api/v1/checkins", body)
		r.Header.Set("Authorization", "Bearer "+c.token)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Idempotency-Key", world.Key1)
		response := &unread{header: make(http.Header)}
		senders[sender] = func() {
			w.Clock.Advance(time.Second) // below the limit of requests
			body.Reset([]byte(c.body))
			clear(response.header)
			api.ServeHTTP(response, r)
			if response.status != http.StatusCreated {
				t.Fatalf("%s: status %d", sender, response.status)
			}
		}
	}
	return senders
}

// acceptingQueue accepts each check-in without a cluster.
type acceptingQueue struct{ *world.FakeQueue }

func (acceptingQueue) CheckIn(_ context.Context, req cluster.Request) (queue.Answer, error) {
	out := attendance.Outcome{Status: attendance.AcceptedStatus, Seq: 7, Record: &attendance.Record{
		ID: 7, Kind: attendance.In, At: attendance.MillisOf(req.ReceivedAt), Location: attendance.Location{Known: true}, Node: "n1",
	}}
	return queue.Answer{Result: cluster.Result{Outcome: out, Leader: "n2", Term: 3, Index: 9}}, nil
}

// unread is a response that only keeps its status and headers.
type unread struct {
	header http.Header
	status int
}

func (u *unread) Header() http.Header              { return u.header }
func (u *unread) WriteHeader(status int)           { u.status = status }
func (u *unread) Write(b []byte) (int, error)      { return len(b), nil }
func (u *unread) SetReadDeadline(time.Time) error  { return nil }
func (u *unread) SetWriteDeadline(time.Time) error { return nil }
