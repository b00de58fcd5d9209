package phonenumber

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

var understood = map[attendance.PhoneNumber][]string{
	"6281234567890": {
		"081234567890", "0812-3456-7890", "0812 3456 7890", "0812.3456.7890", "(0812) 3456-7890", " 081234567890\t",
		"+6281234567890", "+62 812-3456-7890", "6281234567890", "62 812 3456 7890", "(+62) 812 3456 7890",
		"+62 0812 3456 7890", "+62 (0)812 3456 7890", "62081234567890", "006281234567890", "'081234567890",
		"\u202a+62\u00a0812\u20113456\u20117890\u202c", "0812–3456–7890",
		// Spreadsheets drop the 0, and take the rest for an amount.
		"81234567890", "812-3456-7890", "81234567890.0", "81234567890,00", "81,234,567,890", "81.234.567.890",
		"81.234.567.890,00", "8.1234567890E+10", "6,281234567890E+12",
		// The second number adds nothing.
		"081234567890 / -", "081234567890/+6281234567890", "081234567890,",
	},
	"62811234567":    {"0811-234-567"},
	"62895123456789": {"0895-1234-56789"},
	"6281200000000":  {"0812-0000-0000"},
	"6281234567800":  {"812.345.678.00"},
	"62215551234":    {"(021) 555-1234", "021-5551234", "+62 21 5551234"},
	"62274512345":    {"0274 512345"},
	"60123456789":    {"+60 12-345 6789", "(+60) 123456789"},
	"85291234567":    {"+852 9123 4567"},
	"819012345678":   {"+81 90-1234-5678"},
	"447700900123":   {"+44 (0)7700 900123"},
	"390612345678":   {"+39 06 1234 5678"},
	"": {
		"", " ", "-", "--", "–", ".", "0", "000000", "0000-0000-0000", "08", "+62", "62", "080000000000",
		"08xxxxxxxxxx", "9999999999", "n/a", "N/A", "Tidak ada", "tdk punya HP", "NULL", "- / -",
	},
}

var refused = map[invalid.Code][]string{
	invalid.LostDigits: {"8.12E+11", "8,12346E+10", "6.28123E+12", "8E+11", "812000000000", "6281230000000"},
	invalid.TwoPhones: {
		"081234567890/085712345678", "0812-3456-7890, 0857-1234-5678", "081234567890 085712345678",
		"0812 3456 7890 - 0857 1234 5678", "081234567890\n021 5551234", "081234567890 atau +60123456789",
	},
	invalid.NotPhone: {
		"0812345", "08123456789012", "0812345678901234567", "12345", "5551234", "215551234", "60123456789",
		"0060123456789", "+0812 3456 7890", "+812-3456-7890", "+62 812", "+60 123",
		"+60 012-345 6789", "+1234567890123456", "O81234567890", "081234567890 (ibu)", "0812+34567890", "ikut ayah",
		"081234567890/91", "0812/34567890", "0812345678.00", "81234567890.5", "#N/A?1", "3201011203100001",
		"2010-03-12", "0812345678" + strings.Repeat(" ", MaxText) + "1", "٠٨١٢٣٤٥٦٧٨٩٠", "+62 812 3456 7890 ext 2",
	},
}

func TestNumbersAreUnderstoodAsPeopleWriteThem(t *testing.T) {
	for want, texts := range understood {
		for _, text := range append(texts, want.Display(), want.International()) {
			if got, err := Parse("phone", text); got != want || err != nil {
				t.Errorf("Parse(%q) = %q, %v, want %q", text, got, err, want)
			}
		}
	}
}

func TestDoubtfulNumbersAreRefused(t *testing.T) {
	for want, texts := range refused {
		for _, text := range texts {
			got, err := Parse("phone", text)
			if why, _ := errors.AsType[invalid.Field](err); got != "" || why.Code != want || why.Name != "phone" {
				t.Errorf("Parse(%q) = %q, %v, want %s", text, got, err, want)
			}
		}
	}
}

func TestSeveralNumbersAreReturnedOnceInTheirOrder(t *testing.T) {
	got, err := ParseAll("phone", "0857-1234-5678 / (021) 555 1234 / +62 857 1234 5678")
	if err != nil {
		t.Fatal(err)
	}
	if want := []attendance.PhoneNumber{"6285712345678", "62215551234"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyIndonesianLandlinesAreNotMobile(t *testing.T) {
	for number, want := range map[attendance.PhoneNumber]bool{
		"6281234567890": true, "60123456789": true, "62215551234": false, "": false,
	} {
		if got := number.IsMobile(); got != want {
			t.Errorf("%q: IsMobile() = %v", number, got)
		}
	}
}

// A form shows a number and sends it back, so that must not change it. Each number must also fit into a command.
func FuzzParsedNumberSurvivesAForm(f *testing.F) {
	for _, texts := range understood {
		f.Add(texts[0])
	}
	f.Fuzz(func(t *testing.T, text string) {
		number, err := Parse("phone", text)
		if err != nil || number == "" {
			return
		}
		if again, err := Parse("phone", number.Display()); again != number || err != nil {
			t.Errorf("%q is %s, whose display is read as %q, %v", text, number, again, err)
		}
		put := attendance.Command{
			Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Node: "n1",
			Body: attendance.PutFact{Content: attendance.Guardian{UserID: 2, Phone: number}},
		}
		if err := put.Check(); err != nil {
			t.Errorf("%q is %s: %v", text, number, err)
		}
	})
}
