package servers_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func send(s world.ServerPages, path string, pairs ...string) (world.Reply, string) {
	s.T.Helper()
	form := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		form.Set(pairs[i], pairs[i+1])
	}
	return world.PostPage(s.World, s.Admin, path, form)
}

func TestDotStartPagesAndTextShowOneHealthStatus(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	for _, tt := range []struct {
		change    func(*cluster.Status)
		tone, key string
		text      string
	}{
		{func(*cluster.Status) {}, "good", "", "ok\n"},
		{
			func(s *cluster.Status) { s.Nodes[1].DiskFree = 900 << 20 },
			"warn", "disk_low", "ok\nwarning: Little disk space is left on server n2.",
		},
		{
			func(s *cluster.Status) { s.Nodes[0].DiskLow = true },
			"bad", "disk_full", "error: The disk is full on server n1.",
		},
		{
			func(s *cluster.Status) { s.Time.Doubt = siteclock.Ahead },
			"bad", "time_ahead", "error: The server's clock shows",
		},
		{
			func(s *cluster.Status) { s.Time.Machine += 3_600_000 },
			"warn", "server_clock", "ok\nwarning: The clock of server n1, n2, n3 is off.",
		},
		{
			func(s *cluster.Status) { s.Time.Doubt = siteclock.Split },
			"bad", "time_split", "error: The clocks of the servers differ widely",
		},
		{
			func(s *cluster.Status) { s.Nodes[1].ClockAhead = 15 * time.Hour },
			"warn", "clocks_differ", "ok\nwarning: The clocks of the servers differ widely",
		},
		{
			func(s *cluster.Status) { s.Nodes[1].ClockAhead, s.Time.Checked = 15*time.Hour, true },
			"warn", "server_clock", "ok\nwarning: The clock of server n2 is off.",
		},
		{
			func(s *cluster.Status) { s.Time.Jumped = true },
			"bad", "time_changes", "error: The server's clock is being corrected",
		},
		{
			func(s *cluster.Status) { s.Fresh.Stale = true },
			"bad", "no_leader", "error: This server has no contact",
		},
		{
			func(s *cluster.Status) { s.Nodes[1].Stall = cluster.StallDisk },
			"bad", "stalled", "error: Server n2 is stuck",
		},
		{
			func(s *cluster.Status) { s.Nodes[2].Stall = cluster.StallDisk },
			"warn", "server_out", "ok\nwarning: Server n3 is down",
		},
		{
			func(s *cluster.Status) { s.Nodes[1].Reachable, s.Nodes[2].Reachable = false, false },
			"bad", "no_quorum", "error: No answer from n2, n3",
		},
	} {
		s.SetStatus(tt.change)
		world.WantParts(t, s.Open("/pulse"), `class="state `+tt.tone+`"`)
		if text := s.Open("/health"); len(text) < len(tt.text) || text[:len(tt.text)] != tt.text {
			t.Errorf("/health has %q, want %q first", text, tt.text)
		}
		isOnStage := slices.Contains([]string{"no_leader", "stalled", "server_out", "no_quorum"}, tt.key)
		for _, path := range []string{"/admin", "/dashboard", "/cluster"} {
			if page := s.Open(path); tt.key == "" {
				world.WantAbsent(t, page, "data-warning", "data-stop")
			} else if path == "/cluster" && isOnStage {
				world.WantAbsent(t, page, "data-warning")
			} else {
				world.WantParts(t, page, `data-warning="`+tt.key+`"`)
			}
		}
	}
	s.Want(s.Get(world.TeacherID, "/health"), http.StatusForbidden, "forbidden")
}

func TestStartingNodeSaysSo(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.SetStatus(func(s *cluster.Status) {
		s.Starting, s.Fresh.Stale = true, true
		s.Leader = ""
		s.Nodes[1].Reachable, s.Nodes[2].Reachable = false, false
	})
	s.Node.Set(func(n *world.FakeNode) { n.Incomplete = incomplete.NoLeader | incomplete.Behind })

	for _, path := range []string{"/health", "/admin", "/dashboard", "/cluster"} {
		page := s.Open(path)
		world.WantParts(t, page, "This server is starting.")
		world.WantAbsent(t, page, texttest.Phrase(t, "warning.no_leader", "no contact with a recording server"),
			texttest.Phrase(t, "servers.blocked", "check the addresses"))
	}
	world.WantParts(t, string(s.Do(world.TeacherID, "GET", "/cluster?lang=en", "").Bytes), "This server is starting.")
	for path, want := range map[string]int{"/readyz": http.StatusOK, "/readyz?decide": http.StatusServiceUnavailable} {
		r := s.Get(0, path)
		world.WantParts(t, string(r.Bytes), "[-]node is starting\n")
		if r.StatusCode != want {
			t.Errorf("%s: %d, want %d", path, r.StatusCode, want)
		}
	}
}

func TestFullDiskIsNamedOnThePagesOfTeachers(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.SetStatus(func(s *cluster.Status) { s.Nodes[0].DiskLow = true })
	s.Node.Set(func(n *world.FakeNode) { n.Incomplete = incomplete.DiskFull })
	page := string(s.Do(world.TeacherID, "GET", "/cluster?lang=en", "").Bytes)
	world.WantParts(t, page, "Check-ins are refused: a disk is full.")
	page = string(s.Do(world.TeacherID, "GET", "/online?lang=en", "").Bytes)
	world.WantParts(t, page, "Check-ins may be missing: a server&#39;s disk is full.")
	world.WantParts(t, s.Open("/cluster"), `<span class="chip bad">disk is full</span>`)
}

func TestAdministratorGivesTheTime(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.SetStatus(func(s *cluster.Status) { s.Time.Doubt, s.Time.Machine = siteclock.Behind, 1_262_304_000_000 })
	world.WantParts(t, s.Open("/admin/clock"), "Its battery may be flat", "1 January 2010", `data-device-time="needed"`)

	for _, wrong := range []string{"", "tomorrow", "2010-01-01T07:00"} {
		if r, page := send(s, "/admin/clock", "now", wrong); r.StatusCode != http.StatusBadRequest {
			t.Errorf("%q: %d\n%s", wrong, r.StatusCode, page)
		}
	}
	_, page := send(s, "/admin/clock", "now", "2026-11-23T08:15")
	world.WantParts(t, page, "The time is set.")
	if got := time.UnixMilli(s.Node.GivenTime.Load()); !got.Equal(time.Date(2026, 11, 23, 1, 15, 0, 0, time.UTC)) {
		t.Errorf("the typed time is %s", got)
	}

	// Without a quorum the time is set all the same.
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	device := s.Clock.Now().Add(time.Minute).UnixMilli()
	_, page = send(s, "/admin/clock", "device", fmt.Sprint(device))
	world.WantParts(t, page, "The time is set.")
	if got := s.Node.GivenTime.Load(); got != device {
		t.Errorf("the time is %d, want %d", got, device)
	}
}

func TestPageShowsClocksThatDifferAndAsks(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	for _, doubt := range []siteclock.Doubt{"", siteclock.Split} {
		s.SetStatus(func(s *cluster.Status) { s.Time.Doubt, s.Nodes[1].ClockAhead = doubt, -15*time.Hour })
		world.WantParts(t, s.Open("/admin/clock"), "cannot know which one is right", `data-device-time="needed"`,
			"server n1<p><strong>Monday, 23 November 2026, 06:58",
			"server n2<p><strong>Sunday, 22 November 2026, 15:58")
	}
}

var offerField = regexp.MustCompile(`name="offer" value="([^"]+)"`)

func TestAdministratorMovesAWronglyDatedMorning(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	arrival := func() (at attendance.Millis) {
		if _, err := s.Node.Read(t.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
			page, _, err := tx.Attendances(store.Query{UserID: world.AniID, To: attendance.Forever, Limit: 9})
			if len(page) != 1 {
				t.Fatalf("records: %+v", page)
			}
			at = page[0].At
			return err
		}); err != nil {
			t.Fatal(err)
		}
		return at
	}
	s.Clock.Advance(2*time.Minute + 10*time.Second) // to 07:00:10
	s.Want(s.Do(world.AniID, "POST", "/api/v1/checkins", world.CheckInBody), http.StatusCreated, "")
	wrong := arrival()
	suggest := func() string {
		_, page := send(s, "/admin/clock/suggest", "dated_from", "2026-11-23T07:00", "dated_until", "2026-11-23T07:30")
		world.WantParts(t, page, "1 check-in may have a wrong time", `value="2026-11-23T07:00"`)
		world.WantParts(t, s.Open("/admin"), `data-warning="shift"`)
		return offerField.FindStringSubmatch(page)[1]
	}

	_, page := send(s, "/admin/clock/suggest", "dated_from", "2026-11-20T07:00", "dated_until", "2026-11-20T07:30")
	world.WantParts(t, page, "There are no check-ins in this period.")
	_, page = send(s, "/admin/clock/leave", "offer", suggest())
	world.WantParts(t, page, "The check-ins keep their times.")
	world.WantAbsent(t, page, `name="offer"`)

	offer := suggest()
	_, page = send(s, "/admin/clock/shift", "offer", offer, "really", "2026-11-23T09:00")
	world.WantParts(t, page, "The last check-in cannot be after now.")
	_, page = send(s, "/admin/clock/shift", "offer", offer, "really", "2026-11-23T06:40")
	world.WantParts(t, page, "have been moved")
	_, page = send(s, "/admin/clock/shift", "offer", offer, "really", "2026-11-23T06:40")
	world.WantParts(t, page, "Someone else has already decided.")
	if got := arrival(); got != wrong-20*60_000 {
		t.Errorf("the record has moved by %s", (got - wrong).Duration())
	}
}

func TestTypedTimeThatIsDaysOffGetsASecondQuestion(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.SetStatus(func(*cluster.Status) {})
	for typed, days := range map[string]string{"2025-11-23T07:00": "365 days", "2026-11-24T06:50": "1 day"} {
		r, page := send(s, "/admin/clock", "now", typed)
		world.WantParts(t, page, "Is it really", "That is "+days+" from", `type="hidden" name="now" value="`+typed+`"`)
		if given := s.Node.GivenTime.Load(); r.StatusCode != http.StatusUnprocessableEntity || given != 0 {
			t.Errorf("%s: status %d, and the time %d is set", typed, r.StatusCode, given)
		}
	}

	_, page := send(s, "/admin/clock", "now", "2026-11-24T07:00", "confirmed", "yes")
	world.WantParts(t, page, "The time is set.")
	if got := time.UnixMilli(s.Node.GivenTime.Load()); !got.Equal(time.Date(2026, 11, 24, 0, 0, 0, 0, time.UTC)) {
		t.Errorf("the confirmed time is %s", got)
	}
}

func TestTimeOfADeviceGetsASecondQuestionAgainstASourceOrInAnotherYear(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	for _, tt := range []struct {
		trust siteclock.Trust
		off   time.Duration
		want  string
	}{
		{siteclock.BySource, 2 * time.Hour, "gets its time from the internet"},
		{siteclock.ByMachine, 365 * 24 * time.Hour, "That is 365 days from"},
		{siteclock.ByMachine, 3 * 24 * time.Hour, "The time is set."},
	} {
		s.SetStatus(func(s *cluster.Status) { s.Time.Trust = tt.trust })
		_, page := send(s, "/admin/clock", "device", fmt.Sprint(s.Clock.Now().Add(tt.off).UnixMilli()))
		world.WantParts(t, page, tt.want)
	}
}

func TestSearchFindsCheckInsAndRollCallsOfAnyYear(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.Want(s.Do(world.AniID, "POST", "/api/v1/checkins", world.CheckInBody), http.StatusCreated, "")
	call := attendance.RollCall{GroupID: 1, Day: attendance.UTCDay(attendance.MillisOf(s.Clock.Now())) + 1, Session: 1}
	propose := func(b attendance.Body) {
		request := cluster.Request{Command: attendance.SystemCommand("n1", "", b), ReceivedAt: s.Clock.Now()}
		if _, err := s.Node.Propose(t.Context(), request); err != nil {
			t.Fatal(err)
		}
	}
	propose(attendance.PutFact{Content: call})
	s.Clock.Advance(400 * 24 * time.Hour)
	propose(attendance.BeginDay{})
	world.PostPage(s.World, s.Admin, "/sign-in", url.Values{
		"login": {world.Emails[world.AdminID]}, "password": {world.TestPassword},
	})

	_, page := send(s, "/admin/clock/suggest", "dated_from", "2026-11-23T06:58", "dated_until", "2026-11-23T07:30")
	world.WantParts(t, page, "1 check-in may have a wrong time", "Roll calls: ", "right time is not known")

	offer := offerField.FindStringSubmatch(page)[1]
	_, page = send(s, "/admin/clock/shift", "offer", offer, "really", "2026-11-23T06:58")
	world.WantParts(t, page, "The check-ins keep their times.")
}

func TestErrorForAnUnknownTimeNamesTheClock(t *testing.T) {
	t.Parallel()
	s := world.NewServerPages(t)
	s.Node.Set(func(n *world.FakeNode) {
		n.ProposeErr = fmt.Errorf("%w: %w", cluster.ErrNoLeader, cluster.ErrTimeUnknown)
	})
	r, page := send(s, "/admin/groups", "name", "X-9", "kind", "class")
	if r.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("status %d", r.StatusCode)
	}
	world.WantParts(t, page, "clock may be wrong", "Ask an admin to set the time")
	world.WantAbsent(t, page, texttest.Phrase(t, "problem.no_leader", "Too few servers"))
}

func TestClockPageCountsChangedCodesAndFavoursNoAnswer(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	now := attendance.MillisOf(s.Clock.Now())
	s.Must(world.AniID, "POST /checkins", `{"type":"in"}`)
	correction := attendance.TimeCorrection{By: 40 * attendance.MinuteMillis, State: attendance.TimeCorrectionOffered}
	correction.From, correction.Until = now, now+1
	if err := s.Node.Machine.State().Update(func(tx *store.Tx) error {
		correction.First, correction.Last = tx.Meta().Seq, tx.Meta().Seq
		return tx.PutTimeCorrections([]attendance.TimeCorrection{correction})
	}); err != nil {
		t.Fatal(err)
	}
	s.Clock.Advance(45 * time.Minute)

	page := s.Page(world.AdminID, "/admin/clock")
	world.WantParts(t, page, "1 attendance status would change.", "Present → Late: 1", "<button>Move them",
		`<button formaction="/admin/clock/leave">`)
	for _, really := range []string{"06:40", "06:58"} {
		form := "offer=" + offerField.FindStringSubmatch(page)[1] + "&really=2026-11-23T" + really
		counted := s.Form(world.AdminID, "/admin/clock/count?lang=en", form, http.StatusOK)
		world.WantParts(t, string(counted.Bytes), "no attendance status would change.", `value="2026-11-23T`+really)
	}
}
