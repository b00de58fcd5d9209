package recap

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/store"
)

var newRules = items.Plain[bool](attendance.NewRulesItem)

// HasNewRules reports whether an upgrade has changed the rules of the school's letters, and that is not confirmed yet.
func HasNewRules(tx *store.ReadTx) bool { return tx.ItemVersion(newRules.Name()) != 0 }

// ConfirmNewRules ends the notice for all administrators. The caller must be one.
func ConfirmNewRules(ctx context.Context, c *access.Caller) error {
	_, err := items.For(c).Write(ctx, newRules.Delete())
	return err
}

// OldDrafts finds the sheets that an upgrade may have turned into drafts: their last revision has no edition, and other
// letters. A revision does not show whether a rule or a late entry has changed them, so both count.
//
// A sheet that equals its revision was spared by the upgrade, and is judged only once. The zero value is ready for use,
// and its method may be called concurrently.
type OldDrafts struct {
	mu      sync.Mutex
	epoch   uint64
	settled map[uint64]bool // by id of the revision: it has equalled its sheet
}

// Read returns the sheets in the order of their revisions. The caller must be an administrator.
func (d *OldDrafts) Read(ctx context.Context, s *access.Scope) (drafts []Sheet, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if epoch := s.Meta().Epoch; d.epoch != epoch { // A restore gives ids out again.
		d.epoch, d.settled = epoch, make(map[uint64]bool)
	}

	for _, id := range lastRevisions(s.ReadTx) {
		if d.settled[id] {
			continue
		}
		f, err := s.Fact(attendance.ClosingFact, id)
		if err != nil {
			return nil, err
		}
		x, _ := f.Content.(attendance.Closing)
		if x.Edition != 0 { // All later ones are from after the upgrade, too.
			break
		}

		sheets, err := ReadEach(s, Selection{GroupID: x.GroupID, Days: x.Days(), View: Days}, ctx.Err)
		if err != nil {
			return nil, err
		}
		if sheets[0].HasChanged() {
			drafts = append(drafts, sheets[0])
		} else {
			d.settled[id] = true
		}
	}
	return drafts, nil
}

// lastRevisions returns the id of the last revision of each closed month of each group, ascending.
func lastRevisions(tx *store.ReadTx) []uint64 {
	last := make(map[store.FactRow]uint64)
	for row := range tx.FactRows(attendance.ClosingFact, 0) {
		last[store.FactRow{Group: row.Group, Until: row.Until}] = row.ID
	}
	return slices.Sorted(maps.Values(last))
}
