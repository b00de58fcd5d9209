package browser_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/ui"
)

// words are the lines of the header and the content of a page, where TIME, DATE and CODE stand for any.
const words = `(document.querySelector("header").innerText + "\n" + document.querySelector("main").innerText)
	.replace(/\w+, \d+ \w+ \d{4}/g, "DATE").replace(/\d\d:\d\d(:\d\d)?/g, "TIME").replace(/[0-9A-Z]{26}/g, "CODE")
	.split("\n").map((line) => line.trim()).filter((line) => line).join("\n")`

// awaitWords waits until the page shows exactly these lines.
func (p *tab) awaitWords(lines ...string) {
	p.t.Helper()
	p.await(fmt.Sprintf("%s === %q", words, strings.Join(lines, "\n")))
}

// TestEveryWordForAStudent follows a student who checks in, does so again while two of three servers are
// down, and sees the result when they are back. No word may be about servers, and none may say more than
// is true.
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
	p.awaitWords(page([]string{"I'm here", "I'm leaving"}, "Today", "–", "Not here yet", hours)...)

	p.click(checkInButton)
	arrived := []string{"Arrived TIME", "On time. You can put your phone away.", "I'm leaving"}
	p.awaitWords(page(arrived, "Proof · safe on 3 servers", "Today", "H", "Present TIME", hours)...)
	p.click(".proof summary")
	p.await(`document.querySelector(".proof").innerText.includes("Copied to 3 of 3 servers")`)

	t.Cleanup(func() { demo.restart(t) })
	demo.kill(t, "n1")
	demo.kill(t, "n2")
	p.open("/")
	p.awaitScript()
	p.click(checkInButton)
	received := []string{"Received at TIME", "No need to repeat.", "I'm leaving"}
	p.await(words + `.includes("` + strings.Join(received, `\n`) + `")`)
	p.await(words + `.includes("Check-ins are received and will be recorded.")`)
	demo.restart(t)
	known := []string{"Already recorded TIME", "No need to repeat.", "I'm leaving"}
	p.awaitWords(page(known, "Proof", "Today", "H", "Present TIME", hours)...)
	onlyRecord(t, demo, user)
}
