package store

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// The front desk can link an unknown card to the wrong pupil. This file plans what the undo of that act does to the
// card's scans: they stop counting for that pupil, and wait for the card's owner again, each with its own time.

// maxReturnedScans bounds the scans that one undo returns, because check-ins wait for it. It covers a semester. A link
// with more scans stays.
const maxReturnedScans = 250

// ActsSince returns the newest acts of a named kind that began at since or later, and are not undone. It returns at
// most limit acts, the newest first.
func (r *ReadTx) ActsSince(kind attendance.ActKind, since attendance.Millis, limit int) (all []Act, _ error) {
	c := r.tx.cursor(bucketActs)
	if c == nil {
		return nil, nil
	}
	defer r.tx.release(bucketActs, c)

	for k, _ := c.Last(); k != nil && len(all) < limit; k, _ = c.Prev() {
		act, err := r.ActOf(seqOf(k))
		if err != nil {
			return nil, err
		}
		if act.At < since {
			break
		}
		if act.Kind == kind && !act.IsUndone() {
			all = append(all, act)
		}
	}
	return all, nil
}

// planScans returns the reverts of the scans that have counted for a user since the change c gave her a badge. planned
// is her account after the undo. ok is false if the link must stay: it has more than maxReturnedScans, or a later link
// has replaced its badge. Undoing that later link restores the badge, so it must come first.
func (p *planner) planScans(c personChange, planned attendance.User) (all []Revert, ok bool, _ error) {
	latest, err := p.LatestActAbout(planned.ID, attendance.CardLinkAct)
	if err != nil {
		return nil, false, err
	}
	for _, badge := range c.after.User.BadgesSince(c.before.User) {
		if planned.Has(badge) {
			continue
		}
		if latest.ID > p.act.ID && planned.Identifier(badge.Kind) != c.before.User.Identifier(badge.Kind) {
			return nil, false, nil
		}
		scans, err := p.scansOf(c.before.User, badge)
		if err != nil {
			return nil, false, err
		}
		all = append(all, scans...)
	}
	if len(all) == 0 || len(all) > maxReturnedScans {
		return nil, len(all) == 0, nil
	}

	discards, err := p.planDiscards(planned.ID, all)
	if err != nil {
		return nil, false, err
	}
	return append(all, discards...), true, nil
}

// scansOf returns a revert for each scan of the linked badge that counts for a user or awaits her review, by seq.
// before is her account before the link.
func (p *planner) scansOf(before attendance.User, linked attendance.Identifier) (all []Revert, _ error) {
	link, err := p.NamedCommandOf(p.act.ID)
	if err != nil {
		return nil, err
	}
	// The scan may be a review, a record, or the duplicate of any record, even of an older one.
	seqs := slices.Collect(p.OpenSince(link.First-1, attendance.Forever))
	for day := attendance.UTCDay(p.act.At) - attendance.NoteDaysBack; day <= attendance.UTCDay(p.meta.Clock); day++ {
		for _, row := range p.userDay(day, before.ID, nil) {
			seqs = append(append(seqs, row.seq), p.Trail(row.seq, 0, MaxPage)...)
		}
	}
	slices.Sort(seqs)

	for _, seq := range slices.Compact(seqs) {
		if seq < link.First {
			continue
		}
		e, err := p.Event(seq)
		if err != nil {
			return nil, err
		}
		tap, _ := e.Detail.(attendance.Tap)
		isHers := e.Type.Counts() || p.IsOpen(seq) && tap.UserID == before.ID
		if tap.Badge.Kind != linked.Kind || !isHers || p.WasShifted(e) {
			continue
		}
		badge, err := p.badgeRead(tap)
		if err != nil {
			return nil, err
		}
		// A scan that was decided again has lost its number. It may be of the badge that the link has replaced.
		if badge.Value == "" && (before.Identifier(linked.Kind) == "" || tap.At >= p.act.At) {
			badge = linked
		}
		if isSameBadge(badge, linked) {
			all = append(all, Revert{
				Kind: CheckInRevert, UserID: before.ID, Days: attendance.DaySet{tap.Day.Only()},
				Before: Value{Badge: badge}, After: Value{CheckIn: e},
			})
		}
	}
	return all, nil
}

// badgeRead returns the badge of a check-in. The decision of a review omits the number, so it reads the review.
func (r *ReadTx) badgeRead(tap attendance.Tap) (attendance.Identifier, error) {
	if tap.ReviewOf == 0 || tap.ReviewOf < r.meta.FirstSeq {
		return tap.Badge, nil
	}
	review, err := r.Event(tap.ReviewOf)
	if err != nil {
		return attendance.Identifier{}, err
	}
	reviewed, _ := review.Detail.(attendance.Tap)
	return cmp.Or(reviewed.Badge, tap.Badge), nil
}

// isSameBadge compares two badges of one kind. A machine may send a PIN with leading zeros.
func isSameBadge(a, b attendance.Identifier) bool {
	if a.Kind == attendance.MachinePIN && a.Value != "" {
		return attendance.BarePIN(a.Value) == attendance.BarePIN(b.Value)
	}
	return attendance.Fold(a.Value) == attendance.Fold(b.Value)
}

// planDiscards returns the deletion of each correction that only discards some of a user's returned scans. Such a
// correction would otherwise still state that she was absent.
func (p *planner) planDiscards(user uint64, scans []Revert) (all []Revert, _ error) {
	returned := make(map[attendance.Discard]bool)
	first := attendance.Forever
	for _, x := range scans {
		tap, _ := x.After.CheckIn.Detail.(attendance.Tap)
		returned[attendance.Discard{Kind: tap.Kind, At: tap.At}] = true
		first = min(first, tap.Day)
	}
	facts, err := p.FactsAbout(user, (first - 1).Onwards())
	if err != nil {
		return nil, err
	}

	isOther := func(d attendance.Discard) bool { return !returned[d] }
	setsTime := func(o attendance.Override) bool { return o.Set && o.At != attendance.NoTime }
	for _, f := range facts {
		c, _ := f.Content.(attendance.Correction)
		saysMore := c.Code != 0 || c.Clears != 0 || setsTime(c.In) || setsTime(c.Out)
		if len(c.Discards) > 0 && !saysMore && !slices.ContainsFunc(c.Discards, isOther) {
			days := attendance.DaySet{f.Days()}
			all = append(all, Revert{Kind: FactRevert, UserID: user, Days: days, After: Value{Fact: f}})
		}
	}
	return all, nil
}
