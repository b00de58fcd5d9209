package attendance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestReadersAgreeOnACard(t *testing.T) {
	const card = "0563536465" // 0x2196e251
	for _, tc := range []struct {
		format     CardFormat
		text, want string
	}{
		{Decimal, "0563537489", "0563537489"},
		{HexReversed, "51e69621", "0563537489"},
		{Decimal, "563536465", card},
		{Hex, "2196E251", card},
		{DecimalReversed, "1373804065", card},
		{UntestedFormat, card, card},
		{UntestedFormat, "00000010", "0000000016"},
		{Decimal, "4294967296", ""},
		{Decimal, "51e69621", ""},
		{Hex, "04a2b3c4d5e6f7", ""},
		{Hex, "", ""},
		{"other", card, ""},
	} {
		if got, err := tc.format.Parse(tc.text); got.Value != tc.want || (err != nil) != (tc.want == "") {
			t.Errorf("%s %q: %q, %v, want %q", tc.format, tc.text, got.Value, err, tc.want)
		}
	}
}

func TestGateExpectsDeparturesAroundTheEndOfEachSession(t *testing.T) {
	const monday Day = 20_780
	for want, sessions := range map[string][]Hours{
		"[13:45 18:16 37:45 42:16]":                         {NewHours(420, 855)},
		"[11:30 12:30 16:30 21:01 35:30 36:30 40:30 45:01]": {NewHours(420, 720), NewHours(780, 1020)},
		"[29:30 34:01 53:30 58:01]":                         {NewHours(1320, 1800)},
		"[07:15 11:31 31:15 35:31]":                         {NewHours(420, 450)},
		"[]":                                                nil,
	} {
		f := Facts{Zone: DefaultParams().Zone, Entered: []Fact{
			{ID: 1, Content: Schedule{Versions: []Version{{Week: Week{sessions, sessions}}}}},
			{ID: 1, Content: Assignment{ScheduleID: 1, Period: monday.Onwards()}},
		}}
		var got []Minute
		for _, span := range f.Departures(Period{monday, monday + 7}) {
			for _, at := range span {
				got = append(got, Minute((at-f.Zone.Start(monday))/60_000))
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%v: %v, want %s", sessions, got, want)
		}
	}
}

func TestLargestCommandsOfMachinesFit(t *testing.T) {
	lines := slices.Repeat([]MachineLine{{strings.Repeat("9", MaxPIN), MaxMillis, Out}}, MaxMachineLines)
	longest := strings.Repeat("x", MaxKey)
	for _, b := range []Body{Upload{lines, strings.Repeat("9", MaxStamp)}, DecideLines{1 << 63, true, lines}} {
		c := Command{Principal: Principal{DevicePrincipal, 1 << 63}, Key: longest, Node: longest, Body: b}
		if _, err := c.Size(); err != nil {
			t.Error(err)
		}
	}
}

func TestKeyOfALineDependsOnMachinePINAndTime(t *testing.T) {
	line, machine := MachineLine{PIN: "17", Wall: 1_795_417_094_000}, Token{Serial: "A", Salt: Salt{1}}
	key := line.Key(machine)
	if line.Kind = Out; line.Key(machine) != key || key != "01a20732-b770-8c55-8fb8-52fa62472a03" {
		t.Errorf("keys %s and %s", key, line.Key(machine))
	}
	others := []string{
		line.Key(Token{Serial: "B", Salt: machine.Salt}), line.Key(Token{Serial: "A"}), MachineLine{PIN: "18", Wall: line.Wall}.Key(machine),
	}
	if slices.Contains(others, key) {
		t.Errorf("key %s is among %v", key, others)
	}
}

// The state hash covers it, so all versions have to agree.
func TestErasedBadgeAddsNothingToTheBodyHash(t *testing.T) {
	if (Command{Body: CheckIn{Badge: Identifier{Kind: Card}}}).BodyHash() != (Command{Body: CheckIn{}}).BodyHash() {
		t.Error("the hashes differ")
	}
}
