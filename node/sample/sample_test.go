package sample

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/reports/risk"
)

const sunday attendance.Day = 20_779

var params = attendance.DefaultParams()

func TestSampleSchoolHasAccountsForAllPeople(t *testing.T) {
	p, err := New(0)
	if err != nil {
		t.Fatal(err)
	}
	hashes := map[string]string{}
	for role, secret := range passwords {
		hashes[role] = p.Users[slices.IndexFunc(p.Users, func(u Person) bool { return u.Role == role })].PasswordHash
		if ok, err := password.Verify(hashes[role], secret); !ok {
			t.Errorf("%s: the hash is not that of the password, %v", role, err)
		}
	}
	count, seen := map[string]int{}, map[string]bool{}
	for i, u := range p.Users {
		count[u.Role]++
		if seen[u.Email] || u.PasswordHash != hashes[u.Role] {
			t.Errorf("person %d: %+v", i, u)
		}
		seen[u.Email] = true
	}
	for _, a := range p.Accounts {
		if !seen[a.Email] || a.Password != passwords[a.Role] {
			t.Errorf("account %+v", a)
		}
	}
	if count["admin"] != 1 || count["teacher"] != 34 || count["student"] != 1020 || len(p.Groups) != 30 {
		t.Fatalf("%v, %d groups", count, len(p.Groups))
	}
	for _, g := range p.Groups {
		if len(g.Members) != classSize || len(g.Teachers) != 1 || p.Users[g.Teachers[0]-1].Role != "teacher" || p.Users[g.Members[classSize-1]-1].Role != "student" {
			t.Errorf("%+v", g)
		}
	}
	b, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	path := t.TempDir() + "/people.json"
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	if back, err := Read(path); err != nil || len(back.Users) != 1055 || len(back.Accounts) != 8 {
		t.Fatalf("%+v %v", back, err)
	}
}

// twoClasses returns a school with a usual class of 10 pupils, an early one of 40, and two teachers.
func twoClasses(history int) *School {
	s := &School{History: history, Groups: []Group{{Name: "X"}, {Name: "XII", Early: true}}}
	s.Department, s.HasGuardians = "Guru", true
	s.HasCampus = true
	for id := uint64(1); id <= 50; id++ {
		s.Users = append(s.Users, Person{Name: "Siswa", Role: "student"})
		class := &s.Groups[min(1, (id-1)/10)]
		class.Members, class.Teachers = append(class.Members, id), []uint64{51}
	}
	s.Users = append(s.Users, Person{Name: "Guru", Role: "teacher", Duty: "front_desk"})
	s.Users = append(s.Users, Person{Name: "Guru mapel", Role: "teacher", Duty: subjectTeacher})
	return s
}

// codes applies commands, each at its own time, and returns the attendance codes of the 50 pupils by day.
func codes(
	t *testing.T, commands []cluster.Dated, days attendance.DayRange, now attendance.Millis,
) map[attendance.Day][]attendance.Code {
	t.Helper()
	return startNode(t, commands, now).codes(50, days)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestDutiesCoverTheHistory(t *testing.T) {
	var duties []attendance.Dates
	for _, c := range twoClasses(30).Commands(params, params.Zone.At(sunday, 10*60)) {
		if put, ok := c.Command.Body.(attendance.PutFact); ok {
			if duty, ok := put.Content.(attendance.Duty); ok {
				duties = append(duties, duty.Dates)
			}
		}
	}
	if want := []attendance.Dates{{First: sunday - 30, Last: sunday + dutyDays}}; !slices.Equal(duties, want) {
		t.Errorf("the duties last %v, want %v", duties, want)
	}
}

func TestHistoryHasAllAttendanceCodesAndWorkForTheTeacher(t *testing.T) {
	now := params.Zone.At(sunday, 10*60)
	byDay := codes(
		t, twoClasses(30).Commands(params, now), attendance.DayRange{Since: sunday - 30, Until: sunday + 1}, now,
	)
	count := make(map[attendance.Code]int)
	for day := sunday - 30; day < sunday; day++ {
		for _, code := range byDay[day] {
			count[code]++
		}
	}
	for code := attendance.Present; code <= attendance.Absent; code++ {
		if count[code] == 0 {
			t.Errorf("no pupil was %s", code)
		}
	}
	if count[attendance.NoSchool] != 9*50 || count[attendance.Present] < 21*50*9/10 {
		t.Errorf("21 school days and 9 others: %v", count)
	}
	usual, early := byDay[sunday][:10], byDay[sunday][10:]
	if !slices.Contains(usual, attendance.NotYet) || slices.Contains(usual, attendance.Present) {
		t.Errorf("the usual class has begun: %v", usual)
	}
	// The last pupil without a check-in was marked absent in the first lesson, and present in the second.
	missing := append(slices.Repeat([]attendance.Code{attendance.Absent}, missingToday-1), attendance.Late)
	if !slices.Equal(early[:missingToday], missing) || !slices.Contains(early, attendance.Present) {
		t.Errorf("the early class: %v", early)
	}
	if thursday, friday := byDay[sunday-3][11], byDay[sunday-2][11]; thursday != attendance.Absent || friday != attendance.Absent {
		t.Errorf("the second pupil of the early class was %s and %s", thursday, friday)
	}
	absences := 0
	for _, codes := range byDay {
		if codes[atRiskPosition] == attendance.Absent {
			absences++
		}
	}
	if absences < risk.DefaultLimits.AbsentDays {
		t.Errorf("the pupil at risk has %d absences", absences)
	}
}

func TestHistoryIsAcceptedAroundMidnight(t *testing.T) {
	const tuesday = sunday + 2
	for _, minute := range []attendance.Minute{0, 45, attendance.DayMinutes - 1} {
		now := params.Zone.At(tuesday, minute)
		byDay := codes(t, twoClasses(1).Commands(params, now), (tuesday - 1).Only(), now)
		if !slices.Contains(byDay[tuesday-1], attendance.Present) {
			t.Errorf("at %s: %v", minute, byDay)
		}
	}
}

func TestAnotherLeaderContinuesTheSameHistory(t *testing.T) {
	now := params.Zone.At(sunday, 10*60)
	if diff := cmp.Diff(twoClasses(5).Commands(params, now), twoClasses(5).Commands(params, now+5_000)); diff != "" {
		t.Error(diff)
	}
}

func TestSampleSchoolStartsAtAnyTimeOfDay(t *testing.T) {
	for now := range attendance.DayMinutes {
		commands := (&School{}).Commands(params, params.Zone.At(sunday, now))
		v := commands[1].Body.(attendance.PutFact).Content.(attendance.Schedule).Versions[0]
		h := v.Week[sunday.Weekday()][0]
		if v.Since != sunday || h.Check() != nil || now < h.Start-startsIn || now > min(h.Start+h.Tolerance, h.End) {
			t.Fatalf("at %s: %+v", now, v)
		}
		if h.LateFrom() >= h.AbsentFrom || h.AbsentFrom >= h.End {
			t.Fatalf("at %s, the times are out of order: %+v", now, h)
		}
	}
}

func TestHistoryHasAWeekOfLessonsWithASubstituteAndAGapToday(t *testing.T) {
	const tuesday = sunday + 2
	s, err := New(10)
	must(t, err)

	byDay, substitutes := make(map[attendance.Day]int), 0
	for _, c := range s.Commands(params, params.Zone.At(tuesday, 10*60)) {
		put, _ := c.Body.(attendance.PutFact)
		l, isLesson := put.Content.(attendance.Lesson)
		if !isLesson {
			continue
		}

		must(t, l.Check())
		byDay[l.Day]++
		if l.Day == tuesday && l.ForID != 0 {
			substitutes++
		}
	}
	if len(byDay) != 6 || byDay[tuesday-7] != 30*len(blocks) ||
		byDay[tuesday] != 2*classesPerYear-1 || substitutes == 0 {
		t.Errorf("lessons by day: %v; today %d are by a substitute", byDay, substitutes)
	}
}
