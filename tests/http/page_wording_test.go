package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestReportCardHasItsOwnWordsOnlyOnThePage(t *testing.T) {
	t.Parallel()
	s := world.NewNovember(t)
	const query = "/recap?group_id=3&view=report_card&lang=id"
	s.WantPage(s.Get(world.AdminID, query), http.StatusOK, "X/3 · Semester Ganjil 2026/2027", ">Tanpa keterangan<")
	s.WantPage(s.Get(world.AdminID, query+"&from=2027-01-01&to=2027-06-30"), http.StatusOK, "Semester Genap 2026/2027")
	s.WantPage(s.Get(world.AdminID, query+"&from=2026-07-01&to=2026-11-30"), http.StatusOK, "1 Jul 2026 – 30 Nov 2026")

	file := string(s.Must(world.AdminID, "GET "+query+"&format=csv", "").Bytes)
	world.WantParts(t, file, "Alpa")
	world.WantAbsent(t, file, texttest.Phrase(t, "paper.absent", "Tanpa keterangan"),
		texttest.Phrase(t, "recap.semester.first", "Semester"))
}

func TestTimesOfLeaveAreFoldedUnlessEntered(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.WantParts(t, s.Page(world.AniID, "/history?leave=excused"), `<details class="part" id="leave-hours">`)
	refused := s.Form(world.AniID, "/history",
		world.OtherDates+"code=excused&from=10:00&until=07:00&first="+world.Monday,
		http.StatusBadRequest)
	world.WantParts(t, string(refused.Bytes), `<details class="part" id="leave-hours" open>`)
}

func TestAbsenceEnteredAfterwardsExplainsTheMissingMessage(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.Node.SetUp(t, world.KeepsOpenItems)
	s.AddGuardian(world.AniID, world.AnisPhone)
	s.SetClock(world.Tuesday, "06:00")
	s.CallRolls(1, world.Monday, world.Monday, world.AniID)
	s.AddNotice(world.Monday, world.AniID, attendance.NoticeExpired, "")
	s.WantWords(world.AdminID, "/desk/messages", "entered afterwards, so no message was sent",
		"!"+texttest.Phrase(t, "toldwhy.expired", "not sent in time"))
}

func TestStillSickNamesTheWeekdayAfterAWeekend(t *testing.T) {
	t.Parallel()
	const saturday = "2026-11-28"
	s, mother := world.NewFamily(t)
	s.SetClock(saturday, "06:00")
	page := mother.Post(world.AnisPage+"/report", world.Tiles("sick", saturday), http.StatusOK, "Still sick on Monday")
	world.WantNone(t, page, "Still sick on Monday,")
}

func TestStillSickIsNotOfferedForAChildWhoHasReturned(t *testing.T) {
	t.Parallel()
	s, mother := world.NewFamily(t)
	stillSick := texttest.Phrase(t, "family.also.sick", "Still sick")
	mother.Post(world.AnisPage+"/report", world.Tiles("sick", world.Monday), http.StatusOK, stillSick)
	s.Must(world.AdminID, "PATCH /notes/1", `{"state":"approved"}`)
	mother.Open("/family", http.StatusOK, stillSick)

	s.Must(world.AdminID, "POST /corrections",
		`{"user_id":3,"date":"`+world.Monday+`","code":"present","reason":"Came"}`)
	world.WantNone(t, mother.Open("/family", http.StatusOK, "Present"), stillSick)
}
