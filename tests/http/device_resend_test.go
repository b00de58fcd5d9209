package http_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// postAnisCard sends Ani's card with a time of Monday and further fields, and returns the body of the response.
func (s school) postAnisCard(key, clock, more string) string {
	s.t.Helper()
	body := fmt.Sprintf(`{"card":%q,"client_time":%q%s}`, aniCard, local(monday, clock), more)
	r := s.do(kioskID, "POST", "/kiosk/cards", body, "Idempotency-Key", key)
	s.want(r, http.StatusCreated, "")
	return string(r.body)
}

func (s school) storedMeta() (m store.Meta) {
	s.t.Helper()
	if err := s.node.machine.State().View(func(tx *store.ReadTx) error {
		m = tx.Meta()
		return nil
	}); err != nil {
		s.t.Fatal(err)
	}
	return m
}

var resentByAni = fmt.Sprintf(`,"resent":true,"type":"in","holder_id":%d`, aniID)

func TestResentCardThatHasSurvivedStoresNothing(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	s.setClock(monday, "06:55")
	key := uuid.NewString()
	first := s.postAnisCard(key, "06:57", "") // The kiosk's clock is two minutes ahead.
	m := s.storedMeta()
	wantParts(t, first, fmt.Sprintf(`"receipt":{"school":"a8159489b44e28aa",`+
		`"epoch":%q,"seq":%d,"at":%d,"type":"in","holder_id":%d}`,
		m.History(), m.Seq, s.clock.Now().UnixMilli(), aniID))

	if again := s.postAnisCard(key, "06:55", resentByAni); again != first || s.storedMeta().Seq != m.Seq {
		t.Errorf("got %s at event %d, want %s at event %d", again, s.storedMeta().Seq, first, m.Seq)
	}
	wantAbsent(t, s.postAnisCard(uuid.NewString(), "09:00", ""), "receipt")
}

func TestCardThatIsResentDaysLaterCountsAtItsTime(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.giveCard(aniID, aniCard)
	s.setClock("2026-11-26", "06:00")
	s.pairKiosk()
	s.postAnisCard(uuid.NewString(), "06:55", resentByAni)
	if got := s.dayMarks(fmt.Sprintf("user_id=%d&date=%s", aniID, monday)); got != "present" {
		t.Errorf("got %q, want present", got)
	}
}

func TestResentCardOfAnErasedPersonStoresNothing(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	s.setClock(monday, "09:00")
	s.must(adminID, fmt.Sprint("PATCH /users/", aniID), `{"active":false}`)
	s.node.setUp(t, attendance.EraseUser{UserID: aniID})

	before := s.storedMeta().Seq
	wantAbsent(t, s.postAnisCard(uuid.NewString(), "06:55", resentByAni), "receipt")
	if after := s.storedMeta().Seq; after != before {
		t.Errorf("the card has caused %d events", after-before)
	}
}

func TestClassPageExplainsTheUnknownAbsencesOfALostInterval(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	s.giveCard(aniID, aniCard)
	s.readCard("06:59", "in", aniCard)
	s.setClock(monday, "09:00")
	wantParts(t, s.dayMarks("group_id=1&date="+monday), "absent")
	wantAbsent(t, s.page(teacherID, "/groups/1"), "data-restored")

	s.markRestored()
	for _, day := range []string{monday, tuesday} {
		s.setClock(day, "09:05")
		wantParts(t, wordsOf(s.page(teacherID, "/groups/1")), "was restored", "06:59 to", "09:00 may be missing")
		wantParts(t, string(s.must(adminID, "GET /days?group_id=1&date="+monday, "").body), `"code":"unknown"`)
	}
}

func TestPageAfterARestoreShowsTheProgressOfEachKiosk(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.pairKiosk()
	former := s.storedMeta().History()
	s.get(kioskID, "/kiosk/state?unsent=0&refused=0&epoch="+former)
	s.setClock(monday, "09:00")
	s.markRestored()
	epoch := s.storedMeta().History()

	for _, step := range [][2]string{
		{"", "Not seen"},
		{"unsent=0&refused=0&epoch=" + former, "Not seen"},
		{"unsent=-1&refused=0&epoch=" + epoch, "Not seen"},
		{"unsent=40&refused=0&epoch=" + epoch, "Scans left: 40."},
		{"unsent=0&refused=0&epoch=", "Scans left: 40."}, // The kiosk was reloaded, and has yet to count.
		{"unsent=0&refused=2&epoch=" + epoch, "Resending"},
		{"unsent=0&refused=0&epoch=" + epoch, "Complete"},
	} {
		state := s.get(kioskID, "/kiosk/state?"+step[0])
		wantParts(t, string(state.body), fmt.Sprint(`"restored_at":`, s.clock.Now().UnixMilli()))
		wantParts(t, wordsOf(s.page(adminID, "/admin/restored")), step[1], "old address", "does not undo")
	}
}
