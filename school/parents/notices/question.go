package notices

import (
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
)

// This file builds texts that teachers send to guardians from their own phones, without the school's gateway. A Case
// contains the values for a text, such as the pupil's name and attendance code.

// Question returns the text that a teacher sends by hand about a missing pupil; "" for any other attendance code.
func (s Settings) Question(c Case) string {
	return s.byHand(s.phrases().Text("message.question."+c.Mark.Code.String()), c)
}

// Invitation returns the text with which a teacher opens a chat about a pupil whose attendance is worrying.
func (s Settings) Invitation(c Case) string {
	return fill(s.phrases().Text("message.invitation"), s.values("", c))
}

// SentHomeText returns the text that a teacher sends by hand about a pupil who was sent home ill at c.Now.
func (s Settings) SentHomeText(c Case) string {
	c.Mark = attendance.Mark{}
	return s.byHand(s.phrases().standard(gateway.SentHome), c)
}

// byHand fills in a template. For a pupil without a class, it drops the parentheses that would stay empty.
func (s Settings) byHand(template string, c Case) string {
	if c.Class == "" {
		template = strings.Replace(template, " ({class})", "", 1)
	}
	return fill(template, s.values("", c))
}
