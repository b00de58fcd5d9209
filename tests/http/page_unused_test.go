package http_test

import (
	"testing"

	"github.com/hadir-school/hadir/school/settings"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestSchoolWithoutAGateIsNotOfferedWhatNeedsOne(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	s.Must(world.AdminID, "POST /groups/1/join", `{"users":[7],"as_teachers":true,"since":"2026-11-01"}`)
	s.AddPupil("Dewi", 1, world.Monday)
	for _, c := range []struct {
		who        int
		path, part string
	}{
		{world.SariID, "/me", `href="/records"`}, {world.SariID, "/me", `href="/reviews"`},
		{world.SariID, "/me", `href="/dashboard"`},
		{world.AdminID, "/admin/checklist", "step-front_desk"},
		{world.AdminID, "/admin/people/11", `href="/people/11/card"`},
	} {
		s.Node.SetUp(t, settings.Gate.Put(true))
		world.WantParts(t, s.Page(c.who, c.path), c.part)
		s.Node.SetUp(t, settings.Gate.Put(false))
		world.WantAbsent(t, s.Page(c.who, c.path), c.part)
	}

	world.WantParts(t, s.Page(world.AdminID, "/admin"), `href="/records"`)
	s.WantWords(world.AdminID, "/admin/people/7", "Password Not made yet")
}

func TestPersonHasTheNumbersOfTheirRole(t *testing.T) {
	t.Parallel()
	s := world.NewStaff(t)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/people/3"), `name="nip"`)
	world.WantAbsent(t, s.Page(world.AdminID, "/admin/people/7"), `name="nis"`, `name="nisn"`)

	s.Must(world.AdminID, "PUT /users/7/identifiers/nis", `{"value":"77001"}`)
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/7"), `name="nis"`, `name="nip"`)
}

func TestPupilAtSchoolIsOfferedNoArrival(t *testing.T) {
	t.Parallel()
	const day, arrival = "/people/3/days/" + world.Monday, `name="type" value="in"`
	s := world.NewSchool(t)
	s.CheckInAt("06:50", world.AniID, "in")
	world.WantAbsent(t, s.Page(world.AdminID, day), arrival)
	s.CheckInAt("09:00", world.AniID, "out")
	world.WantParts(t, s.Page(world.AdminID, day), arrival)
}

func TestDayBeforeTheFirstDayIsNoHoliday(t *testing.T) {
	t.Parallel()
	s := world.NewRollMorning(t)
	s.Must(world.AdminID, "PATCH /settings", `{"counts_from":"2026-11-30"}`)
	s.WantWords(world.TeacherID, "/", "the first day is", "!"+texttest.Phrase(t, "board.off", "no school today"))
}

func TestSinglePCKeepsQueueAndOnlineForTechnicians(t *testing.T) {
	t.Parallel()
	page := world.NewSinglePC(t).Open(world.AdminID, "/cluster")
	world.WantAbsent(t, world.HeaderOf(page), `href="/admin/queue"`, `href="/online"`)
	world.WantParts(t, page, `href="/admin/queue"`, `href="/online"`)
}

func TestSinglePCWithoutAGateNamesNoLastCheckIn(t *testing.T) {
	t.Parallel()
	s := world.NewSinglePC(t)
	world.WantParts(t, s.Open(world.AdminID, "/cluster/pc"), "None yet.")
	s.Node.SetUp(t, settings.Gate.Put(false))
	world.WantAbsent(t, s.Open(world.AdminID, "/cluster/pc"), texttest.English(t, "pc.last.none"))
}
