package acts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/settings"
)

// This file writes the activity log's lines about the school as a whole: settings, schedules and entries of the audit
// trail. A deed is the name of a translated sentence. w.earlier contains the version before a change, if it is known.

// auditNote describes an entry of the audit trail, such as a download or the printing of cards.
func (w *writer) auditNote(e attendance.Event, n attendance.AuditNote) Line {
	if isOfItem(n) {
		return w.item(e, n)
	}
	if note := n.PhotoNote(); note != 0 {
		return w.photo(e, n.Action, note)
	}
	if w.lang.Text("deed."+n.Action) == "" { // A newer release has written it.
		return Line{Sentence: w.sentence(e, e.Type.String(), name(n.Action))}
	}

	// A note about cards or guardians' links names their holders: one pupil, a group, or neither. Its text may count
	// them, as in "12 people". Show the holders by name instead of the raw subject.
	holders, subject := n.Holders(), name(n.Subject)
	var shown string // the number of people, who may be only a part of the group
	if count, isCounted := strings.CutSuffix(n.Note, " people"); isCounted && n.Subject == holders.String() {
		shown = w.lang.Text("log.people", count)
	}
	switch {
	case topicOf(n) == "export":
		subject = name(report.Database(n.Subject, e.Node))
	case holders.User != 0:
		subject = w.pupil(holders.User, w.dayOf(e))
	case holders.Group != 0:
		subject = w.group(holders.Group)
	case n.Subject == holders.String(): // The people are in no group.
		subject, shown = plain(cmp.Or(shown, w.lang.Text("log.several"))), ""
	}

	l := Line{Sentence: w.sentence(e, n.Action, subject), Group: holders.Group}
	l.add(shown)
	if _, isUse := access.UseFromHome(e); isUse {
		l.add(n.Note)
	}
	if topicOf(n) == "queue" && e.Principal.Kind == attendance.UserPrincipal { // The administrator has typed the note.
		l.add(quoted(n.Note))
	}
	return l
}

// isOfItem reports whether an audit note records the change of an item, which is a named value in the replicated state,
// such as a setting.
func isOfItem(n attendance.AuditNote) bool {
	return n.Action == attendance.ItemSetAction || n.Action == attendance.ItemDeletedAction
}

// ItemKey returns the suffix of the text key that labels an item. For the item secret/https/authority/2, it is
// https_authority.
func ItemKey(item string) string {
	words := strings.FieldsFunc(strings.TrimPrefix(item, attendance.SecretPrefix), func(r rune) bool {
		return r < 'a' || r > 'z'
	})
	return strings.Join(words, "_")
}

// item describes the change of an item. The event does not contain the value. The new position of a switch is known
// nevertheless, because its item exists only while the switch differs from its default.
func (w *writer) item(e attendance.Event, n attendance.AuditNote) Line {
	isStoredAs := func(s settings.Setting) bool { return s.IsSwitch() && s.Switch.Item() == n.Subject }
	if i := slices.IndexFunc(settings.All, isStoredAs); i >= 0 {
		s, deed := settings.All[i], "switched_off"
		// Deleting the item restores the default, and setting it selects the opposite.
		if s.Switch.Default == (n.Action == attendance.ItemDeletedAction) {
			deed = "switched_on"
		}
		return Line{Sentence: w.sentence(e, deed, name(w.lang.Text("param."+s.Name)))}
	}

	label := w.lang.Text("logitem." + ItemKey(n.Subject))
	if label == "" {
		label = n.Subject
	}
	l := Line{Sentence: w.sentence(e, n.Action, name(label))}

	// An item of an attendance machine has the id of the machine's token in its name.
	var machine uint64
	if _, err := fmt.Sscanf(n.Subject, "machine/%d/", &machine); err == nil {
		l.add(w.token(machine).String())
	}
	return l
}

// params describes a change of the school's parameters, with the old and new value of each if the old ones are known.
func (w *writer) params(e attendance.Event, after attendance.Params) Line {
	l := Line{Sentence: w.sentence(e, e.Type.String())}
	before, isKnown := w.earlier[e.Seq].(attendance.ParamsChange)
	if !isKnown {
		return l
	}

	value := func(v settings.Value) string { return strings.TrimSpace(v.Text + " " + w.lang.Text("unit."+v.Unit)) }
	for _, c := range (settings.Values{Params: before.Params}).Changes(settings.Values{Params: after}) {
		l.add(w.change(w.lang.Text("param."+c.Name), value(c.Before), value(c.After)))
	}
	return l
}

// scheduleChange describes the hours that a change of a schedule has set, as in "Friday: 07:00–11:00 becomes
// 07:00–11:20". It compares the schedule's newest version with the hours that applied on that version's first day
// before the change. It returns nil if those hours are equal or unknown.
func (w *writer) scheduleChange(e attendance.Event, s attendance.Schedule) (details []string) {
	if len(s.Versions) == 0 {
		return nil
	}
	after := s.Versions[len(s.Versions)-1]
	earlier, _ := w.earlier[e.Seq].(attendance.Fact)
	was, isKnown := earlier.Content.(attendance.Schedule)
	// If the previous schedule is unknown, and the version begins on the day of the change or later, assume that the
	// change has added that version.
	if !isKnown && after.Since >= w.dayOf(e) {
		was = s.Without(after.Since)
	}
	before := was.On(after.Since)
	if before == nil {
		return nil
	}

	for day := range after.Week {
		weekday := w.lang.Text(fmt.Sprintf("weekday.%d", day))
		if change := w.change(weekday, w.hours(before.Week[day]), w.hours(after.Week[day])); change != "" {
			details = append(details, change)
		}
	}
	if len(details) == 0 {
		return nil
	}
	return append(details, w.days(after.Since.Onwards()))
}

// hours returns the words for the sessions of a day.
func (w *writer) hours(sessions []attendance.Hours) string {
	if len(sessions) == 0 {
		return w.lang.Text("code.no_school")
	}
	var all []string
	for _, h := range sessions {
		all = append(all, w.clock(h.Start)+"–"+w.clock(h.End))
	}
	return strings.Join(all, ", ")
}
