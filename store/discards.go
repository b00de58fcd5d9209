package store

import (
	"slices"

	"hadir/attendance"
)

// repeatsOfDiscarded returns the duplicates of each record that a correction discards, if they were decided after that
// correction. The rule has refused them only because of a check-in that does not count.
func (r *ReadTx) repeatsOfDiscarded(f attendance.Facts) (all []attendance.Sighting, err error) {
	for _, fact := range f.Entered {
		c, _ := fact.Content.(attendance.Correction)
		for _, d := range c.Discards {
			discarded := func(x attendance.Sighting) bool { return x.Kind == d.Kind && x.At == d.At }
			i := slices.IndexFunc(f.Records, discarded)
			if i < 0 {
				continue
			}
			for _, seq := range r.Trail(f.Records[i].Seq, c.After, MaxPage) {
				e, err := r.Event(seq)
				if err != nil {
					return nil, err
				}
				tap, _ := e.Detail.(attendance.Tap)
				if e.Type == attendance.TapDuplicate || e.Type == attendance.ReviewDuplicate {
					all = append(all, attendance.Sighting{Seq: seq, Kind: tap.Kind, At: tap.At, Offline: tap.Offline})
				}
			}
		}
	}
	return all, nil
}
