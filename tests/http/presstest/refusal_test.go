package presstest

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"testing"
)

func (*stage) Refusals() []error { return []error{errors.ErrUnsupported} }

func (*stage) Refuse(error) {}

func (*stage) MayReset(_, field string, _ url.Values) bool { return field == "secret" }

func TestRefusedFormMustKeepItsValuesAndSayThatItIsUnsaved(t *testing.T) {
	t.Parallel()
	const page = `<form method="post" action="/409"><input type="date" name="day" value="2027-01-04">
<input name="secret"><button></button></form>`
	const kept = `<form><input type="hidden" name="day" value="2027-01-05"></form>`
	visitor := Visitor{Start: []string{"https://school.test/"}, Cookies: []*http.Cookie{{Name: "session", Value: "1"}}}

	for reply, want := range map[string][]string{
		kept + `<p id="unsaved">`: nil,
		`<p id="unsaved">`:        {"the refusal loses day"},
		kept:                      {"without a session, the page does not say that nothing was saved"},
	} {
		site := &stage{page: page, reply: reply, requests: new([]string)}
		report, err := Crawl(t.Context(), site, visitor, Breadth{PerFamily: 1, Refusals: true})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, f := range report.Faults {
			got = append(got, f.Text)
		}
		if !slices.Equal(slices.Compact(got), want) {
			t.Errorf("%s: faults %q, want %q", reply, got, want)
		}
	}
}
