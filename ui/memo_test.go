package ui

import (
	"html/template"
	"strings"
	"testing"
	"time"
)

func TestMemoEqualsItsTemplate(t *testing.T) {
	type row struct {
		Names []string
		At    time.Time
		Next  *row
		Value any
		On    bool
	}
	const text = `{{range .Names}}[{{.}}]{{end}} {{.At}} {{with .Next}}{{template "row" .}}{{end}} {{.Value}} {{.On}}`
	m := &memo{templates: template.Must(template.New("row").Parse(text))}
	noon := time.Date(2026, 8, 17, 12, 0, 0, 0, time.UTC)
	rows := []row{
		{}, {On: true}, {Names: []string{""}}, {Names: []string{"<a>", "b"}}, {Names: []string{"<a", ">b"}},
		{At: noon}, {At: noon.In(time.FixedZone("WIB", 7*3600))}, {At: noon.In(time.FixedZone("", 7*3600))},
		{Next: &row{}}, {Next: &row{On: true}}, {Value: 1}, {Value: uint(2)}, {Value: true},
		{Names: []string{strings.Repeat("x", memoSize)}},
	}
	for range 3 {
		for i, r := range rows {
			var want strings.Builder
			if err := m.templates.Execute(&want, r); err != nil {
				t.Fatal(err)
			}
			if got, err := m.render("row", r); err != nil || string(got) != want.String() {
				t.Errorf("row %d: %.200s, %v", i, got, err)
			}
		}
	}
	if n := len(m.young) + len(m.old); n > 2*len(rows) {
		t.Errorf("%d entries", n)
	}
	if _, err := m.render("row", row{Value: map[int]int{}}); err == nil {
		t.Error("a map has a key")
	}
}

func TestMemoOfEachItemIsEscaped(t *testing.T) {
	m := &memo{templates: template.Must(template.New("cell").Parse(`<b>{{.}}</b>`))}
	got, err := m.renderEach("cell", []any{"<i>", 1.5, 2.5, "<i>"})
	if want := "<b>&lt;i&gt;</b><b>1.5</b><b>2.5</b><b>&lt;i&gt;</b>"; err != nil || string(got) != want {
		t.Errorf("got %s, want %s: %v", got, want, err)
	}
}
