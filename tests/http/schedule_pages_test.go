package http_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

// weekForm has school on Monday, Tuesday and Friday.
const weekForm = "since=2026-11-23&start=06:30&tolerance=15&absent_from=07:30&" +
	"pick.0=on&end.0=14:15&pick.1=on&end.1=14:15&end.2=&pick.4=on&end.4=11:00"

func TestFourAnswersGiveAnUpgradedSiteItsAttendanceCodes(t *testing.T) {
	t.Parallel()
	s := school{newWorld(t)}
	s.clock.Freeze()
	s.must(aniID, "POST /checkins", checkInBody)
	s.wantPage(s.get(adminID, "/dashboard"), http.StatusOK, "Atur jam sekolah", `<i class="present"></i><i class="not_yet">`)
	s.wantPage(s.get(adminID, "/admin/schedule"), http.StatusOK, "belum diatur", `value="07:00"`)
	for range 2 {
		s.wantDone(s.postForm(adminID, "/admin/schedule", weekForm+"&key="+key1), "/admin/time", "hours_saved")
		page := s.wantPage(s.get(adminID, "/admin/schedule"), http.StatusOK)
		wantParts(t, page, "Senin–Selasa 06.30–14.15 · terlambat mulai 06.46 · alpa mulai 07.30", `name="end.4" value="11:00"`)
		wantAbsent(t, page, texttest.Phrase(t, "schedule.simplifies", "lebih rinci"),
			texttest.Phrase(t, "entry.delete", "Hapus"))
	}
	if got := s.dayMarks("user_id=3&to=" + friday); got != "late 28, not_yet, no_school, no_school, not_yet" {
		t.Errorf("Monday to Friday: %s", got)
	}
}

func TestSchedulePageKeepsEarlierDaysAndInvalidInput(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	gate("in", "2026-11-20", "06:55")(s)
	gate("in", monday, "06:55")(s)
	for field, change := range map[string][2]string{
		"start": {"06:30", ""}, "tolerance": {"=15", "=-1"}, "absent_from": {"07:30", "12:00"}, "end": {"11:00", "02:15"},
		"weekdays": {"pick.", "x"}, "since": {monday, ""},
	} {
		form := strings.ReplaceAll(weekForm, change[0], change[1]) + "&end.6=12:34"
		s.wantPage(s.postForm(adminID, "/admin/schedule", form), http.StatusBadRequest, `id="wrong-`+field+`"`, `value="12:34"`)
	}
	saved := s.wantDone(s.postForm(adminID, "/admin/schedule", weekForm), "/admin/time", "hours_saved")
	wantParts(t, saved, "alpa mulai 07.30 · Jumat 06.30–11.00")
	s.wantAni("2026-11-20", "present")
	s.wantAni(monday, "late 25")
	s.wantDone(s.postForm(adminID, "/admin/schedule/1/delete", "delete="+monday), "/admin/time", "hours_deleted")
	s.wantAni(monday, "present")
	s.must(adminID, "PATCH /schedules/1", `{`+weekFrom(monday, splitDay)+`}`)
	s.wantPage(s.get(adminID, "/admin/schedule"), http.StatusOK, "lebih rinci")
}

func TestSpecialHoursKeepWeekendsAndHolidaysFree(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	gate("in", monday, "06:55")(s)
	const hours = "name=Ramadan&first=2026-11-23&kind=hours&start=06:30&tolerance=5&absent_from=08:00&end=12:00&keep_days_off=on&pick.1=on"
	added := s.postForm(adminID, "/admin/calendar", "name=Nyepi&kind=off&first="+tuesday)
	s.wantDone(added, "/admin/time", "calendar_saved")
	s.wantPage(s.postForm(adminID, "/admin/calendar", hours+"&last=2026-11-01"), http.StatusBadRequest, "wrong-last", "Ramadan")
	_, confirmed := s.askedLonger(adminID, "/admin/calendar", hours+"&last="+sunday)
	saved := s.postForm(adminID, "/admin/calendar", hours+"&last="+sunday+confirmed)
	wantParts(t, s.wantDone(saved, "/admin/time", "calendar_saved"), "hanya X-1")
	s.wantAni(monday, "late 25")
	s.wantAni(tuesday, "no_school")
	s.wantAni(sunday, "no_school")
	deleted := s.postForm(adminID, "/admin/calendar/delete", "delete=1")
	wantOnlyInMessage(t, s.wantDone(deleted, "/admin/time", "calendar_deleted"), "Nyepi")
	s.wantAni(tuesday, "not_yet")
}

const holidays = "tanggal,nama\n" +
	"2026-11-20,Libur Lalu\n2026-11-24,Libur Guru\n27/11/2026,Libur Pilkada\nbesok,Salah\n"

func calendarUpload(file string) string {
	return "--grenze\r\nContent-Disposition: form-data; name=calendar\r\n\r\n" + file + "\r\n--grenze--\r\n"
}

func TestInterruptedCalendarImportAddsEachSelectedDayOnce(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	preview := func(file string) reply {
		return s.do(adminID, "POST", "/admin/calendar/preview", calendarUpload(file), "Content-Type", uploadMedia)
	}
	s.wantPage(preview("PK"), http.StatusBadRequest, "wrong-calendar")
	page := s.wantPage(preview(holidays), http.StatusOK, "Lalu", "Jumat, 27 November 2026",
		"Baris 5 · “besok” tidak terbaca")
	s.wantAni(tuesday, "not_yet")
	form := make(url.Values)
	for _, box := range regexp.MustCompile(`name="([^"]+)" value="([^"]+)" checked`).FindAllStringSubmatch(page, -1) {
		form.Set(box[1], box[2])
	}
	s.node.set(func(n *fakeNode) {
		n.onPropose = func(cluster.Request) error {
			n.proposeErr, n.onPropose = cluster.ErrNoLeader, nil
			return nil
		}
	})
	s.wantPage(s.postForm(adminID, "/admin/calendar/import", form.Encode()), http.StatusServiceUnavailable, "Baru sebagian", `Pilkada" checked`)
	s.node.set(func(n *fakeNode) { n.proposeErr = nil })
	s.wantDone(s.postForm(adminID, "/admin/calendar/import", form.Encode()), "/admin/time", "days_imported")
	if got := ids(s.must(aniID, "GET /special-days", ""), "name"); fmt.Sprint(got) != "[Libur Guru Libur Pilkada]" {
		t.Errorf("calendar: %v", got)
	}
	s.wantAni(tuesday, "no_school")
	wantAbsent(t, s.wantPage(preview(holidays), http.StatusOK, "Sudah ada di kalender"), " checked")
}

func TestDashboardShowsTheAttendanceCodesOfThePresentSession(t *testing.T) {
	t.Parallel()
	s := newSchool(t)
	s.setClock(monday, "08:00")
	hoursOn(monday, splitDay)(s)
	gate("in", monday, "07:11")(s)
	s.callRoll(2, monday)
	s.must(teacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	s.wantPage(s.get(adminID, "/dashboard"), http.StatusOK, "1 dari 3 siswa masuk sekolah",
		">1 terlambat<", ">1 sakit<", ">1 alpa<",
		`<i class="late"></i><i class="sick">`, `datang"><i class="absent">`)
	wantAbsent(t, s.wantPage(s.get(adminID, "/groups?show=late"), http.StatusOK, "Terlambat 11 menit"), "Budi", "Citra")

	s.token[displayID] = "hd1.hall"
	hash := sha256.Sum256([]byte(s.token[displayID]))
	s.node.setUp(t, attendance.PutToken{Name: "hall", Hash: hash[:], Scope: attendance.DisplayScope})
	wantAbsent(t, s.wantPage(s.get(displayID, "/wall/counts"), http.StatusOK, "[present not_yet]"), "sick", "late", "absent")

	s.setClock(monday, "12:30")
	s.wantPage(s.get(adminID, "/dashboard"), http.StatusOK, `<i class="not_yet"></i><i class="sick">`)
	s.setClock(sunday, "08:00")
	s.wantPage(s.get(adminID, "/dashboard"), http.StatusOK, "Hari ini libur.", ">3 libur<")
}
