package http_test

import (
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestSchoolWithoutAGateIsNotOfferedWhatNeedsOne(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	s.must(adminID, "POST /groups/1/join", `{"users":[7],"as_teachers":true,"since":"2026-11-01"}`)
	s.addPupil("Dewi", 1, monday)
	for _, c := range []struct {
		who        int
		path, part string
	}{
		{sariID, "/me", `href="/records"`}, {sariID, "/me", `href="/reviews"`}, {sariID, "/me", `href="/dashboard"`},
		{adminID, "/admin/checklist", "step-front_desk"},
		{adminID, "/admin/people/11", `href="/people/11/card"`},
	} {
		s.node.setUp(t, settings.Gate.Put(true))
		wantParts(t, s.page(c.who, c.path), c.part)
		s.node.setUp(t, settings.Gate.Put(false))
		wantAbsent(t, s.page(c.who, c.path), c.part)
	}

	wantParts(t, s.page(adminID, "/admin"), `href="/records"`)
	s.wantWords(adminID, "/admin/people/7", "Password Not made yet")
}

func TestPersonHasTheNumbersOfTheirRole(t *testing.T) {
	t.Parallel()
	s := newStaff(t)
	wantAbsent(t, s.page(adminID, "/admin/people/3"), `name="nip"`)
	wantAbsent(t, s.page(adminID, "/admin/people/7"), `name="nis"`, `name="nisn"`)

	s.must(adminID, "PUT /users/7/identifiers/nis", `{"value":"77001"}`)
	wantParts(t, s.page(adminID, "/admin/people/7"), `name="nis"`, `name="nip"`)
}

func TestPupilAtSchoolIsOfferedNoArrival(t *testing.T) {
	t.Parallel()
	const day, arrival = "/people/3/days/" + monday, `name="type" value="in"`
	s := newSchool(t)
	s.checkInAt("06:50", aniID, "in")
	wantAbsent(t, s.page(adminID, day), arrival)
	s.checkInAt("09:00", aniID, "out")
	wantParts(t, s.page(adminID, day), arrival)
}

func TestDayBeforeTheFirstDayIsNoHoliday(t *testing.T) {
	t.Parallel()
	s := newRollMorning(t)
	s.must(adminID, "PATCH /settings", `{"counts_from":"2026-11-30"}`)
	s.wantWords(teacherID, "/", "the first day is", "!"+texttest.Phrase(t, "board.off", "no school today"))
}

func TestSinglePCKeepsQueueAndOnlineForTechnicians(t *testing.T) {
	t.Parallel()
	page := newSinglePC(t).open(adminID, "/cluster")
	wantAbsent(t, headerOf(page), `href="/admin/queue"`, `href="/online"`)
	wantParts(t, page, `href="/admin/queue"`, `href="/online"`)
}

func TestSinglePCWithoutAGateNamesNoLastCheckIn(t *testing.T) {
	t.Parallel()
	s := newSinglePC(t)
	wantParts(t, s.open(adminID, "/cluster/pc"), "None yet.")
	s.node.setUp(t, settings.Gate.Put(false))
	wantAbsent(t, s.open(adminID, "/cluster/pc"), texttest.English(t, "pc.last.none"))
}
