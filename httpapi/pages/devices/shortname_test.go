package devices

import "testing"

func TestShortNameKeepsTheNameThatTellsPeopleApart(t *testing.T) {
	for name, want := range map[string]string{
		"Aditya Eka Pratama": "Aditya P.", "Ani": "Ani", "Muhammad": "Muhammad", "Muhaimin Élan": "Muhaimin É.",
		"Muhammad Rizki": "M. Rizki", "MOCHAMAD RIZKI": "M. RIZKI", "Muh. Rizki Pratama": "M. Rizki P.",
		"M Rizki": "M. Rizki", "Ni Putu Ayu": "Ni Putu A.", "Dra. Siti Aminah, M.Pd.": "Dra. Siti A.", "": "",
	} {
		if got := shortName(name); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}
