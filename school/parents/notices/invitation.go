package notices

import "cmp"

var invitations = map[Language]string{
	Indonesian: "Yth. Bapak/Ibu, kami ingin membicarakan kehadiran {name} ({class}) di sekolah. " +
		"Kapan Bapak/Ibu ada waktu? Terima kasih.\n{school}",
	English: "Dear parent, we would like to talk about the attendance of {name} ({class}). " +
		"When do you have time? Thank you.\n{school}",
}

// Invitation returns the text with which a teacher opens a chat about a pupil at risk.
func (s Settings) Invitation(c Case) string {
	return fill(invitations[cmp.Or(s.Language, Indonesian)], s.values("", c))
}
