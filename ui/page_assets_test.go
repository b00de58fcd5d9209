package ui

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
)

// eachTemplate calls do with the name and the source of each file of templates.
func eachTemplate(t *testing.T, do func(name, source string)) {
	t.Helper()
	names, err := fs.Glob(files, "templates/*.html")
	if err != nil || len(names) == 0 {
		t.Fatalf("found %d templates: %v", len(names), err)
	}
	for _, name := range names {
		source, err := files.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		do(name, string(source))
	}
}

func mustLoad(t *testing.T, isBundled bool) *Pages {
	t.Helper()
	var built fs.FS
	if isBundled {
		built = availableBundles()
	}
	p, err := newPages(built, false)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestEveryAssetOfATemplateIsServed(t *testing.T) {
	reference := regexp.MustCompile(`\basset "([^"]+)"`)
	for _, isBundled := range []bool{false, HasScripts()} {
		p := mustLoad(t, isBundled)
		eachTemplate(t, func(template, source string) {
			for _, m := range reference.FindAllStringSubmatch(source, -1) {
				name := m[1]
				needsNode := path.Ext(name) == ".js" || path.Ext(name) == ".wasm"
				a, exact, _ := p.Asset(path.Base(p.AssetURL(name)))
				if isServed := exact && len(a.Content) > 0; isServed != (isBundled || !needsNode) {
					t.Errorf("%s: %s is served: %v, with the bundles: %v", template, name, isServed, isBundled)
				}
				if path.Ext(name) == ".css" && strings.Contains(string(a.Content), "@import") {
					t.Errorf("%s imports a sheet, which has no address", name)
				}
			}
		})
	}
}

func TestMissingStyleSheetIsLinkedByName(t *testing.T) {
	p := mustLoad(t, false)
	delete(p.urls, "office.css") // An outdated ui/dist lacks a new sheet.
	page, err := p.Render("People", Frame{Lang: English}, People{})
	if err != nil {
		t.Fatal(err)
	}

	if want := `<link rel="stylesheet" href="/assets/office.css">`; !strings.Contains(string(page), want) {
		t.Errorf("the page lacks %s:\n%s", want, page)
	}
}

func TestTemplatesLinkOnlyWhatTheBinaryHas(t *testing.T) {
	guarded := regexp.MustCompile(`\{\{(- )?with asset "\w+\.js"\}\}<script type="module" src="\{\{\.\}\}">|` +
		`<link rel="stylesheet" href="\{\{asset "\w+\.css"\}\}">|` +
		`\{\{if scripted\}\}<button[^>]* data-print>`)
	lineBreakBeforeTag := regexp.MustCompile(`\}\}\n\t*<`)
	needsGuard := regexp.MustCompile(`.*(<script|stylesheet|data-print).*`)
	eachTemplate(t, func(template, source string) {
		source = lineBreakBeforeTag.ReplaceAllString(source, "}}<")
		for _, line := range needsGuard.FindAllString(guarded.ReplaceAllString(source, ""), -1) {
			t.Errorf("%s: a program without scripts may lack what this line needs: %s", template, line)
		}
	})
}

func TestOnlyABinaryWithoutJavaScriptSaysSo(t *testing.T) {
	cases := []struct {
		page any
		key  string // of the text that it shows without JavaScript
	}{
		{AdminHome{}, "unbuilt"}, {Tokens{}, "unbuilt"}, {Cluster{}, "unbuilt"}, {Pairing{Path: "/kiosk"}, "unbuilt"},
		{Kiosk{}, "unbuilt.screen.ask"}, {Gate{}, "unbuilt.screen.ask"}, {Doubts{}, "unbuilt.reload"},
		{Pairing{Path: "/wall"}, ""}, {Wall{}, ""}, {SignIn{}, ""},
	}
	for _, isBundled := range []bool{false, HasScripts()} {
		p := mustLoad(t, isBundled)
		for _, lang := range []Lang{Indonesian, English} {
			for _, c := range cases {
				name := TemplateOf(c.page)
				rendered, err := p.Render(name, Frame{Lang: lang}, c.page)
				if err != nil {
					t.Fatal(err)
				}

				page := string(rendered)
				if c.key == "" && strings.Contains(page, lang.Text("unbuilt")) {
					t.Errorf("%s, %s: the page needs no scripts, and has the notice", name, lang)
				}
				if c.key != "" && strings.Contains(page, lang.Text(c.key)) == isBundled {
					t.Errorf("%s, %s: %s must show only without scripts:\n%s", name, lang, c.key, page)
				}
				if !isBundled && (strings.Contains(page, "<script") || strings.Contains(page, lang.Text("kiosk.ask"))) {
					t.Errorf("%s, %s: the page relies on a script:\n%s", name, lang, page)
				}
			}
		}
	}
}

func TestExactlyThePagesThatShouldBeLiveSayThatTheyAreNot(t *testing.T) {
	cases := []struct {
		page   any
		isLive bool
	}{
		{Records{Part: "/records/rows"}, true}, {Home{Taps: []Tap{{Kind: "in"}, {Kind: "out"}}}, true},
		{Dashboard{}, true}, {Doubts{}, true}, {Cluster{}, true}, {SinglePC{}, true}, {Address{}, true},
		{Backups{}, true},
		{Records{}, false}, {People{}, false}, {Tokens{}, false}, {SignIn{}, false},
	}
	// The frame's own pulse makes no page live.
	frame := Frame{Lang: English, Pulse: Pulse{Node: "n1"}}
	scripts := fstest.MapFS{mainScript: {Data: []byte("// built")}}
	for _, built := range []fs.FS{nil, scripts} {
		p, err := newPages(built, false)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range cases {
			page, err := p.Render(TemplateOf(c.page), frame, c.page)
			if err != nil {
				t.Fatal(err)
			}

			want := 0
			if c.isLive && built == nil {
				want = 1
			}
			if got := strings.Count(string(page), English.Text("unbuilt.reload")); got != want {
				t.Errorf("%T, with scripts: %t: %d notices, want %d", c.page, built != nil, got, want)
			}
		}
	}
}
