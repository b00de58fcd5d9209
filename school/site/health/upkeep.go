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

// The names of the checklist's steps for the backups and the recovery sheet. A school that has skipped a step gets no
// reminder of it.
const (
	BackupStep = "backup"
	SheetStep  = "sheet"
)

// addShifts reports an unanswered time correction. It is grave only if there are affected days.
func (v *Verdict) addShifts(tx *store.ReadTx, affected attendance.DaySet) error {
	all, err := tx.Shifts()
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(all, func(s attendance.Shift) bool { return s.State == attendance.ShiftOffered }) {
		return nil
	}

	level := Warning
	if len(affected) > 0 {
		level = Grave
	}
	v.add("shift", level)
	return nil
}

func (v *Verdict) addBackups(tx *store.ReadTx, b *backups.Backups, now time.Time) error {
	isCopy, errCopy := backups.IsCopy(tx)
	sum, errSum := b.Summary(tx, now)
	aside, err := checklist.Aside(tx)
	if err := errors.Join(errCopy, errSum, err); err != nil {
		return err
	}

	if isCopy {
		v.add("copy", Grave)
	}
	if sum.Overdue != nil {
		v.add("backup", Grave, strings.Join(sum.Overdue, ", "))
	}
	if sum.Failed != nil {
		v.add("backup_failed", Warning, strings.Join(sum.Failed, ", "))
	}

	wantsBackups := !slices.Contains(aside, BackupStep)
	hasBackups := sum.Nightly || sum.Recent > 0
	today := tx.DayAt(attendance.MillisOf(now))
	needsBackups := b.ByDefault || hasBackups || !b.IsSample && checklist.HasBegun(tx, today)
	if wantsBackups && needsBackups && !hasBackups {
		v.add("no_backup", Warning)
	}
	if wantsBackups && sum.Recent > 0 && !sum.Apart {
		v.add("same_disk", Warning)
	}

	if sum.OldSheet {
		v.add("sheet", Warning)
	} else if needsBackups && len(b.Keys) > 0 && !sum.Sheet && !slices.Contains(aside, SheetStep) {
		v.add("no_sheet", Warning)
	}
	return nil
}

func (v *Verdict) addRestore(tx *store.ReadTx) error {
	isOpen, err := backups.HasOpenTasks(tx)
	if err != nil {
		return err
	}
	if isOpen {
		v.add("restored", Warning)
	}
	return nil
}

func (v *Verdict) addCertificate(tx *store.ReadTx, address domain.Service, now time.Time) error {
	served := address.Served()
	if served.HasRootKey && tx.Meta().Level >= attendance.AuthorityLevel {
		v.add("old_authority", Warning)
	}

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

	settings, order, err := address.Read(tx)
	if errors.Is(err, items.ErrSealed) || err == nil && order.Fault != "" && settings.Domain != served.Domain {
		v.add("no_certificate", Warning)
		return nil
	}
	return err
}

func (v *Verdict) addPorts(served domain.Served) {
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
func (v *Verdict) addAge(date, now time.Time, t siteclock.Status) {
	isKnown := !date.IsZero() && t.Doubt == "" && !t.Jumped
	if isKnown && now.After(date.AddDate(1, 0, 0)) {
		v.add("old_program", Warning, attendance.MillisOf(date))
	}
}

func (v *Verdict) addHome(tx *store.ReadTx) error {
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
	case home.Exposed:
		v.add("home_exposed", Grave, way.Address)
	case home.Unchecked:
		v.add("home_unchecked", Warning, way.Address)
	default:
		v.add("home_down", Warning, way.Address)
	}
	return nil
}

func (v *Verdict) addGateway(tx *store.ReadTx, now attendance.Millis) error {
	stuck, err := notices.Stuck(tx, now)
	if err != nil {
		return err
	}
	if len(stuck) > 0 {
		v.add("gateway", Warning, len(stuck))
	}
	return nil
}
