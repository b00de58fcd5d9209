package notices

import (
	"cmp"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/gateway"
)

// Message returns the message of a kind about a case. The caller adds the id and the phone.
func (s Settings) Message(kind gateway.Kind, c Case) gateway.Message {
	if kind == gateway.Absence && c.Page != "" {
		kind = gateway.AbsenceWithLink
	}
	p, values := s.phrases(), s.values(kind, c)
	m := gateway.Message{
		Kind: kind, Language: p.Tag,
		Text: fill(cmp.Or(s.Texts.of(kind), p.standard(kind)), values),
	}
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

// kindOf returns the kind of the message of a notice.
func kindOf(key attendance.NoticeKey) gateway.Kind {
	switch {
	case key.Topic == attendance.RequestTopic:
		return gateway.Confirmation
	case key.Topic == attendance.StayedTopic:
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
