package browser_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/browser/webdriver"
	"github.com/hadir-school/hadir/tests/needs"
)

// window is what all three browsers can do. [webdriver.Browser] describes the methods.
type window interface {
	Open(address string) error
	Eval(expression string, out any) error
	Click(selector string) error
	Type(selector, text string) error
	PDF() ([]byte, error)
	Faults() []string
}

// chromiumWindow is a page of Chromium as a window.
type chromiumWindow struct{ *chromium.Page }

func (w chromiumWindow) Open(address string) error {
	_, err := w.Page.Open(address)
	return err
}

func (w chromiumWindow) Eval(expression string, out any) error {
	text, err := chromium.Eval[string](w.Page, "JSON.stringify(("+expression+") ?? null)")
	if err != nil || out == nil {
		return err
	}
	return json.Unmarshal([]byte(text), out)
}

// openWindow starts the browser chromium, firefox or webkit, or skips the test. An error of a page fails the test.
func openWindow(t *testing.T, name string) window {
	t.Helper()
	w := startWindow(t, name)
	t.Cleanup(func() {
		for _, fault := range w.Faults() {
			t.Errorf("error on a page: %s", fault)
		}
	})
	return w
}

func startWindow(t *testing.T, name string) window {
	t.Helper()
	shared := requireBrowser(t)
	if name == "chromium" {
		page, err := newDevice(t, shared, chromium.Phone).Page()
		must(t, err)
		return chromiumWindow{page}
	}

	start := webdriver.StartFirefox
	if name == "webkit" {
		start = webdriver.StartWebKit
	}
	b, err := start(t.TempDir())
	if errors.Is(err, webdriver.ErrNotInstalled) {
		needs.Check(t, name, err)
	}
	must(t, err)
	t.Cleanup(b.Close)
	t.Log(name, b.Version)
	return b
}

// visitor uses the site at base in any window, and ends the test on an error.
type visitor struct {
	window
	t    *testing.T
	base string
}

func (v visitor) open(path string) {
	v.t.Helper()
	must(v.t, v.Open(v.base+path))
}

func (v visitor) eval(expression string, out any) {
	v.t.Helper()
	must(v.t, v.Eval(expression, out))
}

// await waits until the page is loaded and an expression is true, and shows the page if that takes too long.
func (v visitor) await(expression string) {
	v.t.Helper()
	err := api.Await(within(v.t, time.Minute), func() error {
		var isTrue bool
		if err := v.Eval("document.readyState === 'complete' && !!("+expression+")", &isTrue); err != nil {
			return err // The page may be navigating.
		}
		if !isTrue {
			return fmt.Errorf("not true: %s", expression)
		}
		return nil
	})
	if err != nil {
		var page string
		v.eval(`location.href + "\n" + document.body.innerText`, &page)
		v.t.Fatalf("%v\nthe page: %s", err, page)
	}
}

// awaitText waits for an element that has a text. With "" any such element will do.
func (v visitor) awaitText(selector, text string) {
	v.t.Helper()
	v.await(fmt.Sprintf("document.querySelector(%q)?.innerText.includes(%q)", selector, text))
}

func (v visitor) click(selector string) {
	v.t.Helper()
	v.awaitText(selector, "")
	must(v.t, v.Click(selector))
}

func (v visitor) write(selector, text string) {
	v.t.Helper()
	v.awaitText(selector, "")
	must(v.t, v.Type(selector, text))
}

func (v visitor) signIn(user person) {
	v.t.Helper()
	v.open("/?lang=en")
	v.write("#login", user.Email)
	v.write("#password", user.Password)
	v.click("button.main")
	v.awaitText("nav.rail", "")
}

func (v visitor) signOut() {
	v.t.Helper()
	v.open("/me")
	v.click("form[action='/sign-out'] button")
	v.awaitText("#login", "")
}
