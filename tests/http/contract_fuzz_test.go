package http_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/tests/http/world"
)

// requestGap is the time between two requests of one user that keeps them below the rate limit.
const requestGap = 500 * time.Millisecond

func FuzzCheckInBody(f *testing.F) {
	for _, s := range []string{
		world.CheckInBody, `{}`, `{"type":"out","location_error":"timeout"}`, `{"type":"in","latitude":1e-9,"longitude":-0.0}`,
		`{"type":"in","latitude":90,"longitude":-180,"accuracy_m":1e12}`, `{"type":"in","latitude":NaN}`, "{\"type\":\"\xff\"}",
		`{"type":"in","user_id":3,"offline":true,"client_time":"2026-11-23T06:58:13.902+07:00"}`, `[1,{"a":[]}]`, world.CheckInBody + world.CheckInBody,
	} {
		f.Add([]byte(s))
	}
	w := world.New(f)
	token := w.LongToken(world.AniID)
	f.Fuzz(func(t *testing.T, body []byte) {
		w.Clock.Advance(requestGap)
		before := w.Node.Proposals()
		r := httptest.NewRequest(http.MethodPost, "/api/v1/checkins", strings.NewReader(string(body)))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+token)
		to := httptest.NewRecorder()
		w.API.ServeHTTP(to, r)
		switch proposed := w.Node.Proposals() - before; to.Code {
		case 201, 409, 422, 202:
			if proposed != 1 {
				t.Errorf("%d with %d proposals", to.Code, proposed)
			}
		case 400, 403, 413:
			if proposed != 0 {
				t.Errorf("%d, and proposed: %s", to.Code, to.Body)
			}
		default:
			t.Errorf("%d for %q: %s", to.Code, body, to.Body)
		}
	})
}

// FuzzRecordQueries sends arbitrary queries. A list returns a page or a 4xx status.
func FuzzRecordQueries(f *testing.F) {
	paths := []string{"attendances", "attendances/11/logs", "logs", "reviews", "journal", "stats/today", "checkins/" + world.Key1}
	for i, s := range []string{
		"", "limit=1", "cursor=20000.1770000000000.11", "after=3&limit=2", "before=9&event_type=user.created", "from=2026-01-01&to=2026-12-31",
		"date=0001-01-01", "from=9999-12-31", "min_index=18446744073709551615", "after=9223372036854775807", "before=9223372036854775807",
		"cursor=-2147483648.0.18446744073709551615", "cursor=2147483647.253402300799999.0", "user_id=9223372036854775807&format=csv",
		"q=%00&node_id=%ff", "q=i&limit=200&type=out", "consistency=strong&max_stale_ms=86400000", "a=1;b=2", "&&&=", "format=csv&user_id=0",
	} {
		f.Add(uint8(i), s)
	}
	w := world.New(f)
	w.CheckIn(world.AniID, world.Key1, world.CheckInBody)
	w.CheckIn(world.BudiID, world.Key1, `{"type":"in","offline":true,"client_time":"2026-01-05T06:58:13Z"}`)
	tokens := []string{w.TokenOf(world.AdminID), w.TokenOf(world.TeacherID), w.TokenOf(world.AniID)}
	f.Fuzz(func(t *testing.T, where uint8, query string) {
		before := w.Node.Proposals()
		for _, token := range tokens {
			r := httptest.NewRequest(http.MethodGet, "/api/v1/"+paths[int(where)%len(paths)], nil)
			r.URL.RawQuery = query
			r.Header.Set("Authorization", "Bearer "+token)
			to := httptest.NewRecorder()
			w.API.ServeHTTP(to, r)
			switch to.Code {
			case 200, 400, 403, 404:
			case 503:
				if !strings.Contains(to.Body.String(), `"code":"behind"`) { // min_index of the future
					t.Errorf("%s?%s: %s", r.URL.Path, query, to.Body)
				}
			default:
				t.Errorf("%s?%s: %d %s", r.URL.Path, query, to.Code, to.Body)
			}
		}
		if w.Node.Proposals() != before {
			t.Errorf("%q proposed something", query)
		}
	})
}

// FuzzReview sends arbitrary decisions. Only valid ones are proposed, once.
func FuzzReview(f *testing.F) {
	for _, s := range []string{
		`{"decision":"accept"}`, `{"decision":"reject","note":"x"}`, `{}`, `{"decision":"accept","note":""}`, "{\"decision\":\"reject\",\"note\":\"\\u0000\"}",
		`{"decision":"reject","note":"é ✓"}`, `[]`, `{"decision":null}`, `{"decision":"ACCEPT"}`,
	} {
		f.Add("11", []byte(s))
		f.Add("12", []byte(s))
	}
	for _, path := range []string{"0", "-1", "99999999999999999999", "1e3", "%31", "é", " "} {
		f.Add(path, []byte(`{"decision":"reject"}`))
	}
	w := world.New(f)
	w.DecideQueued(world.AniID, attendance.In, world.Key1, w.Clock.Now().Add(-8*24*time.Hour))
	claim := `{"type":"in","offline":true,"client_time":"2026-01-05T06:58:13Z"}`
	w.CheckIn(world.BudiID, world.Key1, claim)
	token := w.LongToken(world.AdminID)
	f.Fuzz(func(t *testing.T, seq string, body []byte) {
		w.Clock.Advance(requestGap)
		before := w.Node.Proposals()
		r := httptest.NewRequest(http.MethodPost, "/api/v1/reviews/x", strings.NewReader(string(body)))
		r.URL.Path = "/api/v1/reviews/" + seq
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+token)
		to := httptest.NewRecorder()
		w.API.ServeHTTP(to, r)
		switch proposed := w.Node.Proposals() - before; to.Code {
		case 200:
			if proposed != 1 {
				t.Errorf("%d with %d proposals", to.Code, proposed)
			}
		case 400, 404, 409, 413, 422:
			if proposed != 0 {
				t.Errorf("%d, and proposed: %s", to.Code, to.Body)
			}
		default:
			t.Errorf("%d for %q %q: %s", to.Code, seq, body, to.Body)
		}
	})
}

func FuzzIdempotencyKey(f *testing.F) {
	for _, s := range []string{world.Key1, strings.ToUpper(world.Key1), `"` + world.Key1 + `"`, "01JDQ8Z5T3W1X9V7K2M4N6P8R0", "01jdq8z5t3w1x9v7k2m4n6p8r0", "", "x", "é", `""`} {
		f.Add(s)
	}
	w := world.New(f)
	token := w.LongToken(world.AniID)
	f.Fuzz(func(t *testing.T, key string) {
		w.Clock.Advance(requestGap)
		if canonical, ok := web.ParseKey(key); ok {
			if again, ok := web.ParseKey(canonical); !ok || again != canonical {
				t.Errorf("%q has the canonical form %q, whose own form is %q", key, canonical, again)
			}
		}
		r := httptest.NewRequest(http.MethodPost, "/api/v1/checkins", strings.NewReader(`{"type":"in"}`))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+token)
		r.Header["Idempotency-Key"] = []string{key}
		to := httptest.NewRecorder()
		w.API.ServeHTTP(to, r)
		if _, ok := web.ParseKey(key); ok != (to.Code == 201 || to.Code == 409) || (!ok && to.Code != 400) {
			t.Errorf("key %q: %d %s", key, to.Code, to.Body)
		}
	})
}
