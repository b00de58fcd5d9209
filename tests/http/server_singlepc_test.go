package http_test

import (
	"errors"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/httpapi"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/incomplete"
)

// singlePC is a school with one server, on which all is well at first.
type singlePC struct {
	*world
	keeper *fakeKeeper
}

func newSinglePC(t *testing.T) singlePC {
	t.Helper()
	k := &fakeKeeper{}
	pc := singlePC{newWorld(t, func(c *httpapi.Config) { c.Demo, c.Backups = nil, newBackups(k) }), k}
	pc.set(nil, nil)
	pc.markSheetPrinted()
	return pc
}

// keepOneServer makes the answering node the only member.
func keepOneServer(s *cluster.Status) {
	s.Nodes, s.Leader = s.Nodes[:1], s.Node
	s.Nodes[0].State, s.Nodes[0].Level = cluster.Leader, attendance.Level
	s.Quorum, s.CanLose = 1, 0
}

// set makes the PC healthy, but for the changes of its status and of its backups, which may be nil.
func (pc singlePC) set(ofStatus func(*cluster.Status), ofBackups func(*backup.Report)) {
	now := pc.clock.Now()
	r := backup.Report{Node: "n1", Result: backup.Result{Since: now.AddDate(0, -1, 0), Good: now.Add(-4 * time.Hour)}}
	r.Files = []backup.File{{At: r.Good}}
	if ofBackups != nil {
		ofBackups(&r)
	}
	pc.keeper.set(nil, r)

	pc.node.set(func(n *fakeNode) {
		n.status = func(s *cluster.Status) {
			keepOneServer(s)
			s.Nodes[0].DiskFree, s.MinFree = 68e9, 256<<20
			s.Time.Time, s.Time.Trust = attendance.MillisOf(now), siteclock.BySource
			s.Time.Machine = s.Time.Time
			if ofStatus != nil {
				ofStatus(s)
			}
		}
	})
}

func (pc singlePC) open(who int, path string) string {
	pc.t.Helper()
	return pc.wantPage(pc.get(who, path+"?lang=en"), http.StatusOK)
}

var (
	tileTone     = regexp.MustCompile(`class="tile (\w+)"`)
	pageLink     = regexp.MustCompile(`<a [^>]*href="(/[^"#]*)`)
	forEngineers = regexp.MustCompile(`(?s)<details class="card single">.*</details>`)
	jargon       = regexp.MustCompile(
		`(?i)\b(leader|follower|term|node|quorum|raft|pemimpin|pengikut|periode|simpul|kuorum|server utama)s?\b`)
)

// toneAndWords returns the tone of the first tile after a mark, and the words from the mark to an end.
func toneAndWords(page, mark, end string) string {
	_, rest, _ := strings.Cut(page, mark)
	part, _, _ := strings.Cut(rest, end)
	tone := tileTone.FindStringSubmatch(part)
	if tone == nil {
		return ""
	}
	return tone[1] + ": " + wordsOf("<"+part)
}

// wantCalm compares the health status, or the row with an id.
func wantCalm(t *testing.T, page, id, want string) {
	t.Helper()
	got := toneAndWords(page, `<li id="`+id+`"`, "</li>")
	if id == "verdict" {
		got = toneAndWords(page, `<section class="card calm`, "</section>")
	}
	if got != want {
		t.Errorf("%s is\n%q, want\n%q", id, got, want)
	}
}

func TestSinglePCShowsThatAllIsWell(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	page := pc.open(adminID, "/cluster")
	wantCalm(t, page, "verdict", "good: All is well Check-ins are saved on this PC. None yet.")
	wantCalm(t, page, "backup", "good: Backed up Latest: today at 02:58, to another disk.")
	wantCalm(t, page, "disk", "good: Enough disk space 68 GB free")
	wantCalm(t, page, "clock", "good: The time is right 06:58, confirmed by a time server")
	wantParts(t, page, `<p class="name">Server</p>`, `data-poll="/cluster/pc"`, "Add a spare PC",
		`href="/admin/queue"`, `href="/online"`, `data-poll="/admin/servers/list"`, "The PC is not responding")
	wantAbsent(t, page, "/assets/cluster", "data-warning", "/cluster/transfer")
	wantParts(t, pc.open(adminID, "/admin/settings"), "<strong>Server</strong>")

	pc.want(pc.do(aniID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	pc.clock.Advance(10 * time.Minute)
	pc.want(pc.do(budiID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	pc.clock.Advance(10 * time.Minute)
	const saved = "good: All is well Check-ins are saved on this PC. The last one was "
	wantCalm(t, pc.open(adminID, "/cluster/pc"), "verdict", saved+"at 07:08.")

	pc.clock.Advance(18 * time.Hour)
	delete(pc.token, adminID) // That session has expired.
	pc.set(nil, nil)
	wantCalm(t, pc.open(adminID, "/cluster/pc"), "verdict", saved+"on 23 Nov 2026 at 07:08.")
}

// pcStates are the states of a single PC, each with its health status and one row. An empty health status has no
// finding.
var pcStates = []struct {
	name      string
	ofStatus  func(*cluster.Status)
	ofBackups func(*backup.Report)

	verdict, row, want string
}{
	{
		name: "unknown free space", ofStatus: func(s *cluster.Status) { s.Nodes[0].DiskFree = 0 },
		row: "disk", want: "plain: The free space is unknown",
	},
	{
		name: "low disk", ofStatus: func(s *cluster.Status) { s.Nodes[0].DiskFree = 900e6 },
		verdict: "warn: The disk is nearly full Check-ins are working. " +
			"Delete other files from this PC, before it refuses check-ins. See how",
		row: "disk", want: "warn: Low disk space 900 MB free",
	},
	{
		name:     "slow disk",
		ofStatus: func(s *cluster.Status) { s.Nodes[0].LogWrite, s.Nodes[0].SlowDisk = 200*time.Millisecond, true },
		verdict: "warn: The disk is slow Check-ins are working. " +
			"A write takes 200 ms. Close other programs on this PC, or install an SSD. See what to do",
		row: "disk", want: "good: Enough disk space 68 GB free",
	},
	{
		name: "full disk", ofStatus: func(s *cluster.Status) { s.Nodes[0].DiskLow, s.Nodes[0].DiskFree = true, 100e6 },
		verdict: "bad: The disk is full New check-ins are refused, and earlier ones stay saved. " +
			"Delete other files from this PC. See how",
		row: "disk", want: "bad: Disk full 100 MB free",
	},
	{
		name: "no time source", ofStatus: func(s *cluster.Status) { s.Time.Trust = siteclock.ByMachine },
		row: "clock", want: "plain: The time is not checked 23 Nov 2026, 06:58, without a time server",
	},
	{
		name:     "time of a person",
		ofStatus: func(s *cluster.Status) { s.Time.Trust, s.Time.Machine = siteclock.ByPerson, s.Time.Time+3_600_000 },
		verdict: "warn: The clock of this PC is off Check-ins are working. " +
			"Set it, because hadir may follow it after a restart. See the clock",
		row: "clock", want: "plain: The time was set by an admin 23 Nov 2026, 06:58",
	},
	{
		name: "time in doubt", ofStatus: resetClock, verdict: resetVerdict,
		row: "clock", want: "bad: The time may be wrong This PC shows 1 Jan 2010, 07:00",
	},
	{
		name: "backup while the time is in doubt", ofStatus: resetClock, verdict: resetVerdict,
		row:  "backup",
		want: "plain: The age of the backup is unknown Latest: 23 Nov 2026 at 02:58, to another disk.",
	},
	{
		name: "time changes", ofStatus: func(s *cluster.Status) { s.Time.Jumped = true },
		verdict: "bad: The server's clock is being corrected, so check-ins wait See the clock",
		row:     "clock", want: "warn: The time is being corrected 23 Nov 2026, 06:58",
	},
	{
		name: "starting", ofStatus: func(s *cluster.Status) { s.Starting, s.Leader = true, "" },
		verdict: "bad: This server is starting Check-ins are kept, and are recorded in a moment.",
		row:     "checkins", want: stoppedRow,
	},
	{
		name: "no leader", ofStatus: func(s *cluster.Status) { s.Leader, s.Fresh.Stale = "", true },
		verdict: stuckVerdict, row: "checkins", want: stoppedRow,
	},
	{
		name: "hanging disk", ofStatus: func(s *cluster.Status) { s.Nodes[0].Stall = cluster.StallDisk },
		verdict: stuckVerdict, row: "checkins", want: stoppedRow,
	},
	{
		name: "damage", ofStatus: func(s *cluster.Status) { s.Nodes[0].Damaged = true },
		verdict: "bad: This PC has damaged data Check-ins are working. " +
			"Check its disk, and keep the earlier backups. See what to do",
		row: "checkins", want: "good: Check-ins are saved on this PC None yet.",
	},
	{
		name: "no backup yet", ofBackups: func(r *backup.Report) { *r = backup.Report{Node: r.Node} },
		row: "backup", want: "warn: No backup yet",
	},
	{
		name: "backup beside the data", ofBackups: func(r *backup.Report) { r.SameDisk = true },
		verdict: "warn: The backups are only on the same disk as the data Check-ins are working. " +
			"Choose a USB disk, or add a server. Choose a folder",
		row: "backup", want: "warn: Backed up Latest: today at 02:58, to the same disk as the data.",
	},
	{
		name: "deleted backup", ofBackups: func(r *backup.Report) { r.Files = nil },
		row: "backup", want: "warn: The backup is missing from its folder Latest: today at 02:58, to another disk.",
	},
	{
		name: "damaged backup", ofBackups: func(r *backup.Report) { r.Files[0].Damaged = true },
		row: "backup", want: "warn: Backups need attention Latest: today at 02:58, to another disk.",
	},
	{
		name: "silent backup disk", ofBackups: func(r *backup.Report) { r.Unlisted = backup.ErrNoAnswer },
		row: "backup", want: "plain: The state of the backups is unknown",
	},
	{
		name:      "backup after a weekend",
		ofBackups: func(r *backup.Report) { r.Good, r.Untried = clocktest.Start.AddDate(0, 0, -3), true },
		row:       "backup", want: "warn: The last backup is old Latest: 20 Nov 2026 at 06:58, to another disk.",
	},
	{
		name:      "backup disk unplugged",
		ofBackups: func(r *backup.Report) { r.Good, r.Fault = clocktest.Start.AddDate(0, 0, -3), backup.ErrMissing },
		verdict: "bad: No backup for two days or more Check-ins are working. The backup disk or folder is missing. " +
			"Plug the disk in and mount it, or choose another location. Open the backups",
		row: "backup", want: "warn: Backups need attention Latest: 20 Nov 2026 at 06:58, to another disk.",
	},
}

const (
	stoppedRow   = "bad: Check-ins are not being recorded None yet."
	stuckVerdict = "bad: This PC is not recording check-ins Earlier ones stay saved. " +
		"If that lasts, check its disk and restart it. See what to do"
	resetVerdict = "bad: The server's clock is wrong: it shows 1 Jan 2010, before the last stored data " +
		"Check-ins are kept until the time is right. Set the time"
)

func resetClock(s *cluster.Status) {
	s.Time.Doubt, s.Time.Machine = siteclock.Behind, 1_262_304_000_000
}

func TestSinglePCShowsEachStateOnce(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	for _, tt := range pcStates {
		t.Run(tt.name, func(t *testing.T) {
			pc.set(tt.ofStatus, tt.ofBackups)
			page := pc.open(adminID, "/cluster")
			wantCalm(t, page, tt.row, tt.want)
			wantAbsent(t, page, `class="alert health`, `class="banner`)
			switch {
			case tt.verdict != "":
				wantCalm(t, page, "verdict", tt.verdict)
			case tt.row == "backup":
				wantParts(t, page, "<h1>All is well, except the backup</h1>")
			default:
				wantParts(t, page, "<h1>All is well</h1>")
			}
		})
	}
}

func TestSinglePCUsesNoJargon(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	pc.node.set(func(n *fakeNode) { n.incomplete = incomplete.NoLeader })
	paths := []string{"/cluster", "/admin/queue", "/online", "/admin/clock", "/admin/servers/add"}
	for _, tt := range pcStates {
		pc.set(tt.ofStatus, tt.ofBackups)
		for _, path := range paths {
			for _, lang := range []string{"en", "id"} {
				page := pc.wantPage(pc.get(adminID, path+"?lang="+lang), http.StatusOK)
				if words := jargon.FindAllString(wordsOf(forEngineers.ReplaceAllString(page, "")), -1); words != nil {
					t.Errorf("%s: %s in %s has %q", tt.name, path, lang, words)
				}
			}
		}
	}
}

func TestTeacherOpensEachLinkOfASinglePC(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	links := make(map[string]string) // with a state that has it
	for _, tt := range pcStates {
		pc.set(tt.ofStatus, tt.ofBackups)
		page := pc.open(teacherID, "/cluster")
		wantCalm(t, page, tt.row, tt.want)
		if tt.verdict != "" {
			wantParts(t, page, "Tell an admin.")
		}
		for _, link := range pageLink.FindAllStringSubmatch(page, -1) {
			links[link[1]] = tt.name
		}
	}

	if links["/guide/trouble"] == "" {
		t.Errorf("the links lack the guide: %v", links)
	}
	for path, state := range links {
		if r := pc.get(teacherID, path); r.StatusCode >= http.StatusBadRequest {
			t.Errorf("%s: %s has the status %d", state, path, r.StatusCode)
		}
	}
}

func TestSinglePCShowsFurtherFindingsBelowTheWorst(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	pc.set(func(s *cluster.Status) { s.Nodes[0].DiskFree = 900e6 },
		func(r *backup.Report) { r.Good = clocktest.Start.AddDate(0, 0, -3) })
	pc.node.set(func(n *fakeNode) { n.incomplete = incomplete.SetAside })

	page := pc.open(adminID, "/cluster")
	wantCalm(t, page, "verdict", "bad: No backup for two days or more Check-ins are working. Open the backups")
	for _, key := range []string{"pc_backup", "pc_disk_low", "set_aside"} {
		if n := strings.Count(page, `data-warning="`+key+`"`); n != 1 {
			t.Errorf("the page has %s %d times", key, n)
		}
	}
	if n := strings.Count(page, "button main"); n != 1 {
		t.Errorf("the page has %d filled buttons", n)
	}
}

func TestSinglePCWithAnUnreadableStateIsNotWell(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	pc.open(adminID, "/cluster")
	pc.node.set(func(n *fakeNode) { n.readErr = errors.New("input/output error") })

	page := pc.open(adminID, "/cluster")
	wantCalm(t, page, "verdict", "bad: Some data cannot be read The server's log has the reason. See what to do")
	wantCalm(t, page, "checkins", "plain: Check-ins cannot be read The time of the last one is unknown.")
	wantCalm(t, page, "backup", "plain: The state of the backups is unknown")
}

func TestOpenPageOfASinglePCNoticesASecondServer(t *testing.T) {
	t.Parallel()
	pc := newSinglePC(t)
	pc.set(func(s *cluster.Status) {
		s.Nodes = append(s.Nodes, cluster.NodeStatus{Name: "n2", State: cluster.Joining})
	}, nil)
	wantCalm(t, pc.open(adminID, "/cluster/pc"), "verdict", "plain: The school now has several servers See the servers")
	wantAbsent(t, pc.open(adminID, "/cluster"), `data-poll="/cluster/pc"`)
}

func TestDemoWithOneServerKeepsTheStage(t *testing.T) {
	t.Parallel()
	pc := singlePC{newWorld(t), &fakeKeeper{}}
	pc.set(nil, nil)
	page := pc.open(adminID, "/cluster")
	wantParts(t, page, `action="/cluster/demo"`)
	wantAbsent(t, page, `data-poll="/cluster/pc"`)
}
