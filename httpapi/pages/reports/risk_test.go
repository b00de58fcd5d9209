package reports_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/tests/http/world"
)

// newSchoolAtRisk returns a school on Tuesday, 1 December, before the cut-off. Citra has never come. Ani was absent
// from Thursday to Monday, and Budi was late once.
func newSchoolAtRisk(t *testing.T) world.School {
	t.Helper()
	s := world.NewSchool(t)
	s.SetClock("2026-12-01", "07:10")
	s.CallRolls(1, "2026-11-02", "2026-11-30")
	s.CallRolls(2, "2026-11-02", "2026-11-30")
	s.Token[world.AdminID], s.Token[world.TeacherID] = "", ""
	s.Must(world.AdminID, "POST /notes", `{"user_id":3,"first":"2026-11-01","last":"2026-11-25","code":"on_duty"}`)
	s.Must(world.AdminID, "POST /notes", `{"user_id":4,"first":"2026-11-01","last":"2026-11-30","code":"on_duty"}`)
	s.Must(world.AdminID, "POST /corrections", `{"user_id":4,"date":"2026-11-02","code":"late","reason":"x"}`)
	return s
}

func TestPupilsAtRiskInTheAPI(t *testing.T) {
	t.Parallel()
	s := newSchoolAtRisk(t)
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /at-risk/limits", "").Bytes),
		`{"absent_days":3,"missed_percent":10,"streak_days":3,"late_days":10,"trend_points":25}`)
	for _, body := range []string{
		`{"absent_days":3}`, strings.Replace(world.LowLimits, "25", "101", 1),
		strings.Replace(world.LowLimits, "25", "-1", 1),
	} {
		s.Want(s.Send(world.AdminID, "PUT /at-risk/limits", body), http.StatusBadRequest, "invalid_body")
	}
	world.WantParts(t, string(s.Must(world.AdminID, "PUT /at-risk/limits", world.LowLimits, "Idempotency-Key",
		world.Key1).Bytes), world.LowLimits)

	first := s.Must(world.AdminID, "GET /at-risk?limit=1&from=2026-11-01&to=2026-12-31&consistency=strong", "")
	world.WantParts(t, string(first.Bytes),
		`"user_id":5,"name":"Citra","group_id":2,"group_name":"X-2","left":false,"reasons":["absent","streak"]`,
		`"streak":25,"running_streak":25,"trend":{"earlier_percent":100,"recent_percent":100,"points":0}`,
		`{"monday":"2026-11-02","totals":{"present":0,"late":0,"sick":0,"excused":0,"on_duty":0,"absent":6,`,
		`"next_cursor":"1"`, `"at_risk":3,"enrolled":3,"limits":`+world.LowLimits)
	world.WantParts(t, string(s.Must(world.AdminID, "GET /at-risk?cursor=1&min_index=1&max_stale_ms=60000", "").Bytes),
		`"name":"Ani"`, `"reasons":["absent","streak","trend"]`, `"reasons":["late"]`, `"next_cursor":null`,
		`"from":"2026-07-01","to":"2026-12-31"`)
	world.WantParts(t,
		string(s.Must(world.TeacherID, "GET /at-risk?all=true&from=2026-12-01&group_id=1&sort=name", "").Bytes),
		`"reasons":[]`, `"trend":null`, `"at_risk":0,"enrolled":2`)
	for _, query := range []string{"sort=age", "from=2026-12-02&to=2026-12-01", "lang=fr", "format=csv&limit=1"} {
		s.Want(s.Send(world.AdminID, "GET /at-risk?"+query, ""), http.StatusBadRequest, "invalid_query")
	}
	for _, path := range []string{"GET /at-risk", "GET /weeks"} {
		s.Want(s.Send(world.AdminID, path+"?group_id=9", ""), http.StatusNotFound, "not_found")
		s.Want(s.Send(world.TeacherID, path+"?group_id=2", ""), http.StatusForbidden, "forbidden")
	}

	s.SetIncomplete(incomplete.NodeAway)
	const weeks = "GET /weeks?from=2026-11-30&to=2026-12-06&consistency=strong&min_index=1&max_stale_ms=60000"
	world.WantParts(t, string(s.Must(world.AdminID, weeks, "").Bytes), `"incomplete":["node_away"]`,
		`{"group_id":1,"name":"X-1","partial":false,"totals":{"present":0,"late":0,"sick":0,"excused":0,"on_duty":1,`,
		`"weeks":[{"monday":"2026-11-30","totals":{"present":0,"late":0,"sick":0,"excused":0,"on_duty":1,"absent":2,`)
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /at-risk?format=csv&lang=en", "").Bytes),
		"NIS,NISN,Name,Class,S,I,A,T,School days,% missed,Absent in a row,Rise (points),Reasons,Warning\r\n",
		`,,Ani,X-1,0,0,4,0,25,16,4,40,"Absent on 4 days; Absent 4 days in a row, and not back; `+
			`Missed 40% of the last 10 days, and 0% before",`,
		",,Budi,X-1,0,0,0,1,25,0,0,0,Late on 1 day,", "Check-ins may be missing")
	world.WantParts(t, string(s.Must(world.TeacherID, "GET /at-risk?format=csv&spreadsheet=true", "").Bytes),
		";Terlambat 1 hari;")
	file := s.Must(world.AdminID, "GET /at-risk?format=xlsx&group_id=2", "")
	world.WantParts(t, file.Header.Get("Content-Disposition"), "at-risk-2026-07-01-2026-12-31-group-2.xlsx")
}

func TestIllnessIsNoReproachButKeepsItsPlaceInTheAPI(t *testing.T) {
	t.Parallel()
	s := newSchoolAtRisk(t)
	s.Must(world.AdminID, "POST /notes", `{"user_id":5,"first":"2026-11-01","last":"2026-11-27","code":"sick"}`)
	for _, day := range []string{"2026-11-28", "2026-11-30"} {
		s.Must(world.AdminID, "POST /corrections",
			fmt.Sprintf(`{"user_id":5,"date":%q,"code":"sick","reason":"x"}`, day))
	}

	page := s.Page(world.AdminID, "/at-risk")
	wantPupilRows(s, world.AdminID, "/at-risk", "Ani X-1 0 0 0 4* 0 84* Absent 4 days in a row, and not back; "+
		"Excused or absent on 40% of the last 10 days, and 0% before Summons")
	wantPupilRows(s, world.AdminID, "/at-risk?all=true&sort=sick&at_least=5", "Citra X-2 0 25 0 0 0 0")
	world.WantParts(t, page, "/people/3/summons")
	world.WantAbsent(t, page+s.Page(world.AdminID, "/at-risk?all=true"), "/people/5/summons", "/people/4/summons")
	letter := s.Page(world.AdminID, "/people/5/summons")
	world.WantParts(t, letter, "Illness is not a reason for a summons")
	world.WantAbsent(t, letter, "<article")

	for _, query := range []string{"", "&rule=basic"} {
		world.WantParts(t, string(s.Must(world.AdminID, "GET /at-risk?group_id=2"+query, "").Bytes),
			`"reasons":["missed"]`)
	}
	world.WantParts(t, string(s.Must(world.AdminID, "GET /at-risk?group_id=2&rule=school", "").Bytes), `"at_risk":0`)
	s.Want(s.Send(world.AdminID, "GET /at-risk?rule=kind", ""), http.StatusBadRequest, "invalid_query")
}

func TestPagesOfTheCounsellor(t *testing.T) {
	t.Parallel()
	s := newSchoolAtRisk(t)
	s.Must(world.AdminID, "POST /duties", `{"user_id":2,"kind":"counsellor","first":"2026-12-01"}`)
	world.WantParts(t, s.Page(world.TeacherID, "/"), `href="/at-risk"`)

	const limits = "absent_days=5&missed_percent=0&streak_days=0&trend_points=0&late_days="
	for _, late := range []string{"", "367", "1.5"} {
		s.WantPage(s.Form(world.AdminID, "/admin/limits", limits+late, http.StatusBadRequest), http.StatusBadRequest,
			`id="wrong-late_days"`, `value="5"`)
	}
	s.Form(world.AdminID, "/admin/limits", limits+"1", http.StatusSeeOther)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":5,"name":"Sri","phone":"0812 3456 7890"}`)
	page := s.Page(world.TeacherID, "/at-risk")
	world.WantParts(t, world.WordsOf(page), "Pupils needing attention: 2", "Days absent: 5",
		"Days absent in a row: off")
	wantPupilRows(s, world.TeacherID, "/at-risk", "Citra X-2 0 0 0 25* 0 0 Summons", "Budi X-1 1* 0 0 0 0 100 Summons")
	world.WantParts(t, page, `href="/people/5/days/2026-12-01"`)
	world.WantParts(t, s.Page(world.TeacherID, "/people/5/summons"), "https://wa.me/6281234567890?text=",
		"kehadiran%20Citra")
	s.WantPage(s.Get(world.TeacherID, "/at-risk?from=2026-12-05&to=2026-12-01"), http.StatusBadRequest,
		`id="wrong-from"`)

	world.WantParts(t, world.WordsOf(s.Page(world.TeacherID, "/weeks")), "61.3% attended", "23 Nov 2026 50 9 30 Nov",
		"X-2 · 0% attended latest week 0% X-1 · 92% attended latest week 50%")

	s.WantRows(world.TeacherID, "/pupils?q=cit", "pupil-5: Citra X-2 Summons")
	s.WantRows(world.TeacherID, "/pupils?q=guru")
	world.WantParts(t, s.Page(world.AdminID, "/admin/people/5"), `href="/people/5/days/2026-12-01"`)
}

func TestSummons(t *testing.T) {
	t.Parallel()
	s := newSchoolAtRisk(t)
	s.Must(world.AdminID, "PUT /users/2/identifiers/nip", `{"value":"198001012005011001"}`)
	s.Form(world.AdminID, "/admin/letterhead", "place=Cibadak&principal=Bu+Kepala&principal_nip=1970",
		http.StatusSeeOther)
	s.Must(world.AdminID, "POST /guardians", `{"user_id":3,"name":"Sri"}`)

	const path = "/people/3/summons?"
	letter := s.Get(world.TeacherID, path+"letter_number=421.3/17&round=2&meeting_day=2026-12-04&meeting_time=9.30")
	world.WantParts(t, world.WordsOf(string(letter.Bytes)),
		"Cibadak, 1 Desember 2026 Nomor 421.3/17", "Perihal Panggilan Orang Tua/Wali II",
		"Kepada Yth. Bapak/Ibu Sri Orang Tua/Wali dari Ani di tempat", "Nama Ani Kelas X-1",
		"Sakit 0; Izin 0; Alpa 4; Terlambat 0", "26–28, 30 November 2026",
		"Jumat, 4 Desember 2026 Waktu Pukul 09.30 WIB Tempat Ruang BK",
		"Wali Kelas Guru NIP 198001012005011001 Guru BK Mengetahui, Kepala Sekolah Bu Kepala NIP 1970")

	s.SetIncomplete(incomplete.Queued)
	_, article, _ := strings.Cut(s.Page(world.AdminID, "/people/4/summons"), "<article")
	world.WantParts(t, world.WordsOf(article), "Check-ins may be missing",
		"To Parent or guardian of Budi", "Late on 2 November 2026", "Wednesday, 2 December 2026")

	for field, value := range map[string]string{
		"meeting_day": "2026-11-30", "meeting_time": "25:00", "meeting_place": strings.Repeat("x", 61), "to": "x",
	} {
		body := s.WantPage(s.Get(world.TeacherID, path+field+"="+value), http.StatusBadRequest,
			fmt.Sprintf(`id="wrong-%s"`, field), fmt.Sprintf(`value=%q`, value))
		if strings.Contains(body, "<article") {
			t.Errorf("a wrong %s has a letter", field)
		}
	}
	for _, user := range []int{world.TeacherID, 99} {
		s.Want(s.Get(world.AdminID, fmt.Sprintf("/people/%d/summons", user)), http.StatusNotFound, "")
	}
}
