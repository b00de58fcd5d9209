package http_test

import (
	"context"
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
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func (n *fakeNode) SetTime(_ context.Context, t attendance.Millis) { n.givenTime.Store(int64(t)) }

func (s serverPages) setStatus(change func(*cluster.Status)) {
	s.node.set(func(n *fakeNode) {
		n.status = func(s *cluster.Status) {
			s.Nodes[2].Reachable, s.MinFree = true, 256<<20
			s.Time.Time = attendance.MillisOf(n.clock.Now())
			s.Time.Machine = s.Time.Time
			change(s)
		}
	})
}

func (s serverPages) send(path string, pairs ...string) (reply, string) {
	s.t.Helper()
	form := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		form.Set(pairs[i], pairs[i+1])
	}
	return postPage(s.world, s.admin, path, form)
}

func TestDotStartPagesAndTextShowOneHealthStatus(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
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
		s.setStatus(tt.change)
		wantParts(t, s.open("/pulse"), `class="state `+tt.tone+`"`)
		if text := s.open("/health"); len(text) < len(tt.text) || text[:len(tt.text)] != tt.text {
			t.Errorf("/health has %q, want %q first", text, tt.text)
		}
		isOnStage := slices.Contains([]string{"no_leader", "stalled", "server_out", "no_quorum"}, tt.key)
		for _, path := range []string{"/admin", "/dashboard", "/cluster"} {
			if page := s.open(path); tt.key == "" {
				wantAbsent(t, page, "data-warning", "data-stop")
			} else if path == "/cluster" && isOnStage {
				wantAbsent(t, page, "data-warning")
			} else {
				wantParts(t, page, `data-warning="`+tt.key+`"`)
			}
		}
	}
	s.want(s.get(teacherID, "/health"), http.StatusForbidden, "forbidden")
}

func TestStartingNodeSaysSo(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(func(s *cluster.Status) {
		s.Starting, s.Fresh.Stale = true, true
		s.Leader = ""
		s.Nodes[1].Reachable, s.Nodes[2].Reachable = false, false
	})
	s.node.set(func(n *fakeNode) { n.incomplete = incomplete.NoLeader | incomplete.Behind })

	for _, path := range []string{"/health", "/admin", "/dashboard", "/cluster"} {
		page := s.open(path)
		wantParts(t, page, "This server is starting.")
		wantAbsent(t, page, texttest.Phrase(t, "warning.no_leader", "no contact with a recording server"),
			texttest.Phrase(t, "servers.blocked", "check the addresses"))
	}
	wantParts(t, string(s.do(teacherID, "GET", "/cluster?lang=en", "").body), "This server is starting.")
	for path, want := range map[string]int{"/readyz": http.StatusOK, "/readyz?decide": http.StatusServiceUnavailable} {
		r := s.get(0, path)
		wantParts(t, string(r.body), "[-]node is starting\n")
		if r.StatusCode != want {
			t.Errorf("%s: %d, want %d", path, r.StatusCode, want)
		}
	}
}

func TestFullDiskIsNamedOnThePagesOfTeachers(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(func(s *cluster.Status) { s.Nodes[0].DiskLow = true })
	s.node.set(func(n *fakeNode) { n.incomplete = incomplete.DiskFull })
	page := string(s.do(teacherID, "GET", "/cluster?lang=en", "").body)
	wantParts(t, page, "Check-ins are refused: a disk is full.")
	page = string(s.do(teacherID, "GET", "/online?lang=en", "").body)
	wantParts(t, page, "Check-ins may be missing: a server&#39;s disk is full.")
	wantParts(t, s.open("/cluster"), `<span class="chip bad">disk is full</span>`)
}

func TestAdministratorGivesTheTime(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(func(s *cluster.Status) { s.Time.Doubt, s.Time.Machine = siteclock.Behind, 1_262_304_000_000 })
	wantParts(t, s.open("/admin/clock"), "Its battery may be flat", "1 January 2010", `data-device-time="needed"`)

	for _, wrong := range []string{"", "tomorrow", "2010-01-01T07:00"} {
		if r, page := s.send("/admin/clock", "now", wrong); r.StatusCode != http.StatusBadRequest {
			t.Errorf("%q: %d\n%s", wrong, r.StatusCode, page)
		}
	}
	_, page := s.send("/admin/clock", "now", "2026-11-23T08:15")
	wantParts(t, page, "The time is set.")
	if got := time.UnixMilli(s.node.givenTime.Load()); !got.Equal(time.Date(2026, 11, 23, 1, 15, 0, 0, time.UTC)) {
		t.Errorf("the typed time is %s", got)
	}

	// Without a quorum the time is set all the same.
	s.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	device := s.clock.Now().Add(time.Minute).UnixMilli()
	_, page = s.send("/admin/clock", "device", fmt.Sprint(device))
	wantParts(t, page, "The time is set.")
	if got := s.node.givenTime.Load(); got != device {
		t.Errorf("the time is %d, want %d", got, device)
	}
}

func TestPageShowsClocksThatDifferAndAsks(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	for _, doubt := range []siteclock.Doubt{"", siteclock.Split} {
		s.setStatus(func(s *cluster.Status) { s.Time.Doubt, s.Nodes[1].ClockAhead = doubt, -15*time.Hour })
		wantParts(t, s.open("/admin/clock"), "cannot know which one is right", `data-device-time="needed"`,
			"server n1<p><strong>Monday, 23 November 2026, 06:58",
			"server n2<p><strong>Sunday, 22 November 2026, 15:58")
	}
}

var offerField = regexp.MustCompile(`name="offer" value="([^"]+)"`)

func TestAdministratorMovesAWronglyDatedMorning(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	arrival := func() (at attendance.Millis) {
		if _, err := s.node.Read(t.Context(), cluster.Read{}, func(tx *store.ReadTx) error {
			page, _, err := tx.Attendances(store.Query{UserID: aniID, To: attendance.Forever, Limit: 9})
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
	s.clock.Advance(2*time.Minute + 10*time.Second) // to 07:00:10
	s.want(s.do(aniID, "POST", "/api/v1/checkins", checkInBody), http.StatusCreated, "")
	wrong := arrival()
	suggest := func() string {
		_, page := s.send("/admin/clock/suggest", "dated_from", "2026-11-23T07:00", "dated_until", "2026-11-23T07:30")
		wantParts(t, page, "1 check-in may have a wrong time", `value="2026-11-23T07:00"`)
		wantParts(t, s.open("/admin"), `data-warning="shift"`)
		return offerField.FindStringSubmatch(page)[1]
	}

	_, page := s.send("/admin/clock/suggest", "dated_from", "2026-11-20T07:00", "dated_until", "2026-11-20T07:30")
	wantParts(t, page, "There are no check-ins in this period.")
	_, page = s.send("/admin/clock/leave", "offer", suggest())
	wantParts(t, page, "The check-ins keep their times.")
	wantAbsent(t, page, `name="offer"`)

	offer := suggest()
	_, page = s.send("/admin/clock/shift", "offer", offer, "really", "2026-11-23T09:00")
	wantParts(t, page, "The last check-in cannot be after now.")
	_, page = s.send("/admin/clock/shift", "offer", offer, "really", "2026-11-23T06:40")
	wantParts(t, page, "have been moved")
	_, page = s.send("/admin/clock/shift", "offer", offer, "really", "2026-11-23T06:40")
	wantParts(t, page, "Someone else has already decided.")
	if got := arrival(); got != wrong-20*60_000 {
		t.Errorf("the record has moved by %s", (got - wrong).Duration())
	}
}

func TestTypedTimeThatIsDaysOffGetsASecondQuestion(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.setStatus(func(*cluster.Status) {})
	for typed, days := range map[string]string{"2025-11-23T07:00": "365 days", "2026-11-24T06:50": "1 day"} {
		r, page := s.send("/admin/clock", "now", typed)
		wantParts(t, page, "Is it really", "That is "+days+" from", `type="hidden" name="now" value="`+typed+`"`)
		if given := s.node.givenTime.Load(); r.StatusCode != http.StatusUnprocessableEntity || given != 0 {
			t.Errorf("%s: status %d, and the time %d is set", typed, r.StatusCode, given)
		}
	}

	_, page := s.send("/admin/clock", "now", "2026-11-24T07:00", "confirmed", "yes")
	wantParts(t, page, "The time is set.")
	if got := time.UnixMilli(s.node.givenTime.Load()); !got.Equal(time.Date(2026, 11, 24, 0, 0, 0, 0, time.UTC)) {
		t.Errorf("the confirmed time is %s", got)
	}
}

func TestTimeOfADeviceGetsASecondQuestionAgainstASourceOrInAnotherYear(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	for _, tt := range []struct {
		trust siteclock.Trust
		off   time.Duration
		want  string
	}{
		{siteclock.BySource, 2 * time.Hour, "gets its time from the internet"},
		{siteclock.ByMachine, 365 * 24 * time.Hour, "That is 365 days from"},
		{siteclock.ByMachine, 3 * 24 * time.Hour, "The time is set."},
	} {
		s.setStatus(func(s *cluster.Status) { s.Time.Trust = tt.trust })
		_, page := s.send("/admin/clock", "device", fmt.Sprint(s.clock.Now().Add(tt.off).UnixMilli()))
		wantParts(t, page, tt.want)
	}
}

func TestSearchFindsCheckInsAndRollCallsOfAnyYear(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.want(s.do(aniID, "POST", "/api/v1/checkins", checkInBody), http.StatusCreated, "")
	call := attendance.RollCall{GroupID: 1, Day: attendance.UTCDay(attendance.MillisOf(s.clock.Now())) + 1, Session: 1}
	propose := func(b attendance.Body) {
		request := cluster.Request{Command: attendance.SystemCommand("n1", "", b), ReceivedAt: s.clock.Now()}
		if _, err := s.node.Propose(t.Context(), request); err != nil {
			t.Fatal(err)
		}
	}
	propose(attendance.PutFact{Content: call})
	s.clock.Advance(400 * 24 * time.Hour)
	propose(attendance.BeginDay{})
	postPage(s.world, s.admin, "/sign-in", url.Values{"login": {emails[adminID]}, "password": {testPassword}})

	_, page := s.send("/admin/clock/suggest", "dated_from", "2026-11-23T06:58", "dated_until", "2026-11-23T07:30")
	wantParts(t, page, "1 check-in may have a wrong time", "Roll calls: ", "right time is not known")

	offer := offerField.FindStringSubmatch(page)[1]
	_, page = s.send("/admin/clock/shift", "offer", offer, "really", "2026-11-23T06:58")
	wantParts(t, page, "The check-ins keep their times.")
}

func TestErrorForAnUnknownTimeNamesTheClock(t *testing.T) {
	t.Parallel()
	s := newServerPages(t)
	s.node.set(func(n *fakeNode) { n.proposeErr = fmt.Errorf("%w: %w", cluster.ErrNoLeader, cluster.ErrTimeUnknown) })
	r, page := s.send("/admin/groups", "name", "X-9", "kind", "class")
	if r.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("status %d", r.StatusCode)
	}
	wantParts(t, page, "clock may be wrong", "Ask an admin to set the time")
	wantAbsent(t, page, texttest.Phrase(t, "problem.no_leader", "Too few servers"))
}

func TestClockPageCountsChangedCodesAndFavoursNoAnswer(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	now := attendance.MillisOf(s.clock.Now())
	s.must(aniID, "POST /checkins", `{"type":"in"}`)
	correction := attendance.TimeCorrection{By: 40 * attendance.MinuteMillis, State: attendance.TimeCorrectionOffered}
	correction.From, correction.Until = now, now+1
	if err := s.node.machine.State().Update(func(tx *store.Tx) error {
		correction.First, correction.Last = tx.Meta().Seq, tx.Meta().Seq
		return tx.PutTimeCorrections([]attendance.TimeCorrection{correction})
	}); err != nil {
		t.Fatal(err)
	}
	s.clock.Advance(45 * time.Minute)

	page := s.page(adminID, "/admin/clock")
	wantParts(t, page, "1 attendance status would change.", "Present → Late: 1", "<button>Move them",
		`<button formaction="/admin/clock/leave">`)
	for _, really := range []string{"06:40", "06:58"} {
		form := "offer=" + offerField.FindStringSubmatch(page)[1] + "&really=2026-11-23T" + really
		counted := s.form(adminID, "/admin/clock/count?lang=en", form, http.StatusOK)
		wantParts(t, string(counted.body), "no attendance status would change.", `value="2026-11-23T`+really)
	}
}
