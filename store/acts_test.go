package store

import (
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestActBelongsToItsSenderIfItBeginsWithAnothersEvent(t *testing.T) {
	sender := attendance.Principal{Kind: attendance.UserPrincipal, ID: 99}
	name := attendance.NameAct(attendance.ImportAct, "job")
	update(t, newState(t), func(tx *Tx) error {
		e, err := accept(tx, 2, attendance.In, attendance.DayMillis, "n1")
		if err != nil {
			return err
		}
		if err := tx.AddToAct(sender, name, e.Seq, nil); err != nil {
			return err
		}
		if act, err := tx.ActOf(e.Seq); err != nil || act.By != sender {
			t.Errorf("the act is by %s, want %s: %v", act.By, sender, err)
		}

		if err := tx.dropFromActs(e); err != nil {
			return err
		}
		if id := tx.ActNamed(sender, name); id != 0 {
			t.Errorf("the name still leads to the expired act %d", id)
		}
		return nil
	})
}
