package devices_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/google/uuid"
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
)

// postAnisCard sends Ani's card with a time of Monday and further fields, and returns the body of the response.
func postAnisCard(s world.School, key, clock, more string) string {
	s.T.Helper()
	body := fmt.Sprintf(`{"card":%q,"client_time":%q%s}`, world.AniCard, world.Local(world.Monday, clock), more)
	r := s.Do(world.KioskID, "POST", "/kiosk/cards", body, "Idempotency-Key", key)
	s.Want(r, http.StatusCreated, "")
	return string(r.Bytes)
}

var resentByAni = fmt.Sprintf(`,"resent":true,"type":"in","holder_id":%d`, world.AniID)

func TestResentCardThatHasSurvivedStoresNothing(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	s.SetClock(world.Monday, "06:55")
	key := uuid.NewString()
	first := postAnisCard(s, key, "06:57", "") // The kiosk's clock is two minutes ahead.
	m := s.StoredMeta()
	world.WantParts(t, first, fmt.Sprintf(`"receipt":{"school":"a8159489b44e28aa",`+
		`"epoch":%q,"seq":%d,"at":%d,"type":"in","holder_id":%d}`,
		m.History(), m.Seq, s.Clock.Now().UnixMilli(), world.AniID))

	if again := postAnisCard(s, key, "06:55", resentByAni); again != first || s.StoredMeta().Seq != m.Seq {
		t.Errorf("got %s at event %d, want %s at event %d", again, s.StoredMeta().Seq, first, m.Seq)
	}
	world.WantAbsent(t, postAnisCard(s, uuid.NewString(), "09:00", ""), "receipt")
}

func TestCardThatIsResentDaysLaterCountsAtItsTime(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.GiveCard(world.AniID, world.AniCard)
	s.SetClock("2026-11-26", "06:00")
	s.PairKiosk()
	postAnisCard(s, uuid.NewString(), "06:55", resentByAni)
	if got := s.DayMarks(fmt.Sprintf("user_id=%d&date=%s", world.AniID, world.Monday)); got != "present" {
		t.Errorf("got %q, want present", got)
	}
}

func TestResentCardOfAnErasedPersonStoresNothing(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	s.SetClock(world.Monday, "09:00")
	s.Must(world.AdminID, fmt.Sprint("PATCH /users/", world.AniID), `{"active":false}`)
	s.Node.SetUp(t, attendance.EraseUser{UserID: world.AniID})

	before := s.StoredMeta().Seq
	world.WantAbsent(t, postAnisCard(s, uuid.NewString(), "06:55", resentByAni), "receipt")
	if after := s.StoredMeta().Seq; after != before {
		t.Errorf("the card has caused %d events", after-before)
	}
}

func TestClassPageExplainsTheUnknownAbsencesOfALostInterval(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	s.GiveCard(world.AniID, world.AniCard)
	s.ReadCard("06:59", "in", world.AniCard)
	s.SetClock(world.Monday, "09:00")
	world.WantParts(t, s.DayMarks("group_id=1&date="+world.Monday), "absent")
	world.WantAbsent(t, s.Page(world.TeacherID, "/groups/1"), "data-restored")

	s.MarkRestored()
	for _, day := range []string{world.Monday, world.Tuesday} {
		s.SetClock(day, "09:05")
		world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1")), "was restored", "06:59 to",
			"09:00 may be missing")
		world.WantParts(t, string(s.Must(world.AdminID, "GET /days?group_id=1&date="+world.Monday, "").Bytes),
			`"code":"unknown"`)
	}
}

func TestPageAfterARestoreShowsTheProgressOfEachKiosk(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.PairKiosk()
	former := s.StoredMeta().History()
	s.Get(world.KioskID, "/kiosk/state?unsent=0&refused=0&epoch="+former)
	s.SetClock(world.Monday, "09:00")
	s.MarkRestored()
	epoch := s.StoredMeta().History()

	for _, step := range [][2]string{
		{"", "Not seen"},
		{"unsent=0&refused=0&epoch=" + former, "Not seen"},
		{"unsent=-1&refused=0&epoch=" + epoch, "Not seen"},
		{"unsent=40&refused=0&epoch=" + epoch, "Scans left: 40."},
		{"unsent=0&refused=0&epoch=", "Scans left: 40."}, // The kiosk was reloaded, and has yet to count.
		{"unsent=0&refused=2&epoch=" + epoch, "Resending"},
		{"unsent=0&refused=0&epoch=" + epoch, "Complete"},
	} {
		state := s.Get(world.KioskID, "/kiosk/state?"+step[0])
		world.WantParts(t, string(state.Bytes), fmt.Sprint(`"restored_at":`, s.Clock.Now().UnixMilli()))
		world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/admin/restored")), step[1], "old address",
			"does not undo")
	}
}
