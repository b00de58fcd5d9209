package ui

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Condition is how things stand on a page, in one line. With the zero value a row shows the page's purpose.
type Condition struct {
	Line string
	Tone string // good, warn, bad, or plain for what is unknown or not set up
}

// Fine returns the condition of a page that is in order. Its line has the parts that are not empty.
func Fine(parts ...string) Condition { return condition("good", parts) }

// Idle is Fine for what is unknown, off, or not set up.
func Idle(parts ...string) Condition { return condition("plain", parts) }

// Trouble is Fine for what needs the administrator.
func Trouble(parts ...string) Condition { return condition("warn", parts) }

func condition(tone string, parts []string) Condition {
	parts = slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return part == "" })
	return Condition{Line: strings.TrimSuffix(strings.Join(parts, " · "), "."), Tone: tone}
}

// Condition returns the first sentence of the fact.
func (w Warning) Condition(lang Lang) Condition {
	st := Trouble(w.Sentences(lang).First)
	if w.Grave {
		st.Tone = "bad"
	}
	return st
}

// Counts returns some counts as a list, without those that are zero. The name of each is the key of its text, which
// gets the end ".one" for 1 if there is such a text.
func (l Lang) Counts(all ...Tally) string {
	var texts []string
	for _, t := range all {
		if t.Count == 0 {
			continue
		}
		if t.Count == 1 && l.Text(t.Name+".one") != "" {
			t.Name += ".one"
		}
		texts = append(texts, l.Text(t.Name, grouped(strconv.Itoa(t.Count), l.Text("separator.thousands"))))
	}
	return strings.Join(texts, ", ")
}

// When returns a past time as seen from now, such as "yesterday at 02:00".
func (l Lang) When(t, now time.Time) string {
	clock := strings.ReplaceAll(t.Format("15:04"), ":", l.Text("separator.clock"))
	switch t.Format(time.DateOnly) {
	case now.Format(time.DateOnly):
		return l.Text("pc.today", clock)
	case now.AddDate(0, 0, -1).Format(time.DateOnly):
		return l.Text("stand.yesterday", clock)
	}
	return l.Text("pc.on", l.Date(t), clock)
}

// DevicesCondition returns the condition of the devices that are not revoked. The machines are among them.
func DevicesCondition(lang Lang, devices []Token, machines Machines, now time.Time) Condition {
	for _, m := range machines.Known {
		switch {
		case m.Silent && m.At.IsZero():
			return Trouble(lang.Text("stand.silent", m.Name))
		case m.Silent:
			return Trouble(lang.Text("stand.silent_since", m.Name, lang.When(m.At, now)))
		case m.Waiting > 0:
			return Trouble(m.Name + ": " + lang.Counts(Tally{"bundle.waiting", int(m.Waiting)}))
		case m.HasAlert():
			return Trouble(lang.Text("stand.machine_alert", m.Name))
		}
	}
	if len(machines.Unknown) > 0 {
		return Trouble(lang.Text("stand.new_machine"))
	}
	if len(devices) == 0 {
		return Idle(lang.Text("tokens.empty"))
	}

	all := lang.Counts(Tally{"stand.devices", len(devices)})
	connected := slices.DeleteFunc(slices.Clone(devices), func(t Token) bool { return !t.Connected })
	if len(connected) == 0 {
		return Idle(all, lang.Text("stand.none_connected"))
	}
	return Fine(all, lang.Counts(Tally{"stand.connected", len(connected)}))
}
