package system_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/internal/release"
	"github.com/hadir-school/hadir/tests/http/presstest"
	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/released"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

// minComparedForms is the number of paths at which both binaries must store the same events. With fewer, the walk has
// lost its way or a session.
const minComparedForms = 60

// TestFormsStoreTheSameOnPreviousRelease guards a rolling upgrade, in which a load balancer may send the form of an
// upgraded node to an old node. The old node must store the same data, or nothing. So a form that changes its meaning
// needs a new path, or new names for the fields that the previous release requires.
//
// The test walks the pages of the current binary as each role, and posts each form once for each change of one field.
// It leaves out the same forms as the survey of [largeschool], such as those that contact another host.
func TestFormsStoreTheSameOnPreviousRelease(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	s, visitors := startTwins(t, release.Previous())
	rules := s.school.Rules()
	rules.Changes = nil
	rules.Varies, rules.BlankDate = true, s.school.Today.String()
	for _, role := range largeschool.Roles() {
		s.role = role
		must(t, presstest.Walk(t.Context(), s, visitors[role], rules, func(presstest.Step) {}))
	}

	t.Logf("requests that stored the same events, by path: %v", s.compared)
	if len(s.compared) < minComparedForms {
		t.Errorf("only %d forms were compared, want at least %d", len(s.compared), minComparedForms)
	}
}

// twins are two single nodes with the same state. As a handler they serve the pages of the current binary, send each
// form to both nodes, and compare the new events.
type twins struct {
	t                 *testing.T
	school            *largeschool.School
	current, previous *twin
	origin            string         // data directory from which both nodes start
	role              string         // of the visitor
	compared          map[string]int // requests that stored the same events, by path without ids
}

// startTwins generates a school, signs each role in, and starts both binaries from copies of that state.
func startTwins(t *testing.T, from release.Release) (*twins, map[string]presstest.Visitor) {
	t.Helper()
	old, current := released.Program(t, from.Version), released.Current(t)
	plan, err := largeschool.AtSemesterEnd(2 * largeschool.ClassSize)
	must(t, err)
	plan.Days, plan.Level = 35, from.Level // The history reaches into a month that can be closed.
	school, err := largeschool.New(plan)
	must(t, err)
	backup, err := school.Backup(t.Context(), t.TempDir())
	must(t, err)

	s := &twins{t: t, school: school, origin: t.TempDir(), compared: make(map[string]int)}
	shift := time.Until(school.Now) + time.Second
	s.previous, s.current = newTwin(t, old, school.Now, shift), newTwin(t, current, school.Now, shift)
	s.current.node.SetArgs(setFlag(s.current.node.Args(), "--cluster-key-file", s.previous.KeyFile))
	must(t, largeschool.Restore(within(t, longTimeout), s.previous.Cluster, backup))
	s.current.Admin.Token = s.previous.Admin.Token

	visitors := make(map[string]presstest.Visitor)
	for _, role := range largeschool.Roles() {
		v, err := school.SignIn(t.Context(), s.previous.Admin, role)
		must(t, err)
		v.Start[0] = strings.Replace(v.Start[0], s.previous.node.URL, s.current.node.URL, 1)
		v.Answers = school.Answers()
		visitors[role] = v
	}

	stopNodes(t, s.previous.node)
	must(t, os.CopyFS(s.origin, os.DirFS(s.previous.node.Dir)))
	s.reset()
	return s, visitors
}

// reset starts both nodes from the origin.
func (s *twins) reset() {
	both := []*twin{s.current, s.previous}
	for _, w := range both {
		w.node.Kill()
		must(s.t, os.RemoveAll(w.node.Dir))
		must(s.t, os.CopyFS(w.node.Dir, os.DirFS(s.origin)))
		must(s.t, w.node.Start())
	}

	ctx := within(s.t, longTimeout)
	for _, w := range both {
		must(s.t, w.Healthy(ctx))
		view, err := w.Admin.Cluster(ctx)
		must(s.t, err)
		w.seq = view.Self().Seq
	}
}

// idSegment matches a segment of a path that is an id or a date.
var idSegment = regexp.MustCompile(`/[^/]*\d[^/]*`)

// newRefusals matches the input that only the current binary refuses: a holiday that the calendar already has, a
// corrected arrival in the future, and unconfirmed leave on a day that has some. The forms mean the same to both.
var newRefusals = regexp.MustCompile(`id="(wrong-day_off|wrong-in|leave-overlap)"`)

// ServeHTTP implements http.Handler.
func (s *twins) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	must(s.t, err)
	isForm := r.Method == http.MethodPost
	response := &copiedResponse{ResponseWriter: w}
	want := s.current.serve(response, r, body)
	if !isForm && len(want) == 0 { // Some pages store an audit event, which both states need.
		return
	}

	if len(want) == 0 && newRefusals.MatchString(response.body.String()) {
		return
	}

	got := s.previous.serve(httptest.NewRecorder(), r, body)
	if isForm && len(got) > 0 {
		previous, current := unordered(s.dayByDay(got)), unordered(s.dayByDay(byPreviousRules(want)))
		current = slices.DeleteFunc(current, func(event string) bool {
			return isNewEffect(body, event) && !slices.Contains(previous, event)
		})
		s.compare(r, body, previous, current)
	}
	if !slices.Equal(got, want) || (len(got) > 0 && s.current.namesOwnMoment(body)) {
		s.t.Logf("the states differ after %s %s", r.Method, r.URL.RequestURI())
		s.reset() // Otherwise later forms would act on different data.
	}
}

// copiedResponse keeps a copy of the body that is written to a response.
type copiedResponse struct {
	http.ResponseWriter
	body bytes.Buffer
}

// Write implements http.ResponseWriter.
func (c *copiedResponse) Write(b []byte) (int, error) {
	return io.MultiWriter(&c.body, c.ResponseWriter).Write(b)
}

// compare counts a form, or reports the events that differ.
func (s *twins) compare(r *http.Request, body []byte, got, want []string) {
	if slices.Equal(got, want) {
		s.compared[idSegment.ReplaceAllString(r.URL.Path, "/*")]++
		return
	}

	got, want = eventsNotIn(got, want), eventsNotIn(want, got)
	s.t.Errorf("%s posts %.500q to %s\nthe current binary stores:\n%.1000s\nthe previous release stores:\n%.1000s",
		s.role, body, r.URL.RequestURI(), strings.Join(want, "\n"), strings.Join(got, "\n"))
}

// eventsNotIn returns the events that are not among others.
func eventsNotIn(events, others []string) []string {
	return slices.DeleteFunc(slices.Clone(events), func(e string) bool { return slices.Contains(others, e) })
}

// byPreviousRules removes what only the rules of the current command level add to events. Those rules do not apply
// during a rolling upgrade, but the current twin has no older member to keep its level down.
func byPreviousRules(events []string) []string {
	events = slices.DeleteFunc(slices.Clone(events), storesLastDay)
	for i, event := range events {
		if strings.HasPrefix(event, "attendance.duplicate ") {
			events[i] = strings.Replace(event, `"reason":"reversal",`, "", 1)
		}
	}
	return events
}

var newNote = regexp.MustCompile(`^(fact\.created .*"first":")([\d-]+)(".*"last":")([\d-]+)(".*"kind":"note".*)$`)

// dayByDay replaces each new note by one note for each of its weekdays. One note from Friday to Monday has the same
// meaning as a note for each of the two days.
func (s *twins) dayByDay(events []string) (split []string) {
	for _, event := range events {
		m := newNote.FindStringSubmatch(event)
		if m == nil {
			split = append(split, event)
			continue
		}

		first, errFirst := time.Parse(time.DateOnly, m[2])
		last, errLast := time.Parse(time.DateOnly, m[4])
		must(s.t, errors.Join(errFirst, errLast))
		for day := first; !day.After(last); day = day.AddDate(0, 0, 1) {
			isWeekend := day.Weekday() == time.Saturday || day.Weekday() == time.Sunday
			if date := day.Format(time.DateOnly); !isWeekend || day.Equal(first) || day.Equal(last) {
				split = append(split, m[1]+date+m[3]+date+m[5])
			}
		}
	}
	return split
}

var (
	staffRole        = regexp.MustCompile(`(^|&)role=(teacher|admin)&.*was\.role=student`)
	presentInALesson = regexp.MustCompile(`^fact\.created .*"code":"present".*"lesson_id":.*"kind":"observation"`)
)

// isNewEffect reports whether an event is one that the current binary may add to a form with an unchanged meaning. A
// pupil who joins the staff leaves her class. A lesson repeats another teacher's present mark as its own; the lesson's
// event, which lists the present pupils, is still compared.
func isNewEffect(form []byte, event string) bool {
	leavesClass := staffRole.Match(form) && strings.HasPrefix(event, "group.")
	return leavesClass || presentInALesson.MatchString(event)
}

// storesLastDay reports whether an event stores the last day of an account, as a graduation or a departure does.
func storesLastDay(event string) bool {
	return strings.HasPrefix(event, "user.") && strings.Contains(event, `"last_day":`)
}

var idField = regexp.MustCompile(`"id":\d+`)

// unordered returns events sorted, and without the ids of new facts. A form may submit its commands concurrently, so
// their order and these ids vary.
func unordered(events []string) []string {
	events = slices.Clone(events)
	for i, event := range events {
		if strings.HasPrefix(event, "fact.created ") {
			events[i] = idField.ReplaceAllString(event, `"id":0`)
		}
	}
	slices.Sort(events)
	return events
}

// twin is a single node with a shifted clock.
type twin struct {
	*harness.Cluster
	t     *testing.T
	node  *harness.Node
	began time.Time // on the node's clock, in the school's time zone
	shift time.Duration
	seq   uint64 // of the last event that was read
}

func newTwin(t *testing.T, program string, began time.Time, shift time.Duration) *twin {
	t.Helper()
	c := newCluster(t, harness.Options{Nodes: 1, Students: 1})
	c.Nodes[0].SetProgram(program, timeshift.Env(shift))
	return &twin{Cluster: c, t: t, node: c.Nodes[0], began: began, shift: shift}
}

// serve sends a request to the node, and returns the events that the node has stored since the last request.
func (w *twin) serve(response http.ResponseWriter, r *http.Request, body []byte) (events []string) {
	r = r.Clone(r.Context())
	r.URL.Host = strings.TrimPrefix(w.node.URL, "http://")
	if query := r.URL.Query(); query.Has("min_index") { // The two nodes have different Raft indexes.
		query.Del("min_index")
		r.URL.RawQuery = query.Encode()
	}
	r.Body = http.NoBody
	if len(body) > 0 {
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	presstest.Remote(w.Admin.HTTP).ServeHTTP(response, r)
	if r.Method == http.MethodPost {
		w.awaitJobs()
	}

	frames, err := w.Admin.Events(r.Context(), w.seq)
	must(w.t, err)
	for _, f := range frames {
		w.seq = f.Seq
		var data any
		must(w.t, json.Unmarshal(f.Data, &data))
		text, err := json.Marshal(w.normalize(data))
		must(w.t, err)
		events = append(events, fmt.Sprintf("%s of user %d: %s", f.Type, f.UserID, text))
	}
	return events
}

// awaitJobs waits until the node has finished its jobs, such as an import.
func (w *twin) awaitJobs() {
	ctx := within(w.t, longTimeout)
	must(w.t, api.Await(ctx, func() error {
		var jobs struct {
			Items []struct{ Kind, State string }
		}
		if err := w.Admin.Get(ctx, "/api/v1/jobs", &jobs); err != nil {
			return err
		}
		for _, job := range jobs.Items {
			if job.State != "done" && job.State != "failed" {
				return fmt.Errorf("a job of the kind %s is %s", job.Kind, job.State)
			}
		}
		return nil
	}))
}

// unstableFields are the fields of events that depend on the moment of a request, or on the length of the log.
var unstableFields = []string{"seq", "delta_ms", "minute"}

// normalize removes from the data of an event what two nodes store differently for the same request. It also removes
// empty fields, because a later release may add fields to an event.
func (w *twin) normalize(data any) any {
	switch v := data.(type) {
	case map[string]any:
		for name, field := range v {
			v[name] = w.normalize(field)
		}
		maps.DeleteFunc(v, func(name string, field any) bool {
			return slices.Contains(unstableFields, name) || slices.Contains([]any{nil, "", false, 0.0}, field)
		})
	case []any:
		for i := range v {
			v[i] = w.normalize(v[i])
		}
	case string:
		if w.isDuringTest(v) {
			return "now"
		}
	}
	return data
}

// isDuringTest reports whether a text is a timestamp or a clock time between the start of the test and now.
func (w *twin) isDuringTest(text string) bool {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		at, err = time.ParseInLocation("2006-01-02 15:04", w.began.Format("2006-01-02 ")+text, w.began.Location())
	}
	return err == nil && w.hasLivedThrough(at)
}

var unixMilli = regexp.MustCompile(`\d{13}`)

// namesOwnMoment reports whether a form contains a timestamp from the time of the test. For example, a correction
// names a check-in by its millisecond, and the other node has stored that check-in a moment later.
func (w *twin) namesOwnMoment(form []byte) bool {
	return slices.ContainsFunc(unixMilli.FindAllString(string(form), -1), func(digits string) bool {
		ms, err := strconv.ParseInt(digits, 10, 64)
		return err == nil && ms > w.began.UnixMilli() && w.hasLivedThrough(time.UnixMilli(ms))
	})
}

func (w *twin) hasLivedThrough(at time.Time) bool {
	return !at.Before(w.began) && at.Before(time.Now().Add(w.shift+time.Minute))
}
