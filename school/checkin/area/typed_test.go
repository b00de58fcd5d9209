package area_test

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/checkin/area"
)

func TestPointIsReadAsMapsCopyIt(t *testing.T) {
	const maps = "https://maps.example/"
	jakarta := attendance.Point{LatE7: -62_025_000, LonE7: 1_068_450_000}
	for want, texts := range map[attendance.Point][]string{
		jakarta: {
			"-6.2025, 106.845", "-6.2025,106.845", "-6,2025, 106,845", "-6,2025,106,845", "-6,2025;106,845",
			"-6.2025\t106.845", " (-6.2025, 106.845) ", "[-6.2025, +106.845]", "−6.2025°, 106.845°",
			"6.2025° S, 106.845° E", "6,2025°S 106,845°T", "S 6.2025 E 106.845", "-6.2025 LS, 106.845 BT",
			`6°12'09.0"S 106°50'42.0"E`, "6° 12′ 9″ LS, 106° 50′ 42″ bt", "S6°12.15' E106°50.7'",
			`-6º12’9” 106º50'42''`,
			maps + "@-6.2025,106.845,17z",
			maps + "place/Sekolah/@-6.3,106.9,17z/data=!3d-6.4!4d106.7!8m2!3d-6.2025!4d106.845!16s",
			maps + "search/-6.2025,+106.845?entry=tts", maps + "?api=1&query=-6.2025%2C106.845",
			maps + "?ll=-6.3,106.9&q=-6.2025,106.845", maps + "?ll=-6.2025,106.845&q=Sekolah",
			maps + "?mlat=-6.2025&mlon=106.845#map=17/-6.3/106.9", maps + "#map=17/-6.2025/106.845",
			maps + "?cp=-6.2025%7E106.845", "geo:-6.2025,106.845?z=17",
			maps + "?cp=-6.3~106.9&lvl=16&sp=point.-6.2025_106.845_Sekolah",
			maps + "search/SMP+1/@-6.3,106.9,13z/data=!3d-6.2025!4d106.845",
		},
		{LatE7: 35_000_000, LonE7: 985_000_000}:    {"3.5, 98.5", "3°30' LU 98°30' BT", "3.5N 98.5E"},
		{LatE7: -5_000_000, LonE7: -785_000_000}:   {"-0.5, -78.5", "0°30'S 78°30'W", "-0°30' 78°30'BB"},
		{LatE7: -62_009_124, LonE7: 1_068_451_235}: {"-6.20091236789012, 106.84512345678901"},
	} {
		for _, text := range texts {
			if got, ok := area.ParsePoint(text); !ok || got != want {
				t.Errorf("%s: got %v, %v, want %v", text, got, ok, want)
			}
		}
	}
}

func TestAmbiguousOrImpossiblePointIsRefused(t *testing.T) {
	for _, text := range []string{
		"", "-6.2025", "6,106", "-6, 106", "106.845, -6.2025", "-6.2025, 186.845", "-6.2025, 106.845, 17.5",
		"6.2025 E, 106.845 S", "-6.2025 N, 106.845 E", "N 6.2025 S, 106.845", `6°61'00"S 106°50'42"E`,
		"Jalan Merdeka 1",
		"https://maps.example/AbC123", "https://maps.example/?q=Sekolah", "https://maps.example/@%zz",
	} {
		if got, ok := area.ParsePoint(text); ok {
			t.Errorf("%q was read as %v", text, got)
		}
	}
}

func TestCentreOfAMapIsNotThePlaceThatItShows(t *testing.T) {
	for _, path := range []string{
		"maps/dir/Rumah/Sekolah/@-6.3,106.9,13z", "maps/dir/-6.1,106.7/-6.2,106.8/@-6.3,106.9,13z",
		"maps/search/SMP+1/@-6.3,106.9,13z", "maps/place/Sekolah/@-6.3,106.9,17z", "maps?q=Sekolah&cp=-6.3~106.9",
		"way/123#map=17/-6.3/106.9", "node/123#map=17/-6.3/106.9", "search?query=Sekolah&center=-6.3,106.9",
	} {
		if got, ok := area.ParsePoint("https://maps.example/" + path); ok {
			t.Errorf("%s was read as %v", path, got)
		}
	}
}
