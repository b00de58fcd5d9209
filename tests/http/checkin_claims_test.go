package http_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// claim sends a user's own claim of an arrival on Tuesday, with further fields, and returns its seq.
func (s school) claim(who int, clock, fields string) any {
	s.t.Helper()
	return s.must(who, "POST /checkins", fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q%s}`, local(tuesday, clock), fields)).doc["seq"]
}

func (s school) wantOpen(seqs ...any) {
	s.t.Helper()
	if got := ids(s.must(adminID, "GET /reviews?all=true", ""), "seq"); fmt.Sprintf("%v", got) != fmt.Sprintf("%v", seqs) {
		s.t.Errorf("open reviews: %v, want %v", got, seqs)
	}
}

func TestClaimOutsideItsSchoolDayCannotBeAccepted(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "06:50")
	for _, day := range []string{"2020-01-06", monday} {
		r := s.send(aniID, "POST /checkins", offline("in", day, "23:00"))
		s.want(r, http.StatusUnprocessableEntity, "claim_expired")
		s.want(s.send(adminID, fmt.Sprint("POST /reviews/", r.doc["seq"]), `{"decision":"accept"}`), http.StatusNotFound, "")
	}
	s.wantOpen()
	s.want(s.send(deviceID, "POST /checkins", offline("in", monday, "06:55")), http.StatusCreated, "")
}

func TestFloodOfClaimsOpensOneReviewInEachSession(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "17:00")
	hoursOn(tuesday, splitDay)(s)
	morning := s.claim(aniID, "06:55", "")
	for i := range 100 {
		r := s.send(aniID, "POST /checkins", offline("in", tuesday, fmt.Sprintf("%02d:%02d", 6+i/20, i%20*3)))
		s.want(r, http.StatusUnprocessableEntity, "claim_exists")
	}
	afternoon := s.claim(aniID, "12:20", "")
	s.want(s.send(aniID, "POST /checkins", offline("in", "2030-01-07", "06:55")), http.StatusCreated, "")
	s.wantOpen(morning, afternoon)
}

func TestPupilWhoTapsAgainIsLateIfTheFirstClaimIsRejected(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "07:40")
	first := s.claim(aniID, "06:55", "")
	s.claim(aniID, "07:39", "")
	s.wantAni(tuesday, "late 40 claim_pending")
	s.must(adminID, fmt.Sprint("POST /reviews/", first), `{"decision":"reject"}`)
	s.wantAni(tuesday, "late 40")
}

func TestClaimOfANightShiftCountsAfterMidnight(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	hoursOn(monday, `[{"start":"22:00","end":"30:00"}]`)(s)
	s.setClock(tuesday, "01:00")
	s.must(aniID, "POST /checkins", offline("in", monday, "22:30"))
	s.wantAni(monday, "late 30")
}

func TestLastClaimedDepartureCounts(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "15:00")
	gate("in", monday, "06:55")(s)
	s.must(aniID, "POST /checkins", offline("out", monday, "09:00"))
	s.wantOpen(s.must(aniID, "POST /checkins", offline("out", monday, "14:15")).doc["seq"])
	s.wantAni(monday, "present")
}

func TestClaimAfterClosingLeavesTheGatesDeparture(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	hoursOn(monday, splitDay)(s) // so a check-out at the delivery would be for the afternoon
	s.setClock(monday, "20:00")
	gate("in", monday, "06:55")(s)
	s.must(aniID, "POST /checkins", offline("out", monday, "11:45"))
	s.wantAni(monday, "present -15 left_early/"+unknown)
	gate("out", monday, "09:00")(s)
	s.wantAni(monday, "present -180 left_early/"+unknown)
}

func TestExtensionOfASessionCastsNoDoubtOnAClaim(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	delete(s.token, aniID)
	old := s.tokenOf(aniID)
	now := s.clock.Now().Add(16 * 24 * time.Hour)
	s.clock.Set(now)
	delete(s.token, adminID)
	cookies := s.do(0, "GET", "/", "", "Cookie", "hadir_session="+old).Cookies()
	if len(cookies) != 1 || cookies[0].Value == old {
		t.Fatalf("the session is not extended: %v", cookies)
	}

	s.token[aniID] = cookies[0].Value
	claimed := now.Add(-25 * time.Minute).Format(time.RFC3339)
	s.must(aniID, "POST /checkins", fmt.Sprintf(`{"type":"in","offline":true,"client_time":%q}`, claimed))
	reviews := string(s.must(adminID, "GET /reviews?all=true", "").body)
	wantParts(t, reviews, `"user_id":3`)
	wantNone(t, reviews, `"online_at":"`)
}

func TestClaimShowsThatItsPhoneWasOnlineAndOthersCheckedIn(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "06:55:30")
	s.must(deviceID, "POST /checkins", `{"user_id":5,"type":"in"}`)
	s.setClock(tuesday, "07:30")
	s.must(deviceID, "POST /checkins", fmt.Sprintf(`{"user_id":2,"type":"in","offline":true,"client_time":%q}`, local(tuesday, "06:55")))
	s.page(aniID, "/")
	s.setClock(tuesday, "07:40")
	s.claim(aniID, "06:55", "")
	wantParts(t, string(s.must(adminID, "GET /reviews", "").body), `"online_at":"2026-11-24T00:30:00.000Z"`, `"others":1`)
	wantParts(t, wordsOf(s.page(teacherID, "/reviews")), "was online at 07:30", "1 check-in got through")

	s.page(budiID, "/")
	s.claim(budiID, "07:00", "")
	wantParts(t, wordsOf(s.page(teacherID, "/reviews")), "not seen by a server", "no check-in got through")
	if got := s.must(adminID, "GET /outages", "").at("items.0"); got != nil {
		t.Errorf("a phone that was online is part of an outage: %v", got)
	}
}

func TestOutageOmitsAPupilWhomTheGateHasSeenOrWhoClaimsHoursLater(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "07:30")
	s.must(deviceID, "POST /checkins", `{"user_id":3,"type":"in"}`)
	s.setClock(tuesday, "07:35")
	s.claim(aniID, "06:55", "")
	s.claim(budiID, "06:55", "")
	s.setClock(tuesday, "08:36")
	s.claim(citraID, "06:55", "")
	page := wordsOf(s.page(adminID, "/reviews"))
	wantParts(t, page, "Recorded", "07:30:00")
	wantAbsent(t, page, texttest.Phrase(t, "outage.accept", "Accept all"))
}

func TestOutageIsDecidedInOneAction(t *testing.T) {
	t.Parallel()
	for decision, want := range map[string]string{"accept": "present", "reject": unknown} {
		t.Run(decision, func(t *testing.T) {
			s := newCampus(t)
			s.setClock(tuesday, "08:30")
			s.claim(aniID, "06:55", "")
			s.claim(budiID, "07:05", "")
			fromBed, own, alone := s.claim(citraID, "06:56", ","+inBed), s.claim(adminID, "06:57", ""), s.claim(teacherID, "07:16", "")
			page := s.page(adminID, "/reviews")
			wantParts(t, wordsOf(page), "Possible outage: 2 check-ins", "Ani, Budi", "Accept all 2")
			wantAbsent(t, s.page(teacherID, "/reviews"), texttest.Phrase(t, "outage.accept", "Accept all"))

			seqs := regexp.MustCompile(`name="seqs" value="([^"]+)"`).FindStringSubmatch(page)[1]
			form := url.Values{"seqs": {seqs}, "decision": {decision}, "note": {"no power"}}.Encode()
			s.wantPage(s.postForm(adminID, "/reviews", "seqs=1&note=kept"), http.StatusBadRequest, `value="kept"`)
			for range 2 {
				s.wantDone(s.postForm(adminID, "/reviews", form), "/reviews", "outage_decided")
			}
			s.wantAni(tuesday, want)
			s.wantOpen(fromBed, own, alone)
			for _, form := range []string{"decision=accept", "decision=accept&seqs=+", "decision=accept&seqs=x"} {
				s.wantPage(s.postForm(adminID, "/reviews", form), http.StatusBadRequest)
			}
		})
	}
}

func TestManyReviewsAreDecidedByOneRequestThatMayBeRepeated(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "08:30")
	ani, budi, own := s.claim(aniID, "06:55", ""), s.claim(budiID, "06:50", ""), s.claim(adminID, "06:57", "")
	wantParts(t, string(s.must(adminID, "GET /outages", "").body),
		fmt.Sprintf(`"first_claimed_at":"2026-11-23T23:50:00.000Z","last_claimed_at":"2026-11-23T23:55:00.000Z",`+
			`"last_received_at":"2026-11-24T01:30:00.000Z","others":0,"seqs":[%v,%v]`, budi, ani))
	s.want(s.send(adminID, "POST /reviews", fmt.Sprintf(`{"decision":"accept","seqs":[%v,9999]}`, ani)), http.StatusNotFound, "")
	s.want(s.send(adminID, "POST /reviews", `{"decision":"accept","seqs":[]}`), http.StatusBadRequest, "")
	s.wantOpen(ani, budi, own)

	body := fmt.Sprintf(`{"decision":"accept","note":"no power","seqs":[%v,%v,%v]}`, ani, budi, own)
	s.node.set(func(n *fakeNode) {
		n.onPropose = func(req cluster.Request) error {
			if req.Command.Body.Op() == attendance.OpResolve {
				return cluster.ErrNoLeader
			}
			return nil
		}
	})
	s.want(s.send(adminID, "POST /reviews", body, "Idempotency-Key", key1), http.StatusServiceUnavailable, "unknown_outcome")
	s.node.set(func(n *fakeNode) { n.onPropose = nil })
	s.must(adminID, fmt.Sprint("POST /reviews/", budi), `{"decision":"reject"}`)
	wantParts(t, string(s.must(adminID, "POST /reviews", body, "Idempotency-Key", key1).body), fmt.Sprintf(`"missed":[%v,%v]`, own, budi))
	s.wantOpen(own)
	if got := s.dayMarks("group_id=1&date=" + tuesday); got != "present, absent" {
		t.Errorf("letters: %s", got)
	}
}

func TestOutageIncludesTheClaimsOfLaterPages(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(tuesday, "08:30")
	s.claim(aniID, "06:55", "")
	for range input.DefaultLimit {
		s.must(deviceID, "POST /checkins", offline("in", "2026-11-02", "06:55")) // too old
	}
	s.claim(budiID, "06:56", "")
	wantParts(t, wordsOf(s.page(adminID, "/reviews")), "Possible outage: 2 check-ins", "Ani, Budi")
}
