package pages

import (
	"errors"
	"slices"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/httpapi/records"
	"hadir/store"
	"hadir/ui"
)

// uiEvidence returns the evidence of a user's check-in. names is from namesOf.
func uiEvidence(names func(uint64) (string, error), user uint64, e attendance.Evidence) (out ui.Evidence, err error) {
	switch {
	case e.Place != 0:
		out.Kind = e.Place.String()
	case e.By.Kind == attendance.DevicePrincipal:
		out.Kind = "gate"
	default:
		out.Kind = "none"
	}
	if other := e.OtherUser(user); other != 0 {
		out.By, err = names(other)
	}
	return out, err
}

// evidenceAt returns the evidence of the check-in in an event; zero for the seq 0.
func evidenceAt(tx *store.ReadTx, seq uint64) (ui.Evidence, error) {
	if seq == 0 {
		return ui.Evidence{}, nil
	}
	e, err := tx.Event(seq)
	if err != nil {
		return ui.Evidence{}, err
	}
	return uiEvidence(namesOf(tx), e.DataSubject(), e.Evidence())
}

// uiRows returns records with the names of their people and their evidence.
func uiRows(tx *store.ReadTx, page []attendance.Record) (rows []ui.Row, err error) {
	names, zone := namesOf(tx), site(tx.Params().Zone)
	for _, r := range page {
		name, errName := names(r.UserID)
		evidence, err := uiEvidence(names, r.UserID, r.Evidence)
		if err := errors.Join(errName, err); err != nil {
			return nil, err
		}
		row := ui.Row{
			Name: name, Kind: r.Kind.String(), At: zone.local(r.At), Node: r.Node, ID: r.ID, User: r.UserID, Offline: r.Offline,
			Evidence: evidence,
		}
		if r.FirstSeenAt < r.At {
			row.Seen = zone.local(r.FirstSeenAt)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// readDoubts returns what looks like cheating today, among the people whom the caller may see.
func (s *Site) readDoubts(r *auth.Request) (d ui.Doubts, err error) {
	d.Admin = r.Kind() == auth.Admin
	err = s.readLive(r, query(r), &d.Live, func(tx *auth.Scope, day attendance.Day) error {
		d.Date, d.HasPlaces = day.String(), len(tx.Places()) > 0
		return errors.Join(readOutside(tx, day, &d), readSkipping(tx, day, &d))
	})
	return d, err
}

// maxDoubtRows bounds the check-ins of one person. The earliest are shown.
const maxDoubtRows = 4

// readOutside lists each person with a check-in outside all places, the latest first.
func readOutside(tx *auth.Scope, day attendance.Day, d *ui.Doubts) error {
	found, errFound := records.Outside(tx, day)
	rows, err := uiRows(tx.ReadTx, found)
	if err := errors.Join(errFound, err); err != nil {
		return err
	}
	position := make(map[uint64]int)
	for _, row := range rows {
		if _, listed := position[row.User]; !listed {
			class, err := classOf(tx.ReadTx, row.User)
			if err != nil {
				return err
			}
			position[row.User] = len(d.Outside)
			d.Outside = append(d.Outside, ui.Doubt{User: row.User, Name: row.Name, Class: class})
		}
		doubt := &d.Outside[position[row.User]]
		doubt.Rows = slices.Insert(doubt.Rows[:min(len(doubt.Rows), maxDoubtRows-1)], 0, row)
	}
	return nil
}

// readSkipping lists those who had arrived and were missing at a roll call.
func readSkipping(tx *auth.Scope, day attendance.Day, d *ui.Doubts) error {
	rolls, err := records.ReadRolls(tx, day)
	if err != nil {
		return err
	}
	members, groups := membersOf(rolls)
	for _, m := range members {
		if !m.Skipping() {
			continue
		}
		member := site(tx.Params().Zone).member(m.Name, m.Mark)
		if member.Evidence, err = evidenceAt(tx.ReadTx, m.Arrival); err != nil {
			return err
		}
		d.Skipping = append(d.Skipping, ui.Doubt{User: m.ID, Name: m.Name, Class: groups[m.ID], Mark: &member})
	}
	return nil
}
