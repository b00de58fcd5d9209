package browser_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/browser/tour"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
)

const signInDialog = `document.querySelector("#sign-in-again")`

// expireSignIn ends the sign-in of a tab's browser, and returns a function that undoes that.
func (p *tab) expireSignIn() (restore func() error) {
	p.t.Helper()
	restore, err := p.ExpireCookie(p.base, "hadir_session")
	must(p.t, err)
	return restore
}

// signInAgain completes the dialog, which must already contain the login.
func (p *tab) signInAgain(password string) {
	p.t.Helper()
	p.await(signInDialog)
	value[string](p, `document.querySelector("#again-password").value = ""`)
	must(p.t, p.Type("#again-password", password))
	p.click("#sign-in-again .main")
}

// signInSchool is a school with a class that has lessons now.
type signInSchool struct {
	*demo
	browser *chromium.Browser
	class   uint64
}

// openAsAdmin opens a path on a new phone, and signs in on the way.
func (s signInSchool) openAsAdmin(t *testing.T, path string) (*tab, *chromium.Device) {
	t.Helper()
	admin, phone := s.account(t, "admin"), newDevice(t, s.browser, chromium.Phone)
	p := newTab(t, phone, s.node(0))
	p.open("/?lang=en")
	p.open(path)
	must(t, p.Type("#login", admin.Email))
	must(t, p.Type("#password", admin.Password))
	p.click("button.main")
	p.await(fmt.Sprintf(`location.pathname === %q && document.readyState === "complete"`, path))
	return p, phone
}

func TestPagesAtTheEndOfASignIn(t *testing.T) {
	t.Parallel()
	b := requireBrowser(t)
	zone, env := zoneAtHalfPastMidnight(t)
	s := signInSchool{demo: startDemo(t, harness.DemoOptions{Nodes: 1, Env: env}), browser: b}
	defer s.Close()
	s.class = s.classWithoutGate(t, time.Now().In(zone).Format(time.DateOnly))

	t.Run("only the same user saves a form, and only once", s.formIsSavedOnce)
	t.Run("a roll call is sent after signing in", s.rollCallIsSent)
	t.Run("a live page stays only with unsaved input", s.livePageStaysWithInput)
	t.Run("a form survives its buttons and a lost connection", s.formSurvivesItsButtons)
	t.Run("a form of hours moves only an unchanged cut-off", s.cutOffMovesUntilItIsTyped)
	t.Run("an old iPhone runs the action of the pressed button", s.oldIPhoneKeepsTheButton)
	t.Run("signing out clears the other tabs", s.signOutClearsTabs)
	t.Run("a guardian's sign-out clears the other tabs", s.guardianSignOutClearsTabs)
}

func (s signInSchool) formIsSavedOnce(t *testing.T) {
	const save = `form[action="/admin/people"] button.main`
	p, _ := s.openAsAdmin(t, "/admin/people/new")
	must(t, p.Type("[name=name]", "Kirana Semalam"))
	value[int](p, `document.querySelector("[name=class]").selectedIndex = 1`)
	p.expireSignIn()

	p.click(save)
	p.await(signInDialog)
	p.checkAccessibility(requireAxe(t), "the sign-in dialog")
	teacher := s.account(t, "teacher")
	value[string](p, fmt.Sprintf(`document.querySelector("#again-login").value = %q`, teacher.Email))
	p.signInAgain(teacher.Password)
	p.awaitText("#sign-in-again [role=alert]", "Only the person who filled in the form")
	p.click("#sign-in-again [type=button]")

	value[any](p, fmt.Sprintf(`[1, 2].forEach(() => document.querySelector(%q).click()), null`, save))
	p.signInAgain(s.account(t, "admin").Password)
	p.await(`document.querySelector(".done")`)
	var found struct{ Items []person }
	s.call(t, http.MethodGet, "/users?consistency=strong&q=Semalam", nil, &found)
	if len(found.Items) != 1 {
		t.Errorf("the form has created %d people, want 1", len(found.Items))
	}
}

// On iOS 15.0 to 15.3, a submit event has the submitter null.
func (s signInSchool) oldIPhoneKeepsTheButton(t *testing.T) {
	const save = `form[action="/admin/people"] button.main`
	p, _ := s.openAsAdmin(t, "/admin/people/new")
	value[any](p, fmt.Sprintf(`Object.defineProperty(SubmitEvent.prototype, "submitter", { get: () => null });
		Object.assign(document.querySelector(%q), { formAction: "/me", formMethod: "get", formNoValidate: true });
		null`, save))
	p.clickWhenLoaded(save)
	p.await(`location.pathname === "/me"`)
}

func (s signInSchool) rollCallIsSent(t *testing.T) {
	p, _ := s.openAsAdmin(t, fmt.Sprintf("/groups/%d/roll-call", s.class))
	p.click(".roll [name=all]")
	p.expireSignIn()
	p.click(".roll .save")
	p.signInAgain(s.account(t, "admin").Password)
	p.awaitText(".done", "is saved")
}

func (s signInSchool) livePageStaysWithInput(t *testing.T) {
	const refresh = `document.dispatchEvent(new CustomEvent("hadir:refresh"))`
	const field = `form[action="/desk/hours"] [data-clock]`
	p, _ := s.openAsAdmin(t, "/desk")
	value[bool](p, fmt.Sprintf(`document.querySelector(%q).closest("details").open = true`, field))
	must(t, p.Type(field, "05:30"))
	p.expireSignIn()
	value[bool](p, refresh)
	p.signInAgain(s.account(t, "admin").Password)
	p.await(fmt.Sprintf(`!%s && document.querySelector(%q).value.includes("05:30")`, signInDialog, field))

	p.open("/desk")
	p.expireSignIn()
	p.await(refresh + ` && document.querySelector("[name=next]")?.value === "/desk"`)
}

func (s signInSchool) formSurvivesItsButtons(t *testing.T) {
	const isKept = `document.querySelector("[name=text]")?.value === "Lomba"`
	path := fmt.Sprintf("/groups/%d/notes", s.class)
	p, _ := s.openAsAdmin(t, path)
	must(t, p.Type("[name=text]", "Lomba"))

	must(t, p.SetOffline(true))
	p.click(".foot button")
	p.awaitText("#form-offline", "Your input is still here")
	must(t, p.SetOffline(false))

	p.click("[name=choose][value=none]")
	p.await(isKept + ` && !document.querySelector(".picks :checked")`)
	p.await(fmt.Sprintf("location.pathname === %q", path)) // Back and Reload do not submit the form again.
}

func (s signInSchool) signOutClearsTabs(t *testing.T) {
	first, phone := s.openAsAdmin(t, fmt.Sprintf("/groups/%d/guardians", s.class))
	first.awaitText("main", s.students[0].Name)
	newTab(t, phone, s.node(0)).signOut()
	first.await(`document.querySelector("#login")`)
}

func (s signInSchool) guardianSignOutClearsTabs(t *testing.T) {
	var pupil person
	var link struct{ URL string }
	s.call(t, http.MethodPost, "/users", map[string]any{"name": "Wulan Tautan", "role": "student"}, &pupil)
	s.call(t, http.MethodPost, "/groups", map[string]any{"name": "T", "kind": "class", "members": []any{pupil.ID}}, nil)
	s.call(t, http.MethodPost, "/guardians", map[string]any{"user_id": pupil.ID, "phone": "0800 0000 7890"}, nil)
	s.call(t, http.MethodPost, fmt.Sprintf("/users/%d/guardian-link", pupil.ID), nil, &link)
	address, err := url.Parse(link.URL)
	must(t, err)

	phone := newDevice(t, s.browser, chromium.Phone)
	first := newTab(t, phone, s.node(0))
	first.open(address.RequestURI())
	must(t, first.Type("#digits", "7890"))
	first.click("form button")
	first.awaitText("body", pupil.Name)
	first.await(`document.readyState === "complete"`)

	second := newTab(t, phone, s.node(0))
	second.open("/family")
	second.click(`form[action="/family/sign-out"] button`)
	first.await(`location.pathname.startsWith("/family") && document.querySelector('main a[href="/"]')`)
	if text := first.text("body"); strings.Contains(text, pupil.Name) {
		t.Errorf("the other tab shows %q", text)
	}
}

// editForms types into each form with fields, stores those forms in window.edited, and returns their actions. It skips
// the enrolment of cards, which empties its field for the next card, and the form for a photo, which sends nothing
// until a file is chosen.
const editForms = `(() => {
	const fields = "textarea, select, input:not([type=hidden])";
	window.edited = [...document.querySelectorAll('form[method="post"]:not(.turn):not([data-photo-form])')]
		.filter((form) => form.querySelector(fields) && form.querySelector("button"));
	for (const form of edited) {
		form.noValidate = true;
		for (const field of form.querySelectorAll(fields)) {
			if (["text", "textarea", "password", "tel", "email"].includes(field.type)) field.value = "x";
		}
		form.querySelector(fields).dispatchEvent(new Event("input", { bubbles: true }));
	}
	window.valuesOf = (form) => [...form.querySelectorAll(fields)].map((f) => [f.value, f.checked]).join();
	return edited.map((form) => form.getAttribute("action"));
})()`

// TestEveryFormOutlivesItsSignIn submits the forms of every page without a sign-in.
// TestEveryLinkAndFormOfEveryPageWorks in tests/http checks their refusals, and what a browser without JavaScript
// shows.
func TestEveryFormOutlivesItsSignIn(t *testing.T) {
	longtest.Only(t)
	b := requireBrowser(t)
	s := startDemo(t, harness.DemoOptions{})
	defer s.Close()

	for _, role := range []string{"admin", "teacher", "student"} {
		p := newTab(t, newDevice(t, b, chromium.Desktop), s.node(0))
		p.signIn(s.account(t, role))
		forms := 0
		must(t, tour.Walk(p.Page, p.base, func(tour.Page) error {
			forms += p.submitFormsWithoutSignIn()
			return nil
		}, tour.Home()))

		t.Logf("%s: %d forms", role, forms)
		if forms == 0 {
			t.Errorf("%s: found no form", role)
		}
	}
}

// submitFormsWithoutSignIn checks that each form of the page opens the dialog and keeps its values. It returns the
// number of forms.
func (p *tab) submitFormsWithoutSignIn() int {
	p.t.Helper()
	if value[bool](p, "!document.body.dataset.viewer") { // Such a page needs no session.
		return 0
	}
	actions := value[[]string](p, editForms)
	if len(actions) == 0 {
		return 0
	}

	restore := p.expireSignIn()
	for i, action := range actions {
		form := fmt.Sprintf("edited[%d]", i)
		before := value[string](p, "valuesOf("+form+")")
		button := "[..." + form + ".elements].find(({ type }) => type === 'submit')"
		value[any](p, form+".requestSubmit("+button+"), null")
		p.await(signInDialog)
		p.click("#sign-in-again [type=button]")
		if after := value[string](p, form+".isConnected ? valuesOf("+form+") : ''"); after != before {
			p.t.Errorf("%s had the values %q, and has %q", action, before, after)
		}
	}
	value[any](p, "delete localStorage['hadir-lessons']") // A stored roll call would be sent from the next page.
	must(p.t, restore())
	return len(actions)
}

func (s signInSchool) cutOffMovesUntilItIsTyped(t *testing.T) {
	p, _ := s.openAsAdmin(t, "/admin/schedule")
	p.await(`!document.querySelector("[name=shown]")`) // The JavaScript has taken over.
	retype := func(field, text string) {
		value[string](p, fmt.Sprintf(`document.getElementById(%q).value = ""`, field))
		must(t, p.Type("#"+field, text))
	}

	retype("start", "8.30")
	p.await(`document.getElementById("absent_from").value === "09:30"`)
	retype("absent_from", "09.00")
	retype("start", "08.15")
	p.await(`document.getElementById("absent_from").value === "09.00"`)
}
