package presstest

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

// walk returns the steps of a walk, apart from the first page.
func walk(t *testing.T, site http.Handler, start string, rules Rules) (steps []Step) {
	t.Helper()
	v := Visitor{Start: []string{start}}
	if err := Walk(t.Context(), site, v, rules, func(s Step) { steps = append(steps, s) }); err != nil {
		t.Fatal(err)
	}
	return steps[1:]
}

func TestWalkTakesOneOfferOfEachKind(t *testing.T) {
	var requests []string
	site := &stage{requests: &requests, page: `
		<form method="post" action="/last"><button>Last</button></form>
		<form method="post" action="/first"><input name="on" value="today"><button>First</button></form>
		<a href="/groups/1">class</a> <a href="/groups/2">class</a> <a href="/groups/9">department</a>
		<a href="/days?from=2029-05-01&to=2029-05-31">May</a> <a href="/days?from=2029-06-01&to=2029-06-30">June</a>
		<a href="/days?from=2029-01-01&to=2029-06-30">semester</a>`}
	walk(t, site, "https://school.test/", Rules{
		Keywords: []string{"9"}, Changes: map[string]string{"on": "earlier"},
		Rank: func(path string) int { return strings.Count(path, "last") },
	})

	want := []string{
		"GET /groups/1", "GET /groups/9", "GET /days?from=2029-05-01&to=2029-05-31",
		"GET /days?from=2029-01-01&to=2029-06-30", "POST /first on=earlier", "POST /last",
	}
	if !slices.Equal(requests, want) {
		t.Errorf("got %q, want %q", requests, want)
	}
}

func TestWalkVariesOneFieldAtATime(t *testing.T) {
	var requests []string
	site := &stage{requests: &requests, page: `
		<form method="post" action="/save">
			<input type="checkbox" name="a.1" checked> <input type="checkbox" name="a.2">
			<input type="checkbox" name="a.3"> <select name="b"><option>sick<option>excused</select>
			<input type="date" name="c"> <input name="d" value="7"> <button>Save</button>
		</form>`}
	walk(t, site, "https://school.test/", Rules{Varies: true, BlankDate: "2029-06-29"})

	want := []string{
		"POST /save b=sick&c=&d=7",
		"POST /save a.1=on&a.2=on&b=sick&c=&d=7",
		"POST /save a.1=on&b=excused&c=&d=7",
		"POST /save a.1=on&b=sick&c=2029-06-29&d=7",
		"POST /save a.1=on&b=sick&c=&d=8",
		"POST /save a.1=on&b=sick&c=&d=7",
	}
	if !slices.Equal(requests, want) {
		t.Errorf("got %q, want %q", requests, want)
	}
}

func TestWalkTellsRefusalsFromQuestions(t *testing.T) {
	const alert = `<p role="alert">Too much</p>`
	const field = `<form method="post" action="/400"><input name="why"><button>Save</button></form>`
	for _, c := range []struct{ page, reply, fault string }{
		{`<a href="/422">link</a>`, alert, "Too much"},
		{`<form action="/422"><button>Show</button></form>`, alert, "Too much"},
		{`<form method="post" action="/409"><button>Save</button></form>`, alert, "Too much"},
		{`<form method="post" action="/409"><button>Save</button></form>`, "Are you sure?", ""},
		{field, alert + field, "Too much"},
		{field, alert + strings.Replace(field, "<input", `<input aria-invalid="true"`, 1), ""},
		{`<a href="/504">link</a>`, "", "Gateway Timeout"},
	} {
		steps := walk(t, &stage{page: c.page, reply: c.reply, requests: new([]string)}, "https://school.test/", Rules{})
		if len(steps) == 0 || steps[0].Fault != c.fault {
			t.Errorf("%s with the reply %q: got %+v, want the fault %q", c.page, c.reply, steps, c.fault)
		}
	}
}

func TestWalkReportsAFailedJobAndADroppedConnection(t *testing.T) {
	isRunning := true
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/html")
		switch {
		case r.URL.Path == "/":
			send(w, `<a href="/job">job</a> <a href="/cut">file</a>`)
		case r.URL.Path == "/cut":
			w.Header().Set("Content-Length", "100")
			send(w, "the beginning")
		case isRunning:
			isRunning = false
			w.Header().Set("Refresh", "1")
		default:
			send(w, `<p role="alert">Stopped</p>`)
		}
	}))
	defer server.Close()

	steps := walk(t, Remote(server.Client()), server.URL+"/", Rules{})
	if len(steps) != 2 {
		t.Fatalf("got %+v, want two steps", steps)
	}
	if job := steps[0]; !job.HasProgress || job.Fault != "Stopped" || job.Elements != 4 {
		t.Errorf("the job's step is %+v", job)
	}
	if file := steps[1]; file.Status != StatusDropped || file.Fault == "" {
		t.Errorf("the file's step is %+v", file)
	}
}
