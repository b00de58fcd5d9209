package notices

import (
	"cmp"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
)

// questions has the texts with which a teacher asks about a missing pupil, by language and letter. They state what is
// recorded, because the pupil may be at school without a check-in.
var questions = map[Language]map[attendance.Code]string{
	Indonesian: {
		attendance.NotYet: "Yth. Bapak/Ibu, {name} ({class}) belum tercatat hadir pada {date}. " +
			"Apakah ananda sedang dalam perjalanan, atau berhalangan? Mohon kabarnya. Terima kasih.\n{school}",
		attendance.Absent: "Yth. Bapak/Ibu, {name} ({class}) tidak tercatat hadir pada {date}, " +
			"dan kami belum menerima keterangan. Mohon kabarnya. Terima kasih.\n{school}",
	},
	English: {
		attendance.NotYet: "Dear parent, {name} ({class}) is not yet recorded as present on {date}. " +
			"Is your child on the way, or unable to come? Please let us know. Thank you.\n{school}",
		attendance.Absent: "Dear parent, {name} ({class}) is not recorded as present on {date}, " +
			"and we have no note about it. Please let us know the reason. Thank you.\n{school}",
	},
}

// Question returns the text that a teacher sends by hand about a missing pupil; "" for any other letter.
func (s Settings) Question(c Case) string {
	return s.byHand(questions[cmp.Or(s.Language, Indonesian)][c.Mark.Code], c)
}

// SentHomeText returns the text that a teacher sends by hand about a pupil who was sent home ill at c.Now.
func (s Settings) SentHomeText(c Case) string {
	c.Mark = attendance.Mark{}
	return s.byHand(s.phrases().standard(gateway.SentHome), c)
}

func (s Settings) byHand(template string, c Case) string {
	if c.Class == "" {
		template = strings.Replace(template, " ({class})", "", 1)
	}
	return fill(template, s.values("", c))
}
