package ui

import "testing"

func TestPreferredLanguageFollowsQuality(t *testing.T) {
	for header, want := range map[string]Lang{
		"": Indonesian, "en": English, "EN-gb": English, "id-ID,en;q=0.5": Indonesian, "fr, en;q=0.3": English,
		"en;q=0.2, id;q=0.9": Indonesian, "en;q=0": Indonesian, "en;q=x": Indonesian, "en;q=NaN": Indonesian,
		"fr": Indonesian, ";;;,,,": Indonesian, "in": Indonesian,
	} {
		if got := PreferredLang(header); got != want {
			t.Errorf("%q: %s", header, got)
		}
	}
}
