package cluster

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestRestoreWaitsForBinariesThatKeepOldData(t *testing.T) {
	t.Parallel()
	g := newGroup(t, 3)
	g.startAll()
	stopped := (g.leader() + 1) % 3
	id := g.nodes[stopped].self
	g.stop(stopped)
	older := peerProbe{probe: probe{level: attendance.ClaimLevel}, at: time.Now().Add(waitLimit), answer: true}

	// A backup that passes the check fails later, because it has only a header.
	for level, want := range map[uint32]error{
		1: ErrIncomplete, attendance.ClaimLevel: store.ErrBackup, attendance.ChoiceLevel: ErrIncomplete,
	} {
		header := store.Header{Schema: store.Schema, Level: level}.Encode()
		backup := slices.Concat(binary.BigEndian.AppendUint32([]byte("HADIRBK1"), uint32(len(header))), header)
		running := slices.Delete(slices.Clone(g.nodes), stopped, stopped+1)
		for _, n := range running {
			g.await("the refusal", func() bool {
				for _, each := range running {
					each.peers.put(id, older)
				}
				_, err := n.Restore(g.ctx(), bytes.NewReader(backup), "test")
				return errors.Is(err, want)
			})
		}
	}
}
