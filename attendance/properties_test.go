package attendance

import (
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

func (f *Facts) enter(c Content) uint64 {
	id := uint64(len(f.Entered) + 1)
	f.Entered = append(slices.Clip(f.Entered), Fact{ID: id, Seq: id, Content: c})
	return id
}

func (f *Facts) assignDaily(sessions []Hours, a Assignment) {
	week := Week(slices.Repeat([][]Hours{sessions}, 7))
	a.ScheduleID = f.enter(Schedule{Versions: []Version{{Since: 1, Week: week}}})
	f.enter(a)
}

// anyPupil returns a member of a class and a club around storyDay, with any check-ins and notes, and the hours of the
// class. The site and the club have hours of their own.
func anyPupil(t *rapid.T) (Facts, []Hours) {
	f := Facts{
		Zone: DefaultParams().Zone, Departments: []uint64{ownClub},
		Groups: map[uint64]Periods{ownClass: {Always()}, ownClub: {Always()}},
	}
	own := anySessions(t)
	f.assignDaily(anySessions(t), Assignment{Period: Always()})
	f.assignDaily(own, Assignment{GroupID: ownClass, Period: Always()})
	f.assignDaily(anySessions(t), Assignment{GroupID: ownClub, ClassWeek: KeepClass, Period: Always()})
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

		if code := Judge(f, storyDay, MaxMillis).Marks[session].Code; code != Present && code != Late {
			t.Fatalf("an arrival at %s in %v gives %s", Minute(arrival), own, told(f, storyDay))
		}
	})
}

func TestFactsAboutOthersOrOtherDaysChangeNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f, _ := anyPupil(t)
		now := f.Zone.At(storyDay, Minute(rapid.IntRange(0, 2*24*60).Draw(t, "now")))
		before := Judge(f, storyDay, now)

		// The days next to it share its nights.
		far := storyDay + rapid.SampledFrom([]Day{-7, -3, 3, 7}).Draw(t, "day")
		then, today := Dates{far, far}, Dates{storyDay, storyDay}
		f.enter(SpecialDay{Dates: then, Sessions: anySessions(t)})
		f.enter(SpecialDay{Dates: then, Groups: []uint64{ownClass}})
		f.enter(Note{Dates: then, Code: Excused, State: Approved})
		f.enter(Correction{Day: far, Session: 1, In: Override{true, NoTime}, Code: Absent})
		f.assignDaily(anySessions(t), Assignment{GroupID: ownClass, Period: far.Only()})
		f.Records = append(f.Records, Sighting{Kind: In, At: f.Zone.At(far, 12*60)})

		f.enter(SpecialDay{Dates: today, Groups: []uint64{otherClass}, Sessions: anySessions(t)})
		f.enter(SpecialDay{Dates: today, Groups: []uint64{ownClub}, ClassWeek: KeepClass})
		f.assignDaily(anySessions(t), Assignment{GroupID: otherClass, Period: Always()})

		if after := Judge(f, storyDay, now); !reflect.DeepEqual(before, after) {
			t.Fatalf("before %+v\n after %+v", before, after)
		}
	})
}
