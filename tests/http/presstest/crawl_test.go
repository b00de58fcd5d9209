package presstest

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// stage is a site with one page. Its other paths respond with the status that they name, and with the text reply.
type stage struct {
	page, reply string
	isErased    bool
	requests    *[]string
}

func (s *stage) Fork(f func(Site) error) error {
	fork := *s
	return f(&fork)
}

func (s *stage) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/html")
	if r.URL.Path == "/" {
		send(w, s.page)
		return
	}

	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(err)
	}
	*s.requests = append(*s.requests, strings.TrimSpace(r.Method+" "+r.URL.RequestURI()+" "+string(body)))
	status := http.StatusOK
	if _, err := fmt.Sscanf(r.URL.Path, "/%d", &status); err != nil && s.isErased {
		status = http.StatusNotFound
	}
	s.isErased = s.isErased || r.URL.Path == "/erase"
	w.Header().Set("Location", "/404")
	w.WriteHeader(status)
	send(w, s.reply)
}

func send(w io.Writer, text string) {
	if _, err := io.WriteString(w, text); err != nil {
		panic(err)
	}
}

func crawl(t *testing.T, page, reply string, breadth Breadth) (report Report, requests []string) {
	t.Helper()
	v := Visitor{Start: []string{"https://school.test/"}, Answers: map[string]string{"why": "ill"}}
	report, err := Crawl(t.Context(), &stage{page: page, reply: reply, requests: &requests}, v, breadth)
	if err != nil {
		t.Fatal(err)
	}
	return report, requests
}

func TestRequestsAreThoseOfABrowser(t *testing.T) {
	t.Parallel()
	const page = `<link href="/a.css"><a href="#top"></a><a href="https://other.test/x"></a><p data-poll="/part"></p>
<a href="/day/1"></a><a href="/day/2"></a><a href="/day/3?with=1"></a><a href="/day/4"></a><a href="/day/5"></a>
<form action="/find?old=1"><input name="q" value="a b"></form>
<form id="f" method="post" action="/erase"><input type="hidden" name="id" value="7"><input name="why">
<input type="checkbox" name="off"><input type="checkbox" name="on" checked><input name="no" value="1" disabled>
<select name="code"><option>a<option selected>b</select><button name="act" value="go"></button></form>
<button form="f" formaction="/other"></button>
<form method="post" action="/none"><input type="hidden" name="id" value="7"></form>`

	report, got := crawl(t, page, "", Breadth{PerFamily: 2, Choices: true})
	want := []string{
		"GET /a.css", "GET /part", "GET /day/1", "GET /day/5", "GET /day/3?with=1", "GET /find?q=a+b",
		"POST /erase act=go&code=b&id=7&on=on&why=", "POST /erase act=go&code=b&id=7&on=on&why=ill",
		"POST /other code=b&id=7&on=on&why=", "POST /other code=b&id=7&on=on&why=ill",
		"POST /erase act=go&code=a&id=7&on=on&why=ill",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if len(report.Faults) > 0 || report.Links != 6 || report.Forms != 6 {
		t.Errorf("got %+v, want 6 links, 6 forms, and no effect of /erase on the others", report)
	}
}

func TestOnlyAFormsOwnMessageAboutAMissingFieldIsNoFault(t *testing.T) {
	t.Parallel()
	const (
		fields = `<input name="name"><input name="day" value="1"><button></button></form>`
		again  = `<form method="post" action="/200">`
	)
	form := func(status string) string { return `<form method="post" action="/` + status + `">` }
	for _, tt := range []struct {
		name, page, reply string
		isFault           bool
	}{
		{"a dead link", `<a href="/404"></a>`, "", true},
		{"a redirect to one", form("303") + fields, "", true},
		{"an error page", form("400") + fields, "<h1>Refused</h1>", true},
		{"the form again", form("400") + fields, again + fields, false},
		{"a blank field is blamed", form("400") + fields, again + `<input name="name" aria-invalid="true">`, false},
		{"its value is blamed", form("400") + fields, again + `<input name="day" aria-invalid="true">` + fields, true},
		{"a button without fields", form("400") + "<button></button>", again + fields, true},
		{"a missing right", form("403") + fields, again + fields, true},
		{"a missing password", form("403") + `<input type="password" name="name">`, again + fields, false},
		{"a failure of the server", form("503") + fields, again + fields, true},
		{"a question", form("409") + fields, "", false},
	} {
		report, _ := crawl(t, tt.page, tt.reply, Breadth{PerFamily: 1})
		if got := len(report.Faults) > 0; got != tt.isFault {
			t.Errorf("%s: got the faults %+v, want any: %t", tt.name, report.Faults, tt.isFault)
		}
	}
}
