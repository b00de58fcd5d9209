package browser_test

import (
	"bytes"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/needs"
)

// scan returns the text of the QR code on the screen, as a camera reads it.
func (p *tab) scan() string {
	p.t.Helper()
	p.await(`document.querySelector("#qr path")?.hasAttribute("d")`)
	picture, err := p.Screenshot()
	must(p.t, err)
	read := exec.CommandContext(within(p.t, time.Minute), "zbarimg", "--quiet", "--raw", "--nodbus", "png:-")
	read.Stdin = bytes.NewReader(picture)
	text, err := read.Output()
	must(p.t, err)
	return strings.TrimSpace(string(text))
}

func TestPhoneScansTheCodeOfAnOfflineScreenAndIsFlaggedWhenItIsShared(t *testing.T) {
	t.Parallel()
	needs.Programs(t, "zbarimg", "zbarimg")
	demo, b := sharedDemo(t)
	screen := pair(t, demo, b, demo.node(0), "gate")
	screen.await("navigator.serviceWorker.controller && document.querySelector('#name')?.innerText.includes('Gate')")
	screen.checkAccessibility(requireAxe(t), "the gate screen")

	owner, friend := demo.student(t), demo.student(t)
	phone := newTab(t, newDevice(t, b, chromium.Phone), demo.node(1)) // the screen has its key from another node
	phone.signIn(owner)
	phone.awaitScript()
	value[string](phone, `location.hash = "gate=1.1.AAAAAAAAAAAAAAAA"`)
	phone.awaitText("body", "The gate code has expired")

	// After a power cut, the screen lacks a network, and its clock is ahead.
	must(t, screen.SetOffline(true))
	value[bool](screen, `{ const memory = JSON.parse(localStorage["hadir-gate"]);
		localStorage["hadir-gate"] = JSON.stringify({ ...memory, ahead: memory.ahead + 14000 }); true }`)
	screen.open("/gate")
	path, ok := strings.CutPrefix(screen.scan(), demo.node(0))
	if !ok {
		t.Fatalf("the code has the address %s", path)
	}
	phone.open("/history")
	phone.open(path)
	phone.awaitText("body", "Gate code read")
	phone.click(checkInButton)
	phone.await(`!location.hash && document.querySelector(".today").innerText.includes("gate code")`)

	exported := value[string](phone, `new Promise((done) => (indexedDB.open("hadir-phone").onsuccess = ({ target }) =>
		(target.result.transaction("keys").objectStore("keys").get("own").onsuccess = ({ target }) =>
			crypto.subtle.exportKey("jwk", target.result.privateKey).then(() => done("exported"), (error) => done(error.name)))))`)
	if exported != "InvalidAccessError" {
		t.Errorf("private key: %s", exported)
	}

	phone.signOut()
	phone.signIn(friend)
	phone.awaitScript()
	phone.click(checkInButton)
	phone.awaitText("body", "shared phone")
}
