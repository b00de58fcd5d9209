package browser_test

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/browser/tour"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
)

// readAxe returns the JavaScript source of axe-core.
func readAxe() (string, error) {
	script, err := os.ReadFile(filepath.Join(uiDir, "node_modules", "axe-core", "axe.min.js"))
	if errors.Is(err, fs.ErrNotExist) {
		err = errors.New("axe-core is not installed: install Node and run make assets")
	}
	return string(script), err
}

// requireAxe returns the JavaScript source of axe-core, or skips the test.
func requireAxe(t *testing.T) string {
	t.Helper()
	script, err := readAxe()
	needs.Check(t, "chromium", err)
	return script
}

// violation is a problem that axe has found on a page.
type violation struct {
	ID     string   `json:"id"`
	Impact string   `json:"impact"`
	Help   string   `json:"help"`
	Where  []string `json:"where"`
}

// removeSimilar removes all but three articles of a page. The API documentation has hundreds of
// them, and axe would take longer for that page than for all others together.
const removeSimilar = `document.querySelectorAll("article:nth-of-type(n+4)").forEach((article) => article.remove())`

const runAxe = `axe.run({ resultTypes: ["violations"]%s }).then(({ violations }) => violations.map(({ id, impact, help, nodes }) => ({
	id, impact: impact ?? "", help, where: nodes.slice(0, 3).map((n) => n.target.join(" ") + ": " + n.html.slice(0, 160) + " " + (n.any[0]?.message ?? "")) })))`

// wholePageTimeout only ends JavaScript that hangs. axe computes the contrast of a recap's thousands of cells, and a
// change of the text size lays out the whole API documentation anew. Both share the cores with other tests.
const wholePageTimeout = 3 * time.Minute

// look is a way to show a page to axe, on a small phone.
type look struct {
	dark  bool
	text  int    // size in percent
	rules string // options of axe; "" for all rules
}

const (
	onlyContrast = `, runOnly: ["color-contrast"]`
	butContrast  = `, rules: { "color-contrast": { enabled: false } }`
)

// The long tests check the other looks, too. Large text may have less contrast, so colours are checked at
// the usual size.
var (
	usualLook  = look{text: 100}
	otherLooks = []look{{dark: true, text: 100, rules: onlyContrast}, {text: 200, rules: butContrast}}
)

var smallPhone = chromium.Spec{Width: 320, Height: 640}

// checkAccessibility checks the open page 320 px wide. It fails the test on every violation, and on a page that scrolls
// sideways. It makes the test a long one, which also checks dark colours and text at 200 %.
func (p *tab) checkAccessibility(script, name string) {
	p.t.Helper()
	must(p.t, p.SetDisplay(smallPhone))
	p.checkWidth(name)
	p.runAxe(script, name)
	p.setDisplay(chromium.Phone, 100)
}

// runAxe checks a page on a small phone, and leaves that in the usual look.
func (p *tab) runAxe(script, name string) {
	p.t.Helper()
	value[any](p, removeSimilar)
	if !value[bool](p, "'axe' in window") {
		value[bool](p, script+"; true")
	}
	run := func(l look) {
		found, err := chromium.EvalWithin[[]violation](p.Page, wholePageTimeout, fmt.Sprintf(runAxe, l.rules))
		if err != nil {
			p.t.Fatalf("axe on %s: %v", name, err)
		}
		for _, v := range found {
			p.t.Errorf("%s, dark %t, text %d %%: %s, %s: %s\n%s",
				name, l.dark, l.text, v.Impact, v.ID, v.Help, strings.Join(v.Where, "\n"))
		}
	}
	run(usualLook)
	if !longtest.Enabled(p.t) {
		return
	}

	for _, l := range otherLooks {
		display := smallPhone
		display.Dark = l.dark
		p.setDisplay(display, l.text)
		run(l)
	}
	p.setDisplay(smallPhone, 100)
}

// setDisplay sets the display, and the size of the text in percent.
func (p *tab) setDisplay(spec chromium.Spec, text int) {
	p.t.Helper()
	must(p.t, p.SetDisplay(spec))
	value[string](p, fmt.Sprintf("document.documentElement.style.fontSize = '%d%%'", text))
}

// excessWidths returns by how many pixels a page scrolls sideways, with text at 200 % and at 100 %.
const excessWidths = `["200%", "100%"].map((size) => {
	const root = document.documentElement;
	root.style.fontSize = size;
	return root.scrollWidth - root.clientWidth;
})`

// widestElements returns the elements that end at the right edge of a page, with text at 200 %.
const widestElements = `(() => {
	const root = document.documentElement;
	root.style.fontSize = "200%";
	const atEdge = [...document.body.querySelectorAll("*")]
		.filter((e) => Math.abs(e.getBoundingClientRect().right - root.scrollWidth) < 2)
		.map((e) => e.cloneNode().outerHTML + " " + e.textContent.trim().slice(0, 40));
	root.style.fontSize = "100%";
	return atEdge;
})()`

// checkWidth fails the test if a page on a small phone scrolls sideways.
func (p *tab) checkWidth(name string) {
	p.t.Helper()
	excess, err := chromium.EvalWithin[[2]int](p.Page, wholePageTimeout, excessWidths)
	if err != nil {
		p.t.Fatalf("width of %s: %v", name, err)
	}
	if excess[0] > 0 || excess[1] > 0 {
		p.t.Errorf("%s scrolls sideways by %d px with text at 200 %%, and by %d px at 100 %%: %q",
			name, excess[0], excess[1], value[[]string](p, widestElements))
	}
}

func TestPagesAreAccessible(t *testing.T) {
	t.Parallel()
	checkAllPages(t, "en")
}

func TestHeaderAndBarHaveTwoRowsOnASmallPhone(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, smallPhone), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	wantTwoRows := func(controls string) {
		t.Helper()
		const middles = `[...document.querySelectorAll(%q)].map((el) => el.getBoundingClientRect())
			.filter((box) => box.width > 0).map((box) => Math.round(box.top + box.height / 2))`
		rows := value[[]int](p, fmt.Sprintf(middles, controls))
		slices.Sort(rows)
		rows = slices.CompactFunc(rows, func(a, b int) bool { return max(a-b, b-a) < 20 })
		if len(rows) != 2 {
			t.Errorf("%s: the rows are at %v, want two", controls, rows)
		}
	}

	for _, language := range []string{"id", "en"} {
		p.open("/records?lang=" + language)
		// The sign of the school's health takes room only as a warning. Outside the pulse, no update resets it.
		value[any](p, "document.querySelector('.pulse').replaceWith(document.querySelector('.state'))")
		for _, health := range []string{"good", "warn"} {
			value[any](p, fmt.Sprintf("document.querySelector('.state').className = 'state %s'", health))
			wantTwoRows("header a")
		}
		p.open("/admin/people")
		p.await("document.querySelector('#listing.scripted')")
		p.click("tbody .tick input")
		wantTwoRows(".chosen button")
	}
}

func TestPagesAreAccessibleInIndonesian(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	checkAllPages(t, "id")
}

// checkAllPages opens every page that a link leads to, for each role. No page may have a violation, scroll sideways, or
// throw an exception. Because axe is slow, it checks each kind of page only once, for the role that sees most on it.
func checkAllPages(t *testing.T, language string) {
	demo, b := sharedDemo(t)
	script := requireAxe(t)
	demo.checkIn(t, demo.student(t), "in") // so that lists are not empty
	var seen []string
	examined := map[string]bool{}
	for _, role := range []string{"", "admin", "teacher", "student"} {
		p := newTab(t, newDevice(t, b, smallPhone), demo.Client.Base)
		from := []tour.Page{tour.Home()}
		if role == "" {
			from = append(from, tour.Public()...)
		} else {
			p.signIn(demo.account(t, role))
		}
		p.open("/?lang=" + language)

		must(t, tour.Walk(p.Page, p.base, func(s tour.Page) error {
			seen = append(seen, strings.TrimPrefix(role+":"+s.Name, ":"))
			p.await("!document.querySelector('[x-cloak]')") // its JavaScript has started
			value[any](p, "document.querySelectorAll('details:nth-of-type(-n+3)').forEach((d) => (d.open = true))")
			name := fmt.Sprintf("%s for %q", s.Path, role)
			p.checkWidth(name)
			if !examined[s.Name] {
				examined[s.Name] = role != "" // without a session the first page is another one
				p.runAxe(script, name)
			}
			return nil
		}, from...))
	}
	t.Logf("%d pages: %s", len(seen), strings.Join(seen, " "))
}

// TestReceiptsAreAccessible checks the states of a receipt, which TestPagesAreAccessible does not
// see.
func TestReceiptsAreAccessible(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	script := requireAxe(t)
	p := newPhone(t, b, demo.Client.Base, demo.student(t))
	p.click(checkInButton)
	p.awaitReceipt("accepted")
	p.checkAccessibility(script, "the receipt accepted")
	p.open("/")
	p.awaitScript()
	p.click(checkInButton)
	p.awaitReceipt("duplicate")
	p.checkAccessibility(script, "the receipt duplicate")
	must(t, p.SetOffline(true))
	p.await("!navigator.onLine")
	p.click("[data-kind=out] button")
	p.awaitReceipt("waiting")
	p.checkAccessibility(script, "the receipt waiting")
	must(t, p.SetOffline(false))
	p.awaitReceipt("claimed")
}

func TestPrintIsBlackAndHasNoControls(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.Client.Base)
	p.signIn(demo.account(t, "teacher"))
	p.open("/groups/1")
	must(t, p.SetDisplay(chromium.Spec{Width: 794, Height: 1123, Dark: true, Media: "print"}))
	p.await(words + `.match(/^SMAN 1 Contoh\nPrinted at TIME, \d+ \w+ \d{4}\nX-1\nDATE · As of TIME\n/)`)

	// A pupil's name is a link on the screen, and plain text on paper.
	const controls = `[...document.querySelectorAll("a:not(.grow), button")].filter((e) => e.checkVisibility()).length`
	if n := value[int](p, controls); n > 0 {
		t.Errorf("%d links and buttons are printed", n)
	}
	const name = `((s) => s.color + " " + s.textDecorationLine)(getComputedStyle(document.querySelector("a.grow")))`
	if style := value[string](p, name); style != "rgb(0, 0, 0) none" {
		t.Errorf("names are printed in %s", style)
	}
	if colour := value[string](p, "getComputedStyle(document.querySelector('.letter')).color"); colour != "rgb(0, 0, 0)" {
		t.Errorf("letters are printed in %s", colour)
	}
}

// TestPagesStayWithinSizeLimits checks the compressed size of a page's JavaScript and CSS. failover.js has a limit of
// its own, because only a school with several servers loads it, once for all pages.
func TestPagesStayWithinSizeLimits(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	p.signIn(demo.account(t, "admin"))
	const kilobyte = 1000
	for _, page := range []struct {
		path        string
		script, css int // limits in bytes
	}{
		{"/check-in", 40 * kilobyte, 8 * kilobyte},
		{"/dashboard", 10 * kilobyte, 15 * kilobyte},
		{"/records", 12 * kilobyte, 15 * kilobyte},
		{"/cluster", 60 * kilobyte, 15 * kilobyte},
	} {
		p.open(page.path)
		files := value[[]string](p, "[...new Set(performance.getEntriesByType('resource').map((r) => new URL(r.name).pathname))].filter((n) => /[.](js|css)$/.test(n))")
		var script, failover, css int
		for _, file := range files {
			switch size := compressedSize(t, demo.Client.Base+file); {
			case strings.HasSuffix(file, ".css"):
				css += size
			case strings.Contains(file, "/failover."):
				failover += size
			default:
				script += size
			}
		}
		if failover == 0 || failover > 3500 {
			t.Errorf("%s: failover.js has %d bytes", page.path, failover)
		}
		t.Logf("%s: %d bytes of scripts, %d bytes of style", page.path, script, css)
		if script == 0 || css == 0 || script > page.script || css > page.css {
			t.Errorf("%s: %d bytes of scripts and %d bytes of style in %v", page.path, script, css, files)
		}
	}
}

func TestTeachersFirstPageIsSmall(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	p.signIn(demo.account(t, "teacher"))
	p.open("/")
	p.await("document.querySelector('[id^=missing-] li')")
	p.checkSizeOfFirstPage()
}

// checkSizeOfFirstPage adds up all that a phone without a cache receives for the open page.
func (p *tab) checkSizeOfFirstPage() {
	t := p.t
	t.Helper()
	size := value[int](p, "performance.getEntriesByType('navigation')[0].encodedBodySize")
	const linked = `[...document.querySelectorAll("link[href], script[src], img")].map((e) => e.href ?? e.src)`
	files := value[[]string](p, linked)
	for _, file := range slices.Compact(slices.Sorted(slices.Values(files))) {
		received, _ := download(t, file)
		size += received
	}

	t.Logf("%d bytes", size)
	if size > 60_000 {
		t.Errorf("the page and %v take %d bytes", files, size)
	}
}

// compressedSize returns how many bytes a browser receives for a file, which must be compressed.
func compressedSize(t *testing.T, address string) int {
	t.Helper()
	size, isCompressed := download(t, address)
	if !isCompressed {
		t.Errorf("%s is not compressed", address)
	}
	return size
}

// download returns how many bytes a browser receives for a file.
func download(t *testing.T, address string) (size int, isCompressed bool) {
	t.Helper()
	request, err := http.NewRequestWithContext(within(t, 10*time.Second), http.MethodGet, address, nil)
	must(t, err)
	request.Header.Set("Accept-Encoding", "gzip") // also keeps net/http from decompressing
	resp, err := http.DefaultClient.Do(request)
	must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	must(t, err)
	if resp.StatusCode != http.StatusOK {
		t.Errorf("%s: %s", address, resp.Status)
	}
	return len(body), resp.Header.Get("Content-Encoding") != ""
}
