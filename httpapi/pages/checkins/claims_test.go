package checkins_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"testing"
	"time"

	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestClaimOutsideItsSchoolDayCannotBeAccepted(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "06:50")
	for _, day := range []string{"2020-01-06", world.Monday} {
		r := s.Send(world.AniID, "POST /checkins", world.Offline("in", day, "23:00"))
		s.Want(r, http.StatusUnprocessableEntity, "claim_expired")
		s.Want(s.Send(world.AdminID, fmt.Sprint("POST /reviews/", r.Doc["seq"]), `{"decision":"accept"}`), http.StatusNotFound, "")
	}
	s.WantOpen()
	s.Want(s.Send(world.DeviceID, "POST /checkins", world.Offline("in", world.Monday, "06:55")), http.StatusCreated, "")
}

func TestFloodOfClaimsOpensOneReviewInEachSession(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "17:00")
	world.HoursOn(world.Tuesday, world.SplitDay)(s)
	morning := s.Claim(world.AniID, "06:55", "")
	for i := range 100 {
		r := s.Send(world.AniID, "POST /checkins",
			world.Offline("in", world.Tuesday, fmt.Sprintf("%02d:%02d", 6+i/20, i%20*3)))
		s.Want(r, http.StatusUnprocessableEntity, "claim_exists")
	}
	afternoon := s.Claim(world.AniID, "12:20", "")
	s.Want(s.Send(world.AniID, "POST /checkins", world.Offline("in", "2030-01-07", "06:55")), http.StatusCreated, "")
	s.WantOpen(morning, afternoon)
}

func TestPupilWhoTapsAgainIsLateIfTheFirstClaimIsRejected(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "07:40")
	first := s.Claim(world.AniID, "06:55", "")
	s.Claim(world.AniID, "07:39", "")
	s.WantAni(world.Tuesday, "late 40 claim_pending")
	s.Must(world.AdminID, fmt.Sprint("POST /reviews/", first), `{"decision":"reject"}`)
	s.WantAni(world.Tuesday, "late 40")
}

func TestClaimOfANightShiftCountsAfterMidnight(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.HoursOn(world.Monday, `[{"start":"22:00","end":"30:00"}]`)(s)
	s.SetClock(world.Tuesday, "01:00")
	s.Must(world.AniID, "POST /checkins", world.Offline("in", world.Monday, "22:30"))
	s.WantAni(world.Monday, "late 30")
}

func TestLastClaimedDepartureCounts(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "15:00")
	world.Gate("in", world.Monday, "06:55")(s)
	s.Must(world.AniID, "POST /checkins", world.Offline("out", world.Monday, "09:00"))
	s.WantOpen(s.Must(world.AniID, "POST /checkins", world.Offline("out", world.Monday, "14:15")).Doc["seq"])
	s.WantAni(world.Monday, "present")
}

func TestClaimAfterClosingLeavesTheGatesDeparture(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.HoursOn(world.Monday, world.SplitDay)(s) // so a check-out at the delivery would be for the afternoon
	s.SetClock(world.Monday, "20:00")
	world.Gate("in", world.Monday, "06:55")(s)
	s.Must(world.AniID, "POST /checkins", world.Offline("out", world.Monday, "11:45"))
	s.WantAni(world.Monday, "present -15 left_early/"+world.Unknown)
	world.Gate("out", world.Monday, "09:00")(s)
	s.WantAni(world.Monday, "present -180 left_early/"+world.Unknown)
}

func TestExtensionOfASessionCastsNoDoubtOnAClaim(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	delete(s.Token, world.AniID)
	old := s.TokenOf(world.AniID)
	now := s.Clock.Now().Add(16 * 24 * time.Hour)
	s.Clock.Set(now)
	delete(s.Token, world.AdminID)
	cookies := s.Do(0, "GET", "/", "", "Cookie", "hadir_session="+old).Cookies()
	if len(cookies) != 1 || cookies[0].Value == old {
		t.Fatalf("the session is not extended: %v", cookies)
	}

	s.Token[world.AniID] = cookies[0].Value
	claimed := now.Add(-25 * time.Minute).Format(time.RFC3339)
	s.Must(world.AniID, "POST /checkins", fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, claimed))
	reviews := string(s.Must(world.AdminID, "GET /reviews?all=true", "").Bytes)
	world.WantParts(t, reviews, `"user_id":3`)
	world.WantNone(t, reviews, `"online_at":"`)
}

func TestClaimShowsThatItsPhoneWasOnlineAndOthersCheckedIn(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "06:55:30")
	s.Must(world.DeviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)
	s.SetClock(world.Tuesday, "07:30")
	s.Must(world.DeviceID, "POST /checkins", fmt.Sprintf(`{"user_id":2,"type":"in","offline":true,"client_time":%q}`, world.Local(world.Tuesday, "06:55")))
	s.Page(world.AniID, "/")
	s.SetClock(world.Tuesday, "07:40")
	s.Claim(world.AniID, "06:55", "")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /reviews", "").Bytes),
		`"online_at":"2026-11-24T00:30:00.000Z"`, `"others":1`)
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/reviews")), "was online at 07:30",
		"1 check-in got through")

	s.Page(world.BudiID, "/")
	s.Claim(world.BudiID, "07:00", "")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/reviews")), "not seen by a server",
		"no check-in got through")
	if got := s.Must(world.AdminID, "GET /outages", "").At("items.0"); got != nil {
		t.Errorf("a phone that was online is part of an outage: %v", got)
	}
}

func TestOutageOmitsAPupilWhomTheGateHasSeenOrWhoClaimsHoursLater(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "07:30")
	s.Must(world.DeviceID, "POST /checkins", `{"user_id":3,"type":"in"}`)
	s.SetClock(world.Tuesday, "07:35")
	s.Claim(world.AniID, "06:55", "")
	s.Claim(world.BudiID, "06:55", "")
	s.SetClock(world.Tuesday, "08:36")
	s.Claim(world.CitraID, "06:55", "")
	page := world.WordsOf(s.Page(world.AdminID, "/reviews"))
	world.WantParts(t, page, "Recorded", "07:30:00")
	world.WantAbsent(t, page, texttest.Phrase(t, "outage.accept", "Accept all"))
}

func TestOutageIsDecidedInOneAction(t *testing.T) {
	t.Parallel()
	for decision, want := range map[string]string{"accept": "present", "reject": world.Unknown} {
		t.Run(decision, func(t *testing.T) {
			s := world.NewCampus(t)
			s.SetClock(world.Tuesday, "08:30")
			s.Claim(world.AniID, "06:55", "")
			s.Claim(world.BudiID, "07:05", "")
			fromBed, own, alone := s.Claim(world.CitraID, "06:56", ","+world.InBed), s.Claim(world.AdminID, "06:57", ""), s.Claim(world.TeacherID, "07:16", "")
			page := s.Page(world.AdminID, "/reviews")
			world.WantParts(t, world.WordsOf(page), "Possible outage: 2 check-ins", "Ani, Budi", "Accept all 2")
			world.WantAbsent(t, s.Page(world.TeacherID, "/reviews"), texttest.Phrase(t, "outage.accept", "Accept all"))

			seqs := regexp.MustCompile(`name="seqs" value="([^"]+)"`).FindStringSubmatch(page)[1]
			form := url.Values{"seqs": {seqs}, "decision": {decision}, "note": {"no power"}}.Encode()
			s.WantPage(s.PostForm(world.AdminID, "/reviews", "seqs=1&note=kept"), http.StatusBadRequest, `value="kept"`)
			for range 2 {
				s.WantDone(s.PostForm(world.AdminID, "/reviews", form), "/reviews", "outage_decided")
			}
			s.WantAni(world.Tuesday, want)
			s.WantOpen(fromBed, own, alone)
			for _, form := range []string{"decision=accept", "decision=accept&seqs=+", "decision=accept&seqs=x"} {
				s.WantPage(s.PostForm(world.AdminID, "/reviews", form), http.StatusBadRequest)
			}
		})
	}
}

func TestOutageIncludesTheClaimsOfLaterPages(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Tuesday, "08:30")
	s.Claim(world.AniID, "06:55", "")
	for range input.DefaultLimit {
		s.Must(world.DeviceID, "POST /checkins", world.Offline("in", "2026-11-02", "06:55")) // too old
	}
	s.Claim(world.BudiID, "06:56", "")
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/reviews")), "Possible outage: 2 check-ins", "Ani, Budi")
}
