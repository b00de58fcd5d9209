package servers_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/http/world"
)

// toneAndWords returns the tone of the first tile after a mark, and the words from the mark to an end.
func toneAndWords(page, mark, end string) string {
	_, rest, _ := strings.Cut(page, mark)
	part, _, _ := strings.Cut(rest, end)
	tone := world.TileTone.FindStringSubmatch(part)
	if tone == nil {
		return ""
	}
	return tone[1] + ": " + world.WordsOf("<"+part)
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
	pc := world.NewSinglePC(t)
	page := pc.Open(world.AdminID, "/cluster")
	wantCalm(t, page, "verdict", "good: All is well Check-ins are saved on this PC. None yet.")
	wantCalm(t, page, "backup", "good: Backed up Latest: today at 02:58, to another disk.")
	wantCalm(t, page, "disk", "good: Enough disk space 68 GB free")
	wantCalm(t, page, "clock", "good: The time is right 06:58, confirmed by a time server")
	world.WantParts(t, page, `<p class="name">Server</p>`, `data-poll="/cluster/pc"`, "Add a spare PC",
		`href="/admin/queue"`, `href="/online"`, `data-poll="/admin/servers/list"`, "The PC is not responding")
	world.WantAbsent(t, page, "/assets/cluster", "data-warning", "/cluster/transfer")
	world.WantParts(t, pc.Open(world.AdminID, "/admin/settings"), "<strong>Server</strong>")

	pc.Want(pc.Do(world.AniID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	pc.Clock.Advance(10 * time.Minute)
	pc.Want(pc.Do(world.BudiID, "POST", "/api/v1/checkins", `{"type":"in"}`), http.StatusCreated, "")
	pc.Clock.Advance(10 * time.Minute)
	const saved = "good: All is well Check-ins are saved on this PC. The last one was "
	wantCalm(t, pc.Open(world.AdminID, "/cluster/pc"), "verdict", saved+"at 07:08.")

	pc.Clock.Advance(18 * time.Hour)
	delete(pc.Token, world.AdminID) // That session has expired.
	pc.Set(nil, nil)
	wantCalm(t, pc.Open(world.AdminID, "/cluster/pc"), "verdict", saved+"on 23 Nov 2026 at 07:08.")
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
	pc := world.NewSinglePC(t)
	for _, tt := range pcStates {
		t.Run(tt.name, func(t *testing.T) {
			pc.Set(tt.ofStatus, tt.ofBackups)
			page := pc.Open(world.AdminID, "/cluster")
			wantCalm(t, page, tt.row, tt.want)
			world.WantAbsent(t, page, `class="alert health`, `class="banner`)
			switch {
			case tt.verdict != "":
				wantCalm(t, page, "verdict", tt.verdict)
			case tt.row == "backup":
				world.WantParts(t, page, "<h1>All is well, except the backup</h1>")
			default:
				world.WantParts(t, page, "<h1>All is well</h1>")
			}
		})
	}
}

func TestSinglePCUsesNoJargon(t *testing.T) {
	t.Parallel()
	pc := world.NewSinglePC(t)
	pc.Node.Set(func(n *world.FakeNode) { n.Incomplete = incomplete.NoLeader })
	paths := []string{"/cluster", "/admin/queue", "/online", "/admin/clock", "/admin/servers/add"}
	for _, tt := range pcStates {
		pc.Set(tt.ofStatus, tt.ofBackups)
		for _, path := range paths {
			for _, lang := range []string{"en", "id"} {
				page := pc.WantPage(pc.Get(world.AdminID, path+"?lang="+lang), http.StatusOK)
				if words := world.Jargon.FindAllString(world.WordsOf(world.ForEngineers.ReplaceAllString(page, "")),
					-1); words != nil {
					t.Errorf("%s: %s in %s has %q", tt.name, path, lang, words)
				}
			}
		}
	}
}

func TestTeacherOpensEachLinkOfASinglePC(t *testing.T) {
	t.Parallel()
	pc := world.NewSinglePC(t)
	links := make(map[string]string) // with a state that has it
	for _, tt := range pcStates {
		pc.Set(tt.ofStatus, tt.ofBackups)
		page := pc.Open(world.TeacherID, "/cluster")
		wantCalm(t, page, tt.row, tt.want)
		if tt.verdict != "" {
			world.WantParts(t, page, "Tell an admin.")
		}
		for _, link := range world.PageLink.FindAllStringSubmatch(page, -1) {
			links[link[1]] = tt.name
		}
	}

	if links["/guide/trouble"] == "" {
		t.Errorf("the links lack the guide: %v", links)
	}
	for path, state := range links {
		if r := pc.Get(world.TeacherID, path); r.StatusCode >= http.StatusBadRequest {
			t.Errorf("%s: %s has the status %d", state, path, r.StatusCode)
		}
	}
}

func TestSinglePCShowsFurtherFindingsBelowTheWorst(t *testing.T) {
	t.Parallel()
	pc := world.NewSinglePC(t)
	pc.Set(func(s *cluster.Status) { s.Nodes[0].DiskFree = 900e6 },
		func(r *backup.Report) { r.Good = clocktest.Start.AddDate(0, 0, -3) })
	pc.Node.Set(func(n *world.FakeNode) { n.Incomplete = incomplete.SetAside })

	page := pc.Open(world.AdminID, "/cluster")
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
	pc := world.NewSinglePC(t)
	pc.Open(world.AdminID, "/cluster")
	pc.Node.Set(func(n *world.FakeNode) { n.ReadErr = errors.New("input/output error") })

	page := pc.Open(world.AdminID, "/cluster")
	wantCalm(t, page, "verdict", "bad: Some data cannot be read The server's log has the reason. See what to do")
	wantCalm(t, page, "checkins", "plain: Check-ins cannot be read The time of the last one is unknown.")
	wantCalm(t, page, "backup", "plain: The state of the backups is unknown")
}

func TestOpenPageOfASinglePCNoticesASecondServer(t *testing.T) {
	t.Parallel()
	pc := world.NewSinglePC(t)
	pc.Set(func(s *cluster.Status) {
		s.Nodes = append(s.Nodes, cluster.NodeStatus{Name: "n2", State: cluster.Joining})
	}, nil)
	wantCalm(t, pc.Open(world.AdminID, "/cluster/pc"), "verdict",
		"plain: The school now has several servers See the servers")
	world.WantAbsent(t, pc.Open(world.AdminID, "/cluster"), `data-poll="/cluster/pc"`)
}

func TestDemoWithOneServerKeepsTheStage(t *testing.T) {
	t.Parallel()
	pc := world.SinglePC{World: world.New(t), Keeper: &world.FakeKeeper{}}
	pc.Set(nil, nil)
	page := pc.Open(world.AdminID, "/cluster")
	world.WantParts(t, page, `action="/cluster/demo"`)
	world.WantAbsent(t, page, `data-poll="/cluster/pc"`)
}
