package pages

import (
	"cmp"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

// When a device reads a card that belongs to no user, the front desk (the teacher on duty) sees it in a list, and can
// find out whose card it is. This file builds that list.

// readUnknownCards lists the badges (cards or PINs) that were used at a device but belong to no user, each with its
// first check-in. It covers today, and a night session that is still running.
func (b rows) readUnknownCards(cards *people.FormerCards, d *ui.DeskBoard) error {
	// Collect the event number of each badge's first check-in, unless the badge has been assigned to a user since.
	var firsts []uint64
	seen := make(map[attendance.Identifier]bool)
	for day, _ := b.tx.Params().Zone.Day(b.since); day <= b.day; day++ {
		for badge, seq := range b.tx.UnknownBadges(day, attendance.Identifier{}) {
			if seen[badge] {
				continue
			}
			e, errEvent := b.tx.Event(seq)
			user, err := b.tx.HolderID(badge)
			if err := cmp.Or(errEvent, err); err != nil {
				return err
			}
			if tap, _ := e.Detail.(attendance.Tap); user == 0 && tap.At >= b.since {
				seen[badge] = true
				firsts = append(firsts, seq)
			}
		}
	}
	// Show the newest badges first, as many as the list has room for.
	d.AllCards = len(firsts)
	slices.Sort(firsts)
	for _, seq := range slices.Backward(firsts[max(0, len(firsts)-maxRowsOf(d)):]) {
		row, _, err := readUnknownCard(b.tx, cards, seq)
		if err != nil {
			return err
		}
		d.Cards = append(d.Cards, row)
	}
	return nil
}

// readUnknownCard returns today's check-in of an unknown badge, and the badge.
func readUnknownCard(
	tx *access.Scope, cards *people.FormerCards, seq uint64,
) (row ui.UnknownCard, badge attendance.Identifier, err error) {
	tap, sender, err := people.UnknownBadge(tx, seq)
	if err != nil {
		return row, badge, err
	}
	device, err := tx.Token(sender)
	if err != nil {
		return ui.UnknownCard{}, attendance.Identifier{}, err
	}
	former, err := cards.Holder(tx.ReadTx, tap.Badge)
	if err != nil {
		return ui.UnknownCard{}, attendance.Identifier{}, err
	}

	at := siteZone(tx.Params().Zone).local(tap.At)
	row = ui.UnknownCard{Seq: seq, Badge: uiBadge(tap.Badge), At: at, Device: device.Name, IsReplaced: former.ID != 0}
	if former.Role == attendance.Student {
		row.Former = tx.NameInSchool(former.ID, former.Name)
	}
	if tap.Badge.Kind.IsScanned() {
		row.ByHand = tap.Day.String()
	}
	return row, tap.Badge, nil
}

// uiBadge returns a PIN in full, and of a card only the last four characters. They are enough to tell cards apart, but
// not to check in.
func uiBadge(id attendance.Identifier) ui.Badge {
	b := ui.Badge{Kind: id.Kind.String(), Digits: id.Value}
	if id.Kind != attendance.MachinePIN {
		b.Digits = id.Value[max(0, len(id.Value)-4):]
	}
	return b
}
