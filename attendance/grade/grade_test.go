package grade

import (
	"slices"
	"testing"
)

func TestNamesSortInTheOrderOfASchool(t *testing.T) {
	for _, want := range [][]string{
		{"VIII-2", "VIII-10", "IX-1", "X IPA 1", "X IPS 1", "XII-1"},
		{"VII-A", "VII-H", "VII-I", "VII-J"},
		{"Kelas VIII", "Kelas IX"},
		{"7a", "7B", "10A", "Guru", "IT"},
		{"VIIA", "7 B", "Kelas 7C", "vii-d", "VIII", "VIIIA", "IXA", "IXJ", "X-2", "X.3", "X\u00a04", "X-10", "XA"},
		{"IA", "IIB", "IIIA", "IVA", "VA", "VIA", "Kls7"},
		{"XIPA2", "X  IPA 10", "XIPS1", "XTKJ", "XIIPA1", "XIMIA", "XIIIPA1", "XIIRPL"},
		{"", "XII", "Écrivains", "Ibnu Sina", "IPA 1", "Ixora", "Kelas", "Violet", "VIP", "Xaverius"},
	} {
		got := slices.Clone(want)
		slices.Reverse(got)
		Sort(got, func(name string) string { return name })
		if !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestNextIsTheSameClassOneYearLater(t *testing.T) {
	for _, tt := range []struct {
		from, to string
		want     bool
	}{
		{"X-1", "XI-1", true}, {"Kelas 7B", "8b", true}, {"IX IPA 2", "10 IPA 2", true},
		{"VIIA", "VIIIA", true}, {"VIIIA", "IX-A", true}, {"IXA", "Kelas 10 a", true}, {"XIPA1", "XI IPA 1", true},
		{"VIIA", "VIIIB", false}, {"IT", "IIT", false},
		{"X-1", "XI-10", false}, {"X-1", "XII-1", false}, {"2026 A", "2027 A", false}, {"Mawar", "Mawar", false},
	} {
		if got := Parse(tt.from).Next() == Parse(tt.to); got != tt.want {
			t.Errorf("%s to %s: %v", tt.from, tt.to, got)
		}
	}
}
