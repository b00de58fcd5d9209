package people

import (
	"strings"
	"testing"
)

func TestGeneratedUserNameIsFreeAndEasyToType(t *testing.T) {
	isTaken := func(login string) bool { return login == "ani" || login == "ani2" }
	for name, want := range map[string]string{
		"Dra. Sri Rahayu, M.Pd.": "sri.rahayu",
		"Siti Nur Aisyah":        "siti.nur",
		"M. Ma'ruf André":        "maruf.andre",
		"Ani":                    "ani3",
		"王芳":                     "user",
		strings.Repeat("a", 200): "aaaaaaaaaaaa",
	} {
		if got := freeLogin(name, isTaken); got != want {
			t.Errorf("%s gets %q, want %q", name, got, want)
		}
	}
}
