package zkteco

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

func TestParseKeepsEveryLine(t *testing.T) {
	wall := attendance.MillisOf(time.Date(2026, 11, 23, 6, 58, 14, 0, time.UTC))
	for text, want := range map[string][]attendance.MachineLine{
		"17\t2026-11-23 06:58:14\t0\t1\t0\t0\r\n":  {{PIN: "17", Wall: wall, Kind: attendance.In}},
		"\nA17\t2026-11-23 06:58:14\t5\n\n\x00":    {{PIN: "A17", Wall: wall, Kind: attendance.Out}},
		"17\t2026-11-23 06:58:14\t255\t15":         {{PIN: "17", Wall: wall}},
		"17\t1970-01-01 00:00:03\n18\t2026-02-30 ": {{PIN: "17", Wall: 3000}, {PIN: "18_2026-02-30~"}},
		"17\t1969-12-31 23:59:59\t0":               {{PIN: "17_1969-12-31_2~"}},
		"\xff7\t2026-11-23 06:58:14\t0\t1\t0\t0":   {{PIN: "_7_2026-11-23_0~"}},
		"":                                         nil,
	} {
		got := parse(text)
		for i := range got {
			got[i].PIN = strings.SplitAfter(got[i].PIN, "~")[0]
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: %+v, want %+v", text, got, want)
		}
	}
}

func TestMalformedLinesStayApart(t *testing.T) {
	if lines := parse("198001012005011001\t2026/11/23 06:58\n198001012005011001\t2026/11/24 06:58"); lines[0] == lines[1] {
		t.Errorf("lines: %+v", lines)
	}
}

func FuzzParse(f *testing.F) {
	f.Add("17\t2026-11-23 06:58:14\t0\t1\n\t\t1")
	f.Add("time=2026-11-23 06:58:14\tpin=17\tevent=0\ntransaction pin=1\teventtype=0\ttime_second=1")
	f.Fuzz(func(t *testing.T, body string) {
		events, _ := parseEvents(body)
		for _, line := range append(parse(body), events...) {
			if err := line.Check(); err != nil {
				t.Errorf("%+v: %v", line, err)
			}
		}
	})
}

func TestOptionsHaveTheTimeZone(t *testing.T) {
	for offset, want := range map[time.Duration]string{7 * time.Hour: "7", -3 * time.Hour: "-3", 330 * time.Minute: "330"} {
		if got := options("S", "", offset); !strings.Contains(got, "\nTimeZone="+want+"\n") {
			t.Errorf("%v: %q", offset, got)
		}
	}
}

func TestOnlyVerifiedPeopleAreLines(t *testing.T) {
	wall := attendance.MillisOf(time.Date(2026, 11, 23, 6, 58, 14, 0, time.UTC))
	const at = "time=2026-11-23 06:58:14\t"
	for _, tc := range []struct {
		text         string
		kind         attendance.Kind
		want, denied string // want is the PIN of the line, up to "~" for an unreadable one, and "" for none
	}{
		{at + "pin=17\tcardno=0\tevent=0\tinoutstatus=0\tverifytype=15\tindex=7", attendance.In, "17", ""},
		{at + "pin=17\tevent=14\tinoutstatus=1\r\n", attendance.Out, "17", ""},
		{"transaction cardno=0\tpin=17\teventtype=1\tinoutstate=2\ttime_second=864370694", 0, "17", ""},
		{"transaction Pin=17\tEventType=3\tInOutState=1\tTime_second=864370694", attendance.Out, "17", ""},
		{at + "pin=17\tevent=23", 0, "", "23"},
		{at + "pin=17\tevent=23\n" + at + "pin=18\tevent=0", 0, "18", ""},
		{at + "pin=0\tcardno=4711\tevent=27", 0, "", ""},
		{at + "pin=17\tevent=8", 0, "", ""},
		{at + "pin=17\tevent=26", 0, "", ""},
		{at + "pin=0\tevent=0", 0, "", ""},
		{at + "pin=0\tcardno=4711\tevent=0", 0, "#4711_06:58_11-~", ""},
		{at + "pin=17\tevent=4021", 0, "17_06:58_11-23_~", ""},
		{at + "pin=17", 0, "17_06:58_11-23_~", ""},
		{"time=yesterday\tpin=17\tevent=0", 0, "17_yesterday_ti~", ""},
		{"transaction pin=17\teventtype=0\ttime_second=840844800", 0, "17_840844800_tr~", ""}, // 30 February
	} {
		var want []attendance.MachineLine
		switch {
		case tc.want == "":
		case strings.HasSuffix(tc.want, "~"):
			want = append(want, attendance.MachineLine{PIN: tc.want})
		default:
			want = append(want, attendance.MachineLine{PIN: tc.want, Wall: wall, Kind: tc.kind})
		}
		got, denied := parseEvents(tc.text)
		for i := range got {
			got[i].PIN = strings.SplitAfter(got[i].PIN, "~")[0]
		}
		if !slices.Equal(got, want) || denied != tc.denied {
			t.Errorf("%q: %+v, denied %q; want %+v, %q", tc.text, got, denied, want, tc.denied)
		}
	}
}

func TestStampFromTheFutureIsUnusable(t *testing.T) {
	now := time.Date(2026, 11, 22, 23, 58, 14, 0, time.UTC)
	for stamp, want := range map[string]bool{
		"9999": true, "0000000001": true, "864370694": true, "1795391894": true, "2026-11-23T06:58:14": true,
		"864457094": false, "1795478294": false, "9999999999": false, "99999999999999999999": false,
	} {
		if got := usableStamp(stamp, now, 7*time.Hour); (got == stamp) != want {
			t.Errorf("%s: %q", stamp, got)
		}
	}
}
