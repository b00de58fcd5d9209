package deploy_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/httpapi/openapi"
	"github.com/hadir-school/hadir/tests/system/harness"
)

func TestRetriedWritesDeclareTheIdempotencyKey(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	lb.handleAll(breakConnection)
	doc, err := openapi.Load()
	must(t, err)
	variable := regexp.MustCompile(`\{\w+\}`)
	isKey := func(p openapi.Parameter) bool { return doc.Parameter(p).Name == "Idempotency-Key" }

	// docs/operate/load-balancer.md explains why these routes are sent once, although they have a key.
	sentOnce := regexp.MustCompile(`^/api/v1/((cluster|queue|export|notices)/.*|tokens|reviews|gateway/trial|` +
		`restore/confirm|.*/(promote|undo|replace|password|bundle|read-again))$`)

	for _, route := range doc.Paths {
		path := variable.ReplaceAllString(route.Name, "1")
		for _, operation := range route.Value {
			// nginx retries a sign-in and the other methods without a key.
			method := strings.ToUpper(operation.Name)
			if path == "/api/v1/session" || (method != http.MethodPost && method != http.MethodPatch) {
				continue
			}

			lb.send(t, method, path, "{}", "Idempotency-Key", "k")
			want := slices.ContainsFunc(operation.Value.Parameters, isKey) && !sentOnce.MatchString(path)
			if got := len(lb.takeRequests()) > 1; got != want {
				t.Errorf("%s %s: retried is %t, want %t", method, route.Name, got, want)
			}
		}
	}
}

// ordinaryWrites succeed in this order. In a path, {} is the location of the latest object that was created.
var ordinaryWrites = []struct{ method, path, body string }{
	{"POST", "/users", `{"name":"Ani","email":"ani@deploy.example","role":"student"}`},
	{"PATCH", "{}", `{"name":"Ani Lestari"}`},
	{"PUT", "{}/identifiers/nis", `{"value":"90017"}`},
	{"DELETE", "{}/identifiers/nis", ""},
	{"POST", "{}/guardian-link", ""},
	{"DELETE", "{}/guardian-link/lock", ""},
	{"DELETE", "{}", ""},
	{"POST", "{}/remove", ""},
	{"POST", "{}/erase", ""},
	{"POST", "/groups", `{"name":"Choir","kind":"class"}`},
	{"PATCH", "{}", `{"name":"Band"}`},
	{"DELETE", "{}", ""},
	{"PATCH", "/settings", `{"counts_from":"DAY"}`},
	{"POST", "/groups/1/join", `{"users":[3],"since":"DAY"}`},
	{"POST", "/schedules", `{"name":"Daily","since":"DAY","week":[HOURS,HOURS,HOURS,HOURS,HOURS,HOURS,HOURS]}`},
	{"PATCH", "{}", `{"name":"Morning"}`},
	{"POST", "/assignments", `{"to":"site","schedule_id":1,"since":"DAY"}`},
	{"POST", "/roll-calls", `{"group_id":1,"date":"DAY","missing":[3]}`},
	{"DELETE", "{}", ""},
	{"PUT", "/bells", `{"week":[[{"number":1,"from":"07:15","until":"08:00"}],[],[],[],[],[],[]]}`},
	{"POST", "/lessons", `{"group_id":1,"date":"DAY","from":"07:30","until":"08:00","subject":"Art","present":[3]}`},
	{"PATCH", "{}", `{"topic":"Colours"}`},
	{"DELETE", "{}", ""},
	{"POST", "/notes", `{"user_id":3,"first":"DAY","code":"sick","text":"fever"}`},
	{"PATCH", "{}", `{"text":"cough"}`},
	{"DELETE", "{}", ""},
	{"POST", "/note-batches", `{"group_ids":[1],"first":"DAY","code":"on_duty","text":"museum"}`},
	{"PATCH", "{}", `{"state":"withdrawn"}`},
	{"DELETE", "{}", ""},
	{"POST", "/corrections", `{"user_id":3,"date":"DAY","in":"06:55","reason":"card forgotten"}`},
	{"POST", "/special-days", `{"name":"Flood","first":"DAY","kind":"off"}`},
	{"POST", "/duties", `{"user_id":1,"kind":"front_desk","first":"DAY","last":"DAY"}`},
	{"POST", "/guardians", `{"user_id":3,"relation":"mother","name":"Sri","phone":"0800-0000-1234"}`},
	{"POST", "/places", `{"name":"Field","latitude":-6.2,"longitude":106.8,"radius_m":150}`},
	{"DELETE", "/bells", ""},
	{"PUT", "/at-risk/limits", `{"absent_days":3,"missed_percent":9,"streak_days":3,"late_days":5,"trend_points":9}`},
}

// TestRetriedWriteIsDecidedOnce lets a real node carry out each write, and loses its response. The next node must
// return the same decision.
func TestRetriedWriteIsDecidedOnce(t *testing.T) {
	t.Parallel()
	lb := startNginx(t)
	// A roll call needs a running school day, so the school is where it is noon. Its date is that of UTC.
	now := time.Now().UTC()
	token := lb.loseFirstResponses(t, fmt.Sprintf("--time-zone=Etc/GMT%+d", now.Hour()-12))

	var created string
	placeholders := strings.NewReplacer("DAY", now.Format(time.DateOnly), "HOURS", `[{"start":"07:00","end":"14:00"}]`)
	for _, write := range ordinaryWrites {
		path := strings.Replace("/api/v1"+write.path, "/api/v1{}", created, 1)
		out := lb.send(t, write.method, path, placeholders.Replace(write.body),
			"Idempotency-Key", api.NewKey(), "Authorization", "Bearer "+token, "Content-Type", "application/json")
		if out.status/100 != 2 || out.header.Get("Idempotency-Replayed") != "true" {
			t.Errorf("%s %s: %d %s, want a replayed success", write.method, path, out.status, out.body)
		}
		created = cmp.Or(out.header.Get("Location"), created)
	}
}

// loseFirstResponses starts a cluster behind the fake nodes, which drop the first response under each idempotency key.
// It returns the token of an administrator.
func (lb *loadBalancer) loseFirstResponses(t *testing.T, flags ...string) string {
	t.Helper()
	c, err := harness.New(harness.Options{Bin: program(t), Dir: t.TempDir(), Students: 3, Args: flags})
	must(t, err)
	t.Cleanup(c.Close)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	must(t, c.Up(ctx))

	var keys sync.Map
	for i, n := range lb.nodes {
		target, err := url.Parse(c.Nodes[i].URL)
		must(t, err)
		proxy := httputil.NewSingleHostReverseProxy(target)
		n.handle(func(w http.ResponseWriter, r *http.Request) {
			if _, isRetry := keys.LoadOrStore(r.Header.Get("Idempotency-Key"), true); isRetry {
				proxy.ServeHTTP(w, r)
				return
			}
			proxy.ServeHTTP(httptest.NewRecorder(), r)
			breakConnection(w, r)
		})
	}
	return c.Admin.Token
}
