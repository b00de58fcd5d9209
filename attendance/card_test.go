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
		{Hex, "21:96:E2:51", card},
		{HexReversed, "0051e29621", card},
		{Decimal, ";0563536465?", card},
		{Decimal, "0563536465?", ""},
		{Decimal, "+563536465", ""},
		{Decimal, "51e69621", ""},

		{Decimal, "188,24910", "0012345678"},
		{HexReversed, "188,24910", "0012345678"},
		{UntestedFormat, "88,24910", "0005792078"},
		{Decimal, "08598,57937", card},
		{Wiegand, "18824910", "0012345678"},
		{Wiegand, "188,24910", "0012345678"},
		{Decimal, "188,2491", ""},
		{Decimal, "188,65536", ""},

		{Hex, "0F00BC614E", "0x0f00bc614e"},
		{Decimal, "0064436855118", "0x0f00bc614e"},
		{UntestedFormat, "0064436855118", "0x0f00bc614e"},
		{HexTail, "0F00BC614E", "0012345678"},
		{DecimalTail, "0064436855118", "0012345678"},
		{Hex, "0100123456", "0x0100123456"},
		{Decimal, "4294967296", "0x0100000000"},
		{UntestedFormat, "4294967296", ""},

		{Hex, "04A1B2C3D45E80", "0x04a1b2c3d45e80"},
		{HexTail, "04A1B2C3D45E80", "0x04a1b2c3d45e80"},
		{HexReversed, "80 5E D4 C3 B2 A1 04", "0x04a1b2c3d45e80"},
		{Decimal, "1303689068568192", "0x04a1b2c3d45e80"},
		{DecimalReversed, "36133064928305412", "0x04a1b2c3d45e80"},
		{Decimal, "04A1B2C3D45E80", "0x04a1b2c3d45e80"},
		{UntestedFormat, "04112233445580", "0x04112233445580"},
		{UntestedFormat, "00001303689068568192", "0x04a1b2c3d45e80"},
		{UntestedFormat, "04112233445566778899", "0x04112233445566778899"},
		{Hex, "04A1B2C3D45E", ""},
		{Hex, "4A1B2C3D45E80", ""},
		{Hex, "04112233445566778899aa", ""},
		{Decimal, "1208925819614629174706176", ""},
		{Hex, "", ""},
		{"other", card, ""},
	} {
		if got, err := tc.format.Parse(tc.text); got.Value != tc.want || (err != nil) != (tc.want == "") {
			t.Errorf("%s %q: %q, %v, want %q", tc.format, tc.text, got.Value, err, tc.want)
		}
	}
}

func TestEveryFormatReadsTheStoredFormOfALongCard(t *testing.T) {
	for _, number := range [][MaxCardBytes]byte{{5: 1}, {3: 4, 9: 0x80}, {1: 1}, {0x99, 0x88, 9: 0x11}} {
		card := Identifier{Card, storedCard(number[:])}
		if written, err := ParseIdentifier(Card, card.Value); written != card || err != nil {
			t.Errorf("%s is written %s, %v", card.Value, written.Value, err)
		}
		for _, format := range append(CardFormats(), UntestedFormat) {
			if got, err := format.Parse(strings.ToUpper(card.Value)); got != card {
				t.Errorf("%s %s: %s, %v", format, card.Value, got.Value, err)
			}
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
		f := EvalInput{Zone: DefaultParams().Zone, Entered: []Fact{
			{ID: 1, Content: Schedule{Versions: []Version{{Week: Week{sessions, sessions}}}}},
			{ID: 1, Content: Assignment{ScheduleID: 1, DayRange: monday.Onwards()}},
		}}
		var got []Minute
		for _, span := range f.Departures(DayRange{monday, monday + 7}) {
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
	upload := Upload{lines, strings.Repeat("9", MaxStamp), Memory{1 << 63, MemoryRewound, true}, true}
	for _, b := range []Body{upload, DecideLines{1 << 63, true, lines, -MaxMillis}} {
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

// The wire format has no field for another kind, so it would arrive as a card.
func TestCheckInRefusesAnIdentifierThatIsNoBadge(t *testing.T) {
	for kind, isValid := range map[IdentifierKind]bool{Card: true, NIS: false} {
		if err := (CheckIn{Kind: In, Badge: Identifier{kind, "4294967295"}}).check(); (err == nil) != isValid {
			t.Errorf("%s: %v", kind, err)
		}
	}
}
