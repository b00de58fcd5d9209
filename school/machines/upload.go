package machines

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/store"
)

// This file handles an upload from an attendance machine. Each line of an upload is one check-in: a local time, and a
// PIN that identifies the person. A plausible line is checked in at once. A doubtful line, such as one dated in the
// year 2000, goes to the machine's bundle, where it awaits an administrator's decision. The stamp is the machine's
// upload cursor, after which it resumes sending.

// linesPerStep is the number of lines in one command about a bundle. A step then costs about as much as a check-in.
const linesPerStep = 25

// checkIn is a line that can be checked in without an administrator's decision.
type checkIn struct {
	key  string
	body attendance.CheckIn
}

// Upload stores the new lines of a machine, and then its stamp. After an error the machine sends them again.
func (m *Machines) Upload(ctx context.Context, c *access.Caller, lines []attendance.MachineLine, stamp string) error {
	d, err := m.checkDates(ctx, c, lines)
	if err != nil {
		return err
	}
	if d.hasBacklog {
		m.NoteBacklog(c.Device.Serial)
		defer m.NoteBacklog(c.Device.Serial) // A large upload takes minutes, and the next one may follow it.
	}

	var u sorted
	var clock Finding
	var before Machine
	var resendProof attendance.Memory
	// Divide the lines, and see whether they prove that the machine is resending its log as requested.
	if _, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) (err error) {
		if before, err = Find(s, c.Device.ID); err != nil {
			return err
		}
		if resendProof, err = takenBy(s, before, lines); err != nil {
			return err
		}
		if clock, err = readClock(s, *c.Device, lines); err != nil {
			return err
		}
		u, err = sortLines(s, *c.Device, d)
		return err
	}); err != nil {
		return err
	}
	// Record the error of the machine's clock, and store the lines.
	m.AddFindings(Contact{Serial: c.Device.Serial, Clock: clock})
	for _, line := range u.recent {
		req := checkin.Request{Body: line.body, Key: line.key, Received: m.Clock.Now()}
		if _, err := m.CheckIns.CheckIn(ctx, c, req); err != nil {
			return err
		}
	}
	for _, all := range []attendance.Upload{{Lines: u.old}, {Lines: d.misdated, IsMisdated: true}} {
		if err := addToBundle(ctx, c, all); err != nil {
			return fmt.Errorf("cannot add lines to the bundle of machine %d: %w", c.Device.ID, err)
		}
	}
	// Ending the request for the log clears the stored stamp.
	if resendProof.Request != 0 && m.advance(ctx, c, resendProof) {
		before.Stamp = ""
	}
	// Store a new stamp only if no check-in waits in this node's queue. A queued line is not replicated yet, so the
	// machine must still be able to resend it.
	isNew := stamp != before.Stamp && attendance.CheckStamp(stamp) == nil
	if !isNew || m.CheckIns.Queue.Depth().Waiting > 0 {
		return nil
	}
	// A failure is harmless: the machine only resends lines that hadir already knows.
	if _, err := c.Step(ctx, attendance.Upload{Stamp: stamp}); err != nil {
		m.Log.Info("cannot store the stamp of a machine", "machine", c.Device.ID, "error", err)
	}
	return nil
}

// addToBundle adds the lines that hadir does not know yet to the machine's bundle. It works in small steps, because one
// large lookup or command would delay check-ins.
func addToBundle(ctx context.Context, c *access.Caller, all attendance.Upload) error {
	for old := all.Lines; len(old) > 0; {
		command := attendance.Upload{IsMisdated: all.IsMisdated}
		if _, err := c.Read(ctx, cluster.Read{}, func(s *access.Scope) error {
			for ; len(old) > 0 && len(command.Lines) < linesPerStep; old = old[1:] {
				line, isKnown, err := lookUp(unchecked.Tx(s), *c.Device, old[0])
				if err != nil {
					return err
				}
				if !isKnown {
					command.Lines = append(command.Lines, line)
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

// lookUp reports whether hadir already knows a line. It returns the line with the stored spelling of its PIN, such as 7
// for 007.
func lookUp(
	tx *store.ReadTx, machine attendance.Token, l attendance.MachineLine,
) (attendance.MachineLine, bool, error) {
	l, err := tx.AsKnown(attendance.Level, machine, l)
	if err != nil {
		return attendance.MachineLine{}, false, err
	}
	return l, tx.KnowsLine(machine.ID, l.Key(machine)), nil
}

// sorted contains the lines of an upload, divided by destination.
type sorted struct {
	recent []checkIn                // to be checked in now
	old    []attendance.MachineLine // for the bundle; some may be known
}

// sortLines divides d.others into check-ins and lines for the bundle. It drops the repeated lines, and the plausible
// lines that hadir already knows.
func sortLines(s *access.Scope, machine attendance.Token, d dated) (u sorted, err error) {
	var again []checkIn               // lines that first arrived future-dated
	var rest []attendance.MachineLine // the other known lines
	seen := make(map[string]bool)
	for _, line := range d.others {
		at := s.Params().Zone.Instant(line.Wall)
		waits, err := needsPerson(s, line, at)
		if err != nil {
			return u, err
		}
		if waits {
			u.old = append(u.old, line)
			continue
		}

		line, isKnown, err := lookUp(unchecked.Tx(s), machine, line)
		if err != nil {
			return sorted{}, err
		}
		key := line.Key(machine)
		if seen[key] {
			continue
		}
		seen[key] = true

		cameAhead, err := unchecked.Tx(s).LineCameAhead(machine.ID, key)
		if err != nil {
			return sorted{}, err
		}
		b := attendance.CheckIn{Badge: line.Badge(), Kind: button(machine, line), ClientTime: at, ClaimTrusted: true}
		if cameAhead {
			again = append(again, checkIn{key, b})
			continue
		}
		// An earlier attempt at this upload may have decided it.
		if unchecked.Tx(s).LineDecided(key) && s.Now()-at <= maxDelay {
			continue
		}
		if isKnown {
			rest = append(rest, line)
		} else {
			u.recent = append(u.recent, checkIn{key, b})
		}
	}

	isReal, err := areReal(s, machine, again, slices.Concat(rest, u.old, d.misdated))
	if err != nil {
		return sorted{}, err
	}
	if isReal {
		// These lines go first. If they went last and the upload failed midway, the retry would contain decided
		// lines, and areReal would mistake it for a resent log.
		u.recent = slices.Concat(again, u.recent)
	}
	return u, nil
}

// maxDelay is the longest time that a connected machine needs to deliver a line, including retries.
const maxDelay = 5 * minute

// areReal reports whether the lines in again are real check-ins. They first arrived future-dated, and have now arrived
// again when their time has come. rest contains other lines of the same upload.
//
// For example, a line dated 06:50 arrives at 05:00, and again at 06:50. The first copy may have been forged, so that
// the real check-in would be dropped as a duplicate. The second copy must then count. But a machine with a fast clock
// may also resend its lines, and those must keep waiting for a time correction. Such a machine resends its whole
// memory, so its upload contains other known lines, or several lines of which some are late.
func areReal(s *access.Scope, machine attendance.Token, again []checkIn, rest []attendance.MachineLine) (bool, error) {
	isLate := func(c checkIn) bool { return s.Now()-c.body.ClientTime > maxDelay }
	if len(again) == 0 || len(again) > 1 && slices.ContainsFunc(again, isLate) {
		return false, nil
	}
	for _, line := range rest {
		if _, isKnown, err := lookUp(unchecked.Tx(s), machine, line); err != nil || isKnown {
			return false, err
		}
	}
	return true, nil
}

// maxLive is the largest upload, in lines, that is taken to contain live check-ins rather than a backlog.
const maxLive = 5

// readClock estimates the offset of a machine's clock from the newest line of an upload. It returns zero if that line
// proves nothing: it is known, unreadable, or part of a backlog.
func readClock(s *access.Scope, machine attendance.Token, lines []attendance.MachineLine) (Finding, error) {
	if len(lines) == 0 {
		return Finding{}, nil
	}
	newest := slices.MaxFunc(lines, func(a, b attendance.MachineLine) int { return cmp.Compare(a.Wall, b.Wall) })
	_, isUnreadable := newest.Unreadable()
	_, isKnown, err := lookUp(unchecked.Tx(s), machine, newest)
	switch offset := s.Params().Zone.Instant(newest.Wall) - s.Now(); {
	case err != nil || isKnown || isUnreadable:
		return Finding{}, err
	case isSmall(offset):
		return Finding{At: s.Now()}, nil
	// A future time proves a fast clock. An old time proves a slow clock only in a small, live upload.
	case offset > 0 || len(lines) <= maxLive:
		return Finding{At: s.Now(), Offset: offset}, nil
	}
	return Finding{}, nil
}

// needsPerson reports whether a line dated at needs an administrator's decision, and so belongs in the bundle. That
// holds if its time is too old or in the future. For a line from an earlier day, it also holds if the PIN has no active
// holder whom the machine serves. Today's lines with such a PIN are checked in, so that the front desk can review them.
func needsPerson(s *access.Scope, line attendance.MachineLine, at attendance.Millis) (bool, error) {
	p := s.Params()
	cutoff, err := unchecked.Tx(s).Cutoff(p.Deferral, s.Now())
	if err != nil {
		return false, err
	}
	// The time that a restore has lost does not count towards the age of a line.
	p.Deferral = s.Now() - cutoff
	// OwnTime returns a reason if the time is too old or in the future.
	if _, reason := p.OwnTime(at, s.Now(), s.Now(), s.Meta().Floor); reason != attendance.NoReason {
		return true, nil
	}
	if at >= s.Params().Zone.Start(s.Today()) {
		return false, nil
	}
	holder, err := unchecked.Tx(s).HolderID(line.Badge())
	if err != nil {
		return false, err
	}
	if holder == 0 {
		return true, nil
	}
	u, err := unchecked.Tx(s).User(holder)
	if err != nil {
		return false, err
	}
	mayCheckIn, err := unchecked.Tx(s).MayCheckIn(u, at)
	if err != nil {
		return false, err
	}
	return !mayCheckIn || !s.Sees(u.ID), nil
}

// button returns the kind, in or out, that the person chose on the machine. It returns 0 if the machine's buttons are
// not used, and the schedule decides.
func button(machine attendance.Token, line attendance.MachineLine) attendance.Kind {
	if machine.OwnDirection {
		return line.Kind
	}
	return 0
}

// direction returns whether a line is a check-in or a check-out. The button decides, or else the schedule of the PIN's
// holder, or else the school's schedule.
func direction(
	tx *store.ReadTx, machine attendance.Token, line attendance.MachineLine, shift attendance.Millis,
) (attendance.Kind, error) {
	if kind := button(machine, line); kind != 0 {
		return kind, nil
	}
	holder, err := tx.HolderID(line.Badge())
	if err != nil {
		return 0, err
	}
	return tx.Direction(holder, tx.Params().Zone.Instant(line.Wall+shift))
}
