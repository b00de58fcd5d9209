package demo

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/school/site/admin"
)

func TestPupilsAreThoseWhoCanCheckIn(t *testing.T) {
	ago := func(d time.Duration) string { return time.Now().Add(-d).Format(time.RFC3339) }
	items := map[string]string{
		"/api/v1/users": `{"id":1,"role":"teacher","active":true}, {"id":2,"role":"student"},
			{"id":3,"role":"student","active":true,"email":"visitor"}, {"id":4,"role":"student","active":true},
			{"id":5,"role":"student","active":true,"name":"Ayu"}, {"id":6,"role":"student","active":true,"name":"Eka"}`,
		"/api/v1/days": `{"user_id":4,"sessions":[{"code":"sick"}]}`,
		"/api/v1/attendances": fmt.Sprintf(`{"user_id":5,"type":"in","timestamp":%q},
			{"user_id":6,"type":"in","timestamp":%q}`, ago(0), ago(restTime)),
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Authorization"); got != "Bearer session" {
			t.Errorf("%s is read as %q", r.URL, got)
		}
		fmt.Fprintf(w, `{"items":[%s]}`, items[r.URL.Path])
	}))
	defer node.Close()
	m := NewMorning(MorningConfig{Balancer: node.URL, Accounts: []admin.Account{{Email: "visitor"}}})
	defer m.Close()

	ask := func(method, query string, status int, want ...pupil) {
		t.Helper()
		w, r := httptest.NewRecorder(), httptest.NewRequest(method, pupilsPath+query, nil)
		r.Header.Set("Cookie", signInCookie+"=session")
		m.servePupils(w, r)
		var got struct{ Pupils []pupil }
		err := json.Unmarshal(w.Body.Bytes(), &got)
		if err != nil || w.Code != status || !slices.Equal(got.Pupils, want) {
			t.Errorf("%s %s: %d %s, want %d %v", method, query, w.Code, w.Body, status, want)
		}
	}
	ask("GET", "", http.StatusMethodNotAllowed)
	for _, count := range []string{"0", "101", "many"} {
		ask("POST", "?count="+count, http.StatusBadRequest)
	}
	ask("POST", "?count=3", http.StatusConflict)
	ask("POST", "?count=2", http.StatusOK, pupil{6, "Eka", "in"}, pupil{5, "Ayu", "out"})
	ask("POST", "", http.StatusOK, pupil{6, "Eka", "out"})
	ask("POST", "", http.StatusConflict)
	node.Close()
	ask("POST", "", http.StatusBadGateway)
}

func TestPageAndMorningCauseNoDuplicatesForEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var users []api.User
		var ids []uint64
		for id := range uint64(1000) {
			users, ids = append(users, api.User{ID: id}), append(ids, id)
		}
		l := newLedger()
		c := newCrowd(ids, l)
		byPage, byCrowd := make(map[passage]time.Time), make(map[passage]time.Time)
		isInWindow := func(at time.Time) bool { return time.Since(at) < 5*time.Minute }

		var pressed time.Time
		// The sleep advances virtual time at the crowd's pace, so that reservations expire as in a real morning.
		for began := time.Now(); time.Since(began) < morningLength; time.Sleep(c.Pause()) {
			user, kind := c.Next()
			next := passage{user, kind}
			isSecondPress := time.Since(byCrowd[next]) < time.Second
			if isInWindow(byPage[next]) || (isInWindow(byCrowd[next]) && !isSecondPress) {
				t.Fatalf("after %s, the morning repeats %v", time.Since(began), next)
			}
			byCrowd[next] = time.Now()
			if time.Since(pressed) < 10*time.Second {
				continue
			}

			pressed = time.Now()
			pupils := l.reserve(30, users[:970])
			if len(pupils) != 30 {
				t.Fatalf("after %s, the page gets %d pupils", time.Since(began), len(pupils))
			}
			for _, pupil := range pupils {
				p := passage{pupil.ID, pupil.Type}
				if isInWindow(byPage[p]) || isInWindow(byCrowd[p]) {
					t.Fatalf("after %s, the page repeats %v", time.Since(began), p)
				}
				byPage[p] = pressed
			}
		}
	})
}
