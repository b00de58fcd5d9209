package attendance

import "testing"

func TestTypedTimes(t *testing.T) {
	for typed, want := range map[string]string{
		"07:30": "07:30", "07.30": "07:30", "7.30": "07:30", "\t7:30\t": "07:30", "30:00": "30:00",
		"11.30": "11:30", "11,30": "11:30", "1130": "11:30", "730": "07:30", "11": "", "11.30 PM": "", "11300": "",
		"7.3": "", "07.3": "", "07.60": "", "07.30.00": "", "-7:30": "", "": "",
		"1.30": "", " 1:00": "", "130": "", "5,59": "",
		"01.30": "01:30", "0530": "05:30", "0.30": "00:30", "6.00": "06:00",
	} {
		if m, ok := ParseTypedMinute(typed); ok != (want != "") || (ok && m.String() != want) {
			t.Errorf("%q is %s (%t), want %q", typed, m, ok, want)
		}
	}
}

func TestEndBeforeTheStartIsTheNextMorning(t *testing.T) {
	for _, tc := range []struct{ start, end, want string }{
		{"22:00", "06:00", "30:00"}, {"22:00", "00:00", "24:00"}, {"22:00", "30:00", "30:00"},
		{"14:00", "02:00", "26:00"}, {"16:00", "07:00", "31:00"}, {"07:00", "14:15", "14:15"},
		{"07:00", "02:15", "02:15"}, {"13:00", "05:00", "05:00"}, {"22:00", "21:00", "21:00"},
		{"22:00", "22:00", "22:00"},
	} {
		start, _ := ParseMinute(tc.start)
		end, _ := ParseMinute(tc.end)
		if got := EndAfter(start, end).String(); got != tc.want {
			t.Errorf("%s–%s ends at %s, want %s", tc.start, tc.end, got, tc.want)
		}
	}
}

func TestTimeDuringANightIsOnTheNextDay(t *testing.T) {
	for typed, want := range map[string]string{
		"00:30": "24:30", "06:00": "30:00", "06:01": "06:01", "21:00": "21:00", "23:00": "23:00",
	} {
		m, _ := ParseMinute(typed)
		got := nightShift[0].During(m).String()
		if got != want {
			t.Errorf("%s is %s, want %s", typed, got, want)
		}
	}
}
