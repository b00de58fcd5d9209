package access

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/structure"
)

// HasUsed reports whether a command of the caller was decided under an idempotency key.
func (c *Caller) HasUsed(state structure.Reader, key string) (bool, error) {
	_, isKnown, err := unchecked.Tx(state).Key(c.Principal(), key)
	return isKnown, err
}

// DecisionUnder returns the event that the caller's command with an idempotency key has produced. It returns the zero
// event if there is none, or if key is "".
func (c *Caller) DecisionUnder(state structure.Reader, key string) (attendance.Event, error) {
	if key == "" {
		return attendance.Event{}, nil
	}
	tx := unchecked.Tx(state)
	row, isKnown, err := tx.Key(c.Principal(), key)
	if err != nil || !isKnown || row.Seq == 0 {
		return attendance.Event{}, err
	}
	return tx.Event(row.Seq)
}
