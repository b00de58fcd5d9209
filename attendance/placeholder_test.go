package attendance

import "testing"

func TestPlaceholderIsToldFromANumber(t *testing.T) {
	for want, texts := range map[bool][]string{
		true:  {"", "-", "–", "?", "0", "0000000000", "belum ada", "belumada", "Tdk punya", "N/A", "xxx"},
		false: {"1", "007", "100", "X-01", "ani", "belum ada 12", "ani@sekolah.test"},
	} {
		for _, text := range texts {
			if IsPlaceholder(text) != want {
				t.Errorf("%q: want %t", text, want)
			}
		}
	}
}

func TestOnlyPunctuationIsABlankUserName(t *testing.T) {
	for text, want := range map[string]bool{"": true, "-": true, "?": true, "nan": false, "nil": false, "na": false} {
		if (Identifier{Kind: Login, Value: text}).IsBlank() != want {
			t.Errorf("user name %q: want %t", text, want)
		}
		if !(Identifier{Kind: NIS, Value: text}).IsBlank() {
			t.Errorf("%q counts as a NIS", text)
		}
	}
}
