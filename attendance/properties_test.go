package attendance

import (
	"cmp"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// These are rules as a teacher would state them. They use neither the model nor the timetable of the code.

const ownClass, ownClub, otherClass uint64 = 1, 2, 3

func anySessions(t *rapid.T) []Hours {
	start := Minute(rapid.IntRange(0, 23*60).Draw(t, "start"))
	first := NewHours(start, start+Minute(rapid.IntRange(60, 8*60).Draw(t, "length")))
	if first.End > 16*60 || rapid.Bool().Draw(t, "single") {
		return []Hours{first}
	}
	second := first.End + Minute(rapid.IntRange(0, 4*60).Draw(t, "break"))
	return []Hours{first, NewHours(second, second+3*60)}
}

func (f *EvalInput) enter(c Content) uint64 {
	id := uint64(len(f.Entered) + 1)
	f.Entered = append(slices.Clip(f.Entered), Fact{ID: id, Seq: id, Content: c})
	return id
}

func (f *EvalInput) assignDaily(sessions []Hours, a Assignment) {
	week := Week(slices.Repeat([][]Hours{sessions}, 7))
	a.ScheduleID = f.enter(Schedule{Versions: []Version{{Since: 1, Week: week}}})
	f.enter(a)
}

// anyPupil returns a member of a class and a club around storyDay, with any check-ins and notes, and the hours of the
// class. The site and the club have hours of their own.
func anyPupil(t *rapid.T) (EvalInput, []Hours) {
	f := EvalInput{
		Zone: DefaultParams().Zone, Departments: []uint64{ownClub},
		Groups: map[uint64]DaySet{ownClass: {Always()}, ownClub: {Always()}},
	}
	own := anySessions(t)
	f.assignDaily(anySessions(t), Assignment{DayRange: Always()})
	f.assignDaily(own, Assignment{GroupID: ownClass, DayRange: Always()})
	f.assignDaily(anySessions(t), Assignment{GroupID: ownClub, ClassWeek: KeepClass, DayRange: Always()})
	for range rapid.IntRange(0, 6).Draw(t, "check-ins") {
		at := f.Zone.At(storyDay-1, Minute(rapid.IntRange(0, 3*24*60).Draw(t, "minute")))
		f.Records = append(f.Records, Sighting{Kind: rapid.SampledFrom([]Kind{In, Out}).Draw(t, "kind"), At: at})
	}
	if rapid.Bool().Draw(t, "sick") {
		f.enter(Note{Dates: Dates{storyDay, storyDay}, Code: Sick, State: Approved})
	}
	return f, own
}

func TestWhoArrivesInTheirHoursIsNeverAbsent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f, own := anyPupil(t)
		session := rapid.IntRange(0, len(own)-1).Draw(t, "session")
		until := own[session].End
		if session == 0 && len(own) == 2 {
			until = min(until, own[1].Start+own[1].Opens-1) // a later one may be early for the second
		}
		arrival := rapid.Int32Range(int32(own[session].Start), int32(max(until, own[session].Start))).Draw(t, "arrival")
		f.Records = append(f.Records, Sighting{Kind: In, At: f.Zone.At(storyDay, Minute(arrival))})

		code := Evaluate(f, storyDay, MaxMillis).Marks[session].Code
		isVisit := code == Sick && 2*Minute(arrival) >= own[session].Start+own[session].End
		if !code.IsAttending() && !isVisit {
			t.Fatalf("an arrival at %s in %v gives %s", Minute(arrival), own, told(f, storyDay))
		}
	})
}

func TestFactsAboutOthersOrOtherDaysChangeNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f, _ := anyPupil(t)
		now := f.Zone.At(storyDay, Minute(rapid.IntRange(0, 2*24*60).Draw(t, "now")))
		before := Evaluate(f, storyDay, now)

		// The days next to it share its nights.
		far := storyDay + rapid.SampledFrom([]Day{-7, -3, 3, 7}).Draw(t, "day")
		then, today := Dates{far, far}, Dates{storyDay, storyDay}
		f.enter(SpecialDay{Dates: then, Sessions: anySessions(t)})
		f.enter(SpecialDay{Dates: then, Groups: []uint64{ownClass}})
		f.enter(Note{Dates: then, Code: Excused, State: Approved})
		f.enter(Correction{Day: far, Session: 1, In: Override{true, NoTime}, Code: Absent})
		f.assignDaily(anySessions(t), Assignment{GroupID: ownClass, DayRange: far.Only()})
		f.Records = append(f.Records, Sighting{Kind: In, At: f.Zone.At(far, 12*60)})

		f.enter(SpecialDay{Dates: today, Groups: []uint64{otherClass}, Sessions: anySessions(t)})
		f.enter(SpecialDay{Dates: today, Groups: []uint64{ownClub}, ClassWeek: KeepClass})
		f.assignDaily(anySessions(t), Assignment{GroupID: otherClass, DayRange: Always()})

		if after := Evaluate(f, storyDay, now); !reflect.DeepEqual(before, after) {
			t.Fatalf("before %+v\n after %+v", before, after)
		}
	})
}

// anyLeave returns an approved note around storyDay, with or without hours.
func anyLeave(t *rapid.T) Note {
	n := Note{Dates: Dates{storyDay, storyDay}, State: Approved, Yields: rapid.Bool().Draw(t, "yields")}
	n.Session = rapid.Uint8Max(1).Draw(t, "session")
	n.Reason = rapid.SampledFrom([]NoteReason{0, 0, AnnualLeave, OfficialTravel}).Draw(t, "reason")
	n.Code = cmp.Or(n.Reason.Code(), rapid.SampledFrom([]Code{Sick, Excused, OnDuty}).Draw(t, "code"))

	from := anyMinuteOfTheDay(t)
	if rapid.Bool().Draw(t, "from") {
		n.From = Bound{true, from}
	}
	if rapid.Bool().Draw(t, "until") {
		n.Until = Bound{true, max(from+1, anyMinuteOfTheDay(t))}
	}
	if n.HasHours() && rapid.Bool().Draw(t, "continuous") {
		n.First -= Day(rapid.IntRange(0, 1).Draw(t, "days before"))
		n.Last, n.Continuous = n.First+1, true
	}
	return n
}

func anyMinuteOfTheDay(t *rapid.T) Minute {
	return Minute(5 * rapid.IntRange(5*12, 18*12).Draw(t, "minute"))
}

// anyDayAtSchool returns a pupil with one or two sessions by day, and any check-ins and leave.
func anyDayAtSchool(t *rapid.T) EvalInput {
	f := EvalInput{Zone: DefaultParams().Zone, Groups: map[uint64]DaySet{ownClass: {Always()}}}
	f.assignDaily(
		rapid.SampledFrom([][]Hours{oneSession, twoSessions}).Draw(t, "hours"), Assignment{DayRange: Always()},
	)
	for range rapid.IntRange(0, 4).Draw(t, "check-ins") {
		kind := rapid.SampledFrom([]Kind{In, Out}).Draw(t, "kind")
		f.Records = append(f.Records, Sighting{Kind: kind, At: f.Zone.At(storyDay, anyMinuteOfTheDay(t))})
	}
	for range rapid.IntRange(0, 3).Draw(t, "notes") {
		f.enter(anyLeave(t))
	}
	return f
}

// worth orders the attendance codes from the worst to the best. Lateness is worse than leave, because it has a limit
// and a message. A day on duty counts as attended.
var worth = map[Code]int{Absent: 0, Late: 1, Sick: 2, Excused: 2, OnDuty: 3, Present: 3}

// The evidence is a check-in. A check-out is evidence of being away, and may rightly add minutes early. It also divides
// the day between two sessions, which is the one exception: after in 06:55 and out 16:05, a check-in at 13:30 shows
// that the pupil came late to the afternoon.
func TestEvidenceOfBeingAtSchoolNeverMakesACodeWorse(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := anyDayAtSchool(t)
		before := Evaluate(f, storyDay, MaxMillis).Marks
		if slices.ContainsFunc(f.Records, func(x Sighting) bool { return x.Kind == Out }) {
			before = before[:1]
		}

		f.Records = append(f.Records, Sighting{Kind: In, At: f.Zone.At(storyDay, anyMinuteOfTheDay(t))})
		after := Evaluate(f, storyDay, MaxMillis).Marks
		for i, was := range before {
			if is := after[i]; worth[is.Code] < worth[was.Code] || (was.Code != Absent && is.Late > was.Late) {
				t.Fatalf("session %d was %+v, and is %+v", i+1, was, is)
			}
		}
	})
}

func TestComingIsNeverWorseThanStayingAwayWithLeave(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := anyDayAtSchool(t)
		came := Evaluate(f, storyDay, MaxMillis).Marks
		f.Records = nil
		for i, away := range Evaluate(f, storyDay, MaxMillis).Marks {
			m := came[i]
			isWorse := worth[m.Code] < worth[away.Code] || m.Late+m.LeftEarly != 0 || m.Flags&NoCheckOut != 0
			if away.Code != Absent && isWorse {
				t.Fatalf("session %d is %+v, and %+v without check-ins", i+1, m, away)
			}
		}
	})
}

func TestApprovingLeaveAddsNoMinutesAndNoAbsence(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := anyDayAtSchool(t)
		before := Evaluate(f, storyDay, MaxMillis).Marks
		f.enter(anyLeave(t))
		for i, is := range Evaluate(f, storyDay, MaxMillis).Marks {
			was := before[i]
			isWorse := worth[is.Code] < min(worth[was.Code], worth[Sick])
			if isWorse || is.Late > was.Late || is.LeftEarly > was.LeftEarly {
				t.Fatalf("session %d was %+v, and is %+v", i+1, was, is)
			}
		}
	})
}
