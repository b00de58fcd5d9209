package attendance

import "testing"

func TestDepartmentIsAClubUnlessItSetsThePupilsHours(t *testing.T) {
	const class = 1
	const scouts, other = 2, 3
	const day Day = 20_780
	hours, later := []Hours{{Start: 8 * 60, End: 16 * 60}}, (day + 1).Onwards()
	assign := func(group uint64, week ClassWeek, days DayRange) Content {
		return Assignment{ScheduleID: 1, GroupID: group, DayRange: days, ClassWeek: week}
	}
	camp := func(week ClassWeek) Content {
		return SpecialDay{Dates: Dates{day, day}, Groups: []uint64{scouts}, Sessions: hours, ClassWeek: week}
	}

	for name, test := range map[string]struct {
		entered          []Content
		isStaff, noClass bool
		want             bool
	}{
		"no hours":                    {want: true},
		"staff":                       {isStaff: true},
		"pupil without a class":       {noClass: true},
		"hours that keep the class's": {entered: []Content{assign(scouts, KeepClass, Always())}, want: true},
		"work placement":              {entered: []Content{assign(scouts, ReplaceClass, Always())}},
		"placement from tomorrow":     {entered: []Content{assign(scouts, ReplaceClass, later)}, want: true},
		"another placement":           {entered: []Content{assign(other, ReplaceClass, Always())}, want: true},
		"camp instead of school":      {entered: []Content{camp(ReplaceClass)}},
		"camp beside school":          {entered: []Content{camp(KeepClass)}, want: true},
		"placement with personal hours": {entered: []Content{
			assign(scouts, ReplaceClass, Always()), Assignment{ScheduleID: 1, UserID: 9, DayRange: Always()},
		}},
	} {
		f := EvalInput{
			Groups:      map[uint64]DaySet{class: {Always()}, scouts: {Always()}, other: {Always()}},
			Entered:     []Fact{{ID: 1, Content: Schedule{Versions: []Version{{Since: 1}}}}},
			Departments: []uint64{scouts, other}, IsStaff: test.isStaff,
		}
		if test.noClass {
			delete(f.Groups, class)
		}
		for _, c := range test.entered {
			f.Entered = append(f.Entered, Fact{Content: c})
		}

		if got := f.IsClub(day, scouts); got != test.want {
			t.Errorf("%s: the department is a club: %t, want %t", name, got, test.want)
		}
		if f.IsClub(day, class) {
			t.Errorf("%s: the class is a club", name)
		}
	}
}

func TestMeetingOfALargeDormitoryFitsACommand(t *testing.T) {
	for _, pupils := range []int{maxSmallLesson, maxSmallLesson + 1, MaxLessonPupils} {
		l := Lesson{Slot: Slot{GroupID: 1, TeacherID: 1, Day: 20_780, Until: 60}, Title: "Asrama", State: LessonHeld}
		for i := range pupils {
			user := uint64(1<<28 + i)
			l.Missing = append(l.Missing, user)
			l.Observations.Added = append(l.Observations.Added, Observation{
				UserID: user, Day: l.Day, Session: 1, Saw: Absent, At: MaxMillis, GroupID: 1, Origin: Origin{Until: 60},
			})
		}

		c := SystemCommand("n1", "", PutFact{Content: l})
		_, err := EncodeEntry(Entry{Level: Level, Cluster: ClusterID{1}, Salt: Salt{1}, Commands: []Command{c}})
		if err != nil {
			t.Errorf("%d pupils: %v", pupils, err)
		}
	}
}
