package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// headroom is the space that a backup leaves for the growth of the Raft log, in addition to Config.MinFree.
const headroom = 256 << 20

// folderOf returns a folder that knows how to name a node's backup files: by their owner, which is the node's name and
// the start of the cluster id, and by the time in the school's zone. The caller sets its directory.
func folderOf(tx *store.ReadTx, node string, now time.Time) folder {
	offset := tx.Params().Zone.Offset(attendance.MillisOf(now)).Duration()
	return folder{owner: node + "-" + tx.Meta().Cluster.String()[:8], zone: time.FixedZone("", int(offset/time.Second))}
}

// write adds a backup of a snapshot to a folder, and checks it by reading it back. It calls written before that check,
// when it no longer needs the snapshot.
func (c Config) write(ctx context.Context, f folder, at time.Time, s *store.Snapshot, written func()) error {
	// The data disk needs room for two copies of the state: the check unpacks one, and the node may write a Raft
	// snapshot at any time.
	h := s.Header
	needed := c.MinFree + headroom + 2*h.Size
	room := func() error {
		free, err := c.Free(c.DataDir)
		if err == nil && free < needed {
			err = fmt.Errorf("%w: %d MiB are free and %d MiB are needed", ErrDataFull, free>>20, needed>>20)
		}
		return err
	}
	fill := func(w io.Writer) error {
		defer written()
		if err := c.makeRoom(ctx, f, at, s, needed); err != nil {
			return err
		}
		return s.WriteEncrypted(ctx, guardedWriter{w, room}, c.Key)
	}
	// The file was just written with this key and this version of hadir. If the check rejects either, the file is
	// damaged.
	check := func(r io.Reader) error {
		got, err := Check(ctx, r, [][]byte{c.Key}, c.DataDir)
		switch {
		case FaultOf(err) == ErrFull:
			return fmt.Errorf("%w: %w", ErrDataFull, err)
		case errors.Is(err, store.ErrBackupKey), errors.Is(err, store.ErrFutureSchema):
			return fmt.Errorf("%w: its header has changed", ErrReadBack)
		case err == nil && got != h:
			return fmt.Errorf("%w: it has another state", ErrReadBack)
		}
		return err
	}
	return f.write(at, fill, check)
}

// guardedWriter calls guard before each write, and fails with its error.
type guardedWriter struct {
	w     io.Writer
	guard func() error
}

func (g guardedWriter) Write(p []byte) (int, error) {
	if err := g.guard(); err != nil {
		return 0, err
	}
	return g.w.Write(p)
}
