package simulation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// operation is something that an administrator does through the healthy machines while others have faults.
type operation struct {
	name string
	run  func(w *world, healthy []*machine) error
}

var (
	erasure    = operation{"an erasure", (*world).erase}
	operations = []operation{
		erasure,
		{"a dismissal", (*world).dismiss},
		{"a transfer", (*world).transfer},
		{"a backup", (*world).backUp},
	}
)

// do sends a command of the head to the machines until it is decided, and demands that it takes effect.
func (w *world) do(machines []*machine, body attendance.Body) error {
	c := w.command(user(head), body)
	var out attendance.Outcome
	err := w.await(body.Op().String()+" is decided", func() bool {
		var err error
		out, err = w.send(oneOf(w.rand, machines).running(), c)
		return err == nil
	})
	if err == nil && out.Status != attendance.DoneStatus {
		return fmt.Errorf("%w: %s got %+v", errWrongResponse, body.Op(), out)
	}
	return err
}

// erase erases the next leaver, and waits until the machines have purged their files. That empties their logs.
func (w *world) erase(healthy []*machine) error {
	if err := w.beginErasure(healthy); err != nil {
		return err
	}
	id := firstLeaver + w.school.erased - 1
	return w.awaitEach(healthy, "the erasure is purged", func(p *process) bool {
		erased := false
		err := p.view(func(tx *store.ReadTx) (err error) {
			erased, err = tx.IsErased(id)
			return err
		})
		_, purged := p.purged()
		return err == nil && erased && purged
	})
}

func (w *world) beginErasure(healthy []*machine) error {
	id := firstLeaver + w.school.erased
	w.school.erased++
	if err := w.do(healthy, attendance.DeactivateUser{UserID: id}); err != nil {
		return err
	}
	return w.do(healthy, attendance.EraseUser{UserID: id})
}

// dismiss revokes the permissions of the next deputy, in one of three ways.
func (w *world) dismiss(healthy []*machine) error {
	id := firstDeputy + w.school.dismissed
	w.school.dismissed++
	return w.do(healthy, oneOf(w.rand, []attendance.Body{
		attendance.DeactivateUser{UserID: id},
		attendance.PutUser{UserID: id, Role: attendance.Teacher},
		attendance.BumpSignInEpoch{UserID: id},
	}))
}

// dismissedBy returns the user whose permissions a command of dismiss revokes; 0 for other commands.
func dismissedBy(body attendance.Body) uint64 {
	switch b := body.(type) {
	case attendance.DeactivateUser:
		return b.UserID
	case attendance.PutUser:
		return b.UserID
	case attendance.BumpSignInEpoch:
		return b.UserID
	}
	return 0
}

// transfer asks for a transfer of leadership once. It may fail: raft may choose a node with a fault.
func (w *world) transfer(through []*machine) error {
	if p := oneOf(w.rand, through).running(); p != nil {
		ctx, cancel := context.WithTimeout(p.life, requestTimeout)
		defer cancel()
		if p.node.TransferLeadership(ctx) == nil {
			p.reach(leadershipTransferred)
		}
	}
	return nil
}

// backUp takes a backup on a random healthy machine. It verifies that the backup is readable, and contains an
// event that was committed just before.
func (w *world) backUp(healthy []*machine) error {
	var file bytes.Buffer
	var decided attendance.Outcome
	m := oneOf(w.rand, healthy)
	if err := w.awaitEach([]*machine{m}, "a backup is taken", func(p *process) bool {
		var err error
		file.Reset()
		decided, err = w.send(p, w.command(user(head), attendance.Audit{Action: "backup.taken"}))
		return err == nil && p.backUp(&file) == nil
	}); err != nil {
		return err
	}
	if err := w.viewBackup(&file, func(tx *store.ReadTx) error {
		_, err := tx.Event(decided.Seq)
		return err
	}); err != nil {
		return fmt.Errorf("%w: of %s: %w", errBadBackup, m.name, err)
	}
	w.coverage.reach(backupVerified)
	return nil
}

// viewBackup unpacks a backup and runs f on its state.
func (w *world) viewBackup(file *bytes.Buffer, f func(*store.ReadTx) error) error {
	path, _, err := store.Receive(w.ctx, file, w.root, store.Options{})
	if err != nil {
		return err
	}
	state, err := store.OpenState(path, store.Options{})
	if err != nil {
		return err
	}
	return errors.Join(state.View(f), state.Close(), os.Remove(path))
}

func (p *process) backUp(to *bytes.Buffer) error {
	ctx, cancel := context.WithTimeout(p.life, requestTimeout)
	defer cancel()
	state, err := p.node.Backup(ctx, p.node.Acknowledged())
	if err != nil {
		return err
	}
	defer state.Release()
	return state.Write(ctx, to)
}
