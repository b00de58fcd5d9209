package fsm

import (
	"strconv"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// An act is what one press of a button did. Its commands carry the same name, and this file records what each of them
// replaces, so that undo.go can revert it. An act that changes only facts needs no name, because its events suffice.

// actName returns the name of the command's act, or the zero value. A removal without a name is an act of its own.
func (a *applier) actName() attendance.ActName {
	op := a.Body.Op()
	if op == attendance.OpUndo {
		return attendance.ActName{}
	}
	if op == attendance.OpRemoveUser && a.Act.IsZero() {
		return attendance.NameAct(attendance.RemovalAct, "after event "+strconv.FormatUint(a.Meta().Seq, 10))
	}
	return a.Act
}

// handleInAct is like handle, and adds the command to the act with a name unless it is refused.
func (a *applier) handleInAct(name attendance.ActName) (attendance.Outcome, error) {
	first := a.Meta().Seq + 1
	a.touched = make(map[uint64]store.Person)
	out, err := a.handle()
	if err != nil || out.Status == attendance.RejectedStatus || a.Meta().Seq < first {
		return out, err
	}
	return out, a.AddToAct(a.Principal, name, first, a.touched)
}

// touch remembers a user before a command of a named act first changes the account or the memberships.
func (a *applier) touch(user uint64) error {
	if _, isKnown := a.touched[user]; isKnown || a.touched == nil {
		return nil
	}
	before, err := a.Person(user)
	if err != nil {
		return err
	}
	a.touched[user] = before
	return nil
}
