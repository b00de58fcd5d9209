package names

import (
	"slices"
	"testing"
)

func TestSpellingsOfANameHaveOneKey(t *testing.T) {
	for want, spellings := range map[string][]string{
		"maruf amin":    {"Ma'ruf Amin", "MA’RUF AMIN", "Ma`ruf  Amin", "Ma´ruf\u00a0Amin", " Maʿruf\tAmin "},
		"elodie roux":   {"Élodie Roux", "E\u0301LODIE ROUX", "\ufeffElo\u00addie\u202fRoux\u200b", "Ｅｌｏｄｉｅ Roux"},
		"m nur aini":    {"M. Nur-Aini", "M.Nur – Aini", "M Nur Aini."},
		"duc nguyen":    {"Đức Nguyễn"},
		"soren strauss": {"Søren Strauß", "SØREN STRAUSS"},
		"ilkay isik":    {"İlkay Işık"},
		"王 芳":           {"王\u3000芳"},
		"":              {"", " ' - "},
	} {
		for _, name := range spellings {
			if got := Key(name); got != want {
				t.Errorf("Key(%q) = %q, want %q", name, got, want)
			}
		}
	}
}

func TestPeopleSortAlphabetically(t *testing.T) {
	want := []string{
		"adi nugraha", "Ahmad Fauzi", "'Aisyah", "ANDI SAPUTRA", "Eko", "Élodie Roux", "Erna", "Łukasz", "Mahmud",
		"Ma’ruf", "Maya", "Nur\u00a0Aini", "Nur Bayan", "Nur  Cahya", "Nura", "ZAKI AKBAR",
	}
	got := slices.Clone(want)
	slices.Reverse(got)
	Sort(got, func(name string) string { return name })
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNamesakesKeepTheirOrder(t *testing.T) {
	var got, first, last []string
	for _, name := range slices.Repeat([]string{"Siti", "SITI", "siti"}, 10) {
		got = append(got, name, name[1:])
		first, last = append(first, name[1:]), append(last, name)
	}
	Sort(got, func(name string) string { return name })
	if want := slices.Concat(first, last); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFind(t *testing.T) {
	for _, tt := range []struct {
		search, name string
		want         Fit
	}{
		{"maruf", "Ma’ruf", Whole}, {"ÉLO", "Elodie", WordStart}, {"ani", "Dewi Anita", WordStart},
		{"nuraini", "Siti Nur Aini", WordStart}, {"nur aini", "Nuraini", WordStart}, {"x1", "X-1", WordStart},
		{"ani", "Rani", Inside}, {"ti  nur", "Siti Nur", Inside},
		{"ani", "Rina Nisa", None}, {"x 12", "X-1-2", None}, {"1 2", "12", None}, {"anita", "Ani", None},
		{"'", "Ani", None}, {"", "", None},
	} {
		if got := Find(Key(tt.search), Key(tt.name)); got != tt.want {
			t.Errorf("%q in %q: got %d, want %d", tt.search, tt.name, got, tt.want)
		}
	}
}

func TestFindWordsMatchesEachTypedWordOnce(t *testing.T) {
	for _, tt := range []struct {
		search, name string
		want         Fit
	}{
		{"siti aisyah", "Siti Nur Aisyah", Words}, {"aisyah siti", "Siti Nur Aisyah", Words},
		{"m rizki", "Muhammad Rizki", Words}, {"Muh.Rizki", "Muhammad Rizki", Words},
		{"m muh", "Muhammad Maulana", Words}, {"m rizki", "M. Rizki", Whole}, {"ani", "Rani", Inside},
		{"r rizki", "Muhammad Rizki", None}, {"siti syah", "Siti Nur Aisyah", None}, {". .", "Ani", None},
	} {
		if got := FindWords(Key(tt.search), Key(tt.name)); got != tt.want {
			t.Errorf("%q in %q: got %d, want %d", tt.search, tt.name, got, tt.want)
		}
	}
}
