package timesheet

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hadir-school/hadir/attendance"
)

const someDay attendance.Day = 20_780

var (
	morning = []attendance.Hours{attendance.NewHours(7*60, 14*60+15)}
	split   = []attendance.Hours{attendance.NewHours(8*60, 12*60), attendance.NewHours(13*60, 17*60)}
	night   = []attendance.Hours{attendance.NewHours(22*60, 30*60)}
)

// withHours returns a member of a group, with the sessions of the days from someDay − 1 on.
func withHours(days ...[]attendance.Hours) attendance.EvalInput {
	f := attendance.EvalInput{Zone: attendance.DefaultParams().Zone}
	f.Groups = map[uint64]attendance.DaySet{1: {attendance.Always()}}
	for i, sessions := range days {
		day := someDay + attendance.Day(i-1)
		special := attendance.SpecialDay{Dates: attendance.Dates{First: day, Last: day}, Sessions: sessions}
		f.Entered = append(f.Entered, attendance.Fact{Content: special})
	}
	return f
}

// shows reports whether a session names a time, or has it within a stay.
func shows(s Session, at attendance.Millis) bool {
	isAt := func(x attendance.Sighting) bool { return x.At == at }
	covers := func(stay attendance.Span) bool { return stay.From <= at && at < stay.Until+60_000 }
	return s.ArrivedAt == at || s.LeftAt == at || slices.ContainsFunc(s.Stays, covers) ||
		slices.ContainsFunc(s.Inferred, isAt) || slices.ContainsFunc(s.Uncounted, isAt)
}

// A duplicate has no record of its own: it lies within the window of one that this test covers.
func TestEveryCheckInIsOnTheSheetOrWithinAStay(t *testing.T) {
	anyDay := rapid.SampledFrom([][]attendance.Hours{nil, morning, split, night})
	anyKind := rapid.SampledFrom([]attendance.Kind{attendance.In, attendance.Out})
	rapid.Check(t, func(t *rapid.T) {
		f := withHours(rapid.SliceOfN(anyDay, 5, 5).Draw(t, "hours")...)
		if rapid.Bool().Draw(t, "in no group") {
			f.Groups = nil
		}

		const thirds = 3 * 24 * 3 // of an hour, in three days
		times := rapid.SliceOfNDistinct(rapid.IntRange(0, thirds-1), 1, 10, rapid.ID).Draw(t, "times")
		var now attendance.Millis
		for i, n := range times {
			x := attendance.Sighting{Seq: uint64(i + 1), Kind: anyKind.Draw(t, "kind")}
			x.At = f.Zone.At(someDay, attendance.Minute(n*20)) + 30_000
			f.Records, now = append(f.Records, x), max(now, x.At)
		}
		now += attendance.Millis(rapid.IntRange(0, 48).Draw(t, "hours later")) * 3_600_000

		var sessions []Session
		for day := someDay - 1; day <= someDay+3; day++ {
			sessions = append(sessions, evaluatedDay(f, day, now).Sessions...)
		}
		for _, x := range f.Records {
			if !slices.ContainsFunc(sessions, func(s Session) bool { return shows(s, x.At) }) {
				t.Fatalf("%+v is missing from %+v", x, sessions)
			}
		}
	})
}

func TestLeavingSoonerNeverGivesABetterSheet(t *testing.T) {
	for _, hours := range [][]attendance.Hours{morning, night, nil} {
		f := withHours(hours, hours, hours)
		usual := append(hours, morning...)[0]
		came := attendance.Sighting{Seq: 1, Kind: attendance.In, At: f.Zone.At(someDay, usual.Start-5)}

		var sooner Totals
		for m := usual.Start; m < usual.End+120; m += 5 {
			at := f.Zone.At(someDay, m)
			f.Records = []attendance.Sighting{came, {Seq: 2, Kind: f.Direction(at), At: at}}
			later := evaluatedDay(f, someDay, f.Zone.Start(someDay+3)).Totals()

			wasLessEarly := sooner.NoCheckOuts == 0 && sooner.Worked > 0 && sooner.Early < later.Early
			isLost := m >= usual.Start+attendance.MinStay && later.Worked != m-usual.Start+5
			if later.Worked < sooner.Worked || wasLessEarly || isLost || (later.Worked == 0 && later.Doubtful == 0) {
				t.Fatalf("%v: leaving at %s gives %+v, and sooner %+v", hours, m, later, sooner)
			}
			sooner = later
		}
	}
}

func TestAdjacentPeriods(t *testing.T) {
	for _, days := range [][4]string{ // the first days of four periods in a row
		{"2026-01-01", "2026-02-01", "2026-03-01", "2026-04-01"},
		{"2026-11-26", "2026-12-26", "2027-01-26", "2027-02-26"},
		{"2026-07-01", "2027-01-01", "2027-07-01", "2028-01-01"},
		{"2026-11-16", "2026-11-23", "2026-11-30", "2026-12-07"},
	} {
		period := func(i int) attendance.DayRange {
			since, _ := attendance.ParseDay(days[i])
			until, _ := attendance.ParseDay(days[i+1])
			return attendance.DayRange{Since: since, Until: until}
		}
		previous, next := Selection{Days: period(1)}.Adjacent()
		if previous.Days != period(0) || next.Days != period(2) {
			t.Errorf("%v: got %v and %v", days, previous.Days, next.Days)
		}
	}
}
