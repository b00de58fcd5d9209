package http_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/checkin/proof"
	"github.com/hadir-school/hadir/store"
)

const arrive = `{"type":"in"}`

// gateScreen pairs a screen, and returns its id and a function that returns its present code.
func (s school) gateScreen(groups ...uint64) (id uint64, scan func() string) {
	s.t.Helper()
	s.pairAs(gateID, attendance.GateScope, groups...)
	var state struct {
		Screen uint64
		Key    []byte
	}
	if err := json.Unmarshal(s.get(gateID, "/gate/state").body, &state); err != nil {
		s.t.Fatal(err)
	}
	return state.Screen, func() string { return proof.GateCode(state.Key, state.Screen, attendance.MillisOf(s.clock.Now())) }
}

// phone returns the headers of a new check-in with a gate code.
type phone func(code string) []string

func newPhone(t *testing.T) phone {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return func(code string) []string {
		id := uuid.NewString()
		signed := sha256.Sum256([]byte("hadir-check-in-1 " + id + " " + code))
		r, s, errSign := ecdsa.Sign(rand.Reader, key, signed[:])
		public, err := key.PublicKey.Bytes()
		if errSign != nil || err != nil {
			t.Fatal(errSign, err)
		}
		signature := slices.Concat(public, r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32)))
		return []string{"Idempotency-Key", id, proof.GateCodeHeader, code, proof.SignatureHeader, base64.RawURLEncoding.EncodeToString(signature)}
	}
}

// wantProof sends a check-in and checks its evidence. Then it advances the clock by ten minutes.
func (s school) wantProof(who int, body string, header []string, gateCode bool, device string) {
	s.t.Helper()
	wantParts(s.t, string(s.must(who, "POST /checkins", body, header...).body), fmt.Sprintf(`"gate_code":%t,"device":%q`, gateCode, device))
	s.clock.Advance(10 * time.Minute)
}

func TestGateCodeAndPhoneAreShownAsEvidence(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	_, scan := s.gateScreen()
	s.wantProof(aniID, `{"type":"in",`+atSchool+`}`, newPhone(t)(scan()), true, "known")
	wantParts(t, string(s.must(teacherID, "GET /attendances?format=csv", "").body), ",inside,self,true,known,false\r\n")
	wantParts(t, string(s.must(adminID, "GET /logs", "").body), `"gate_code":true,"device":"known"`)
	wantParts(t, wordsOf(s.page(teacherID, "/records")), "At school phone, ± 12 m · gate code")
	for _, path := range []string{"/groups/1", "/people/3/days/" + tuesday} {
		wantParts(t, wordsOf(s.page(teacherID, path)), "gate code, inside the area")
	}
	wantAbsent(t, s.page(adminID, "/doubts"), "Ani")
}

func TestGateCodeCountsOnlyFreshFromAValidScreenAndForOneself(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	id, scan := s.gateScreen(1)
	with := func(code string) []string { return []string{proof.GateCodeHeader, code} }
	photo := scan()
	s.clock.Advance(30 * time.Second)
	s.wantProof(aniID, arrive, with(photo), false, "none")
	s.wantProof(aniID, arrive, with(scan()), true, "none")
	s.wantProof(citraID, arrive, with(scan()), false, "none") // the screen is for another class
	s.wantProof(teacherID, `{"type":"in","user_id":3}`, newPhone(t)(scan()), false, "none")
	s.wantProof(deviceID, `{"type":"in","user_id":3}`, newPhone(t)(scan()), false, "none")
	s.wantProof(aniID, arrive, with("9"+scan()), false, "none")
	s.wantProof(aniID, arrive, with(proof.GateCode(nil, id, attendance.MillisOf(s.clock.Now()))), false, "none")
	s.must(adminID, fmt.Sprint("DELETE /tokens/", id), "")
	s.wantProof(aniID, arrive, with(scan()), false, "none")
}

func TestKeyOfOneScreenSignsNoCodeOfAnother(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	s.gateScreen()
	first := s.get(gateID, "/gate/state").doc["key"]
	s.gateScreen()
	if s.get(gateID, "/gate/state").doc["key"] == first {
		t.Error("two screens have the same key")
	}
}

func TestClaimHasAGateCodeOnlyIfThatIsFreshAtBothTimes(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	_, scan := s.gateScreen()
	photo := scan()
	s.setClock(tuesday, "07:30")
	for _, tc := range []struct {
		clock, code string
		want        bool
	}{{"06:50:05", photo, false}, {"06:50:05", scan(), false}, {"07:29:58", scan(), true}} {
		claim := s.must(aniID, "POST /checkins", offline("in", tuesday, tc.clock), proof.GateCodeHeader, tc.code)
		if got := s.tapOf(claim).Proof.GateCode; got != tc.want {
			t.Errorf("%+v: %t", tc, got)
		}
		s.must(adminID, fmt.Sprint("POST /reviews/", claim.doc["seq"]), `{"decision":"reject"}`) // the session takes one
	}
}

// tapOf returns the event of a response to a check-in.
func (s school) tapOf(r reply) (tap attendance.Tap) {
	s.t.Helper()
	seq, err := strconv.ParseUint(fmt.Sprint(r.doc["seq"]), 10, 64)
	if err := errors.Join(err, s.node.machine.State().View(func(tx *store.ReadTx) error {
		e, err := tx.Event(seq)
		tap, _ = e.Detail.(attendance.Tap)
		return err
	})); err != nil {
		s.t.Fatal(err)
	}
	return tap
}

func TestSignatureFitsOnlyItsOwnKeyAndCode(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	_, scan := s.gateScreen()
	own := newPhone(t)
	s.wantProof(aniID, arrive, append(own(""), "Idempotency-Key", key1), false, "none")
	s.wantProof(aniID, arrive, append(own(""), proof.GateCodeHeader, scan()), true, "none")
	for _, signature := range []string{"?", "AAAA", base64.RawURLEncoding.EncodeToString(make([]byte, 129))} {
		s.wantProof(aniID, arrive, []string{proof.SignatureHeader, signature}, false, "none")
	}
}

func TestCheckInByAFriendIsFlaggedAndCounts(t *testing.T) {
	t.Parallel()
	s := newCampus(t)
	anis, citras := newPhone(t), newPhone(t)
	s.wantProof(aniID, arrive, anis(""), false, "known")
	s.wantProof(budiID, arrive, anis(""), false, "shared")
	s.wantProof(citraID, arrive, citras(""), false, "known")
	s.wantProof(aniID, `{"type":"out"}`, citras(""), false, "shared")
	s.wantProof(citraID, `{"type":"out"}`, newPhone(t)(""), false, "new") // a private window

	const budi = "Budi X-1 · Arrived 07:00 · same phone as Ani"
	wantParts(t, wordsOf(s.page(adminID, "/doubts")),
		"Several people from one phone 2 Ani X-1 · Left 07:20 · same phone as Citra "+budi,
		"From another phone 1 Citra X-2 · Left 07:30")
	doubts := s.page(teacherID, "/doubts")
	wantParts(t, wordsOf(doubts), "Ani X-1 · Left 07:20 "+budi)
	wantAbsent(t, doubts, "Citra")
	wantParts(t, wordsOf(s.page(teacherID, "/groups/1")), "Budi Present 07:00 · shared phone")

	s.form(adminID, "/admin/people/5/sessions", "", http.StatusSeeOther)
	delete(s.token, citraID)
	s.wantProof(citraID, arrive, newPhone(t)(""), false, "known")
}
