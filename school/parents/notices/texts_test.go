package notices

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/ui/texts"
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

func TestTextsContainTheAttendanceCodeAndLocalTimes(t *testing.T) {
	id, en := Settings{}, Settings{Language: English}
	own := Settings{Texts: Texts{Retraction: "{name}: {status}"}}
	second := example(t, attendance.Late, 13*60+20)
	second.Session = 2
	retraction := func(s Settings, code attendance.Code, arrival attendance.Minute) string {
		return s.Message(gateway.Retraction, example(t, code, arrival)).Text
	}
	for got, want := range map[string]string{
		id.Message(gateway.Absence, example(t, attendance.Absent, 0)).Text: "Ani (date) (X-1) belum tercatat " +
			"hadir pada Senin, 17 Agustus 2026 sampai pukul 08.02.",
		// A friend has scanned the card at 06:50, and a teacher has then marked the pupil absent.
		en.Message(gateway.Absence, example(t, attendance.Absent, 6*60+50)).Text: "08:02",
		en.Message(gateway.Lateness, second).Text: "on Monday, 17 August 2026 (session 2), Ani (date) (X-1) " +
			"is recorded as late, and arrived at 13:20. Thank you.\nSMA 1",
		retraction(id, attendance.Present, 6*60+55):             "tercatat hadir, tiba pukul 06.55.",
		retraction(id, attendance.Present, 0):                   "tercatat hadir. ",
		retraction(id, attendance.Sick, 6*60+55):                "tercatat sakit. ",
		retraction(own, 0, 0):                                   "Ani (date): tidak wajib hadir",
		en.Message(gateway.Trial, Case{Zone: second.Zone}).Text: "\nThe school\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestEveryLanguageIsComplete(t *testing.T) {
	for _, l := range texts.All {
		language, p := l.Tag, phrasebook{l}.defaults()
		for code := attendance.Present; code <= attendance.NoSchool; code++ {
			if l.Text("message.status."+code.String()) == "" {
				t.Errorf("%s has no words for %v", language, code)
			}
		}
		if err := p.check(); err != nil {
			t.Errorf("%s: %v", language, err)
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
