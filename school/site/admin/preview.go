package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/fsm"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// A time correction moves the check-ins that a wrong server clock has misdated. Before an administrator accepts a
// proposed correction (an "offer"), this file counts its effects, such as "212 change from late to present".

const (
	// maxQuickBytes is the size of a state that an SSD copies in about a second.
	maxQuickBytes = 256 << 20
	// maxPreviewCheckIns bounds the memory of a preview. A school of 1 500 pupils has 18 000 check-ins in a week.
	maxPreviewCheckIns = 50_000
	previewTimeout     = 15 * time.Second
)

// CodeChange counts the sessions whose attendance code would change in the same way. The code 0 means that the person
// has no such session.
type CodeChange struct {
	From, To attendance.Code
	Count    int
}

// Previewer counts the attendance codes that time corrections would change. It runs the state machine on a scratch
// copy of the state, so the count follows the same rules as the real correction. The zero value is ready for use.
type Previewer struct {
	running sync.Mutex // limits the disk usage to one copy
}

// IsPreviewQuick reports whether the state is small enough for a preview on each page load.
func IsPreviewQuick(tx structure.Reader) bool {
	_, size := unchecked.Tx(tx).ScratchSpace()
	return size <= maxQuickBytes
}

// Count returns the changes up to today for each proposed correction, by its ID, as if only that correction were
// accepted. It fails if the copy would leave less than minFree bytes on the disk.
func (p *Previewer) Count(
	ctx context.Context, s *access.Scope, offers []TimeCorrectionOffer, minFree uint64,
) (map[string][]CodeChange, error) {
	ctx, cancel := context.WithTimeout(ctx, previewTimeout) // This includes the wait for another preview.
	defer cancel()
	p.running.Lock()
	defer p.running.Unlock()

	dir, size := unchecked.Tx(s).ScratchSpace()
	if err := datadir.Reserve(func() (uint64, error) { return datadir.Free(dir) }, size+minFree); err != nil {
		return nil, err
	}
	all := make(map[string][]CodeChange)
	err := unchecked.Tx(s).WithScratch(ctx, func(scratch *store.State) error {
		for _, o := range offers {
			changes, err := countChanges(ctx, s, scratch, o)
			if err != nil {
				return err
			}
			all[o.ID()] = changes
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// countChanges returns the changes of one proposed correction, the most frequent first. It leaves scratch unchanged.
func countChanges(
	ctx context.Context, s *access.Scope, scratch *store.State, o TimeCorrectionOffer,
) ([]CodeChange, error) {
	if o.CheckIns > maxPreviewCheckIns {
		return nil, fmt.Errorf("correction has more than %d check-ins", maxPreviewCheckIns)
	}
	// Apply the correction in a transaction on the copy, which is rolled back.
	affected, err := incomplete.DaysOf(unchecked.Tx(s), o.TimeCorrection)
	if err != nil {
		return nil, err
	}
	tx, err := scratch.Write()
	if err != nil {
		return nil, err
	}
	defer tx.Rollback()
	if err := fsm.TryTimeCorrection(ctx, tx, o.TimeCorrection, s.Now()); err != nil {
		return nil, err
	}

	// Compare everyone's codes on the affected days, from the first day on which attendance counts up to today.
	diff := codeDiff{before: unchecked.Tx(s), after: tx.ReadTx, now: s.Now()}
	for id := uint64(1); id < s.Meta().NextUser; id++ {
		diff.users = append(diff.users, id)
	}
	for _, days := range affected.Within(attendance.DayRange{Since: s.Params().CountsFrom, Until: s.Today() + 1}) {
		for day := days.Since; day < days.Until; day++ {
			if err := diff.addDay(ctx, day); err != nil {
				return nil, err
			}
		}
	}
	slices.SortStableFunc(diff.changes, func(a, b CodeChange) int { return cmp.Compare(b.Count, a.Count) })
	return diff.changes, nil
}

// codeDiff compares the attendance codes of two states.
type codeDiff struct {
	before, after *store.ReadTx
	users         []uint64
	now           attendance.Millis
	changes       []CodeChange
}

// addDay counts the codes of one day that differ between the two states.
func (d *codeDiff) addDay(ctx context.Context, day attendance.Day) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	before, err := d.before.Turnouts(day.Only(), d.now).Codes(d.users)
	if err != nil {
		return err
	}
	after, err := d.after.Turnouts(day.Only(), d.now).Codes(d.users)
	if err != nil {
		return err
	}
	for i := range d.users {
		for session, from := range before[i].Codes[0] {
			d.add(from, after[i].Codes[0][session])
		}
	}
	return nil
}

func (d *codeDiff) add(from, to attendance.Code) {
	if from == to {
		return
	}
	i := slices.IndexFunc(d.changes, func(c CodeChange) bool { return c.From == from && c.To == to })
	if i < 0 {
		d.changes = append(d.changes, CodeChange{From: from, To: to, Count: 1})
		return
	}
	d.changes[i].Count++
}
