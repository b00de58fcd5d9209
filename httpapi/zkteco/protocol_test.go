package zkteco

import (
	"slices"
	"strings"
	"testing"
	"time"

	"hadir/attendance"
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
	f.Fuzz(func(t *testing.T, body string) {
		for _, line := range parse(body) {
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
