package attendance

import (
	"slices"
	"testing"
)

// The days and the groups of the tests of hours.
const (
	aMonday, aSaturday Day    = 20_780, 20_785
	aClass, aClub      uint64 = 1, 2
)

// shifts returns sessions of four hours that start at full hours.
func shifts(hours ...Minute) (all []Hours) {
	for _, h := range hours {
		all = append(all, NewHours(h*60, h*60+240))
	}
	return all
}

func weekOfShifts(hours ...Minute) Week {
	day := shifts(hours...)
	return Week{day, day, day, day, day}
}

// plan builds the facts of a member of aClass and aClub.
type plan struct{ EvalInput }

func newPlan() *plan {
	always := DaySet{Always()}
	return &plan{EvalInput{Groups: map[uint64]DaySet{aClass: always, aClub: always}, Departments: []uint64{aClub}}}
}

func (p *plan) enter(c Content) *plan {
	p.Entered = append(p.Entered, Fact{ID: uint64(len(p.Entered) + 1), Content: c})
	return p
}

func (p *plan) assign(a Assignment, week Week) *plan {
	p.enter(Schedule{Versions: []Version{{Since: 1, Week: week}}})
	a.ScheduleID, a.Until = uint64(len(p.Entered)), Forever
	return p.enter(a)
}

func (p *plan) site(week Week) *plan  { return p.assign(Assignment{}, week) }
func (p *plan) class(week Week) *plan { return p.assign(Assignment{GroupID: aClass}, week) }

func (p *plan) club(effect ClassWeek, week Week) *plan {
	return p.assign(Assignment{GroupID: aClub, ClassWeek: effect}, week)
}

func (p *plan) special(s SpecialDay) *plan {
	s.Dates = Dates{aMonday, aSaturday}
	return p.enter(s)
}

func (p *plan) withoutClass() *plan {
	p.Groups[aClass] = DaySet{{1, aMonday}}
	return p
}

func TestHoursApplyToThoseTheyAreMeantFor(t *testing.T) {
	school := func() *plan { return newPlan().site(weekOfShifts(7)) }
	ramadan, everyDay := SpecialDay{Sessions: shifts(8), KeepDaysOff: true}, SpecialDay{Sessions: shifts(8)}
	clubOff := func(effect ClassWeek) SpecialDay { return SpecialDay{Groups: []uint64{aClub}, ClassWeek: effect} }
	scouts := Week{5: shifts(15)}
	laterClass := Assignment{GroupID: aClass, DayRange: aMonday.Onwards()}
	mixed := Week{0: shifts(7), 5: shifts(13)}
	guard := school().assign(Assignment{UserID: 1}, weekOfShifts(22))
	placed := school().club(ReplaceClass, weekOfShifts(9)).assign(laterClass, weekOfShifts(6))
	for name, tt := range map[string]struct {
		*plan
		monday, saturday []Hours
	}{
		"the site":                  {school().special(ramadan), shifts(8), nil},
		"three hours later":         {school().class(weekOfShifts(10)).special(ramadan), shifts(8), nil},
		"three hours earlier":       {school().class(weekOfShifts(4)).special(everyDay), shifts(8), shifts(8)},
		"an afternoon class":        {school().class(weekOfShifts(11)).special(everyDay), shifts(11), nil},
		"a guard":                   {guard.special(ramadan), shifts(22), nil},
		"two sessions":              {school().class(weekOfShifts(7, 13)).special(ramadan), shifts(8), nil},
		"afternoons on Saturday":    {school().class(mixed).special(ramadan), shifts(8), shifts(13)},
		"mornings on Saturday":      {school().class(Week{5: shifts(7)}).special(ramadan), nil, shifts(8)},
		"an empty week":             {school().class(Week{}).special(everyDay), nil, nil},
		"a day off for all":         {school().class(weekOfShifts(13)).special(SpecialDay{}), nil, nil},
		"no schedule":               {newPlan().special(everyDay), shifts(8), shifts(8)},
		"mornings without a site":   {newPlan().class(weekOfShifts(7)).special(ramadan), shifts(8), nil},
		"afternoons without a site": {newPlan().class(weekOfShifts(13)).special(ramadan), shifts(13), nil},

		"a club":                     {school().club(KeepClass, scouts), shifts(7), nil},
		"a club in Ramadan":          {school().club(KeepClass, scouts).special(ramadan), shifts(8), nil},
		"a club's days off":          {school().special(clubOff(KeepClass)), shifts(7), nil},
		"a club of an older level":   {school().club(0, scouts), nil, shifts(15)},
		"days off of an older level": {school().special(clubOff(0)), nil, nil},
		"a placement":                {placed, shifts(9), nil},
		"a placement's days off":     {school().special(clubOff(ReplaceClass)), nil, nil},
		"a teacher":                  {school().withoutClass().club(KeepClass, scouts), nil, shifts(15)},
		"a teacher's days off":       {school().withoutClass().special(clubOff(KeepClass)), nil, nil},
		"days off of club and class": {
			school().special(SpecialDay{Groups: []uint64{aClass, aClub}, ClassWeek: KeepClass}), nil, nil,
		},
	} {
		monday, saturday := tt.Sessions(aMonday), tt.Sessions(aSaturday)
		if !slices.Equal(monday, tt.monday) || !slices.Equal(saturday, tt.saturday) {
			t.Errorf("%s: Monday %v and Saturday %v, want %v and %v", name, monday, saturday, tt.monday, tt.saturday)
		}
		if n := testing.AllocsPerRun(1, func() { tt.Sessions(aMonday) }); n != 0 {
			t.Errorf("%s: %v allocations", name, n)
		}
	}
}

func TestNobodyIsAbsentBeforeAttendanceCounts(t *testing.T) {
	p := newPlan().site(weekOfShifts(7, 13))
	p.Zone = DefaultParams().Zone
	p.Records = []Sighting{{Kind: In, At: p.Zone.At(aMonday, 9*60)}}
	for from, want := range map[Day]DayCodes{
		0: {Late, Absent}, aMonday: {Late, Absent}, aMonday + 1: {NoSchool}, Undecided: {NoSchool},
	} {
		p.CountsFrom = from
		v := Evaluate(p.EvalInput, aMonday, p.Zone.Start(aSaturday))
		if v.Codes() != want || v.Marks[0].ArrivedAt != p.Records[0].At || len(p.Timetable(aMonday)) != 2 {
			t.Errorf("counting from %s: %+v, want %v with the arrival", FormatCountsFrom(from), v.Marks, want)
		}
	}
}

func TestRetryHasTheSameHashWhateverTheNodeAdds(t *testing.T) {
	hash := func(week ClassWeek, except Exception) BodyHash {
		day := SpecialDay{Groups: []uint64{aClub}, ClassWeek: week, Except: except}
		return Command{Body: PutFact{Content: day}}.BodyHash()
	}
	if first := hash(0, Exception{}); first != hash(KeepClass, Exception{1, aMonday}) {
		t.Error("the default or the exception changes the hash")
	} else if first == hash(ReplaceClass, Exception{}) {
		t.Error("the client's choice is not in the hash")
	}
}
