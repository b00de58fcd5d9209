package fsm

import (
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// putItem sets or deletes an item, which is a named value that all nodes share, such as the school's logo. The event
// contains only the name. If the item is a secret, its old value is then purged from the nodes' logs and files.
func (a *applier) putItem(b attendance.PutItem) (attendance.Outcome, error) {
	old, err := a.Item(b.Name)
	if err != nil {
		return attendance.Outcome{}, err
	}
	note := attendance.AuditNote{Action: attendance.ItemSetAction, Subject: b.Name}
	switch {
	case b.Compare && b.Version != old.Version: // The item has changed since the sender read it.
		return a.refuse(attendance.FactChanged, 0)
	case len(b.Value) == 0:
		note.Action = attendance.ItemDeletedAction
	case old.Version == 0 && len(a.ItemNames("")) >= attendance.MaxItems: // Version 0 means that the item is new.
		return a.refuse(attendance.TooMany, 0)
	}

	out, err := a.decide(attendance.AuditNoted, note)
	if err != nil {
		return attendance.Outcome{}, err
	}
	// A secret was replaced or deleted. PurgeIndex makes the nodes discard earlier log entries and snapshots, which
	// contain the old value. Entries from before SecretLevel did not do that.
	if old.Version != 0 && strings.HasPrefix(b.Name, attendance.SecretPrefix) && a.level >= attendance.SecretLevel {
		r := a.Retention()
		r.PurgeIndex = a.entry
		if err := a.PutRetention(r); err != nil {
			return attendance.Outcome{}, err
		}
	}
	if b.Name == attendance.LogoItem && a.level >= attendance.ImprintLevel {
		if err := a.KeepLogo(old); err != nil {
			return attendance.Outcome{}, err
		}
	}
	// While NoStaffItem exists, the school takes no attendance of its staff. Record when that begins or ends.
	if exists := len(b.Value) > 0; b.Name == attendance.NoStaffItem && exists != (old.Version != 0) {
		if err := a.pauseStaff(exists); err != nil {
			return attendance.Outcome{}, err
		}
	}
	return out, a.PutItem(attendance.Item{Name: b.Name, Value: b.Value, Version: out.Seq})
}
