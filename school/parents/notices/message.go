package notices

import (
	"cmp"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
)

// Message builds a message to a guardian. It fills the values in c, such as the pupil's name, into the school's own
// text for the kind, or else into the standard text. The caller adds the id and the phone.
func (s Settings) Message(kind gateway.Kind, c Case) gateway.Message {
	if kind == gateway.Absence && c.Page != "" {
		kind = gateway.AbsenceWithLink
	}
	p, values := s.phrases(), s.values(kind, c)
	m := gateway.Message{
		Kind: kind, Language: p.Tag,
		Text: fill(cmp.Or(s.Texts.of(kind), p.standard(kind)), values),
	}
	// A gateway that works with approved templates gets the values separately, in the order of the standard text.
	for _, found := range placeholder.FindAllString(p.standard(kind), -1) {
		m.Params = append(m.Params, gateway.Param{Name: strings.Trim(found, "{}"), Value: values[found]})
	}
	return m
}

// of returns the text for a kind; "" if a school cannot replace that text, or has kept the standard one.
func (t Texts) of(kind gateway.Kind) string {
	switch kind {
	case gateway.Absence, gateway.AbsenceWithLink:
		return t.Absent
	case gateway.Lateness:
		return t.Late
	case gateway.Retraction:
		return t.Retraction
	}
	return ""
}

// kindOf returns the kind of message for a notice, which is the stored state of a message. A notice with a topic is a
// bulletin, and any other notice reports an absence or a lateness, or retracts such a report.
func kindOf(key attendance.NoticeKey) gateway.Kind {
	switch {
	case key.Topic == attendance.RequestTopic: // A guardian has requested leave.
		return gateway.Confirmation
	case key.Topic == attendance.StayedTopic: // The pupil was not sent home after all.
		return gateway.Retraction
	case retractsPassage(key):
		return gateway.Retraction
	case key.IsBulletin(): // The other topics have the names of their kinds.
		return gateway.Kind(key.Topic.String())
	case key.Retracts:
		return gateway.Retraction
	case key.About == attendance.Late:
		return gateway.Lateness
	}
	return gateway.Absence
}
