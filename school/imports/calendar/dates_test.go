package calendar

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

func TestSpellingsOfDates(t *testing.T) {
	for want, spellings := range map[string][]string{
		"A 2032-08-17": {
			"2032-08-17", "20320817", "2032/8/17", "17.08.2032", "17 08 2032", "17 / 08 / 2032", "17-8-32", "17-Aug-32",
			"17-Agu-2032", "17/Agt/2032", "17 AGUSTUS 2032", "17Agustus2032", "17 Ags. '32",
			"tgl 17 Agustus tahun 2032", "Selasa, 17 Agustus 2032", "Selasa/17-08-2032", "17 Agustus 2032 (Selasa)",
			"Tuesday, August 17, 2032", "Aug. 17th 2032", "17th of August, 2032", "2032-08-17T00:00:00.000Z",
			"17/08/2032 00.00", "48443", "8/17/2032 12:00:00 AM", "17\u00a0Agustus\u00a02032", "'17/08/2032",
		},
		"A 2032-12-21..2032-12-31": {
			"21 s.d. 31 Desember 2032", "21 s/d 31 Des 2032", "21 sd. 31 Des 2032", "21s.d.31 Des 2032",
			"21–31 Des 2032", "21-31/12/2032", "21/12 - 31/12/2032", "21-12-2032-31-12-2032",
			"2032-12-21 to 2032-12-31", "21 Desember sampai dengan 31 Desember 2032 (11 hari)", "December 21-31, 2032",
			"Dec 21, 2032 – Dec 31, 2032", "Selasa - Jumat, 21 - 31 Desember 2032",
			"21-31 Desember 2032 (Selasa s.d. Jumat)", "Selasa, 21 Des 2032 - Jum'at, 31 Des 2032",
		},
		"A 2032-12-28..2033-01-02": {
			"28 Des - 2 Jan 2033", "28 Desember 2032 hingga 2 Januari", "Dec 28 - Jan 2, 2033", "28 Des 32 - 2 Jan 33",
		},
		"A 2032-04-02..2032-04-04; A 2032-04-07": {
			"2, 3, 4, dan 7 April 2032", "2-4 & 7 April 2032", "April 2-4, 7, 2032",
		},
		"line 2 bad_date": {
			"besok", "Agustus 2032", "17", "2032", "17 Agustus 2032 18", "17 Agustus 2032 -", "1-2-3 Mei 2032", "#####",
			"17 Agustus 2032 (tentatif)", "Minggu ke-2 Juli 2032", "17 18 Agustus 2032",
		},
		"line 2 no_such_day":  {"30 Februari 2032", "29/02/2033", "13/13/2032", "17082032"},
		"line 2 no_year":      {"17 Agustus", "17-Aug"},
		"line 2 reversed":     {"28-2 Januari 2033", "5 Mei - 3 April 2032"},
		"line 2 out_of_range": {"17/08/203", "17/08/3032"},
	} {
		for _, spelling := range spellings {
			_, got := read("tanggal;libur\n"+spelling+";A", jakarta)
			if got, _, _ = strings.Cut(got, "["); got != want {
				t.Errorf("%q: %s, want %s", spelling, got, want)
			}
		}
	}
}

var indonesian = strings.NewReplacer(
	"January", "Januari", "February", "Februari", "March", "Maret", "May", "Mei", "June", "Juni", "July", "Juli",
	"August", "Agustus", "October", "Oktober", "December", "Desember", "Aug", "Agu", "Oct", "Okt", "Dec", "Des",
	"Monday", "Senin", "Tuesday", "Selasa", "Wednesday", "Rabu", "Thursday", "Kamis", "Friday", "Jum'at",
	"Saturday", "Sabtu", "Sunday", "Minggu")

// Any periods in any spelling are read rightly, or the calendar states that it has assumed an order.
func TestPeriodsReadTheSameInEverySpelling(t *testing.T) {
	layouts := []struct {
		date, withoutYear string
		order             Order
	}{
		{"2006-01-02", "", ""}, {"2 January 2006", "2 January", ""}, {"Monday, 02 Jan 2006", "Monday, 2 Jan", ""},
		{"January 2, 2006", "January 2", ""}, {"2-Jan-06", "", ""}, {"02/01/2006", "02/01", DayFirst},
		{"2-1-06", "", DayFirst}, {"02.01.2006", "", DayFirst}, {"1/2/2006", "1/2", MonthFirst},
		{"01-02-06", "", MonthFirst}, {"Mon 1/2/06", "", MonthFirst},
	}
	dashes := []string{" - ", "–", " s.d. ", " s/d ", " sampai ", " to "}
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 0))
		layout := layouts[r.IntN(len(layouts))]
		file, want := "tanggal;sampai;libur\n", []string{}
		last := time.Date(2020+r.IntN(60), 1, 1, 0, 0, 0, 0, time.UTC)
		for range 1 + r.IntN(4) {
			first := last.AddDate(0, 0, 1+r.IntN(400))
			last = first.AddDate(0, 0, 1+r.IntN(60))
			start, between := first.Format(layout.date), ";"
			if r.IntN(2) == 0 && layout.withoutYear != "" {
				start = first.Format(layout.withoutYear)
			}
			end := last.Format(layout.date)
			if r.IntN(2) == 0 {
				between, end = dashes[r.IntN(len(dashes))], end+";-"
			}
			file += start + between + end + ";A\n"
			want = append(want, fmt.Sprintf("A %s..%s", first.Format(time.DateOnly), last.Format(time.DateOnly)))
		}
		if r.IntN(2) == 0 {
			file = indonesian.Replace(file)
		}
		if r.IntN(2) == 0 {
			file = strings.ToUpper(file)
		}

		c, got := read(file, jakarta)
		if c.Assumed != "" && c.Assumed != layout.order {
			_, got = read(file, Options{Order: layout.order})
		}
		if got != strings.Join(want, "; ") {
			t.Fatalf("seed %d: %q is read as %s, want %s", seed, file, got, want)
		}
	}
}
