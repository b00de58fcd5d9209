package presstest

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// spelledStage is a site with one page. Each form leads to a page with the content reply.
type spelledStage struct{ page, reply string }

func (s spelledStage) Fork(f func(Site) error) error { return f(s) }

func (s spelledStage) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/html")
	switch {
	case r.Method == http.MethodPost:
		http.Redirect(w, r, "/done", http.StatusSeeOther)
	case r.URL.Path == "/done":
		send(w, s.reply)
	default:
		send(w, s.page)
	}
}

var (
	aDay  = Value{Kind: "date", Text: "2027-01-21", Spelling: regexp.MustCompile(`\b21 Jan`)}
	citra = Value{Kind: "person", Text: "Citra", Spelling: regexp.MustCompile(`Citra`), IsName: true}
)

func (spelledStage) SpellPath(path string) ([]Value, error) {
	if strings.HasPrefix(path, "/people/5/") {
		return []Value{citra}, nil
	}
	return nil, nil
}

func (spelledStage) SpellField(_ string, fields url.Values, name string) ([]Value, bool, error) {
	if fields.Get(name) == aDay.Text {
		return []Value{aDay}, true, nil
	}
	return nil, name == "key", nil
}

func (spelledStage) IsSuccess(to *url.URL) bool                       { return to.Path == "/done" }
func (spelledStage) IsGeneric(sentence string) bool                   { return sentence == "Saved." }
func (spelledStage) Excuses(path string, _ url.Values, _ string) bool { return path == "/excused" }

func TestFormAndMessageMustShowWhatIsSaved(t *testing.T) {
	t.Parallel()
	const (
		header = `<header><div class="title"><h1>Citra</h1></div></header>`
		first  = `<input type="hidden" name="first" value="2027-01-21">`
		named  = `<p class="done" role="status">The note is saved. <strong>Citra · 21 Jan</strong></p>`

		hidesDate = "the form does not show the date 2027-01-21"
	)
	form := func(action, content string) string {
		return `<form method="post" action="` + action + `"><input type="hidden" name="key" value="7">` + content +
			`<button>Save</button></form>`
	}
	note := func(content string) string { return header + form("/people/5/notes", content) }
	shown := note(first + "From 21 Jan")

	for _, tt := range []struct{ name, page, reply, want string }{
		{"the sick note of release 0.7.0", note(first + `<input type="date" name="last">`), named, hidesDate},
		{"the date only in another field", note(first + `<input name="last" value="2027-01-21">`), named, hidesDate},
		{"the date only on a tile", note(first + `<label><input type="checkbox">21 Jan</label>`), named, hidesDate},
		{"the date only elsewhere on the page", note(first) + "<p>21 Jan</p>", named, hidesDate},
		{"the date only for screen readers", note(first + `<p class="unseen">21 Jan</p>`), named, hidesDate},
		{"a date in the action", form("/notes?first=2027-01-21", ""), named, hidesDate},
		{"a date in a button", note(`<button name="first" value="2027-01-21">Today</button>`), named, hidesDate},
		{"a person in the action", form("/people/5/notes", ""), named, "the form does not show the person Citra"},
		{"an unknown field", note(`<input type="hidden" name="pupil" value="5">`), named, "the hidden field pupil"},

		{"the date in the form", shown, named, ""},
		{"the date in the heading", "<h1>21 January</h1>" + note(first), named, ""},
		{"both in the row", "<li>Citra, 21 Jan" + form("/people/5/notes", first) + "</li>", named, ""},
		{"an exception", form("/excused", first+"21 Jan"), strings.Replace(named, "21 Jan", "", 1), ""},

		{"a generic message", shown, strings.Replace(named, "The note is saved.", "Saved.", 1), "does not say what"},
		{"no message", shown, header, "does not say what"},
		{"a message without the date", shown, strings.Replace(named, "21 Jan", "", 1), "names no date"},
		{"a message without the person", shown, strings.Replace(named, "Citra", "", 1), "names no person"},
		{"the person in the next heading", shown, header + strings.Replace(named, "Citra", "", 1), ""},
	} {
		v := Visitor{Start: []string{"https://school.test/"}}
		report, err := Crawl(t.Context(), spelledStage{tt.page, tt.reply}, v, Breadth{PerFamily: 1, Shown: true})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, f := range report.Faults {
			got = append(got, f.Text)
		}
		if len(got) != min(len(tt.want), 1) || !strings.Contains(strings.Join(got, ""), tt.want) {
			t.Errorf("%s: got the faults %q, want %q", tt.name, got, tt.want)
		}
	}
}
