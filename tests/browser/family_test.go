package browser_test

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
)

func (p *tab) scanPrint() []string {
	p.t.Helper()
	pdf, err := p.PDF()
	must(p.t, err)
	return codesOf(p.t, pdf)
}

// codesOf returns the distinct texts of the QR codes in an upright print. Like a camera, it looks at one row of cards
// at a time, and takes more than one picture: zbarimg mixes up the corners of ten codes on a sheet.
func codesOf(t *testing.T, pdf []byte) []string {
	t.Helper()
	const step, height = 200, 450 // pixels; each code is whole in one of the strips
	ctx, dir := within(t, 2*time.Minute), t.TempDir()
	for _, dpi := range []string{"150", "160"} {
		for top := 0; top <= 1400; top += step {
			draw := exec.CommandContext(ctx, "pdftoppm", "-r", dpi, "-gray", "-y", fmt.Sprint(top),
				"-H", fmt.Sprint(height), "-", filepath.Join(dir, fmt.Sprint("sheet", dpi, "-", top)))
			draw.Stdin = bytes.NewReader(pdf)
			must(t, draw.Run())
		}
	}
	sheets, err := filepath.Glob(filepath.Join(dir, "sheet*"))
	must(t, err)
	flags := []string{"--quiet", "--raw", "--nodbus", "-Sdisable", "-Sqrcode.enable"}
	text, err := exec.CommandContext(ctx, "zbarimg", append(flags, sheets...)...).Output()
	const someHaveNone = 4
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != someHaveNone {
		must(t, err)
	}
	return slices.Compact(slices.Sorted(strings.FieldsSeq(string(text))))
}

func TestPrintedLinkHasOneLimitOnAllNodesAndReadsWithoutAQuorum(t *testing.T) {
	longtest.Only(t)
	needs.Programs(t, "zbarimg", "zbarimg", "pdftoppm")
	demo, b := sharedDemo(t)
	var pupil, class struct{ ID uint64 }
	create := func(path string, body map[string]any, out any) {
		must(t, demo.admin.Call(within(t, 20*time.Second), "POST", "/api/v1"+path, "", body, out))
	}
	create("/users", map[string]any{"name": "Wulan Tautan", "role": "student", "email": "wulan@x.example"}, &pupil)
	create("/groups", map[string]any{"name": "X-Tautan", "kind": "class", "members": []uint64{pupil.ID}}, &class)
	create("/guardians", map[string]any{"user_id": pupil.ID, "phone": "0800 0000 7890"}, nil)

	office := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(0))
	office.signIn(demo.account(t, "admin"))
	var link string
	for _, group := range []uint64{1, class.ID} {
		office.open(fmt.Sprint("/groups/", group, "/links"))
		office.click("main form.card button")
		office.awaitText("main", "ready to print")
		written := value[[]string](office, `[...document.querySelectorAll(".written")].map((p) => p.textContent)`)
		scanned := office.scanPrint()
		if !slices.Equal(slices.Sorted(slices.Values(written)), slices.Sorted(slices.Values(scanned))) {
			t.Fatalf("the slips have %d addresses, and the print %d codes, or others", len(written), len(scanned))
		}
		t.Logf("%d printed codes were read", len(scanned))
		link = strings.TrimPrefix(scanned[0], demo.node(0))
	}

	try := func(phone *tab, digits, want string) {
		t.Helper()
		phone.open(link + "&lang=en")
		must(t, phone.Type("#digits", digits))
		phone.click("form button")
		phone.awaitText("body", want)
	}
	mother := newTab(t, newDevice(t, b, chromium.Phone), demo.node(1))
	mother.open(link)
	mother.checkAccessibility(requireAxe(t), "the entrance of a link")
	try(mother, "7890", "Wulan Tautan")
	mother.checkAccessibility(requireAxe(t), "the page of a child")
	mother.click(".foot a")
	mother.await("document.querySelector('.leavesheet')")
	mother.checkAccessibility(requireAxe(t), "the sheet of a report")
	mother.click("[for=other-dates]")
	mother.click("#leave-hours > summary")
	mother.await("document.querySelector('#leave-from').checkVisibility()")
	mother.checkAccessibility(requireAxe(t), "a request for leave")

	mother.open("/family")
	const isHintHidden = `document.querySelector("[data-when-offline]").hidden`
	mother.await(isHintHidden)
	must(t, mother.SetOffline(true))
	mother.await("!" + isHintHidden)
	must(t, mother.SetOffline(false))
	mother.await(isHintHidden)

	stranger := newDevice(t, b, chromium.Phone)
	try(newTab(t, stranger, demo.node(0)), "0000", "4 tries left")
	try(newTab(t, stranger, demo.node(2)), "0001", "3 tries left")
	demo.kill(t, demo.info.Nodes[0].ID)
	demo.kill(t, demo.info.Nodes[2].ID)
	mother.open(link)
	mother.awaitText("h1", "Wulan Tautan")
	demo.restart(t)
	demo.healthy(t)
	try(newTab(t, stranger, demo.node(2)), "0002", "2 tries left")
}
