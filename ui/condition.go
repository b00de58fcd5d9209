package ui

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Condition is the one-line status of a page in a menu. With the zero value, the menu shows the page's purpose instead.
type Condition struct {
	Line string
	Tone string // good, warn, bad, or plain for what is unknown or not set up
}

// Fine returns the condition of a page that is in order. Its line has the parts that are not empty.
func Fine(parts ...string) Condition { return condition("good", parts) }

// Idle returns the condition of something that is unknown, off, or not set up.
func Idle(parts ...string) Condition { return condition("plain", parts) }

// Trouble returns the condition of something that needs the administrator.
func Trouble(parts ...string) Condition { return condition("warn", parts) }

func condition(tone string, parts []string) Condition {
	return Condition{Line: strings.TrimSuffix(joinFilled(parts, " · "), "."), Tone: tone}
}

// Condition returns the first sentence of the warning as a status line.
func (w Warning) Condition(lang Lang) Condition {
	st := Trouble(w.Sentences(lang).First)
	if w.Grave {
		st.Tone = "bad"
	}
	return st
}

// Count returns the text with a key, filled with n, or "" if n is 0. For 1 it prefers the key with the suffix ".one".
func (l Lang) Count(key string, n int) string {
	if n == 0 {
		return ""
	}
	if n == 1 && l.Text(key+".one") != "" {
		key += ".one"
	}
	return l.Text(key, grouped(strconv.Itoa(n), l.Text("separator.thousands")))
}

// Listed returns the parts that are not empty, with commas between them.
func Listed(parts ...string) string { return joinFilled(parts, ", ") }

func joinFilled(parts []string, separator string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return part == "" }), separator)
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

// DevicesCondition returns the status line of the Devices page: the first problem of an attendance machine, such as a
// fingerprint reader, or else the number of devices. devices lists the devices that are not revoked, including the
// machines. isPartial is true if a server does not answer, to which a device may be connected.
func DevicesCondition(lang Lang, devices []Token, machines Machines, isPartial bool, now time.Time) Condition {
	for _, m := range machines.Known {
		switch {
		case m.HasMoved:
			return Trouble(lang.Text("stand.machine_moved", m.Name))
		case m.Silent && m.At.IsZero(): // The machine is not in contact, and its last contact is unknown.
			return Trouble(lang.Text("stand.silent", m.Name))
		case m.Silent:
			return Trouble(lang.Text("stand.silent_since", m.Name, lang.When(m.At, now)))
		case m.Waiting > 0: // Uploaded check-ins wait for approval.
			return Trouble(m.Name + ": " + lang.Count("bundle.waiting", int(m.Waiting)))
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

	all := lang.Count("stand.devices", len(devices))
	connected := slices.DeleteFunc(slices.Clone(devices), func(t Token) bool { return !t.Connected })
	if len(connected) == 0 && isPartial {
		return Idle(all)
	}
	if len(connected) == 0 {
		return Idle(all, lang.Text("stand.none_connected"))
	}
	return Fine(all, lang.Count("stand.connected", len(connected)))
}
