package attendance

import (
	"testing"

	"pgregory.net/rapid"
)

func TestJudgeDaysEqualsJudge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f, _ := anyPupil(t)
		near := func(name string) Day { return storyDay + Day(rapid.IntRange(-3, 3).Draw(t, name)) }
		off, special, corrected, claimed := near("off"), near("special"), near("corrected"), near("claimed")
		f.enter(SpecialDay{Dates: Dates{off, off}})
		f.enter(SpecialDay{Dates: Dates{special, special}, Sessions: anySessions(t), Groups: []uint64{ownClass}})
		arrival := Override{true, Minute(rapid.IntRange(0, 23*60).Draw(t, "arrival"))}
		f.enter(Correction{Day: corrected, Session: 1, In: arrival})
		f.assignDaily(anySessions(t), Assignment{GroupID: ownClass, DayRange: near("new hours").Onwards()})
		at := f.Zone.At(claimed, Minute(rapid.IntRange(0, 24*60).Draw(t, "claim")))
		f.Claims = []Claim{{Seq: 99, Kind: In, At: at, Delivered: at + 60_000}}
		f.Groups[ownClass], f.Groups[ownClub] = DaySet{{0, near("leaves") + 2}}, DaySet{{0, near("leaves the club")}}
		f.CountsFrom = near("counts") - 3
		now := f.Zone.At(near("today")+2, Minute(rapid.IntRange(0, 24*60).Draw(t, "now")))

		// The first stretch ends on any of the days with facts.
		since := near("end of the stretch") - daysPerBatch
		letters, turnouts := JudgeDays(f, DayRange{since, since + daysPerBatch + 5}, now)
		for i, got := range letters {
			if want := f.OwnTurnouts(since + Day(i)); turnouts[i] != want {
				t.Fatalf("%s has %v, want %v", since+Day(i), turnouts[i], want)
			}
			if want := Judge(f, since+Day(i), now).Letters(); got != want {
				t.Fatalf("%s has %v, want %v", since+Day(i), got, want)
			}
		}
	})
}
