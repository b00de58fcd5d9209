package browser_test

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
)

// TestSignIn signs in with a wrong password, with the right one, and with a button of the demo.
func TestSignIn(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)

	p.open("/?lang=en")
	must(t, p.Type("#login", user.Email))
	must(t, p.Type("#password", "not "+user.Password))
	p.click("button.main")
	p.await("document.querySelector('[role=alert]')")
	if p.text("[role=alert]") == "" || value[string](p, "document.querySelector('#login').value") != user.Email {
		t.Errorf("after a wrong password: %q", p.text("main"))
	}

	p.signIn(user)
	if !strings.Contains(p.text("main"), user.Name) {
		t.Errorf("the page does not name %s: %q", user.Name, p.text("main"))
	}
	p.signOut()
	if status := p.open("/history"); status != 200 || p.text("#login") != "" || value[bool](p, "!document.querySelector('#login')") {
		t.Errorf("after signing out, /history is %d: %q", status, p.text("main"))
	}

	// The demo has a button for one account of each role and duty.
	buttons := value[int](p, "document.querySelectorAll('.roles button').length")
	if buttons != 8 {
		t.Errorf("%d buttons to sign in, want 8", buttons)
	}
	p.click("form:has([value^='admin@']) button")
	p.await("document.querySelector('nav a[href=\"/admin/settings\"]')")
}

// TestLanguageIsKeptOnAllPages changes the language of a page, which must stay open, and follows a
// link.
func TestLanguageIsKeptOnAllPages(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.Client.Base)
	p.signIn(user)
	for _, tc := range []struct{ lang, in, tab string }{
		{"id", "Saya hadir", "Saya"}, {"en", "I'm here", "Me"},
	} {
		p.open("/me")
		p.click("a[hreflang=" + tc.lang + "]")
		p.await("location.pathname === '/me' && document.documentElement.lang === '" + tc.lang + "'")
		if got := p.text("nav a[aria-current]"); got != tc.tab {
			t.Errorf("%s: navigation %q", tc.lang, got)
		}
		p.click("nav a:not(.beside)[href='/']")
		p.await("document.documentElement.lang === '" + tc.lang + "' && document.querySelector('.clock small')?.innerText")
		if got := p.text(checkInButton); !strings.Contains(got, tc.in) {
			t.Errorf("%s: button %q", tc.lang, got)
		}
	}
}
