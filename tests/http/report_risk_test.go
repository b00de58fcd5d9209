package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/incomplete"
)

const lowLimits = `{"absent_days":3,"missed_percent":0,"streak_days":3,"late_days":1,"trend_points":25}`

// newSchoolAtRisk returns a school on Tuesday, 1 December, before the cut-off. Citra has never come. Ani was absent
// from Thursday to Monday, and Budi was late once.
func newSchoolAtRisk(t *testing.T) school {
	t.Helper()
	s := newSchool(t)
	s.setClock("2026-12-01", "07:10")
	s.callRolls(1, "2026-11-02", "2026-11-30")
	s.callRolls(2, "2026-11-02", "2026-11-30")
	s.token[adminID], s.token[teacherID] = "", ""
	s.must(adminID, "POST /notes", `{"user_id":3,"first":"2026-11-01","last":"2026-11-25","code":"on_duty"}`)
	s.must(adminID, "POST /notes", `{"user_id":4,"first":"2026-11-01","last":"2026-11-30","code":"on_duty"}`)
	s.must(adminID, "POST /corrections", `{"user_id":4,"date":"2026-11-02","code":"late","reason":"x"}`)
	return s
}

func TestPupilsAtRiskInTheAPI(t *testing.T) {
	t.Parallel()
	s := newSchoolAtRisk(t)
	wantParts(t, string(s.must(teacherID, "GET /at-risk/limits", "").body),
		`{"absent_days":3,"missed_percent":10,"streak_days":3,"late_days":10,"trend_points":25}`)
	for _, body := range []string{
		`{"absent_days":3}`, strings.Replace(lowLimits, "25", "101", 1), strings.Replace(lowLimits, "25", "-1", 1),
	} {
		s.want(s.send(adminID, "PUT /at-risk/limits", body), http.StatusBadRequest, "invalid_body")
	}
	wantParts(t, string(s.must(adminID, "PUT /at-risk/limits", lowLimits, "Idempotency-Key", key1).body), lowLimits)

	first := s.must(adminID, "GET /at-risk?limit=1&from=2026-11-01&to=2026-12-31&consistency=strong", "")
	wantParts(t, string(first.body),
		`"user_id":5,"name":"Citra","group_id":2,"group_name":"X-2","left":false,"reasons":["absent","streak"]`,
		`"streak":25,"running_streak":25,"trend":{"earlier_percent":100,"recent_percent":100,"points":0}`,
		`{"monday":"2026-11-02","totals":{"present":0,"late":0,"sick":0,"excused":0,"on_duty":0,"absent":6,`,
		`"next_cursor":"1"`, `"at_risk":3,"enrolled":3,"limits":`+lowLimits)
	wantParts(t, string(s.must(adminID, "GET /at-risk?cursor=1&min_index=1&max_stale_ms=60000", "").body),
		`"name":"Ani"`, `"reasons":["absent","streak","trend"]`, `"reasons":["late"]`, `"next_cursor":null`,
		`"from":"2026-07-01","to":"2026-12-31"`)
	wantParts(t, string(s.must(teacherID, "GET /at-risk?all=true&from=2026-12-01&group_id=1&sort=name", "").body),
		`"reasons":[]`, `"trend":null`, `"at_risk":0,"enrolled":2`)
	for _, query := range []string{"sort=age", "from=2026-12-02&to=2026-12-01", "lang=fr", "format=csv&limit=1"} {
		s.want(s.send(adminID, "GET /at-risk?"+query, ""), http.StatusBadRequest, "invalid_query")
	}
	for _, path := range []string{"GET /at-risk", "GET /weeks"} {
		s.want(s.send(adminID, path+"?group_id=9", ""), http.StatusNotFound, "not_found")
		s.want(s.send(teacherID, path+"?group_id=2", ""), http.StatusForbidden, "forbidden")
	}

	s.setIncomplete(incomplete.NodeAway)
	const weeks = "GET /weeks?from=2026-11-30&to=2026-12-06&consistency=strong&min_index=1&max_stale_ms=60000"
	wantParts(t, string(s.must(adminID, weeks, "").body), `"incomplete":["node_away"]`,
		`{"group_id":1,"name":"X-1","partial":false,"totals":{"present":0,"late":0,"sick":0,"excused":0,"on_duty":1,`,
		`"weeks":[{"monday":"2026-11-30","totals":{"present":0,"late":0,"sick":0,"excused":0,"on_duty":1,"absent":2,`)
	wantParts(t, string(s.must(teacherID, "GET /at-risk?format=csv&lang=en", "").body),
		"NIS,NISN,Name,Class,S,I,A,T,School days,% missed,Absent in a row,Rise (points),Reasons,Warning\r\n",
		`,,Ani,X-1,0,0,4,0,25,16,4,40,"Absent on 4 days; Absent 4 days in a row, and not back; `+
			`Missed 40% of the last 10 days, and 0% before",`,
		",,Budi,X-1,0,0,0,1,25,0,0,0,Late on 1 day,", "Check-ins may be missing")
	wantParts(t, string(s.must(teacherID, "GET /at-risk?format=csv&spreadsheet=true", "").body), ";Terlambat 1 hari;")
	file := s.must(adminID, "GET /at-risk?format=xlsx&group_id=2", "")
	wantParts(t, file.Header.Get("Content-Disposition"), "at-risk-2026-07-01-2026-12-31-group-2.xlsx")
}

func TestIllnessIsNoReproachButKeepsItsPlaceInTheAPI(t *testing.T) {
	t.Parallel()
	s := newSchoolAtRisk(t)
	s.must(adminID, "POST /notes", `{"user_id":5,"first":"2026-11-01","last":"2026-11-27","code":"sick"}`)
	for _, day := range []string{"2026-11-28", "2026-11-30"} {
		s.must(adminID, "POST /corrections", fmt.Sprintf(`{"user_id":5,"date":%q,"code":"sick","reason":"x"}`, day))
	}

	page := s.page(adminID, "/at-risk")
	s.wantPupilRows(adminID, "/at-risk", "Ani X-1 0 0 0 4* 0 84* Absent 4 days in a row, and not back; "+
		"Excused or absent on 40% of the last 10 days, and 0% before Summons")
	s.wantPupilRows(adminID, "/at-risk?all=true&sort=sick&at_least=5", "Citra X-2 0 25 0 0 0 0")
	wantParts(t, page, "/people/3/summons")
	wantAbsent(t, page+s.page(adminID, "/at-risk?all=true"), "/people/5/summons", "/people/4/summons")
	letter := s.page(adminID, "/people/5/summons")
	wantParts(t, letter, "Illness is not a reason for a summons")
	wantAbsent(t, letter, "<article")

	for _, query := range []string{"", "&rule=basic"} {
		wantParts(t, string(s.must(adminID, "GET /at-risk?group_id=2"+query, "").body), `"reasons":["missed"]`)
	}
	wantParts(t, string(s.must(adminID, "GET /at-risk?group_id=2&rule=school", "").body), `"at_risk":0`)
	s.want(s.send(adminID, "GET /at-risk?rule=kind", ""), http.StatusBadRequest, "invalid_query")
}

func TestPagesOfTheCounsellor(t *testing.T) {
	t.Parallel()
	s := newSchoolAtRisk(t)
	s.must(adminID, "POST /duties", `{"user_id":2,"kind":"counsellor","first":"2026-12-01"}`)
	wantParts(t, s.page(teacherID, "/"), `href="/at-risk"`)

	const limits = "absent_days=5&missed_percent=0&streak_days=0&trend_points=0&late_days="
	for _, late := range []string{"", "367", "1.5"} {
		s.wantPage(s.form(adminID, "/admin/limits", limits+late, http.StatusBadRequest), http.StatusBadRequest,
			`id="wrong-late_days"`, `value="5"`)
	}
	s.form(adminID, "/admin/limits", limits+"1", http.StatusSeeOther)
	s.must(adminID, "POST /guardians", `{"user_id":5,"name":"Sri","phone":"0812 3456 7890"}`)
	page := s.page(teacherID, "/at-risk")
	wantParts(t, wordsOf(page), "Pupils needing attention: 2", "Days absent: 5", "Days absent in a row: off")
	s.wantPupilRows(teacherID, "/at-risk", "Citra X-2 0 0 0 25* 0 0 Summons", "Budi X-1 1* 0 0 0 0 100 Summons")
	wantParts(t, page, `href="/people/5/days/2026-12-01"`)
	wantParts(t, s.page(teacherID, "/people/5/summons"), "https://wa.me/6281234567890?text=", "kehadiran%20Citra")
	s.wantPage(s.get(teacherID, "/at-risk?from=2026-12-05&to=2026-12-01"), http.StatusBadRequest, `id="wrong-from"`)

	wantParts(t, wordsOf(s.page(teacherID, "/weeks")), "61.3% attended", "23 Nov 2026 50 9 30 Nov",
		"X-2 · 0% attended latest week 0% X-1 · 92% attended latest week 50%")

	s.wantRows(teacherID, "/pupils?q=cit", "pupil-5: Citra X-2 Summons")
	s.wantRows(teacherID, "/pupils?q=guru")
	wantParts(t, s.page(adminID, "/admin/people/5"), `href="/people/5/days/2026-12-01"`)
}

func TestSummons(t *testing.T) {
	t.Parallel()
	s := newSchoolAtRisk(t)
	s.must(adminID, "PUT /users/2/identifiers/nip", `{"value":"198001012005011001"}`)
	s.form(adminID, "/admin/letterhead", "place=Cibadak&principal=Bu+Kepala&principal_nip=1970", http.StatusSeeOther)
	s.must(adminID, "POST /guardians", `{"user_id":3,"name":"Sri"}`)

	const path = "/people/3/summons?"
	letter := s.get(teacherID, path+"letter_number=421.3/17&round=2&meeting_day=2026-12-04&meeting_time=9.30")
	wantParts(t, wordsOf(string(letter.body)),
		"Cibadak, 1 Desember 2026 Nomor 421.3/17", "Perihal Panggilan Orang Tua/Wali II",
		"Kepada Yth. Bapak/Ibu Sri Orang Tua/Wali dari Ani di tempat", "Nama Ani Kelas X-1",
		"Sakit 0; Izin 0; Alpa 4; Terlambat 0", "26–28, 30 November 2026",
		"Jumat, 4 Desember 2026 Waktu Pukul 09.30 WIB Tempat Ruang BK",
		"Wali Kelas Guru NIP 198001012005011001 Guru BK Mengetahui, Kepala Sekolah Bu Kepala NIP 1970")

	s.setIncomplete(incomplete.Queued)
	_, article, _ := strings.Cut(s.page(adminID, "/people/4/summons"), "<article")
	wantParts(t, wordsOf(article), "Check-ins may be missing",
		"To Parent or guardian of Budi", "Late on 2 November 2026", "Wednesday, 2 December 2026")

	for field, value := range map[string]string{
		"meeting_day": "2026-11-30", "meeting_time": "25:00", "meeting_place": strings.Repeat("x", 61), "to": "x",
	} {
		body := s.wantPage(s.get(teacherID, path+field+"="+value), http.StatusBadRequest,
			fmt.Sprintf(`id="wrong-%s"`, field), fmt.Sprintf(`value=%q`, value))
		if strings.Contains(body, "<article") {
			t.Errorf("a wrong %s has a letter", field)
		}
	}
	for _, user := range []int{teacherID, 99} {
		s.want(s.get(adminID, fmt.Sprintf("/people/%d/summons", user)), http.StatusNotFound, "")
	}
}
