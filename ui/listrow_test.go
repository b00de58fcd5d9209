package ui_test

import (
	"testing"

	"github.com/hadir-school/hadir/ui"
)

func TestAvatarHasInitialsWithoutTitles(t *testing.T) {
	for name, want := range map[string]string{
		"Ayu Lestari": "AL", "Sukarno": "S", "i made wira": "IM", "Dra. Hj. Sri Rahayu, M.Pd.": "SR",
		"Budi, S.Pd": "B", "A. B.": "AB", "'Aisyah (Ica)": "AI", "Éka 2": "É", "123": "", "": "",
	} {
		if got := ui.AvatarOf(name).Initials; got != want {
			t.Errorf("%q has the initials %q, want %q", name, got, want)
		}
	}
}
