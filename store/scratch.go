package store

import (
	"context"
	"errors"
	"os"
	"path/filepath"
)

// scratchSyncBytes bounds the unsynced data of a scratch copy. A larger backlog would delay the syncs of the raft log.
const scratchSyncBytes = 8 << 20

// ScratchSpace returns where WithScratch writes its copy, and the size of that copy.
func (r *ReadTx) ScratchSpace() (dir string, bytes uint64) {
	return filepath.Dir(r.tx.DB().Path()), uint64(r.tx.Size())
}

// WithScratch calls f with a temporary copy of the state, which f may change, for example to preview a time correction.
// After a crash, CleanIncoming removes the copy.
func (r *ReadTx) WithScratch(ctx context.Context, f func(*State) error) (err error) {
	dir, _ := r.ScratchSpace()
	file, err := os.CreateTemp(dir, "scratch-*.incoming")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.Remove(file.Name())) }()

	_, err = r.tx.WriteTo(&scratchWriter{file: file, canceled: ctx.Err})
	if err := errors.Join(err, file.Close()); err != nil {
		return err
	}
	scratch, err := OpenState(file.Name(), Options{MmapSize: int(r.tx.Size())})
	if err != nil {
		return err
	}
	return errors.Join(Guard(func() error { return f(scratch) }), scratch.Close())
}

// scratchWriter syncs its file at intervals, and fails once the copy is canceled.
type scratchWriter struct {
	file     *os.File
	canceled func() error
	unsynced int
}

func (w *scratchWriter) Write(b []byte) (int, error) {
	if err := w.canceled(); err != nil {
		return 0, err
	}
	if w.unsynced >= scratchSyncBytes {
		if err := w.file.Sync(); err != nil {
			return 0, err
		}
		w.unsynced = 0
	}
	w.unsynced += len(b)
	return w.file.Write(b)
}
