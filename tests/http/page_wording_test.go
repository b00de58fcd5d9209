package http_test

import (
	"net/http"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestReportCardHasItsOwnWordsOnlyOnThePage(t *testing.T) {
	t.Parallel()
	s := newNovember(t)
	const query = "/recap?group_id=3&view=report_card&lang=id"
	s.wantPage(s.get(adminID, query), http.StatusOK, "X/3 · Semester Ganjil 2026/2027", ">Tanpa keterangan<")
	s.wantPage(s.get(adminID, query+"&from=2027-01-01&to=2027-06-30"), http.StatusOK, "Semester Genap 2026/2027")
	s.wantPage(s.get(adminID, query+"&from=2026-07-01&to=2026-11-30"), http.StatusOK, "1 Jul 2026 – 30 Nov 2026")

	file := string(s.must(adminID, "GET "+query+"&format=csv", "").body)
	wantParts(t, file, "Alpa")
	wantAbsent(t, file, texttest.Phrase(t, "paper.absent", "Tanpa keterangan"),
		texttest.Phrase(t, "recap.semester.first", "Semester"))
}

func TestTimesOfLeaveAreFoldedUnlessEntered(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	wantParts(t, s.page(aniID, "/history?leave=excused"), `<details class="part" id="leave-hours">`)
	refused := s.form(aniID, "/history", otherDates+"code=excused&from=10:00&until=07:00&first="+monday,
		http.StatusBadRequest)
	wantParts(t, string(refused.body), `<details class="part" id="leave-hours" open>`)
}

func TestAbsenceEnteredAfterwardsExplainsTheMissingMessage(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.node.setUp(t, keepsOpenItems)
	s.addGuardian(aniID, anisPhone)
	s.setClock(tuesday, "06:00")
	s.callRolls(1, monday, monday, aniID)
	s.addNotice(monday, aniID, attendance.NoticeExpired, "")
	s.wantWords(adminID, "/desk/messages", "entered afterwards, so no message was sent",
		"!"+texttest.Phrase(t, "toldwhy.expired", "not sent in time"))
}

func TestStillSickNamesTheWeekdayAfterAWeekend(t *testing.T) {
	t.Parallel()
	const saturday = "2026-11-28"
	s, mother := newFamily(t)
	s.setClock(saturday, "06:00")
	page := mother.post(anisPage+"/report", tiles("sick", saturday), http.StatusOK, "Still sick on Monday")
	wantNone(t, page, "Still sick on Monday,")
}

func TestStillSickIsNotOfferedForAChildWhoHasReturned(t *testing.T) {
	t.Parallel()
	s, mother := newFamily(t)
	stillSick := texttest.Phrase(t, "family.also.sick", "Still sick")
	mother.post(anisPage+"/report", tiles("sick", monday), http.StatusOK, stillSick)
	s.must(adminID, "PATCH /notes/1", `{"state":"approved"}`)
	mother.open("/family", http.StatusOK, stillSick)

	s.must(adminID, "POST /corrections", `{"user_id":3,"date":"`+monday+`","code":"present","reason":"Came"}`)
	wantNone(t, mother.open("/family", http.StatusOK, "Present"), stillSick)
}
