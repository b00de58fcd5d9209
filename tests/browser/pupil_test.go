package browser_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/ui"
)

// words are the lines of the header and the content of a page, where TIME, DATE, CODE, NODE and MS stand for any.
const words = `(document.querySelector("header").innerText + "\n" + document.querySelector("main").innerText)
	.replace(/[a-z]+, \d+ \w+ \d{4}/gi, "DATE").replace(/\d\d:\d\d(:\d\d)?/g, "TIME").replace(/[0-9A-Z]{26}/g, "CODE")
	.replace(/\bn\d\b/g, "NODE").replace(/\d+ ms/g, "MS")
	.split("\n").map((line) => line.trim()).filter((line) => line).join("\n")`

// hideProofDetails hides the path and the measured times, whose words depend on which request was decided, and where.
const hideProofDetails = `document.querySelectorAll(".proof > :not(h2)").forEach((part) => (part.hidden = true))`

// awaitWords waits until the page shows exactly these lines.
func (p *tab) awaitWords(lines ...string) {
	p.t.Helper()
	p.await(fmt.Sprintf("%s === %q", words, strings.Join(lines, "\n")))
}

// TestEveryWordForAStudent follows a student who checks in, does so again while two of three servers are
// down, and sees the result when they are back. No word may say more than is true.
func TestEveryWordForAStudent(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	user := demo.student(t)
	p := newTab(t, newDevice(t, b, chromium.Phone), demo.node(2))
	p.signIn(user)
	p.awaitScript()
	who := p.text(".checkin h1")
	if name, class, _ := strings.Cut(who, " · "); name != user.Name || class == "" {
		t.Errorf("the page is for %q, want %s and a class", who, user.Name)
	}
	// page returns the lines of the page around those of the buttons.
	page := func(taps []string, below ...string) []string {
		above := []string{"DATE", "Check in", ui.AvatarOf(user.Name).Initials, who, "TIME"}
		return slices.Concat(above, taps, below)
	}
	const hours = "TIME–TIME · late from TIME · absent from TIME"
	const declined = "Location is not allowed. You can still check in; allow it in the browser."
	p.awaitWords(page([]string{"I'm here", "I'm leaving"}, declined, "Today", "–", "Not here yet", hours)...)

	p.click(checkInButton)
	p.await(words + `.includes("Phone\nTIME\nNODE\nreceived\nNODE\nleader\n3 of 3\ncopies")`)
	value[any](p, hideProofDetails)
	arrived := []string{
		"Arrived TIME", "On time. You can put your phone away.", "Location not shared · via NODE · MS", "I'm leaving",
	}
	p.awaitWords(page(arrived, "Stored on 3 servers", declined, "Today", "H", "Present TIME", hours)...)

	t.Cleanup(func() { demo.restart(t) })
	demo.kill(t, "n1")
	demo.kill(t, "n2")
	p.open("/")
	p.awaitScript()
	p.click(checkInButton)
	received := []string{"Received at TIME", "No need to repeat.", "via NODE", "I'm leaving"}
	p.await(words + `.includes("` + strings.Join(received, `\n`) + `")`)
	p.await(words + `.includes("Check-ins are received and will be recorded.")`)
	demo.restart(t)
	p.await(words + `.includes("No need to repeat.\nFirst via NODE")`)
	value[any](p, hideProofDetails+`; document.querySelector("#receipt .via").hidden = true`)
	known := []string{"Already recorded TIME", "No need to repeat.", "I'm leaving"}
	p.awaitWords(page(known, "Proof", declined, "Today", "H", "Present TIME", hours)...)
	onlyRecord(t, demo, user)
}
