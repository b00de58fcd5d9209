package timesheet

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestLeaveForSomeHours(t *testing.T) {
	date, _ := attendance.ParseDay("2026-11-23")
	dates, zone := attendance.Dates{First: date, Last: date}, attendance.DefaultParams().Zone
	one := []attendance.Hours{attendance.NewHours(7*60, 14*60)}
	two := []attendance.Hours{attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 16*60)}
	leave := func(from, until string, reason attendance.NoteReason) attendance.Note {
		n := attendance.Note{Dates: dates, Code: attendance.Excused, State: attendance.Approved, Reason: reason}
		n.From, _ = attendance.ParseBound(from)
		n.Until, _ = attendance.ParseBound(until)
		return n
	}
	correctedTo := func(code attendance.Code) attendance.Correction {
		return attendance.Correction{Day: date, Session: 1, Code: code}
	}
	type entered = []attendance.Content
	for _, c := range []struct {
		sessions []attendance.Hours
		arrival  string
		entered  entered
		want     string // of each session: the kind, the minutes worked, and "?" for a missing check-out
	}{
		{
			two, "", entered{leave("07:00", "12:00", attendance.AnnualLeave), leave("13:00", "16:00", 0)},
			"annual_leave 0, excused 0",
		},
		{one, "09:00", entered{leave("07:00", "09:00", 0), correctedTo(attendance.Present)}, "present 0?"},
		{one, "07:00", entered{correctedTo(attendance.Sick)}, "sick 0?"},
		{one, "07:00", entered{leave("09:00", "10:00", attendance.Permit)}, "present 0?"},
		{one, "06:55", entered{leave("", "15:00", 0)}, "present 0"},
		{one, "13:00", entered{leave("12:00", "", 0)}, "late 0"},
		{one, "07:00", entered{leave("12:00", "", 0)}, "present 300"},
		{one, "06:30", entered{leave("06:50", "", attendance.SentHome)}, "excused 20"},
		{two, "07:00", entered{leave("10:00", "", attendance.SentHome)}, "excused 180, excused 0"},
	} {
		f := attendance.EvalInput{Zone: zone, Groups: map[uint64]attendance.DaySet{1: {attendance.Always()}}}
		f.Entered = []attendance.Fact{{Content: attendance.SpecialDay{Dates: dates, Sessions: c.sessions}}}
		for i, content := range c.entered {
			f.Entered = append(f.Entered, attendance.Fact{Seq: uint64(10 + i), Content: content})
		}
		if at, ok := attendance.ParseMinute(c.arrival); ok {
			f.Records = []attendance.Sighting{{Seq: 1, Kind: attendance.In, At: zone.At(date, at)}}
		}
		var got []string
		for _, s := range evaluatedDay(f, date, zone.Start(date+2)).Sessions {
			got = append(got, fmt.Sprintf("%s %d%s", s.Kind, int(s.Worked), map[bool]string{true: "?"}[s.NoCheckOut]))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("in at %q, %+v: %q, want %q", c.arrival, c.entered, got, c.want)
		}
	}
}

func TestLoneCheckInIsShownOnADayWithoutAttendanceCodes(t *testing.T) {
	date, _ := attendance.ParseDay("2026-11-22")
	zone := attendance.DefaultParams().Zone
	at := zone.At(date, 9*60)
	sick := attendance.Note{Code: attendance.Sick, State: attendance.Approved}
	sick.First, sick.Last = date-2, date+2
	f := attendance.EvalInput{Zone: zone, Groups: map[uint64]attendance.DaySet{1: {attendance.Always()}}}
	f.Entered = []attendance.Fact{{Seq: 1, Content: sick}}

	f.Records = []attendance.Sighting{{Seq: 2, Kind: attendance.In, At: at}}
	if s := evaluatedDay(f, date, zone.Start(date+2)).Sessions[0]; s.ArrivedAt != at || !s.NoCheckOut {
		t.Errorf("an arrival on a day off within leave: %+v", s)
	}

	f.CountsFrom, f.Records[0].Kind = date+1, attendance.Out
	if s := evaluatedDay(f, date, zone.Start(date+2)).Sessions[0]; !slices.Equal(s.Uncounted, f.Records) {
		t.Errorf("a departure before attendance counts: %+v", s)
	}
}

func TestRollCallsOnADayWithTwoSessions(t *testing.T) {
	date, _ := attendance.ParseDay("2026-11-23")
	zone := attendance.DefaultParams().Zone
	hours := attendance.SpecialDay{
		Dates:    attendance.Dates{First: date, Last: date},
		Sessions: []attendance.Hours{attendance.NewHours(7*60, 12*60), attendance.NewHours(13*60, 16*60)},
	}
	type minutes = []attendance.Minute
	for name, c := range map[string]struct {
		rolls, checkOuts minutes
		want             attendance.Minute
	}{
		"one stay":     {minutes{8 * 60, 14 * 60}, minutes{16 * 60}, 8 * 60},
		"two stays":    {minutes{8 * 60, 14 * 60}, minutes{12 * 60, 16 * 60}, 6 * 60},
		"no check-out": {minutes{8 * 60, 15*60 + 50}, nil, 0},
	} {
		f := attendance.EvalInput{Zone: zone, Groups: map[uint64]attendance.DaySet{1: {attendance.Always()}}}
		f.Entered = []attendance.Fact{{Content: hours}}
		for i, at := range c.rolls {
			o := attendance.Observation{Day: date, Session: uint8(i + 1), Saw: attendance.Present, SavedFor: 2}
			o.At = zone.At(date, at)
			f.Observations = append(f.Observations, attendance.Observed{Seq: uint64(at), Observation: o})
		}
		for _, at := range c.checkOuts {
			out := attendance.Sighting{Seq: uint64(at), Kind: attendance.Out, At: zone.At(date, at)}
			f.Records = append(f.Records, out)
		}

		got := evaluatedDay(f, date, zone.Start(date+2)).Totals()
		if got.Worked != c.want || got.Late != 0 || got.Doubtful != 0 {
			t.Errorf("%s: %+v, want %d minutes worked, none late, and no doubt", name, got, c.want)
		}
	}
}

// evaluatedDay returns the day of a person without a class or a closed month.
func evaluatedDay(f attendance.EvalInput, date attendance.Day, now attendance.Millis) Day {
	return dayOf(f, attendance.Evaluate(f, date, now), date, now)
}
