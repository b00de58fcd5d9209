package acts

import (
	"crypto/sha256"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/schooltest"
)

func (s *school) refusedStep(c *access.Caller, body attendance.Body) {
	s.T.Helper()
	result, err := c.Step(s.T.Context(), body)
	if err == nil || result.Outcome.Status != attendance.RejectedStatus {
		s.T.Fatalf("%+v has the outcome %+v and the error %v", body, result.Outcome, err)
	}
}

func TestRefusedStepsStayWithTheirRequest(t *testing.T) {
	s := newSchool(t)
	c := s.caller(ratna)
	s.do(ratna, attendance.Audit{Action: "reviews.accept_all"})
	s.refusedStep(c, attendance.Resolve{Seq: 1, Accept: true})
	s.refusedStep(c, attendance.Resolve{Seq: 2, Accept: true})
	s.want(changes, "Ratna accepted several check-ins at once")
}

func TestOnlyItemsCountAsSettings(t *testing.T) {
	s := newSchool(t)
	c := s.caller(ratna)
	s.step(c, attendance.Audit{Action: attendance.FileUploadedAction, Subject: "Gate"})
	s.step(c, attendance.PutItem{Name: "logo", Value: []byte("png")})
	s.want(changes, "Ratna changed 1 setting | made 1 change")
}

func TestAcceptedLinesOfAMachineAreOneAct(t *testing.T) {
	s := newSchool(t)
	hash := sha256.Sum256([]byte("machine"))
	machine := s.Do(attendance.PutToken{Name: "Gate", Hash: hash[:], Scope: attendance.MachineScope, Serial: "A1"}).ID
	var lines []attendance.MachineLine
	for user, pin := range map[uint64]string{ani: "11", budi: "12", citra: "13"} {
		badge := attendance.Identifier{Kind: attendance.MachinePIN, Value: pin}
		s.Do(attendance.PutUser{UserID: user, Identifiers: []attendance.Identifier{badge}})
		wall := attendance.MillisOf(schooltest.Monday.Time()) + 7*attendance.HourMillis
		lines = append(lines, attendance.MachineLine{PIN: pin, Wall: wall, Kind: attendance.In})
	}
	s.At(schooltest.Tuesday, "09:00")
	s.DoAs(attendance.Principal{Kind: attendance.DevicePrincipal, ID: machine}, attendance.Upload{Lines: lines})
	s.begin = s.Meta().Seq

	c := s.caller(ratna)
	s.step(c, attendance.DecideLines{MachineID: machine, Accept: true, Lines: lines[:2]})
	s.CheckIn(attendance.In, agus)
	s.step(c, attendance.DecideLines{MachineID: machine, Accept: true, Lines: lines[2:]})
	s.want(changes, "Ratna accepted 3 old check-ins from a machine | Ani, Budi, Citra")
}

func TestImportTakesInNoOtherAct(t *testing.T) {
	s := newSchool(t)
	signOut := attendance.BumpSignInEpoch{UserID: agus}
	s.step(s.caller(ratna), signOut)
	s.under(ratna, "import.a", attendance.PutGroup{Name: "X-3", Kind: attendance.Class})
	s.step(s.caller(ratna), signOut)
	s.want(changes,
		"Ratna signed Agus out on all devices", "Ratna created X-3", "Ratna signed Agus out on all devices")
}

func TestKeysOfAClientHideNothingBehindARollCall(t *testing.T) {
	s := newSchool(t)
	const shared = "01234567-89ab-8def-8123-4567"
	call := attendance.RollCall{GroupID: x1, Day: schooltest.Monday, Session: 1, Missing: []uint64{ani}}
	s.under(ratna, shared+"00000001", put(call))
	s.under(ratna, shared+"00000002", attendance.DeactivateUser{UserID: agus})
	s.want(changes, "Ratna took the roll for X-1 | 1 absent", "Ratna deactivated Agus")
}

func TestTeachersAreNotCountedAsMembers(t *testing.T) {
	s := newSchool(t)
	join := attendance.Join{
		GroupID: x1, Users: []uint64{ratna}, AsTeachers: true, DayRange: schooltest.Monday.Onwards(),
	}
	s.under(ratna, "page.heads.1", join)
	join.GroupID = x2
	s.under(ratna, "page.heads.2", join)
	s.want(changes, "Ratna changed who is in charge of 2 classes or departments | Ratna")
}

func TestShownCardsHaveTheirNumber(t *testing.T) {
	s := newSchool(t)
	s.do(ratna,
		attendance.Audit{Action: "cards.shown", Subject: "group:1", Note: "2 people"},
		attendance.Audit{Action: "cards.shown", Subject: "group:0", Note: "5 people"},
		attendance.Audit{Action: "cards.shown", Subject: "group:0"},
	)
	s.want(changes,
		"Ratna viewed the printed cards for X-1 | 2 people",
		"Ratna viewed the printed cards for 5 people",
		"Ratna viewed the printed cards for several people",
	)
}
