package health

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/siteclock"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/checklist"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

// This file adds the findings about maintenance: time corrections, backups, certificates, ports, remote access, the
// gateway for messages, and the age of the binary.

// These are the names of the setup checklist's steps for the backups and the recovery sheet, a printed page with the
// key that opens the backups. A school that has skipped a step gets no reminder of it.
const (
	BackupStep = "backup"
	SheetStep  = "sheet"
)

// addTimeCorrections reports a proposed time correction that waits for an administrator's answer. Such a correction
// would move the check-ins that a wrong clock has dated. The finding is grave only if there are affected days.
func (v *Status) addTimeCorrections(tx *store.ReadTx, affected attendance.DaySet) error {
	all, err := tx.TimeCorrections()
	if err != nil {
		return err
	}
	isOffered := func(s attendance.TimeCorrection) bool { return s.State == attendance.TimeCorrectionOffered }
	if !slices.ContainsFunc(all, isOffered) {
		return nil
	}

	level := Warning
	if len(affected) > 0 {
		level = Grave
	}
	v.add("shift", level)
	return nil
}

// addRetention asks how long to keep old data, once its deletion waits for that choice.
func (v *Status) addRetention(tx *store.ReadTx, now attendance.Millis) error {
	isNeeded, err := tx.NeedsRetentionChoice(tx.DayAt(now))
	if err != nil {
		return err
	}
	if isNeeded {
		v.add("held", Warning)
	}
	return nil
}

// addBackups adds the findings about failed or missing backups, and about the recovery sheet.
func (v *Status) addBackups(tx *store.ReadTx, b *backups.Backups, now time.Time) error {
	isCopy, errCopy := backups.IsCopy(tx)
	sum, errSum := b.Summary(tx, now)
	aside, err := checklist.Aside(tx) // the steps that the school has skipped
	if err := errors.Join(errCopy, errSum, err); err != nil {
		return err
	}

	if isCopy { // The cluster may be a copy of the school, so it does not act on external systems.
		v.add("copy", Grave)
	}
	if sum.Overdue != nil {
		v.add("backup", Grave, strings.Join(sum.Overdue, ", "))
	}
	if sum.Failed != nil {
		v.add("backup_failed", Warning, strings.Join(sum.Failed, ", "))
	}

	// The reminders begin with the first backup. A demo (IsSample) has nothing to lose.
	reminds := sum.Recent > 0 && !b.IsSample
	// Unless the backups are apart, one failed disk would destroy the data and its backups.
	if reminds && !sum.Apart && !slices.Contains(aside, BackupStep) {
		v.add("same_disk", Warning)
	}

	// Report a recovery sheet that lacks the key in use, or that was never shown although the cluster has a key.
	if sum.OldSheet {
		v.add("sheet", Warning)
	} else if reminds && len(b.Keys) > 0 && !sum.Sheet && !slices.Contains(aside, SheetStep) {
		v.add("no_sheet", Warning)
	}
	return nil
}

// addRestore warns until an administrator has finished the tasks that follow the restore of a backup.
func (v *Status) addRestore(tx *store.ReadTx) error {
	isOpen, err := backups.HasOpenTasks(tx)
	if err != nil {
		return err
	}
	if isOpen {
		v.add("restored", Warning)
	}
	return nil
}

// addCertificate adds the findings about TLS: an outdated certificate authority (CA), a host that it cannot sign, and a
// certificate that expires soon, has expired, or could not be obtained.
func (v *Status) addCertificate(tx *store.ReadTx, address domain.Service, now time.Time) error {
	served := address.Served()
	if served.HasRootKey { // The school's own CA is from release 0.3.0 or earlier.
		v.add("old_authority", Warning)
	}
	if served.Uncovered != "" {
		v.add("uncovered_host", Grave, served.Uncovered)
	}

	// The certificate comes from a file, or was ordered for the school's domain. Report the first that expires soon.
	for _, valid := range []domain.Validity{served.File, served.Ordered} {
		switch {
		case !valid.EndsSoon(now):
			continue
		case valid.Until.Before(now):
			v.add("certificate_ended", Grave, attendance.MillisOf(valid.Until))
		default:
			v.add("certificate_ends", Warning, attendance.MillisOf(valid.Until))
		}
		return nil
	}
	if !served.Managed {
		return nil
	}

	// The domain gets no certificate if this node cannot decrypt the settings. It also has none if the last order has
	// failed, and the node does not serve that domain yet.
	settings, order, err := address.Read(tx)
	if errors.Is(err, items.ErrSealed) || err == nil && order.Fault != "" && settings.Domain != served.Domain {
		v.add("no_certificate", Warning)
		return nil
	}
	return err
}

// addPorts reports the ports 80 and 443 if the school's domain needs them and this node cannot open them.
func (v *Status) addPorts(served domain.Served) {
	for _, p := range served.Ports {
		switch p.Harm {
		case domain.NoAddress:
			v.add("port_lost", Grave, strconv.Itoa(p.Port))
		case domain.NoPermission:
			v.add("port_denied", Warning, strconv.Itoa(p.Port))
		case domain.NoRenewal:
			v.add("port_renewal", Warning, strconv.Itoa(p.Port))
		case domain.Harmless:
		}
	}
}

// addAge warns if the binary's source is more than a year old. It adds nothing if that date is unknown, or if the
// cluster's time is in doubt.
func (v *Status) addAge(date, now time.Time, t siteclock.Status) {
	isKnown := !date.IsZero() && t.Doubt == "" && !t.Jumped
	if isKnown && now.After(date.AddDate(1, 0, 0)) {
		v.add("old_program", Warning, attendance.MillisOf(date))
	}
}

// addHome reports a failed check of the public URL, at which people reach the school from home.
func (v *Status) addHome(tx *store.ReadTx) error {
	way, err := home.Stored(tx)
	if err != nil {
		return err
	}

	fault, err := way.ReadFault(tx)
	if err != nil {
		return err
	}
	switch fault {
	case "":
	case home.Exposed: // All routes are reachable from the internet by mistake.
		v.add("home_exposed", Grave, way.Address)
	case home.Unchecked: // The check got no response, perhaps because the school's own link is down.
		v.add("home_unchecked", Warning, way.Address)
	default:
		v.add("home_down", Warning, way.Address)
	}
	return nil
}

// addGateway reports the number of messages to guardians that the message gateway has failed to send.
func (v *Status) addGateway(tx *store.ReadTx, now attendance.Millis) error {
	stuck, err := notices.Stuck(tx, now)
	if err != nil {
		return err
	}
	if len(stuck) > 0 {
		v.add("gateway", Warning, len(stuck))
	}
	return nil
}
