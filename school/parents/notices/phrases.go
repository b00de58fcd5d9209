package notices

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
	"github.com/hadir-school/hadir/ui/texts"
)

// phrasebook provides the phrases for messages in one language. They are stored in that language's file in ui/texts.
//
// WhatsApp has approved the standard texts as schools' templates, so the placeholders of a text never change.
type phrasebook struct{ texts.Language }

// phrases returns the words in the language of the settings, or in the default if the binary lacks that language.
func (s Settings) phrases() phrasebook { return phrasebook{texts.Of(string(s.Language))} }

// standard returns hadir's own text for a kind of message.
func (p phrasebook) standard(kind gateway.Kind) string {
	if kind == gateway.AbsenceWithLink {
		return p.standard(gateway.Absence) + "\n\n" + p.Text("message.page")
	}
	return p.Text("message.kind." + string(kind))
}

// defaults returns the standard texts that a school may replace: for an absence, a lateness, and the correction of
// either.
func (p phrasebook) defaults() Texts {
	return Texts{p.standard(gateway.Absence), p.standard(gateway.Lateness), p.standard(gateway.Retraction)}
}

// status returns the phrase for an attendance code. A day without a code counts as a day without school.
func (p phrasebook) status(code attendance.Code) string {
	return cmp.Or(p.Text("message.status."+code.String()), p.Text("message.status.no_school"))
}

// request returns the kind of leave that a request asks for, and its days.
func (p phrasebook) request(n attendance.Note) (leave, days string) {
	var runs []string
	for _, run := range n.Runs() {
		text := p.date(run.Since)
		if run.Len() > 1 {
			text += " – " + p.date(run.Until-1)
		}
		runs = append(runs, text)
	}
	days = strings.Join(runs, "; ")
	// The leave covers only some hours of each day.
	if n.HasHours() && !n.Continuous {
		days = p.Text("message.some_hours", days)
	}

	if n.Code == attendance.Sick {
		return p.Text("message.sick_leave"), days
	}
	return p.Text("message.other_leave"), days
}

// samplePupil returns the pupil's name for a test message.
func (p phrasebook) samplePupil() string { return p.Text("message.sample_pupil") }

func (p phrasebook) date(d attendance.Day) string { return p.LongDate(d.Time()) }

// clock formats a minute of the day, such as 420 as "07:00" or "07.00".
func (p phrasebook) clock(minute int) string {
	return fmt.Sprintf("%02d%s%02d", minute/60, p.Text("separator.clock"), minute%60)
}
