package notices

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
)

func example(t *testing.T, code attendance.Code, arrival attendance.Minute) Case {
	t.Helper()
	noon := time.Date(2026, 8, 17, 12, 0, 0, 0, time.FixedZone("WIB", 7*3600))
	zone, err := attendance.SiteZone(noon.Location(), noon)
	if err != nil {
		t.Fatal(err)
	}
	day, _ := zone.Day(attendance.MillisOf(noon))
	c := Case{Name: "Ani {date}", Class: "X-1", School: "SMA 1", Day: day, Zone: zone, Now: zone.At(day, 8*60+2)}
	c.Mark.Code = code
	if arrival != 0 {
		c.Mark.ArrivedAt = zone.At(day, arrival)
	}
	return c
}

func TestTextsHaveTheLetterAndLocalTimes(t *testing.T) {
	id, en := Settings{}, Settings{Language: English}
	own := Settings{Texts: Texts{Retraction: "{name}: {status}"}}
	second := example(t, attendance.Late, 13*60+20)
	second.Session = 2
	for got, want := range map[string]string{
		id.Absence(example(t, attendance.Absent, 0)): "Ani (date) (X-1) belum tercatat hadir pada " +
			"Senin, 17 Agustus 2026 sampai pukul 08.02.",
		en.LateArrival(second): "on Monday, 17 August 2026 (session 2), Ani (date) (X-1) is recorded as late, " +
			"and arrived at 13:20. Thank you.\nSMA 1",
		id.Retraction(example(t, attendance.Present, 6*60+55)): "tercatat hadir, tiba pukul 06.55.",
		id.Retraction(example(t, attendance.Present, 0)):       "tercatat hadir. ",
		id.Retraction(example(t, attendance.Sick, 6*60+55)):    "tercatat sakit. ",
		own.Retraction(example(t, 0, 0)):                       "Ani (date): tidak wajib hadir",
		en.Trial(""):                                           "from The school.",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestEveryLanguageIsComplete(t *testing.T) {
	for language, p := range phrases {
		for code := attendance.Present; code <= attendance.NoSchool; code++ {
			if p.status[code] == "" {
				t.Errorf("%s has no words for %v", language, code)
			}
		}
		if err := p.check(); err != nil || len(p.weekdays) != 7 || len(p.months) != 12 {
			t.Errorf("%s: %v, %d days, %d months", language, err, len(p.weekdays), len(p.months))
		}
		if own := p.withoutDefaults(); own != (Texts{}) {
			t.Errorf("%s keeps %q", language, own)
		}
	}
}

func TestTextWithAWrongPlaceholderIsRefused(t *testing.T) {
	for texts, want := range map[Texts]string{
		{Absent: "{nama} alpa"}:      "absent_text placeholder",
		{Absent: "{name alpa"}:       "absent_text placeholder",
		{Late: "{{name}}"}:           "late_text placeholder",
		{Late: "terlambat"}:          "late_text requires",
		{Retraction: "{name} hadir"}: "retraction_text requires",
		{Absent: "{name}\x00"}:       "absent_text control",
	} {
		if field, _ := errors.AsType[invalid.Field](texts.check()); field.Name+" "+string(field.Code) != want {
			t.Errorf("%q: %v, want %s", texts, texts.check(), want)
		}
	}
}
