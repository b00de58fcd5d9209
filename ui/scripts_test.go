package ui_test

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/ui"
)

func TestOnlyABinaryWithoutJavaScriptSaysSo(t *testing.T) {
	cases := []struct {
		page any
		key  string // of the text that it shows without JavaScript
	}{
		{admin.AdminHome{}, "unbuilt"}, {devices.Tokens{}, "unbuilt"}, {servers.Cluster{}, "unbuilt"},
		{devices.Pairing{Path: "/kiosk"}, "unbuilt"},
		{devices.Kiosk{}, "unbuilt.screen.ask"}, {devices.Gate{}, "unbuilt.screen.ask"},
		{checkins.Doubts{}, "unbuilt.reload"},
		{devices.Pairing{Path: "/wall"}, ""}, {devices.Wall{}, ""}, {account.SignIn{}, ""},
	}
	for _, isBundled := range []bool{false, ui.HasScripts()} {
		p := ui.MustLoad(t, isBundled)
		for _, lang := range []ui.Lang{ui.Indonesian, ui.English} {
			for _, c := range cases {
				name := ui.TemplateOf(c.page)
				rendered, err := p.Render(name, ui.Frame{Lang: lang}, c.page)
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
		{checkins.Records{Part: "/records/rows"}, true},
		{checkins.Home{Taps: []checkins.Tap{{Kind: "in"}, {Kind: "out"}}}, true},
		{overview.Dashboard{}, true}, {checkins.Doubts{}, true}, {servers.Cluster{}, true}, {servers.SinglePC{}, true},
		{servers.Address{}, true},
		{servers.Backups{}, true},
		{checkins.Records{}, false}, {admin.People{}, false}, {devices.Tokens{}, false}, {account.SignIn{}, false},
	}
	// The frame's own pulse makes no page live.
	frame := ui.Frame{Lang: ui.English, Pulse: ui.Pulse{Node: "n1"}}
	scripts := fstest.MapFS{ui.MainScript: {Data: []byte("// built")}}
	for _, built := range []fs.FS{nil, scripts} {
		p := ui.MustLoadWith(t, built)
		for _, c := range cases {
			page, err := p.Render(ui.TemplateOf(c.page), frame, c.page)
			if err != nil {
				t.Fatal(err)
			}

			want := 0
			if c.isLive && built == nil {
				want = 1
			}
			if got := strings.Count(string(page), ui.English.Text("unbuilt.reload")); got != want {
				t.Errorf("%T, with scripts: %t: %d notices, want %d", c.page, built != nil, got, want)
			}
		}
	}
}
