package checkins_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/checkin/proof"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
)

// wantProof sends a check-in and checks its evidence. Then it advances the clock by ten minutes.
func wantProof(s world.School, who int, body string, header []string, gateCode bool, device string) {
	s.T.Helper()
	world.WantParts(s.T, string(s.Must(who, "POST /checkins", body, header...).Bytes),
		fmt.Sprintf(`"gate_code":%t,"device":%q`, gateCode, device))
	s.Clock.Advance(10 * time.Minute)
}

func TestGateCodeAndPhoneAreShownAsEvidence(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	_, scan := s.GateScreen()
	wantProof(s, world.AniID, `{"type":"in",`+world.AtSchool+`}`, world.NewPhone(t)(scan()), true, "known")
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /attendances?format=csv", "").Bytes),
		",inside,self,true,known,false\r\n")
	world.WantParts(t, string(s.Must(world.AdminID, "GET /logs", "").Bytes), `"gate_code":true,"device":"known"`)
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/records")), "At school phone, ± 12 m · gate code")
	for _, path := range []string{"/groups/1", "/people/3/days/" + world.Tuesday} {
		world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, path)), "gate code, inside the area")
	}
	world.WantAbsent(t, s.Page(world.AdminID, "/doubts"), "Ani")
}

func TestGateCodeCountsOnlyFreshFromAValidScreenAndForOneself(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	id, scan := s.GateScreen(1)
	with := func(code string) []string { return []string{proof.GateCodeHeader, code} }
	photo := scan()
	s.Clock.Advance(30 * time.Second)
	wantProof(s, world.AniID, world.Arrive, with(photo), false, "none")
	wantProof(s, world.AniID, world.Arrive, with(scan()), true, "none")
	wantProof(s, world.CitraID, world.Arrive, with(scan()), false, "none") // the screen is for another class
	wantProof(s, world.TeacherID, `{"type":"in","user_id":3}`, world.NewPhone(t)(scan()), false, "none")
	wantProof(s, world.DeviceID, `{"type":"in","user_id":3}`, world.NewPhone(t)(scan()), false, "none")
	wantProof(s, world.AniID, world.Arrive, with("9"+scan()), false, "none")
	wantProof(s, world.AniID, world.Arrive, with(proof.GateCode(nil, id, attendance.MillisOf(s.Clock.Now()))), false,
		"none")
	s.Must(world.AdminID, fmt.Sprint("DELETE /tokens/", id), "")
	wantProof(s, world.AniID, world.Arrive, with(scan()), false, "none")
}

func TestKeyOfOneScreenSignsNoCodeOfAnother(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	s.GateScreen()
	first := s.Get(world.GateID, "/gate/state").Doc["key"]
	s.GateScreen()
	if s.Get(world.GateID, "/gate/state").Doc["key"] == first {
		t.Error("two screens have the same key")
	}
}

func TestClaimHasAGateCodeOnlyIfThatIsFreshAtBothTimes(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	_, scan := s.GateScreen()
	photo := scan()
	s.SetClock(world.Tuesday, "07:30")
	for _, tc := range []struct {
		clock, code string
		want        bool
	}{{"06:50:05", photo, false}, {"06:50:05", scan(), false}, {"07:29:58", scan(), true}} {
		claim := s.Must(world.AniID, "POST /checkins", world.Offline("in", world.Tuesday, tc.clock),
			proof.GateCodeHeader, tc.code)
		if got := tapOf(s, claim).Proof.GateCode; got != tc.want {
			t.Errorf("%+v: %t", tc, got)
		}
		s.Must(world.AdminID, fmt.Sprint("POST /reviews/", claim.Doc["seq"]), `{"decision":"reject"}`) // the session takes one
	}
}

// tapOf returns the event of a response to a check-in.
func tapOf(s world.School, r world.Reply) (tap attendance.Tap) {
	s.T.Helper()
	seq, err := strconv.ParseUint(fmt.Sprint(r.Doc["seq"]), 10, 64)
	if err := errors.Join(err, s.Node.Machine.State().View(func(tx *store.ReadTx) error {
		e, err := tx.Event(seq)
		tap, _ = e.Detail.(attendance.Tap)
		return err
	})); err != nil {
		s.T.Fatal(err)
	}
	return tap
}

func TestSignatureFitsOnlyItsOwnKeyAndCode(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	_, scan := s.GateScreen()
	own := world.NewPhone(t)
	wantProof(s, world.AniID, world.Arrive, append(own(""), "Idempotency-Key", world.Key1), false, "none")
	wantProof(s, world.AniID, world.Arrive, append(own(""), proof.GateCodeHeader, scan()), true, "none")
	for _, signature := range []string{"?", "AAAA", base64.RawURLEncoding.EncodeToString(make([]byte, 129))} {
		wantProof(s, world.AniID, world.Arrive, []string{proof.SignatureHeader, signature}, false, "none")
	}
}

func TestCheckInByAFriendIsFlaggedAndCounts(t *testing.T) {
	t.Parallel()
	s := world.NewCampus(t)
	anis, citras := world.NewPhone(t), world.NewPhone(t)
	wantProof(s, world.AniID, world.Arrive, anis(""), false, "known")
	wantProof(s, world.BudiID, world.Arrive, anis(""), false, "shared")
	wantProof(s, world.CitraID, world.Arrive, citras(""), false, "known")
	wantProof(s, world.AniID, `{"type":"out"}`, citras(""), false, "shared")
	wantProof(s, world.CitraID, `{"type":"out"}`, world.NewPhone(t)(""), false, "new") // a private window

	const budi = "Budi X-1 · Arrived 07:00 · same phone as Ani"
	world.WantParts(t, world.WordsOf(s.Page(world.AdminID, "/doubts")),
		"Several people from one phone 2 Ani X-1 · Left 07:20 · same phone as Citra "+budi,
		"From another phone 1 Citra X-2 · Left 07:30")
	doubts := s.Page(world.TeacherID, "/doubts")
	world.WantParts(t, world.WordsOf(doubts), "Ani X-1 · Left 07:20 "+budi)
	world.WantAbsent(t, doubts, "Citra")
	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/groups/1")), "Budi Present 07:00 · shared phone")

	s.Form(world.AdminID, "/admin/people/5/sessions", "", http.StatusSeeOther)
	delete(s.Token, world.CitraID)
	wantProof(s, world.CitraID, world.Arrive, world.NewPhone(t)(""), false, "known")
}
