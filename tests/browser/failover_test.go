package browser_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// These expressions read the Servers page.
const (
	verdict    = "document.querySelector('.stage').dataset.verdict"
	isAmber    = "'waiting' in document.querySelector('.stage').dataset"
	leaderCard = ".machine[data-role=leader]"
	downNodes  = "[...document.querySelectorAll('.machine[data-role=down]')].map((card) => card.dataset.end)"
)

// watchVerdicts makes the page record every cluster status that it shows.
const watchVerdicts = `(() => {
	const at = document.querySelector(".stage");
	window.verdicts = [at.dataset.verdict];
	new MutationObserver(() => window.verdicts.push(at.dataset.verdict))
		.observe(at, { attributeFilter: ["data-verdict"] });
	return true;
})()`

// press waits for a visible button with a text or a label, and clicks it.
func (p *tab) press(name string) {
	p.t.Helper()
	p.await(fmt.Sprintf(`[...document.querySelectorAll("button")].some((b) => b.checkVisibility() &&
		(b.getAttribute("aria-label") ?? b.innerText.trim()) === %q && (b.click(), true))`, name))
}

// A school has no load balancer, so its page shows the view of one node. It must show that another node is down, and
// never that all are.
func TestClusterPageShowsDeadNode(t *testing.T) {
	t.Parallel()
	demo, b := sharedDemo(t)
	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.node(0))
	p.signIn(demo.account(t, "admin"))
	p.open("/cluster")
	p.await(verdict + " === 'healthy'")
	value[bool](p, watchVerdicts)
	t.Cleanup(func() { demo.restart(t) })

	demo.kill(t, "n3")
	p.await(downNodes + ".join() === 'n3' && " + verdict + " === 'fragile'")
	p.awaitText(".outcome", "n3 went down.")
	p.awaitText(".outcome", "Check-ins work, with no server to take over.")
	p.awaitText(".story", "Start n3")

	demo.restart(t)
	p.await(verdict + " === 'healthy' && " + downNodes + ".length === 0")
	verdicts := value[[]string](p, "window.verdicts")
	if slices.Contains(verdicts, "unreachable") || slices.Contains(verdicts, "stopped") {
		t.Errorf("verdicts %v, although two of three nodes were always up", verdicts)
	}
}

// startWatched starts a demo whose nodes write their logs as JSON.
func startWatched(t *testing.T) *demo {
	t.Helper()
	demo := startDemo(t, harness.DemoOptions{Full: true, Env: []string{"HADIR_LOG_FORMAT=json"}})
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(demo.Log())
		}
		demo.Close()
	})
	return demo
}

func TestPageShowsKillFreezeAndLostMajorityAndLosesNothing(t *testing.T) {
	longtest.Only(t)
	b, axe := requireBrowser(t), requireAxe(t)
	demo := startWatched(t)
	p := newTab(t, newDevice(t, b, chromium.Desktop), demo.Client.Base)
	checkLooks := func(name string) {
		p.checkAccessibility(axe, name)
		p.setDisplay(chromium.Desktop, 100)
	}
	p.signIn(demo.account(t, "admin"))
	p.open("/cluster")
	p.awaitText(".outcome", "Any one may fail.")
	p.awaitText(".flow", "SQLite")
	p.await("document.querySelector('#lanes .led')?.getBoundingClientRect().height > 20")
	const hasDots = "document.querySelector('#wires .dots')"
	p.await("document.querySelector('#wires .wire') && !" + hasDots)
	checkLooks("idle servers")
	p.press("Start a school morning")
	p.await(hasDots)
	// The demo measures only the faults of a running morning, and dots can appear before its first check-in.
	p.await(`/=\s+[1-9]\d*\s+recorded/.test(document.querySelector("main").innerText)`)

	for _, fault := range []struct{ button, headline, remedy string }{
		{"Kill", " went down.", "Start"},
		{"Freeze", " froze.", "Unfreeze"},
	} {
		leader := demo.failLeader(t, p, fault.button, fault.remedy)
		p.awaitText(".outcome h1", leader+fault.headline)
		p.awaitText(".story", "Check-ins were recorded again")
		p.awaitText(".story", "became the leader")
		p.awaitText(".story", "called an election") // Only the winner's view has this step, and it may arrive last.
		demo.checkStory(t, p)
		p.awaitText(".loss", "0 lost")
		checkLooks("servers after " + fault.button)
		p.press(fault.remedy + " " + leader)
		p.awaitText(".story", leader+" caught up")
	}

	p.press("Kill two")
	p.awaitText(".outcome h1", "Two of three are down.")
	p.awaitText(".story", "called an election, but lacks a majority")
	p.awaitText(".story", "check-ins wait, each")
	p.await(isAmber)
	checkLooks("servers without a majority")
	last := value[string](p, "document.querySelector('.machine[data-role=alone]').dataset.end")
	p.press("Kill " + last)
	p.await(verdict + " === 'unreachable' && " + downNodes + ".length === 3")

	for _, node := range demo.info.Nodes {
		p.press("Start " + node.ID)
	}
	p.await(verdict + " === 'healthy' && !(" + isAmber + ")")
	p.press("Stop the morning")
	p.await("document.querySelector('header').innerText.includes('Start a school morning')")
	p.awaitText(".loss", "checked on n1, n2, n3")
	p.awaitText(".loss", "0 lost")
	demo.checkTally(t, p)
	p.awaitText("[data-end^=sqlite]", "up to date")
}

// A school has neither the demo's faults nor a load balancer. Its page must recognize a failover from the nodes' views
// alone, also to someone who opens it afterwards.
func TestPageAtANodeTellsARealFailover(t *testing.T) {
	longtest.Only(t)
	demo := startWatched(t)
	view, err := demo.admin.Cluster(within(t, 5*time.Second))
	must(t, err)
	serving := 0
	if view.LeaderID == demo.info.Nodes[0].ID {
		serving = 1
	}
	p := newTab(t, newDevice(t, requireBrowser(t), chromium.Phone), demo.node(serving))
	p.signIn(demo.account(t, "teacher"))
	p.open("/cluster")
	p.awaitText(".past", "Nothing has failed")

	demo.kill(t, view.LeaderID)
	for range 2 {
		p.awaitText(".outcome h1", view.LeaderID+" went down.")
		p.awaitText(".story", view.LeaderID+", the leader, was last heard")
		p.awaitText(".story", "called an election")
		winner := value[string](p, fmt.Sprintf("document.querySelector(%q).dataset.end", leaderCard))
		logged := demo.logged(t, winner, time.Time{}, "new leader")
		shown := parseSpan(t, p.text(".took"))
		if want := time.Duration(logged[len(logged)-1].Leaderless) * time.Millisecond; !shown.covers(want, want) {
			t.Errorf("the page has %v without a leader, and the log of %s %v", shown.value, winner, want)
		}
		p.open("/cluster")
	}
	kill, lost := texttest.English(t, "act.kill"), texttest.Phrase(t, "stage.lost", "lost")
	if text := p.text("#servers"); strings.Contains(text, kill) || strings.Contains(text, lost) {
		t.Errorf("a teacher sees parts of the demo: %s", text)
	}

	p.await(verdict + " === 'fragile'")
	demo.kill(t, demo.info.Nodes[serving].ID)
	p.await(verdict + " === 'stopped'") // The page has moved to the last node.
	for _, n := range demo.info.Nodes {
		if n.ID != view.LeaderID && n.ID != demo.info.Nodes[serving].ID {
			demo.kill(t, n.ID)
		}
	}
	p.awaitText(".outcome h1", "No server is responding.")
	p.await("document.querySelectorAll('.machine[data-role=unknown] a').length === 2")
}

// span is a duration as the page shows it.
type span struct{ value, rounding time.Duration }

// covers reports whether the true duration may lie between two others.
func (s span) covers(from, to time.Duration) bool {
	return from-s.rounding <= s.value && s.value <= to+s.rounding
}

func parseSpan(t *testing.T, text string) span {
	t.Helper()
	m := regexp.MustCompile(`^([\d.]+)\s+(m?s)`).FindStringSubmatch(text)
	if m == nil {
		t.Fatalf("%q has no duration", text)
	}
	d, err := time.ParseDuration(m[1] + m[2])
	must(t, err)

	const cut = 2 * time.Millisecond // Both ends are cut to whole milliseconds.
	if m[2] == "s" {
		return span{d, 50*time.Millisecond + cut}
	}
	return span{d, cut}
}

type logLine struct {
	Time       time.Time
	Msg        string
	Leaderless int64 `json:"leaderless_ms"`
}

// logged returns the lines with one of some messages that a node has logged after a time. There must be one.
func (s *demo) logged(t *testing.T, node string, after time.Time, messages ...string) (lines []logLine) {
	t.Helper()
	n, err := strconv.Atoi(strings.TrimPrefix(node, "n"))
	must(t, err)
	file, err := os.ReadFile(s.info.Nodes[n-1].DataDir + ".log")
	must(t, err)
	for text := range strings.Lines(string(file)) {
		var line logLine
		if json.Unmarshal([]byte(text), &line) == nil && slices.Contains(messages, line.Msg) && line.Time.After(after) {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		t.Fatalf("%s has not logged %q after %v", node, messages, after)
	}
	return lines
}

// checkStory compares the times of the story with the log of the winner. Each lies between two of its lines.
func (s *demo) checkStory(t *testing.T, p *tab) {
	t.Helper()
	fault := s.awaitFault(t, time.Time{})
	steps := value[[]string](p, "[...document.querySelectorAll('.story li')].map((li) => li.innerText)")
	step := func(text string) string {
		return steps[slices.IndexFunc(steps, func(step string) bool { return strings.Contains(step, text) })]
	}
	winner := regexp.MustCompile(`n\d`).FindString(step("became the leader"))
	logged := func(first ...string) time.Duration { return s.logged(t, winner, fault, first...)[0].Time.Sub(fault) }
	// The log leaves out a candidacy that follows another within a minute.
	candidacy := logged("entering candidate state", "election won")
	t.Logf("%q; %s has logged its candidacy after %v, and its lead after %v",
		steps, winner, candidacy, logged("new leader"))

	if !parseSpan(t, step("called an election")).covers(0, candidacy) {
		t.Error("the call of the election is not before its line in the log")
	}
	if !parseSpan(t, step("became the leader")).covers(logged("election won"), logged("new leader")) {
		t.Error("the beginning of the term is not between its lines in the log")
	}
	recorded := parseSpan(t, step("recorded again"))
	if figure := parseSpan(t, p.text(".took")); figure != recorded {
		t.Errorf("the figure is %v, and the story has %v", figure.value, recorded.value)
	}
}

// checkTally compares the sum of a finished morning with the stored events.
func (s *demo) checkTally(t *testing.T, p *tab) {
	t.Helper()
	query := url.Values{"after": {"0"}, "consistency": {"strong"}}
	items, err := s.admin.List(within(t, 30*time.Second), "/api/v1/logs", query)
	must(t, err)
	names := map[string]string{"attendance.accepted": "recorded", "attendance.duplicate": "second"}
	want := map[string]int{"sent": 0, "recorded": 0, "second": 0, "waiting": 0}
	for _, item := range items {
		var e struct{ Type string }
		must(t, json.Unmarshal(item, &e))
		if name, isCheckIn := names[e.Type]; isCheckIn {
			want[name]++
			want["sent"]++
		}
	}

	got := value[map[string]int](p, `Object.fromEntries([...document.querySelectorAll(".term b")].map((b) =>
		[b.nextElementSibling.innerText.split(" ")[0], Number(b.innerText.replace(",", ""))]))`)
	p.awaitText(".loss", fmt.Sprint(want["sent"], " checked on"))
	if !maps.Equal(got, want) || want["sent"] == 0 {
		t.Errorf("the tally is %v, and the events are %v", got, want)
	}
}
