package machines

import (
	"context"
	"errors"
	"fmt"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/school/access"
	"hadir/school/checkin"
	"hadir/store"
)

// linesPerStep is the number of lines in one command about a bundle. A step then costs about as much as a check-in.
const linesPerStep = 25

// checkIn is a line that needs no person.
type checkIn struct {
	key  string
	body attendance.CheckIn
}

// Upload stores the new lines of a machine, and then its stamp. After an error the machine sends them again.
func (m *Machines) Upload(ctx context.Context, c *access.Caller, lines []attendance.MachineLine, stamp string) error {
	var recent []checkIn
	var old []attendance.MachineLine
	var before store.Machine
	if _, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) (err error) {
		if before, err = s.Machine(c.Device.ID); err == nil {
			recent, old, err = sortLines(s, *c.Device, lines)
		}
		return err
	}); err != nil {
		return err
	}
	for _, line := range recent {
		req := checkin.Request{Body: line.body, Key: line.key, Received: m.Clock.Now()}
		if _, err := m.CheckIns.CheckIn(ctx, c, req); err != nil {
			return err
		}
	}
	if err := addToBundle(ctx, c, old); err != nil {
		return fmt.Errorf("cannot add lines to the bundle of machine %d: %w", c.Device.ID, err)
	}
	isNew := stamp != before.Stamp && attendance.CheckStamp(stamp) == nil
	if !isNew || m.CheckIns.Queue.Depth().Waiting > 0 {
		return nil
	}
	if _, err := c.Step(ctx, attendance.Upload{Stamp: stamp}); err != nil { // the machine only repeats known lines
		m.Log.Info("cannot store the stamp of a machine", "machine", c.Device.ID, "error", err)
	}
	return nil
}

// addToBundle proposes the new ones among old lines. It looks them up step by step: all at once would delay check-ins.
func addToBundle(ctx context.Context, c *access.Caller, old []attendance.MachineLine) error {
	for len(old) > 0 {
		var command attendance.Upload
		if _, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
			for ; len(old) > 0 && len(command.Lines) < linesPerStep; old = old[1:] {
				if !s.KnowsLine(c.Device.ID, old[0].Key(*c.Device)) {
					command.Lines = append(command.Lines, old[0])
				}
			}
			return nil
		}); err != nil || len(command.Lines) == 0 {
			return err
		}
		if _, err := c.Step(ctx, command); err != nil {
			return err
		}
	}
	return nil
}

// sortLines returns the new lines to check in, and the lines for the bundle, of which some may be known.
func sortLines(s *access.Scope, machine attendance.Token, lines []attendance.MachineLine) (
	recent []checkIn, old []attendance.MachineLine, err error,
) {
	seen := make(map[string]bool)
	old = make([]attendance.MachineLine, 0, len(lines))
	for _, line := range lines {
		at := s.Params().Zone.Instant(line.Wall)
		waits, err := needsPerson(s, line, at)
		if err != nil {
			return nil, nil, err
		}
		if waits {
			old = append(old, line)
			continue
		}
		key := line.Key(machine)
		if seen[key] || s.KnowsLine(machine.ID, key) {
			continue
		}
		seen[key] = true
		b := attendance.CheckIn{Badge: line.Badge(), Kind: button(machine, line), ClientTime: at, ClaimTrusted: true}
		recent = append(recent, checkIn{key, b})
	}
	return recent, old, nil
}

// needsPerson reports whether a line with a time belongs in the bundle. Today's unknown PINs are for the front desk.
func needsPerson(s *access.Scope, line attendance.MachineLine, at attendance.Millis) (bool, error) {
	if _, reason := s.Params().OwnTime(at, s.Now(), s.Now(), s.Meta().Floor); reason != attendance.NoReason {
		return true, nil
	}
	if at >= s.Params().Zone.Start(s.Today()) {
		return false, nil
	}
	u, err := s.Holder(line.Badge())
	if errors.Is(err, store.ErrNotFound) {
		return true, nil
	}
	return !u.Active || !s.Sees(u.ID), err
}

// button returns the type that was pressed for a line, or 0 if the schedule decides.
func button(machine attendance.Token, line attendance.MachineLine) attendance.Kind {
	if machine.OwnDirection {
		return line.Kind
	}
	return 0
}

// direction returns the type of a line: by the button, or by the schedule of its holder or else of the site.
func direction(tx *store.ReadTx, machine attendance.Token, line attendance.MachineLine) (attendance.Kind, error) {
	if kind := button(machine, line); kind != 0 {
		return kind, nil
	}
	holder, err := tx.HolderID(line.Badge())
	if err != nil {
		return 0, err
	}
	return tx.Direction(holder, tx.Params().Zone.Instant(line.Wall))
}
