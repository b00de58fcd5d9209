package calendar

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
)

func event(lines ...string) string {
	return "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\n" + strings.Join(lines, "\r\n") + "\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
}

const natal = "SUMMARY:Natal\r\nDTSTART;VALUE=DATE:20261225"

var files = []struct{ file, want string }{
	{event(natal), "Natal 2026-12-25 2026-12-25"},
	{event(natal, "DTEND;VALUE=DATE:20261226"), "Natal 2026-12-25 2026-12-25"},
	{event(natal, "DTEND;VALUE=DATE:20261225"), "Natal 2026-12-25 2026-12-25"},
	{event(natal, "DURATION:P1W"), "Natal 2026-12-25 2026-12-31"},
	{event(`SUMMARY;LANGUAGE=id:Natal\, cu`, ` ti\nbersama`, "DTSTART:20261224T000000", "DTEND:20261227T000000"), "Natal, cuti bersama 2026-12-24 2026-12-26"},
	{event(natal, "DTEND:20261201"), "dates"},
	{event(natal, "RRULE:FREQ=YEARLY"), "repeats"},
	{event(natal, "STATUS:CANCELLED"), "cancelled"},
	{event("SUMMARY:Rapat", "DTSTART:20261225T020000Z"), "part"},
	{"\ufeffNo;Tanggal;Sampai;Keterangan\r\n1;9/3/2027;12-03-2027;Idulfitri, cuti\r\n;;;\r\n", "Idulfitri, cuti 2027-03-09 2027-03-12"},
	{"date,name\n2027-01-01,B\n2026-12-25,A\n2027-02-30,C\n2027-05-01", "dates; A 2026-12-25 2026-12-25; B 2027-01-01 2027-01-01; name"},
}

func TestEntriesHaveTheirDaysOrAFlaw(t *testing.T) {
	for _, c := range files {
		entries, err := Parse([]byte(c.file))
		var got []string
		for _, e := range entries {
			got = append(got, cmp.Or(string(e.Flaw), fmt.Sprint(e.Name, " ", e.First, e.Last)))
		}
		if err != nil || strings.Join(got, "; ") != c.want {
			t.Errorf("%q: %q, %v", c.file, got, err)
		}
	}
}

func TestUnreadableFileIsRefused(t *testing.T) {
	for _, file := range []string{
		"", "date,name\n", "2026-12-25,Natal\n2027-01-01,B", "date,name\n\"", event(natal)[:70],
		"date,name\n" + strings.Repeat("2026-12-25,Natal\n", MaxEntries+1),
	} {
		if _, err := Parse([]byte(file)); !errors.Is(err, ErrFile) {
			t.Errorf("%.40q: %v", file, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range files {
		f.Add([]byte(c.file))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		entries, _ := Parse(file)
		for _, e := range entries {
			if again := NewEntry(e.Name, e.First.String(), e.Last.String()); e.Flaw == "" && again != e {
				t.Errorf("%+v returns from the preview as %+v", e, again)
			}
		}
	})
}
