package admin

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/ui"
)

// Fine returns the condition of a page that is in order. Its line has the parts that are not empty.
func Fine(parts ...string) ui.Condition { return ui.NewCondition("good", parts) }

// Idle returns the condition of something that is unknown, off, or not set up.
func Idle(parts ...string) ui.Condition { return ui.NewCondition("plain", parts) }

// Listed returns the parts that are not empty, with commas between them.
func Listed(parts ...string) string { return ui.JoinFilled(parts, ", ") }

// DevicesCondition returns the status line of the Devices page: the first problem of an attendance machine, such as a
// fingerprint reader, or else the number of devices. devices lists the devices that are not revoked, including the
// machines. isPartial is true if a server does not answer, to which a device may be connected.
func DevicesCondition(
	lang ui.Lang, tokens []devices.Token, machines devices.Machines, isPartial bool, now time.Time,
) ui.Condition {
	for _, m := range machines.Known {
		switch {
		case m.HasMoved:
			return ui.Trouble(lang.Text("stand.machine_moved", m.Name))
		case m.Silent && m.At.IsZero(): // The machine is not in contact, and its last contact is unknown.
			return ui.Trouble(lang.Text("stand.silent", m.Name))
		case m.Silent:
			return ui.Trouble(lang.Text("stand.silent_since", m.Name, lang.When(m.At, now)))
		case m.Waiting > 0: // Uploaded check-ins wait for approval.
			return ui.Trouble(m.Name + ": " + lang.Count("bundle.waiting", int(m.Waiting)))
		case m.HasAlert():
			return ui.Trouble(lang.Text("stand.machine_alert", m.Name))
		}
	}
	if len(machines.Unknown) > 0 {
		return ui.Trouble(lang.Text("stand.new_machine"))
	}
	if len(tokens) == 0 {
		return Idle(lang.Text("tokens.empty"))
	}

	all := lang.Count("stand.devices", len(tokens))
	connected := slices.DeleteFunc(slices.Clone(tokens), func(t devices.Token) bool { return !t.Connected })
	if len(connected) == 0 && isPartial {
		return Idle(all)
	}
	if len(connected) == 0 {
		return Idle(all, lang.Text("stand.none_connected"))
	}
	return Fine(all, lang.Count("stand.connected", len(connected)))
}
