package store

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A pupil checks in at 07:00, checks out by mistake at 07:01, and checks in again at 07:02. The third check-in is a
// duplicate, because she has an arrival within five minutes. It still shows that she is at school. Such a check-in is a
// reversal: it repeats a record, and follows a check-in in the other direction. Reversals are derived on each read, so
// the order in which the check-ins were decided does not matter. exits.go adds the reversals that follow an exit pass.

// reversalReach returns the distance between the first_seen_at of two records, from which their check-ins cannot
// alternate. A shorter window than the default does not shorten it, so that setting keeps past reversals.
func (r *ReadTx) reversalReach() attendance.Millis {
	return 2 * max(r.params.Window, attendance.DefaultWindow)
}

// These are the numbers of a record's newest duplicates that are searched for reversals. [ReadTx.Reverses] searches
// them for each further duplicate while other check-ins wait, so it reads fewer. Decisions depend on both numbers, so
// changing one requires a new command level.
const (
	repeatsPerRead     = 200
	repeatsPerDecision = 8
)

// reversals returns the reversals among the newest limit duplicates of each of a user's records. records are the
// results of [Register.sightings], which are ordered by day.
func (r *ReadTx) reversals(
	user uint64, records []attendance.Sighting, claims []attendance.Claim, limit int,
) ([]attendance.Sighting, error) {
	var repeats []attendance.Sighting
	for i, x := range records {
		if !r.isNearOpposite(records, i, claims) {
			continue
		}
		more, err := r.countingRepeats(user, x, limit)
		if err != nil {
			return nil, err
		}
		repeats = append(repeats, more...)
	}

	return following(repeats, records, claims), nil
}

// countingRepeats is like repeatsOf, but omits discarded check-ins. A correction that discards a record also discards
// its duplicates so far.
func (r *ReadTx) countingRepeats(user uint64, record attendance.Sighting, limit int) ([]attendance.Sighting, error) {
	all, err := r.repeatsOf(record.Seq, user, limit)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	after, _, err := r.discardOf(user, r.DayAt(record.At), attendance.Discard{Kind: record.Kind, At: record.At})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(x attendance.Sighting) bool { return x.Seq <= after }), nil
}

// compareSightings orders check-ins as [attendance.Evaluate] does: by time, and an arrival before a departure.
func compareSightings(x, y attendance.Sighting) int {
	return cmp.Or(cmp.Compare(x.At, y.At), cmp.Compare(x.Kind, y.Kind))
}

// following returns the repeats that follow a record, a claim or such a repeat in the other direction. It sorts
// repeats, and merges them with the other check-ins in one pass.
func following(repeats, records []attendance.Sighting, claims []attendance.Claim) (all []attendance.Sighting) {
	if len(repeats) == 0 {
		return nil
	}
	seen := slices.Clone(records)
	for _, c := range claims {
		seen = append(seen, attendance.Sighting{At: c.At, Kind: c.Kind})
	}
	slices.SortFunc(seen, compareSightings)
	slices.SortFunc(repeats, compareSightings)

	var last attendance.Kind
	for _, x := range repeats {
		for len(seen) > 0 && compareSightings(seen[0], x) <= 0 {
			last, seen = seen[0].Kind, seen[1:]
		}
		if last == x.Kind.Opposite() {
			all = append(all, x)
			last = x.Kind
		}
	}
	return all
}

// isNearOpposite reports whether records[i] is close to a record or a claim in the other direction. That is rare, and
// reports call it for every record, so it examines only the records of the adjacent days.
func (r *ReadTx) isNearOpposite(records []attendance.Sighting, i int, claims []attendance.Claim) bool {
	x, reach := records[i], r.reversalReach()
	for _, step := range [...]int{-1, 1} {
		for k := i + step; 0 <= k && k < len(records); k += step {
			distance := (records[k].At - x.At).Abs()
			if distance < reach && records[k].Kind != x.Kind {
				return true
			}
			if distance > reach+2*attendance.DayMillis {
				break
			}
		}
	}
	return slices.ContainsFunc(claims, func(c attendance.Claim) bool {
		return c.Kind != x.Kind && (c.At-x.At).Abs() < reach
	})
}

// repeatsOf returns the check-ins that a record stands for: its newest limit duplicates, and its own. A check-in that
// several nodes have received appears once, at its earliest time. The result is empty for a record without duplicates.
func (r *ReadTx) repeatsOf(record, user uint64, limit int) (all []attendance.Sighting, err error) {
	trail := r.endOfTrail(record, limit)
	if len(trail) == 0 {
		return nil, nil
	}
	own, err := r.Event(record)
	if err != nil {
		return nil, err
	}

	mayReverse := false
	for _, seq := range trail {
		e, err := r.Event(seq)
		if err != nil {
			return nil, err
		}
		tap, _ := e.Detail.(attendance.Tap)
		mayReverse = mayReverse || tap.MayReverse
		if !tap.MayReverse || r.WasShifted(e) {
			continue
		}
		isOwn, err := r.IsCopyOfRecord(tap.CopyOf, tap.Winner)
		if err != nil {
			return nil, err
		}
		if !isOwn {
			all = append(all, sightingOf(e, user))
		} else if tap.At < tapTime(own) {
			own = e
		}
	}
	if !mayReverse { // All duplicates are from below attendance.ReversalLevel.
		return nil, nil
	}
	return append(all, sightingOf(own, user)), nil
}

// LastSeen returns the time of the last check-in that a record stands for: its own, or one of its duplicates.
func (r *ReadTx) LastSeen(record attendance.Record) (attendance.Millis, error) {
	all, err := r.repeatsOf(record.ID, record.UserID, repeatsPerRead)
	if err != nil {
		return 0, err
	}
	if len(all) == 0 {
		return record.At, nil
	}
	return slices.MaxFunc(all, compareSightings).At, nil
}

// sightingOf returns the check-in of a user's event, at its own time.
func sightingOf(e attendance.Event, user uint64) attendance.Sighting {
	tap, _ := e.Detail.(attendance.Tap)
	x := attendance.Sighting{Seq: e.Seq, Kind: tap.Kind, At: tap.At, Offline: tap.Offline}
	return x.With(e.Evidence(), user)
}

// Reverses reports whether a duplicate that is about to be stored is a reversal, given the check-ins so far. The state
// machine stores the result, so changing it requires a new command level.
func (r *ReadTx) Reverses(tap attendance.Tap) (bool, error) {
	if isReturn, err := r.isReturn(tap); err != nil || isReturn {
		return isReturn, err
	}

	reach := r.reversalReach()
	claims, err := r.Claims(tap.UserID, tap.At-reach, tap.At+1)
	if err != nil {
		return false, err
	}
	claims = slices.DeleteFunc(claims, func(c attendance.Claim) bool { return c.Seq == tap.ReviewOf }) // tap itself
	prev, next := r.Neighbours(tap.UserID, tap.Kind.Opposite(), tap.At, reach)
	if prev == nil && next == nil && len(claims) == 0 {
		return false, nil
	}

	g := Register{tx: r, CodesOnly: true}
	records, err := g.sightings(tap.UserID, tap.At-2*reach, tap.At+1)
	if err != nil {
		return false, err
	}
	earlier, err := r.reversals(tap.UserID, records, claims, repeatsPerDecision)
	if err != nil {
		return false, err
	}
	repeat := []attendance.Sighting{{At: tap.At, Kind: tap.Kind}}
	return len(following(repeat, append(records, earlier...), claims)) > 0, nil
}
