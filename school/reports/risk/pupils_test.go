package risk

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/problem"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/store"
)

// story is a school after five weeks. X-2 has two sessions. Attendance counts from the third day on, the second
// Monday is a holiday, and November is closed. It is a Monday, after the first cut-off and before the second session.
type story struct {
	*school
	id             map[string]uint64
	x1, x2, office uint64
}

const today = first + 35

// storyDays has the sessions of each pupil that differ from H, by the number of the day. Dewi moves to X-2 on day 16,
// Eko is deactivated on day 17, and Fajar leaves his class on day 22.
var storyDays = map[string]map[attendance.Day]string{
	"Ani":   {0: "A", 1: "A", 3: "A", 4: "A", 8: "A", 9: "A"},
	"Budi":  {2: "T", 3: "T", 10: "S", 35: "A"},
	"Citra": {2: "AH", 3: "HA", 4: "TS", 29: "AA", 30: "AA", 31: "AA", 32: "AA", 35: "A?"},
	"Dewi":  {14: "A", 15: "A", 16: "AA", 17: "AH"},
	"Eko":   {10: "A", 11: "A", 14: "A"},
	"Fajar": {2: "A", 3: "A", 4: "A", 8: "A"},
	"Gita":  {},
}

func newStory(t *testing.T) story {
	t.Helper()
	s := story{school: newSchool(t, facts.UsualWeek()), id: make(map[string]uint64)}
	for _, name := range []string{"Ani", "Budi", "Citra", "Dewi", "Eko", "Fajar", "Gita"} {
		s.id[name] = s.AddUser(name, attendance.Student)
	}
	for _, name := range []string{"Wali 1", "Wali 2", "BK", "Kepala", "Piket"} {
		s.id[name] = s.AddUser(name, attendance.Teacher)
	}
	s.x1 = s.addClass("X-1", s.id["Ani"], s.id["Budi"], s.id["Dewi"], s.id["Eko"], s.id["Fajar"])
	s.x2 = s.addClass("X-2", s.id["Citra"], s.id["Gita"])
	s.office = s.x2 + 1
	params := attendance.DefaultParams()
	params.CountsFrom = first + 2
	s.Do(attendance.PutGroup{Name: "Guru", Kind: attendance.Department, AddMembers: []uint64{s.id["Piket"]}},
		attendance.PutGroup{GroupID: s.x1, AddTeachers: []uint64{s.id["Wali 1"]}},
		attendance.PutGroup{GroupID: s.x2, AddTeachers: []uint64{s.id["Wali 2"]}},
		attendance.SetParams{Params: params},
		attendance.Join{GroupID: s.x2, Users: []uint64{s.id["Dewi"]}, DayRange: (first + 16).Onwards()})
	two := []attendance.Hours{attendance.NewHours(7*60, 11*60), attendance.NewHours(13*60, 15*60)}
	year := attendance.Dates{First: first, Last: first + 300}
	s.Put(facts.NewSiteSchedule(attendance.Version{Since: first, Week: attendance.Week{two, two, two, two, two}}),
		attendance.Assignment{ScheduleID: 2, GroupID: s.x2, DayRange: first.Onwards()},
		attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: first + 7, Last: first + 7}},
		attendance.Duty{UserID: s.id["BK"], Post: attendance.CounsellorDuty, Dates: year},
		attendance.Duty{UserID: s.id["Kepala"], Post: attendance.PrincipalDuty, Dates: year},
		attendance.Duty{UserID: s.id["Piket"], Post: attendance.FrontDeskDuty, Dates: year})
	for day := first; day <= today; day++ {
		s.pass(day)
	}
	s.at(today, 9*60)
	return s
}

// pass enters the check-ins and the changes of a day.
func (s story) pass(day attendance.Day) {
	s.at(day, 6*60)
	s.Do(attendance.BeginDay{})
	switch day - first {
	case 10:
		november := recap.Selection{Days: first.Month(), View: recap.Days}
		if _, err := recap.Close(s.T.Context(), s.Caller(s.admin), november, ""); err != nil {
			s.T.Fatal(err)
		}
	case 17:
		s.Do(attendance.PutUser{UserID: s.id["Eko"], Active: new(false)})
	case 22:
		s.Do(attendance.PutGroup{GroupID: s.x1, RemoveMembers: []uint64{s.id["Fajar"]}})
	}
	s.at(day, 6*60+50)
	for name, days := range storyDays {
		if day.Weekday() > 4 || name == "Eko" && day >= first+17 {
			continue
		}
		id, letters := s.id[name], days[day-first]
		if letters == "" {
			s.Do(attendance.CheckIn{UserID: id, Kind: attendance.In})
		}
		if letters == "" && day != today && (name == "Citra" || name == "Gita" || name == "Dewi" && day >= first+16) {
			letters = "_H"
		}
		for i, letter := range letters {
			if !strings.ContainsRune("?_", letter) {
				s.Put(attendance.Correction{
					UserID: id, Day: day, Session: uint8(i + 1), Code: codes[letter], Reason: "x",
				})
			}
		}
	}
}

const storyPeriod = "from=2026-11-01&to=2027-01-31"

func (s story) sheets(view recap.View, days attendance.DayRange) (sheets []recap.Sheet) {
	s.T.Helper()
	if _, err := s.Caller(s.admin).Read(s.T.Context(), cluster.Read{}, func(tx *access.Scope) (err error) {
		sheets, err = recap.Read(s.T.Context(), tx, recap.Selection{Days: days, View: view})
		return err
	}); err != nil {
		s.T.Fatal(err)
	}
	return sheets
}

// decided returns the totals without the attendance codes that no statistic counts.
func decided(t attendance.Totals) attendance.Totals {
	t[attendance.NotYet], t[attendance.NoSchool] = 0, 0
	return t
}

func namesOf(l *List) string {
	var all []string
	for _, p := range l.Pupils {
		all = append(all, p.Name)
	}
	return strings.Join(all, " ")
}

func TestReportsSummariseFiveWeeks(t *testing.T) {
	s := newStory(t)
	for name, test := range map[string]func(story, *testing.T){
		"pupils at risk are listed with their reasons, the worst first": story.testReasons,
		"the figures equal those of the recap":                          story.testRecap,
		"the outlook has the figures of the list and of the weeks":      story.testOutlook,
		"each caller sees their own classes":                            story.testPermissions,
		"a summons has the dates that the caller may see":               story.testSummons,
	} {
		t.Run(name, func(t *testing.T) {
			s.T = t
			test(s, t)
		})
	}
}

func (s story) testReasons(t *testing.T) {
	l := s.list(s.admin, storyPeriod+"&all=true")
	var got []string
	for _, p := range l.Pupils {
		got = append(got, fmt.Sprintf("%s %s: A %v of %v, streak %d %d, left %t, %v", p.Name, p.Class.Name,
			p.Totals[attendance.Absent].Days(), p.Totals.SchoolDays().Days(), p.Streak, p.Running, p.Left, p.Reasons))
	}
	want := []string{
		"Citra X-2: A 5.5 of 22.5, streak 4 4, left false, [absent streak missed trend]",
		"Fajar X-1: A 4 of 13, streak 4 0, left true, [absent streak missed]",
		"Eko X-1: A 3 of 10, streak 3 0, left true, [absent streak missed]",
		"Ani X-1: A 4 of 23, streak 4 0, left false, [absent streak missed]",
		"Dewi X-2: A 3.5 of 22.5, streak 3 0, left false, [absent streak missed]",
		"Budi X-1: A 1 of 23, streak 1 1, left false, []",
		"Gita X-2: A 0 of 22.5, streak 0 0, left false, []",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if l.AtRisk != 3 || l.Enrolled != 5 {
		t.Errorf("%d of %d are at risk", l.AtRisk, l.Enrolled)
	}

	for query, want := range map[string]string{
		storyPeriod:                         "Citra Ani Dewi",
		storyPeriod + "&sort=name":          "Ani Citra Dewi",
		storyPeriod + "&sort=class":         "Ani Citra Dewi",
		storyPeriod + "&sort=late&all=true": "Budi Citra Fajar Eko Ani Dewi Gita",
		storyPeriod + "&group_id=1":         "Ani",
		"from=2026-11-23&to=2026-12-02":     "Ani Fajar", // he was in his class then
		"from=2027-01-01":                   "",
	} {
		if got := namesOf(s.list(s.admin, query)); got != want {
			t.Errorf("%s lists %q, want %q", query, got, want)
		}
	}
}

func (s story) testRecap(t *testing.T) {
	for _, days := range []attendance.DayRange{
		recap.Semester(today), first.Month(), today.Only(), {Since: first + 15, Until: first + 18},
	} {
		query := fmt.Sprintf("from=%s&to=%s", days.Since, days.Until-1)
		cards := make(map[[2]uint64]attendance.Totals) // by group and user
		for _, sheet := range s.sheets(recap.ReportCard, days) {
			for _, row := range sheet.Rows {
				cards[[2]uint64{sheet.GroupID, row.ID}] = decided(row.Totals)
			}
		}
		l := s.list(s.admin, query+"&all=true")
		for _, p := range l.Pupils {
			if want := cards[[2]uint64{p.Class.ID, p.ID}]; decided(p.Totals) != want || Sum(p.Weeks...) != want {
				t.Errorf("%s: %s has %v and the weeks %v, want %v", query, p.Name, p.Totals, p.Weeks, want)
			}
		}

		w, err := s.reader(s.admin).Weeks(t.Context(), s.query(query))
		if err != nil || len(w.ByClass) != 2 || len(l.Pupils) < 5 {
			t.Fatalf("%s: %d pupils, classes %v: %v", query, len(l.Pupils), w.ByClass, err)
		}
		for i, total := range w.Total {
			week := attendance.DayRange{Since: w.Monday(i), Until: w.Monday(i + 1)}.Within(days)
			want := make(map[uint64]attendance.Totals)
			for _, sheet := range s.sheets(recap.Totals, week) {
				want[sheet.GroupID] = decided(sheet.Totals)
			}
			x1, x2 := w.ByClass[0].Weeks[i], w.ByClass[1].Weeks[i]
			if Sum(x1) != want[s.x1] || Sum(x2) != want[s.x2] || Sum(total) != Sum(x1, x2) {
				t.Errorf("%s: the week of %s has %v, %v and %v, want %v", query, week.Since, x1, x2, total, want)
			}
		}
	}
}

func (s story) testOutlook(t *testing.T) {
	s.Clock.Advance(14 * 24 * time.Hour) // The second semester has begun.
	defer s.Clock.Advance(-14 * 24 * time.Hour)
	o, err := s.reader(s.admin).Outlook(t.Context(), first, today+14)
	if err != nil {
		t.Fatal(err)
	}
	w, err := s.reader(s.admin).Weeks(t.Context(), s.query(fmt.Sprintf("from=%s&to=%s", first, today+14)))
	if err != nil || !slices.Equal(o.Total, w.Total) {
		t.Errorf("the weeks are %v, want %v: %v", o.Total, w.Total, err)
	}
	semester, all := s.list(s.admin, "").AtRisk, s.list(s.admin, storyPeriod).AtRisk
	if o.AtRisk != semester || semester == all {
		t.Errorf("%d are at risk; the semester has %d, and all days have %d", o.AtRisk, semester, all)
	}
}

func (s story) testPermissions(t *testing.T) {
	for name, want := range map[string]string{
		"BK": "Citra Ani Dewi", "Kepala": "Citra Ani Dewi", "Wali 1": "Ani", "Wali 2": "Citra Dewi", "Piket": "",
	} {
		if got := namesOf(s.list(s.id[name], storyPeriod)); got != want {
			t.Errorf("%s sees %q, want %q", name, got, want)
		}
	}
	if got := namesOf(s.list(s.id["Piket"], fmt.Sprintf("from=%s&to=%[1]s&all=true", today))); got != "" {
		t.Errorf("the front desk sees %q today", got)
	}
	if dewi := s.list(s.id["Wali 2"], storyPeriod).Pupils[1]; dewi.Streak != 3 {
		t.Errorf("the new teacher sees the streak %d", dewi.Streak)
	}

	_, err := s.reader(s.id["Wali 1"]).Pupils(t.Context(), s.query(fmt.Sprint("group_id=", s.x2)))
	if !problem.IsCode(err, problem.CodeForbidden) {
		t.Errorf("another class: %v", err)
	}
	_, err = s.reader(s.admin).Pupils(t.Context(), s.query(fmt.Sprint("group_id=", s.office)))
	if !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a department: %v", err)
	}
}

func (s story) testSummons(t *testing.T) {
	read := func(caller, pupil string) (out Summons, err error) {
		_, err = s.Caller(s.id[caller]).Read(t.Context(), cluster.Read{}, func(tx *access.Scope) (err error) {
			out, err = ReadSummons(tx, s.id[pupil], s.query(storyPeriod))
			return err
		})
		return out, err
	}
	const signers = "Wali 2, BK, Kepala"
	for _, c := range []struct{ caller, pupil, want string }{
		{"BK", "Dewi", "X-2 [{absent [{2026-12-07 2} {2026-12-08 2} {2026-12-09 2} {2026-12-10 1}] 0 0}] " + signers},
		{"Wali 2", "Dewi", "X-2 [{absent [{2026-12-09 2} {2026-12-10 1}] 4 0}] " + signers},
		{"Kepala", "Gita", "X-2 [] " + signers},
	} {
		out, err := read(c.caller, c.pupil)
		if err != nil {
			t.Fatalf("%s for %s: %v", c.caller, c.pupil, err)
		}
		got := fmt.Sprintf("%s %v %s, %s, %s",
			out.Class, out.Causes, out.Teacher.Name, out.Counsellor.Name, out.Principal.Name)
		if got != c.want || out.Meeting != today+1 {
			t.Errorf("%s for %s: %s on %s; want %s", c.caller, c.pupil, got, out.Meeting, c.want)
		}
	}
	for _, c := range [][2]string{{"Wali 1", "Dewi"}, {"Wali 1", "Citra"}, {"Piket", "Ani"}, {"BK", "Piket"}} {
		if _, err := read(c[0], c[1]); !problem.IsCode(err, problem.CodeForbidden) {
			t.Errorf("%s for %s: %v", c[0], c[1], err)
		}
	}
	if _, err := read("Kepala", "Piket"); !problem.IsCode(err, problem.CodeNotFound) {
		t.Errorf("for a teacher: %v", err)
	}
}

func TestLargeSchoolIsEvaluatedInSeveralTransactions(t *testing.T) {
	const days = attendance.MaxDates
	const pupils = 2*(codesPerRead/days) + 1
	s := newSchool(t, facts.UsualWeek())
	var members []uint64
	for i := range pupils {
		members = append(members, s.AddUser(fmt.Sprint("Siswa ", i), attendance.Student))
	}
	s.at(first+1, 9*60)
	for class := range slices.Chunk(members, 49) { // Two classes fit in one read.
		id := s.addClass(fmt.Sprint("X-", class[0]), class...)
		s.Do(attendance.Join{GroupID: id, Users: class, DayRange: first.Onwards()})
		s.Put(attendance.RollCall{GroupID: id, Day: first, Session: 1, Missing: class},
			attendance.RollCall{GroupID: id, Day: first + 1, Session: 1, Missing: class})
	}

	// A node goes away after the first of the reads.
	s.Cluster.Incomplete = func() incomplete.Reasons {
		return incomplete.NodeAway * incomplete.Reasons(min(s.reads.Load(), 1))
	}
	reader := s.reader(s.admin)
	s.reads.Store(0)
	query := s.query(fmt.Sprintf("from=%s&to=%s", first+2-days, first+1))
	l, err := reader.Pupils(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	reads := s.reads.Load()
	if reads != 4 || l.Enrolled != pupils || len(l.Pupils) != pupils || l.Incomplete != incomplete.NodeAway {
		t.Errorf("%d reads found %d of %d pupils, incomplete: %v", reads, len(l.Pupils), l.Enrolled, l.Incomplete)
	}
}

func TestReportsBeginWithTheFirstCountedDay(t *testing.T) {
	s := newStory(t)
	if c := s.list(s.admin, "").Coverage; c.Since != first+2 || !c.IsPartial() {
		t.Errorf("the list covers %v, want the days since %v", c, first+2)
	}

	letter, err := schooltest.Read(s.School, s.admin, func(scope *access.Scope) (Summons, error) {
		return ReadSummons(scope, s.id["Ani"], s.query(""))
	})
	if err != nil || letter.Evaluated.Since != first+2 || len(letter.Causes) == 0 ||
		letter.Causes[0].Dates[0].Day != first+3 {
		t.Errorf("the summons is about %v with the dates %v: %v", letter.Evaluated, letter.Causes, err)
	}
}

func TestListCoversNoDayInClubsAlone(t *testing.T) {
	s := newSchool(t, facts.UsualWeek())
	s.addClass("X-1", s.AddUser("Ani", attendance.Student))
	scouts := []uint64{s.AddUser("Budi", attendance.Student)}
	s.AddGroup("Pramuka", attendance.Department, scouts)
	class := s.addClass("X-2")
	s.Do(attendance.Join{GroupID: class, Users: scouts, DayRange: (first + 2).Onwards()})
	s.at(today, 9*60)

	for _, source := range []string{"the store", "the index"} {
		if c := s.list(s.admin, fmt.Sprint("group_id=", class)).Coverage; c.Since != first+2 {
			t.Errorf("from %s, the list covers %v, want the days since %v", source, c, first+2)
		}
	}
}
