package servers

import (
	"slices"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Restored is the page that an administrator sees after the school was restored from a backup. All changes since that
// backup are lost, so the page lists what must be repeated or checked.
type Restored struct {
	ui.Inputs
	// IsCopy reports whether the school was restored as a copy, which sends nothing.
	IsCopy bool
	IsOpen bool // the tasks are not finished
	// NoGate reports whether the school takes attendance only by roll call, so that it uses no cards.
	NoGate bool
	// HasAuthority reports whether the school has its own certificate authority (CA).
	HasAuthority bool
	// IsHosted reports whether a hosting provider runs the school's servers.
	IsHosted bool
	// Until is the time of the last change in the backup. It is zero unless the setup has restored the backup.
	Until  time.Time
	Kiosks []RestoredKiosk
}

// RestoredKiosk shows how far a kiosk (a tablet at the gate) has resent the card scans that the restore has lost.
type RestoredKiosk struct {
	Name     string
	Progress string // selects the text resending.PROGRESS: not_seen, resending or complete
	// Unsent counts the scans that the kiosk has yet to send, and Refused those that the server has refused.
	Unsent, Refused int
	// At is the time of the kiosk's last report, or zero.
	At time.Time
}

// Tone returns the tone of the kiosk's row.
func (k RestoredKiosk) Tone() string {
	if k.At.IsZero() || k.Refused > 0 {
		return "warn"
	}
	if k.Unsent > 0 {
		return "info"
	}
	return "good"
}

// RestoredTask is a task on the [Restored] page. Its key selects the texts redo.KEY and hub.PAGE.
type RestoredTask struct{ Key, Page, Href string }

// Tasks returns what must be repeated or checked, the most urgent first.
func (r Restored) Tasks() []RestoredTask {
	all := []RestoredTask{
		{"old", "cluster", "/cluster"},
		{"disk", "backups", "/admin/backups"},
		{"rights", "people", "/admin/people"},
		{"links", "groups", "/admin/groups"},
		{"authority", "address", "/admin/address"},
		{"devices", "tokens", "/admin/tokens"},
		{"days", "recap", "/recap"},
		{"messages", "desk", "/desk"},
		{"people", "groups", "/admin/groups"},
		{"cards", "cards", "/admin/cards"},
		{"programs", "export", "/admin/export"},
	}
	// A hosted school manages no servers, backup disk or SQL export, so those three tasks are replaced.
	if r.IsHosted {
		all[0] = RestoredTask{"old", "guide", "/guide/hosted"}
		all[1] = RestoredTask{"area", "places", "/admin/places"}
		all[len(all)-1] = RestoredTask{"programs", "tokens", "/admin/tokens?scope=api"}
	}
	// Leave out the tasks about cards and about the CA if the school does not use them.
	return slices.DeleteFunc(all, func(t RestoredTask) bool {
		return r.NoGate && t.Key == "cards" || !r.HasAuthority && t.Key == "authority"
	})
}
