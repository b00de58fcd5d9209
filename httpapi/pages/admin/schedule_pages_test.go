package admin_test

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
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/hadir-school/hadir/tests/texts/texttest"
)

func TestFourAnswersGiveAnUpgradedSiteItsAttendanceCodes(t *testing.T) {
	t.Parallel()
	s := world.School{World: world.New(t)}
	s.Clock.Freeze()
	s.Must(world.AniID, "POST /checkins", world.CheckInBody)
	s.WantPage(s.Get(world.AdminID, "/dashboard"), http.StatusOK, "Atur jam sekolah", `<i class="present"></i><i class="not_yet">`)
	s.WantPage(s.Get(world.AdminID, "/admin/schedule"), http.StatusOK, "belum diatur", `value="07:00"`)
	for range 2 {
		s.WantDone(s.PostForm(world.AdminID, "/admin/schedule", world.WeekForm+"&key="+world.Key1), "/admin/time",
			"hours_saved")
		page := s.WantPage(s.Get(world.AdminID, "/admin/schedule"), http.StatusOK)
		world.WantParts(t, page, "Senin–Selasa 06.30–14.15 · terlambat mulai 06.46 · alpa mulai 07.30", `name="end.4" value="11:00"`)
		world.WantAbsent(t, page, texttest.Phrase(t, "schedule.simplifies", "lebih rinci"),
			texttest.Phrase(t, "entry.delete", "Hapus"))
	}
	if got := s.DayMarks("user_id=3&to=" + world.Friday); got != "late 28, not_yet, no_school, no_school, not_yet" {
		t.Errorf("Monday to Friday: %s", got)
	}
}

func TestSchedulePageKeepsEarlierDaysAndInvalidInput(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.Gate("in", "2026-11-20", "06:55")(s)
	world.Gate("in", world.Monday, "06:55")(s)
	for field, change := range map[string][2]string{
		"start": {"06:30", ""}, "tolerance": {"=15", "=-1"}, "absent_from": {"07:30", "12:00"}, "end": {"11:00", "02:15"},
		"weekdays": {"pick.", "x"}, "since": {world.Monday, ""},
	} {
		form := strings.ReplaceAll(world.WeekForm, change[0], change[1]) + "&end.6=12:34"
		s.WantPage(s.PostForm(world.AdminID, "/admin/schedule", form), http.StatusBadRequest, `id="wrong-`+field+`"`, `value="12:34"`)
	}
	saved := s.WantDone(s.PostForm(world.AdminID, "/admin/schedule", world.WeekForm), "/admin/time", "hours_saved")
	world.WantParts(t, saved, "alpa mulai 07.30 · Jumat 06.30–11.00")
	s.WantAni("2026-11-20", "present")
	s.WantAni(world.Monday, "late 25")
	s.WantDone(s.PostForm(world.AdminID, "/admin/schedule/1/delete", "delete="+world.Monday), "/admin/time",
		"hours_deleted")
	s.WantAni(world.Monday, "present")
	s.Must(world.AdminID, "PATCH /schedules/1", `{`+world.WeekFrom(world.Monday, world.SplitDay)+`}`)
	s.WantPage(s.Get(world.AdminID, "/admin/schedule"), http.StatusOK, "lebih rinci")
}

func TestSpecialHoursKeepWeekendsAndHolidaysFree(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	world.Gate("in", world.Monday, "06:55")(s)
	const hours = "name=Ramadan&first=2026-11-23&kind=hours&start=06:30&tolerance=5&absent_from=08:00&end=12:00&keep_days_off=on&pick.1=on"
	added := s.PostForm(world.AdminID, "/admin/calendar", "name=Nyepi&kind=off&first="+world.Tuesday)
	s.WantDone(added, "/admin/time", "calendar_saved")
	s.WantPage(s.PostForm(world.AdminID, "/admin/calendar", hours+"&last=2026-11-01"), http.StatusBadRequest, "wrong-last", "Ramadan")
	_, confirmed := askedLonger(s, world.AdminID, "/admin/calendar", hours+"&last="+world.Sunday)
	saved := s.PostForm(world.AdminID, "/admin/calendar", hours+"&last="+world.Sunday+confirmed)
	world.WantParts(t, s.WantDone(saved, "/admin/time", "calendar_saved"), "hanya X-1")
	s.WantAni(world.Monday, "late 25")
	s.WantAni(world.Tuesday, "no_school")
	s.WantAni(world.Sunday, "no_school")
	deleted := s.PostForm(world.AdminID, "/admin/calendar/delete", "delete=1")
	wantOnlyInMessage(t, s.WantDone(deleted, "/admin/time", "calendar_deleted"), "Nyepi")
	s.WantAni(world.Tuesday, "not_yet")
}

func TestInterruptedCalendarImportAddsEachSelectedDayOnce(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	preview := func(file string) world.Reply {
		return s.Do(world.AdminID, "POST", "/admin/calendar/preview", world.CalendarUpload(file), "Content-Type",
			world.UploadMedia)
	}
	s.WantPage(preview("PK"), http.StatusBadRequest, "wrong-calendar")
	page := s.WantPage(preview(world.Holidays), http.StatusOK, "Lalu", "Jumat, 27 November 2026",
		"Baris 5 · “besok” tidak terbaca")
	s.WantAni(world.Tuesday, "not_yet")
	form := make(url.Values)
	for _, box := range regexp.MustCompile(`name="([^"]+)" value="([^"]+)" checked`).FindAllStringSubmatch(page, -1) {
		form.Set(box[1], box[2])
	}
	s.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(cluster.Request) error {
			n.ProposeErr, n.OnPropose = cluster.ErrNoLeader, nil
			return nil
		}
	})
	s.WantPage(s.PostForm(world.AdminID, "/admin/calendar/import", form.Encode()), http.StatusServiceUnavailable, "Baru sebagian", `Pilkada" checked`)
	s.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	s.WantDone(s.PostForm(world.AdminID, "/admin/calendar/import", form.Encode()), "/admin/time", "days_imported")
	if got := world.IDs(s.Must(world.AniID, "GET /special-days", ""),
		"name"); fmt.Sprint(got) != "[Libur Guru Libur Pilkada]" {
		t.Errorf("calendar: %v", got)
	}
	s.WantAni(world.Tuesday, "no_school")
	world.WantAbsent(t, s.WantPage(preview(world.Holidays), http.StatusOK, "Sudah ada di kalender"), " checked")
}

func TestDashboardShowsTheAttendanceCodesOfThePresentSession(t *testing.T) {
	t.Parallel()
	s := world.NewSchool(t)
	s.SetClock(world.Monday, "08:00")
	world.HoursOn(world.Monday, world.SplitDay)(s)
	world.Gate("in", world.Monday, "07:11")(s)
	s.CallRoll(2, world.Monday)
	s.Must(world.TeacherID, "POST /notes", `{"user_id":4,"first":"2026-11-23","code":"sick"}`)
	s.WantPage(s.Get(world.AdminID, "/dashboard"), http.StatusOK, "1 dari 3 siswa masuk sekolah",
		">1 terlambat<", ">1 sakit<", ">1 alpa<",
		`<i class="late"></i><i class="sick">`, `datang"><i class="absent">`)
	world.WantAbsent(t, s.WantPage(s.Get(world.AdminID, "/groups?show=late"), http.StatusOK, "Terlambat 11 menit"),
		"Budi", "Citra")

	s.Token[world.DisplayID] = "hd1.hall"
	hash := sha256.Sum256([]byte(s.Token[world.DisplayID]))
	s.Node.SetUp(t, attendance.PutToken{Name: "hall", Hash: hash[:], Scope: attendance.DisplayScope})
	world.WantAbsent(t, s.WantPage(s.Get(world.DisplayID, "/wall/counts"), http.StatusOK, "[present not_yet]"), "sick", "late", "absent")

	s.SetClock(world.Monday, "12:30")
	s.WantPage(s.Get(world.AdminID, "/dashboard"), http.StatusOK, `<i class="not_yet"></i><i class="sick">`)
	s.SetClock(world.Sunday, "08:00")
	s.WantPage(s.Get(world.AdminID, "/dashboard"), http.StatusOK, "Hari ini libur.", ">3 libur<")
}
