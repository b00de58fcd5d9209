package fsm_test

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/store"
)

// The log before a snapshot from the leader may have entries that were never committed.
func TestRepairKeepsASnapshotThatHasComeMeanwhile(t *testing.T) {
	entries, logs := history(6), raft.NewInmemStore()
	if err := logs.StoreLogs(entries); err != nil {
		t.Fatal(err)
	}
	damaged, leader := newReplica(t), newReplica(t)
	damaged.apply(t, entries[:3]...)
	damaged.State().MarkDamaged(errors.New("a flipped bit"))
	leader.apply(t, entries[:3]...)
	copied := bytes.NewReader(snapshotBytes(t, leader))
	path, header, err := store.Receive(t.Context(), copied, damaged.dir, replicaOptions)
	if err != nil {
		t.Fatal(err)
	}

	leader.apply(t, commandLog(4, 4, audits(2)...), commandLog(5, 4, audits(2)...))
	if err := damaged.Restore(io.NopCloser(bytes.NewReader(snapshotBytes(t, leader)))); err != nil {
		t.Fatal(err)
	}
	if err := damaged.Repair(path, header, logs); err != nil {
		t.Fatal(err)
	}
	if damaged.hash(t) != leader.hash(t) {
		t.Errorf("the state is %+v, and that of the leader %+v", damaged.meta(t), leader.meta(t))
	}
	if got := dirNames(t, damaged.dir); !slices.Equal(got, []string{"state.db"}) {
		t.Errorf("files after the repair: %v", got)
	}
}
