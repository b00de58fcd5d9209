package http_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// rows parses CSV.
func rows(t testing.TB, body []byte) [][]string {
	t.Helper()
	in := csv.NewReader(bytes.NewReader(body))
	all, err := in.ReadAll()
	if err != nil {
		t.Fatalf("%v: %s", err, body)
	}
	return all
}

func column(rows [][]string, name string) []string {
	i := slices.Index(rows[0], name)
	out := []string{}
	for _, r := range rows[1:] {
		out = append(out, r[i])
	}
	return out
}

func TestCSV(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.TokenOf(world.BudiID)
	w.Node.SetUp(t, attendance.PutUser{UserID: world.BudiID, Name: `=HYPERLINK("http://x","Budi")`, Email: "-budi@sekolah.test", Role: attendance.Student, Active: new(true)})
	w.Node.SetUp(t, attendance.PutUser{UserID: world.CitraID, Name: "Citra, \"日本\" é", Email: world.Emails[world.CitraID], Role: attendance.Student, Active: new(true)})
	// 03:00 in Jakarta is the day before in UTC.
	w.Clock.Freeze()
	w.Clock.Set(time.Date(2026, 12, 6, 20, 0, 0, 12e6, time.UTC))
	w.Want(w.CheckIn(world.AniID, world.Key1, `{"type":"in","latitude":-6.2009,"longitude":106.8451,"accuracy_m":18}`), http.StatusCreated, "")
	w.Want(w.CheckIn(world.BudiID, world.Key1, `{"type":"in","location_error":"denied"}`), http.StatusCreated, "")
	w.Want(w.CheckInAtLevel5(world.CitraID, world.Key1, `{"type":"out","offline":true,"client_time":"2026-12-06T19:00:00Z"}`), http.StatusCreated, "")
	r := w.Do(world.AdminID, "GET", "/api/v1/attendances?date=2026-12-07", "", "Accept", "text/csv")
	w.Want(r, http.StatusOK, "")
	for name, want := range map[string]string{
		"Content-Type": "text/csv; charset=utf-8; header=present", "Content-Disposition": `attachment; filename="attendances-2026-12-07.csv"`,
		"Vary": "Accept", "X-Hadir-As-Of": "2026-12-06T20:00:00.012Z", "X-Hadir-Stale": "false",
	} {
		if got := r.Header.Get(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
	want := strings.Join([]string{
		`id,user_id,name,email,type,date,time,timestamp,first_seen_at,latitude,longitude,accuracy_m,` +
			`location_error,offline,claimed_at,claim_trusted,node_id,created_at,updated_at,` +
			`place,by,gate_code,device,from_outside`,
		`15,5,"Citra, ""日本"" é",citra@sekolah.test,out,2026-12-07,03:00:00,T,T,` +
			`,,,,true,2026-12-06T19:00:00.000Z,false,n1,T,T,unknown,self,false,none,false`,
		`14,4,"'=HYPERLINK(""http://x"",""Budi"")",'-budi@sekolah.test,in,2026-12-07,03:00:00,T,T,` +
			`,,,denied,false,,,n1,T,T,unknown,self,false,none,false`,
		`13,3,Ani,ani@sekolah.test,in,2026-12-07,03:00:00,T,T,` +
			`-6.2009,106.8451,18,,false,,,n1,T,T,unknown,self,false,none,false`, "",
	}, "\r\n")
	if diff := cmp.Diff(strings.ReplaceAll(want, "T,T", "2026-12-06T20:00:00.012Z,2026-12-06T20:00:00.012Z"),
		string(r.Bytes)); diff != "" {
		t.Error(diff)
	}
	// Filters and scopes are the same as for the list.
	for _, c := range []struct {
		who         int
		query, want string
	}{
		{world.AdminID, "", "5 4 3"}, {world.AdminID, "type=in", "4 3"}, {world.AdminID, "q=citra", "5"}, {world.AdminID, "date=2026-12-06", ""}, {world.AniID, "", "3"},
		{world.TeacherID, "", "4 3"}, {world.AdminID, "from=2026-12-07&to=2026-12-08&user_id=4", "4"},
	} {
		r := w.Get(c.who, "/api/v1/attendances?format=csv&"+c.query)
		w.Want(r, http.StatusOK, "")
		if got := strings.Join(column(rows(t, r.Bytes), "user_id"), " "); got != c.want {
			t.Errorf("user %d, %q: %s, want %s", c.who, c.query, got, c.want)
		}
	}
	if got := w.Get(world.AdminID, "/api/v1/attendances?format=csv&from=2026-12-07&to=2026-12-08").Header.Get("Content-Disposition"); got != `attachment; filename="attendances-2026-12-07-to-2026-12-08.csv"` {
		t.Errorf("file name: %s", got)
	}
	head := w.Do(world.AdminID, "HEAD", "/api/v1/attendances", "", "Accept", "text/csv")
	if head.StatusCode != http.StatusOK || len(head.Bytes) != 0 ||
		head.Header.Get("Content-Disposition") != `attachment; filename="attendances.csv"` {
		t.Errorf("HEAD: %d %v %q", head.StatusCode, head.Header, head.Bytes)
	}
	for accept, isCSV := range map[string]bool{
		"text/csv; q=0.5, application/xml": true, "text/csv;q=0": false, "text/html,*/*;q=0.8": false, "": false, "application/json": false, "text/csv;": true,
	} {
		r := w.Do(world.AdminID, "GET", "/api/v1/attendances", "", "Accept", accept)
		if got := strings.HasPrefix(r.Header.Get("Content-Type"), "text/csv"); got != isCSV {
			t.Errorf("Accept %q: %s", accept, r.Header.Get("Content-Type"))
		}
	}
	// Errors are reported before the file starts.
	for path, want := range map[string]struct {
		status int
		code   string
	}{
		"format=csv&limit=5": {400, "invalid_query"}, "format=csv&cursor=1.2.3": {400, "invalid_query"},
		"format=ods":           {400, "invalid_query"},
		"format=csv&user_id=5": {403, "forbidden"}, "format=csv&min_index=9999": {503, "behind"},
	} {
		r := w.Get(world.AniID, "/api/v1/attendances?"+path)
		w.Want(r, want.status, want.code)
	}
}

// addCheckIns adds n check-ins of Ani and Citra in turn, an hour apart.
func addCheckIns(w *world.World, n int) {
	w.T.Helper()
	w.Node.Mu.Lock()
	defer w.Node.Mu.Unlock()
	for i := range n {
		w.Clock.Advance(time.Hour)
		result, err := w.Node.Apply(cluster.Request{ReceivedAt: w.Clock.Now(), Command: attendance.Command{
			Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n2",
			Body: attendance.CheckIn{UserID: []uint64{world.AniID, world.CitraID}[i%2], Kind: attendance.In},
		}})
		if err != nil || result.Outcome.Status != attendance.AcceptedStatus {
			w.T.Fatalf("check-in %d: %+v %v", i, result.Outcome, err)
		}
	}
}

// Each page of a long file is read separately. The file has each row of the list once, even if records
// are added in between.
func TestCSVIsComplete(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	addCheckIns(w, 2*store.MaxPage+30)
	var want []string
	for cursor := ""; ; {
		r := w.Get(world.AdminID, "/api/v1/attendances?limit=200"+cursor)
		want = append(want, world.IDs(r, "id")...)
		next, more := r.Doc["next_cursor"].(string)
		if !more {
			break
		}
		cursor = "&cursor=" + next
	}
	reads := 0
	w.Node.Set(func(n *world.FakeNode) {
		n.OnRead = func() {
			reads++
			addCheckIns(w, 1)
		}
	})
	r := w.Get(world.AdminID, "/api/v1/attendances?format=csv")
	w.Node.Set(func(n *world.FakeNode) { n.OnRead = nil })
	got := column(rows(t, r.Bytes), "id")
	// The first page may have records that were added before it was read.
	if got = slices.DeleteFunc(got, func(id string) bool { return !slices.Contains(want, id) }); !slices.Equal(got, want) {
		t.Errorf("%d rows, want %d", len(got), len(want))
	}
	if reads < 3 {
		t.Errorf("%d reads for three pages", reads)
	}
}

// After an error the connection is aborted, so that the file does not look complete.
func TestFailedCSVEndsTheConnection(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	addCheckIns(w, 3*store.MaxPage)
	token := w.TokenOf(world.AdminID)
	reads := 0
	w.Node.Set(func(n *world.FakeNode) {
		n.OnRead = func() {
			if reads++; reads == 3 {
				n.Set(func(n *world.FakeNode) { n.ReadErr = store.ErrCorrupt })
			}
		}
	})
	request, err := http.NewRequestWithContext(t.Context(), "GET", w.URL+"/api/v1/attendances?format=csv", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := w.Browser().Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("status %d, then %v", response.StatusCode, err)
	}
	if n := bytes.Count(body, []byte("\n")); n == 0 || n > store.MaxPage+1 {
		t.Errorf("%d lines were sent", n)
	}
}

// The logs have every event by seq, without gaps.
func TestLogs(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.CheckIn(world.AniID, world.Key1, world.CheckInBody)
	w.CheckIn(world.AniID, world.Key2, world.CheckInBody)
	w.CheckIn(world.CitraID, world.Key3, `{"type":"out","location_error":"timeout"}`)
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/cluster/transfer", ""), http.StatusOK, "")
	var want []json.RawMessage
	if err := w.Node.Machine.State().View(func(tx *store.ReadTx) error {
		tx.Events(0, 1_000, func(_ uint64, b []byte) bool {
			e, err := attendance.DecodeEvent(b)
			if err != nil {
				t.Fatal(err)
			}
			want = append(want, eventjson.Append(nil, e))
			return true
		})
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	page := func(query string) (items []json.RawMessage, next string) {
		t.Helper()
		r := w.Get(world.AdminID, "/api/v1/logs?"+query)
		w.Want(r, http.StatusOK, "")
		var doc struct {
			Items []json.RawMessage `json:"items"`
			Next  *string           `json:"next_cursor"`
		}
		if err := json.Unmarshal(r.Bytes, &doc); err != nil {
			t.Fatal(err)
		}
		if doc.Next != nil {
			next = *doc.Next
		}
		return doc.Items, next
	}
	whole, next := page("limit=200")
	if diff := cmp.Diff(want, whole); diff != "" || next != "" {
		t.Errorf("the logs are not the events, next %q:\n%s", next, diff)
	}
	backwards := slices.Clone(want)
	slices.Reverse(backwards)
	for limit := range len(want) + 2 {
		for direction, all := range map[string][]json.RawMessage{"after": want, "before": backwards} {
			at := map[string]string{"after": "0", "before": "9223372036854775807"}[direction]
			var got []json.RawMessage
			for at != "" {
				var items []json.RawMessage
				items, at = page(fmt.Sprintf("limit=%d&%s=%s", limit+1, direction, at))
				got = append(got, items...)
			}
			if diff := cmp.Diff(all, got); diff != "" {
				t.Errorf("%s, pages of %d:\n%s", direction, limit+1, diff)
			}
		}
	}
	for query, types := range map[string]string{
		"user_id=3": "user.created attendance.accepted attendance.duplicate", "user_id=3&event_type=attendance.duplicate": "attendance.duplicate",
		"event_type=audit.noted": "audit.noted", "node_id=n9": "", "after=11": "attendance.duplicate attendance.accepted audit.noted",
		"after=999": "", "before=1": "", "before=3": "user.created secret.rotated", "user_id=5&node_id=n1": "user.created attendance.accepted",
		"min_index=3&consistency=strong&after=13": "audit.noted",
	} {
		r := w.Get(world.AdminID, "/api/v1/logs?"+query)
		w.Want(r, http.StatusOK, "")
		if got := strings.Join(world.IDs(r, "type"), " "); got != types {
			t.Errorf("%s: %s, want %s", query, got, types)
		}
	}
	for query, field := range map[string]string{
		"event_type=tap": "event_type", "after=-1": "after", "after=x": "after", "before=0": "before", "after=1&before=2": "before", "limit=201": "limit",
		"cursor=1": "cursor", "user_id=0": "user_id",
	} {
		r := w.Get(world.AdminID, "/api/v1/logs?"+query)
		w.Want(r, http.StatusBadRequest, "invalid_query")
		if !strings.Contains(string(r.Bytes), field) {
			t.Errorf("%s: %s", query, r.Bytes)
		}
	}
	// The logs of a record have the same bytes.
	trail := w.Get(world.AniID, "/api/v1/attendances/11/logs")
	for _, item := range whole[10:12] {
		if !bytes.Contains(trail.Bytes, item) {
			t.Errorf("%s is not in %s", item, trail.Bytes)
		}
	}
}

// A request with a filter that matches nothing reads a bounded number of events and returns a cursor.
func TestLogsAreBounded(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	var noise []attendance.Body
	for i := range 250 {
		noise = append(noise, attendance.Audit{Action: "noise", Subject: fmt.Sprint(i)})
	}
	for range 21 {
		w.Node.SetUpAll(t, noise...)
	}
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	r := w.Get(world.AdminID, "/api/v1/logs?event_type=attendance.accepted")
	w.Want(r, http.StatusOK, "")
	if len(world.IDs(r, "seq")) != 0 || r.Doc["next_cursor"] != "5000" {
		t.Fatalf("first page: %s", r.Bytes)
	}
	r = w.Get(world.AdminID, "/api/v1/logs?event_type=attendance.accepted&after=5000")
	if got := world.IDs(r, "user_id"); !slices.Equal(got, []string{"3"}) || r.Doc["next_cursor"] != nil {
		t.Errorf("second page: %s", r.Bytes)
	}
	r = w.Get(world.AdminID, "/api/v1/logs?event_type=user.created&before=5200")
	if len(world.IDs(r, "seq")) != 0 || r.Doc["next_cursor"] != "200" {
		t.Errorf("descending: %s", r.Bytes)
	}
}

func TestReviews(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	now := w.Clock.Now()
	const days = 24 * time.Hour
	old := w.DecideQueued(world.AniID, attendance.In, world.Key1, now.Add(-8*days))
	near := w.DecideQueued(world.AniID, attendance.In, world.Key2, now.Add(-8*days+time.Minute))
	foreign := w.DecideQueued(world.CitraID, attendance.Out, world.Key1, now.Add(-9*days))
	unknown := w.DecideQueued(77, attendance.In, world.Key1, now.Add(-time.Hour))
	claim := w.CheckInAtLevel5(world.BudiID, world.Key1, fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, now.Add(-30*time.Minute).UTC().Format(time.RFC3339)))
	w.Want(claim, http.StatusCreated, "")
	record := fmt.Sprint(claim.At("attendance.id"))
	for who, want := range map[int]string{
		world.AdminID: fmt.Sprint(old.Seq, near.Seq, foreign.Seq, unknown.Seq, " ", record), world.TeacherID: fmt.Sprint(old.Seq, near.Seq, " ", record),
	} {
		whole := w.Get(who, "/api/v1/reviews")
		w.Want(whole, http.StatusOK, "")
		if got := strings.Join(world.IDs(whole, "seq"), " "); got != want {
			t.Errorf("%d sees %s, want %s", who, got, want)
		}
		for limit := range 6 {
			var got []string
			for cursor := ""; ; {
				r := w.Get(who, fmt.Sprintf("/api/v1/reviews?limit=%d%s", limit+1, cursor))
				got = append(got, world.IDs(r, "seq")...)
				next, more := r.Doc["next_cursor"].(string)
				if !more {
					break
				}
				cursor = "&cursor=" + next
			}
			if strings.Join(got, " ") != want {
				t.Errorf("%d, pages of %d: %v", who, limit+1, got)
			}
		}
	}
	list := w.Get(world.AdminID, "/api/v1/reviews")
	if got := strings.Join(world.IDs(list, "waits_for"), " "); got != "tap tap tap tap claim" {
		t.Errorf("reasons are %s", got)
	}
	resolve := func(seq any, key, body string) world.Reply {
		t.Helper()
		return w.Do(world.AdminID, "POST", fmt.Sprintf("/api/v1/reviews/%v", seq), body, "Idempotency-Key", key)
	}
	const accept, reject = `{"decision":"accept","note":"dilihat di gerbang ✓"}`, `{"decision":"reject"}`
	// An accepted review is still checked for duplicates.
	r := resolve(old.Seq, world.Key1, accept)
	w.Want(r, http.StatusOK, "")
	if r.Doc["became"] != "review.accepted" || r.At("attendance.node_id") != "n3" || r.At("attendance.id") != r.Doc["seq"] {
		t.Errorf("accepted: %s", r.Bytes)
	}
	first := r
	r = resolve(near.Seq, world.Key2, accept)
	w.Want(r, http.StatusOK, "")
	if r.Doc["became"] != "review.duplicate" || r.Doc["delta_ms"] != json.Number("60000") || r.At("attendance.id") != first.At("attendance.id") {
		t.Errorf("duplicate: %s", r.Bytes)
	}
	r = resolve(foreign.Seq, world.Key3, reject)
	if w.Want(r, http.StatusOK, ""); r.Doc["became"] != "review.rejected" || r.Doc["attendance"] != nil {
		t.Errorf("rejected: %s", r.Bytes)
	}
	r = resolve(record, "", accept)
	w.Want(r, http.StatusOK, "")
	if r.Doc["became"] != "claim.accepted" || r.At("attendance.first_seen_at") != now.Add(-30*time.Minute).UTC().Truncate(time.Second).Format("2006-01-02T15:04:05.000Z") || r.Header.Get("Idempotency-Key") == "" {
		t.Errorf("claim: %s", r.Bytes)
	}
	// A check-in without a user can only be rejected.
	r = resolve(unknown.Seq, "", accept)
	w.Want(r, http.StatusUnprocessableEntity, "unknown_user")
	r = resolve(unknown.Seq, "", reject)
	if w.Want(r, http.StatusOK, ""); r.Doc["became"] != "review.rejected" {
		t.Errorf("without a user: %s", r.Bytes)
	}
	if got := world.IDs(w.Get(world.AdminID, "/api/v1/reviews"), "seq"); len(got) != 0 {
		t.Errorf("still open: %v", got)
	}
	// The same request gets its decision again; another one gets the result.
	before := w.Node.Proposals()
	r = resolve(old.Seq, world.Key1, accept)
	w.Want(r, http.StatusOK, "")
	if r.Header.Get("Idempotency-Replayed") != "true" || r.Doc["seq"] != first.Doc["seq"] {
		t.Errorf("again: %s", r.Bytes)
	}
	if w.Node.Proposals() != before+1 {
		t.Error("a request with a known key was proposed")
	}
	w.Want(resolve(old.Seq, world.Key1, reject), http.StatusUnprocessableEntity, "key_reused")
	before = w.Node.Proposals()
	r = resolve(old.Seq, "", reject)
	w.Want(r, http.StatusConflict, "already_resolved")
	if r.Doc["became"] != "review.accepted" || r.Doc["seq"] != first.Doc["seq"] {
		t.Errorf("resolved already: %s", r.Bytes)
	}
	for _, path := range []string{"1", "999", "0", "x", "-1", "99999999999999999999"} {
		w.Want(resolve(path, "", accept), http.StatusNotFound, "not_found")
	}
	for _, body := range []string{`{}`, `{"decision":"maybe"}`, `{"decision":true}`, `{"decision":"accept","note":5}`, `{"decision":"accept","why":"x"}`, `{"decision":"accept","note":"a\u0007b"}`, `{"decision":"accept","note":"` + strings.Repeat("x", 1001) + `"}`} {
		w.Want(resolve(old.Seq, "", body), http.StatusBadRequest, "invalid_body")
	}
	w.Want(w.Do(world.TeacherID, "POST", fmt.Sprintf("/api/v1/reviews/%d", old.Seq), accept), http.StatusForbidden, "forbidden")
	w.Want(w.Get(world.AniID, "/api/v1/reviews"), http.StatusForbidden, "forbidden")
	if w.Node.Proposals() != before {
		t.Error("a rejected request was proposed")
	}
}

// Of two concurrent decisions of a review the later one gets the result of the first. A review cannot
// be accepted after the records around it may have been pruned.
func TestConcurrentReviews(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	now := w.Clock.Now()
	one := w.DecideQueued(world.AniID, attendance.In, world.Key1, now.Add(-8*24*time.Hour))
	w.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(cluster.Request) error {
			n.OnPropose = nil
			_, err := n.Apply(cluster.Request{Command: attendance.Command{
				Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: world.AdminID}, Key: world.Key3, Node: "n2", Body: attendance.Resolve{Seq: one.Seq},
			}})
			return err
		}
	})
	r := w.Do(world.AdminID, "POST", fmt.Sprintf("/api/v1/reviews/%d", one.Seq), `{"decision":"accept"}`)
	w.Want(r, http.StatusConflict, "already_resolved")
	if r.Doc["became"] != "review.rejected" || r.Doc["key"] == nil {
		t.Errorf("the later request got %s", r.Bytes)
	}
	two := w.DecideQueued(world.AniID, attendance.In, world.Key2, now.Add(-20*24*time.Hour))
	w.Clock.Advance(30 * 24 * time.Hour)
	w.Node.Mu.Lock()
	pruned, err := w.Node.Apply(cluster.Request{Command: attendance.Command{
		Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1",
		Body: attendance.Prune{Floor: attendance.MillisOf(now.Add(-10 * 24 * time.Hour))},
	}})
	w.Node.Mu.Unlock()
	if err != nil || pruned.Outcome.Status != attendance.DoneStatus {
		t.Fatalf("prune: %+v %v", pruned.Outcome, err)
	}
	w.Token = map[int]string{}
	path := fmt.Sprintf("/api/v1/reviews/%d", two.Seq)
	w.Want(w.Do(world.AdminID, "POST", path, `{"decision":"accept"}`), http.StatusUnprocessableEntity, "too_old")
	w.Want(w.Do(world.AdminID, "POST", path, `{"decision":"reject"}`), http.StatusOK, "")
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	three := w.DecideQueued(world.BudiID, attendance.In, world.Key2, now.Add(-8*24*time.Hour))
	w.Want(w.Do(world.AdminID, "POST", fmt.Sprintf("/api/v1/reviews/%d", three.Seq), `{"decision":"reject"}`), http.StatusServiceUnavailable, "no_leader")
}

func TestStatsToday(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	w.Clock.Set(time.Date(2026, 12, 7, 0, 1, 0, 0, time.UTC)) // 07:01 in Jakarta
	w.Want(w.CheckIn(world.AniID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.CitraID, world.Key1, world.CheckInBody), http.StatusCreated, "")
	w.Want(w.CheckIn(world.AniID, world.Key2, world.CheckInBody), http.StatusConflict, "")
	w.Clock.Advance(time.Minute)
	w.Want(w.CheckIn(world.AniID, world.Key3, `{"type":"out"}`), http.StatusCreated, "")
	stats := func(who int, want string) {
		t.Helper()
		r := w.Get(who, "/api/v1/stats/today")
		w.Want(r, http.StatusOK, "")
		for _, name := range []string{"index", "as_of", "stale", "incomplete"} {
			delete(r.Doc, name)
		}
		got, err := json.Marshal(r.Doc)
		if err != nil {
			t.Fatal(err)
		}
		var a, b any
		if err := errors.Join(json.Unmarshal(got, &a), json.Unmarshal([]byte(want), &b)); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(b, a); diff != "" {
			t.Errorf("%d sees:\n%s", who, diff)
		}
	}
	const totals = `"date":"2026-12-07","time_zone":"Asia/Jakarta","in":2,"out":1,"people":{"arrived":2,"left":1,"present":1},
		"types":{"attendance.accepted":3,"attendance.duplicate":1},"nodes":[{"node_id":"n1","in":2,"out":1}],
		"minutes":[{"minute":421,"in":2,"out":0},{"minute":422,"in":0,"out":1}],`
	const one, two = `{"id":1,"name":"X-1","kind":"class","member_count":2,"arrived":1,"left":1,"present":0}`,
		`{"id":2,"name":"X-2","kind":"class","member_count":1,"arrived":1,"left":0,"present":1}`
	stats(world.AdminID, `{`+totals+`"groups":[`+one+`,`+two+`]}`)
	stats(world.TeacherID, `{`+totals+`"groups":[`+one+`]}`)
	stats(world.AniID, `{"date":"2026-12-07","time_zone":"Asia/Jakarta","in":1,"out":1,"people":{"arrived":1,"left":1,"present":0},
		"types":{"attendance.accepted":2},"nodes":[{"node_id":"n1","in":1,"out":1}],
		"minutes":[{"minute":421,"in":1,"out":0},{"minute":422,"in":0,"out":1}],"groups":[]}`)
	w.Clock.Advance(24 * time.Hour)
	delete(w.Token, world.AdminID) // expired
	stats(world.AdminID, `{"date":"2026-12-08","time_zone":"Asia/Jakarta","in":0,"out":0,"people":{"arrived":0,"left":0,"present":0},
		"types":{},"nodes":[],"minutes":[],"groups":[{"id":1,"name":"X-1","kind":"class","member_count":2,"arrived":0,"left":0,"present":0},
		{"id":2,"name":"X-2","kind":"class","member_count":1,"arrived":0,"left":0,"present":0}]}`)
	w.Want(w.Get(world.AdminID, "/api/v1/stats/today?day=1"), http.StatusBadRequest, "invalid_query")
	w.Want(w.Get(world.AdminID, "/api/v1/stats/today?min_index=9999"), http.StatusServiceUnavailable, "behind")
}

// The first request counts a long day in several reads. The response is still from one moment.
func TestStatsOfALongDay(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	w.Clock.Set(time.Date(2026, 12, 6, 17, 0, 0, 0, time.UTC)) // midnight in Jakarta
	var people []attendance.Body
	const crowd = 2*store.MaxPage + 50
	for i := range crowd {
		people = append(people, attendance.PutUser{Name: fmt.Sprint("P", i), Email: fmt.Sprintf("p%d@x.test", i), Role: attendance.Student, Active: new(true)})
	}
	for len(people) > 0 {
		w.Node.SetUpAll(t, people[:50]...)
		people = people[50:]
	}
	for i := range crowd {
		if out := w.DecideQueued(uint64(world.GoneID+1+i), attendance.In, "", w.Clock.Now()); out.Status != attendance.AcceptedStatus {
			t.Fatalf("%+v", out)
		}
	}
	reads := 0
	w.TokenOf(world.AdminID)
	w.Node.Set(func(n *world.FakeNode) { n.OnRead = func() { reads++ } })
	for _, maxReads := range []int{6, 1} { // the first request also identifies the caller
		r := w.Get(world.AdminID, "/api/v1/stats/today")
		if r.At("people.arrived") != json.Number(fmt.Sprint(crowd)) || r.Doc["in"] != json.Number(fmt.Sprint(crowd)) {
			t.Errorf("stats: %s", r.Bytes)
		}
		if reads > maxReads {
			t.Errorf("%d reads, want at maxReads %d", reads, maxReads)
		}
		reads = 0
	}
}

// slowClient records the write deadlines of its connection, which fails at a given write.
type slowClient struct {
	*httptest.ResponseRecorder
	allowed []time.Duration // time until each deadline when it was set
	writes  int
	breaks  int // number of the write that fails; 0 for none
}

func (c *slowClient) SetWriteDeadline(t time.Time) error {
	c.allowed = append(c.allowed, time.Until(t))
	return nil
}

func (c *slowClient) Write(b []byte) (int, error) {
	if c.writes++; c.writes == c.breaks {
		return 0, os.ErrDeadlineExceeded
	}
	return c.ResponseRecorder.Write(b)
}

// A long download has a deadline for each page. A client that does not read a page in time is
// disconnected.
func TestCSVDeadlines(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	w.Clock.Freeze()
	addCheckIns(w, 2*store.MaxPage+10)
	token := w.TokenOf(world.AdminID)
	download := func(breaks int) (c *slowClient, aborted bool) {
		r := httptest.NewRequest("GET", "/api/v1/attendances?format=csv", nil)
		r = r.WithContext(context.WithValue(r.Context(), http.ServerContextKey, &http.Server{}))
		r.Header.Set("Authorization", "Bearer "+token)
		c = &slowClient{ResponseRecorder: httptest.NewRecorder(), breaks: breaks}
		defer func() {
			p := recover()
			if err, ok := p.(error); p != nil && (!ok || !errors.Is(err, http.ErrAbortHandler)) {
				t.Errorf("panic: %v", p)
			}
			aborted = p != nil
		}()
		w.API.ServeHTTP(c, r)
		return c, false
	}
	c, aborted := download(0)
	if aborted || c.writes != 3 || len(c.allowed) != 4 {
		t.Fatalf("aborted %v, %d writes, deadlines after %v", aborted, c.writes, c.allowed)
	}
	for page, d := range c.allowed {
		if d < 50*time.Second {
			t.Errorf("page %d has a deadline after %s", page, d)
		}
	}
	if _, aborted := download(2); !aborted {
		t.Error("the file looks complete although the second page was not read")
	}
}

// The client never completes the header of its request.
func TestSlowHeaderTimesOut(t *testing.T) {
	t.Parallel()
	w := world.New(t)
	server := httpapi.NewServer(w.API, slog.New(slog.DiscardHandler))
	if server.ReadHeaderTimeout <= 0 || server.ReadHeaderTimeout > 10*time.Second || server.IdleTimeout <= 0 || server.MaxHeaderBytes > 64<<10 {
		t.Errorf("limits: %s, %s, %d bytes", server.ReadHeaderTimeout, server.IdleTimeout, server.MaxHeaderBytes)
	}
	server.ReadHeaderTimeout = 50 * time.Millisecond
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- server.Serve(listener) }()
	conn := dial(t, "http://"+listener.Addr().String())
	if _, err := io.WriteString(conn, "GET /healthz HTTP/1.1\r\nHost: x\r\nX-Slow: "); err != nil {
		t.Fatal(err)
	}
	// The server closes the connection before the deadline of dial.
	if _, err := io.ReadAll(conn); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("the server still waits for the header")
	}
	if err := server.Close(); err != nil {
		t.Error(err)
	}
	if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
		t.Error(err)
	}
}
