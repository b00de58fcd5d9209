package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/store"
)

// This file forwards a restore from a follower to the leader. A backup is too large for one request, so the follower
// offers it under an id and sends only that id (methodRestore). While that call is open, the leader fetches the backup
// from the follower in parts (methodBackup).

// restoreErrors assigns numbers to the errors of Restore, for the node RPC. The numbers must never change. Any other
// error is sent as unknownRestore, and decoded as ErrUnknown. If two errors share a number, it is decoded as the first.
var restoreErrors = []struct {
	number uint64
	err    error
}{
	{1, ErrNotEmpty}, {2, ErrIncomplete}, {3, ErrRestoring}, {4, datadir.ErrNoSpace}, {5, ErrNoLeader},
	{6, store.ErrBackup}, {7, store.ErrFutureSchema}, {5, ErrNotLeader}, {8, store.ErrBackupKey},
}

const unknownRestore = 100

// remoteError is an error from another node. It keeps the original text, and matches a sentinel error under errors.Is.
type remoteError struct {
	text string
	is   error
}

func (e *remoteError) Error() string { return e.text }
func (e *remoteError) Unwrap() error { return e.is }

// restoreAtLeader asks the leader to restore a backup, and offers the backup for the duration of the call.
func (r *restorer) restoreAtLeader(ctx context.Context, backup io.Reader, by string) (Restored, error) {
	to, ok := r.leaderTarget()
	if !ok {
		return Restored{}, ErrNoLeader
	}
	id := strconv.AppendInt(nil, r.clock.Now().UnixNano(), 10)
	r.offer(id, backup)
	defer r.offer(nil, nil)
	raw, err := r.call(ctx, to, methodRestore, encodeSections(id, []byte(by)))
	if err != nil {
		return Restored{}, fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	done, failed, err := decodeRestored(raw)
	if err != nil {
		return Restored{}, fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return done, failed
}

// serve is the leader's side of restoreAtLeader.
func (r *restorer) serve(ctx context.Context, peer transport.Peer, body []byte) ([]byte, error) {
	sections, err := decodeSections(body, 2)
	if err != nil {
		return nil, err
	}
	if !r.isLeader() {
		return encodeRestored(Restored{}, ErrNotLeader), nil // one hop: a request is never forwarded again
	}
	c, err := r.configuration()
	if err != nil {
		return nil, err
	}
	from, _ := c.find(peer.ID)
	to := r.target(from)
	backup := &remoteBackup{next: func() ([]byte, error) { return r.call(ctx, to, methodBackup, sections[0]) }}
	return encodeRestored(r.restore(ctx, backup, string(sections[1]))), nil
}

// offered is the backup that the leader may read from this node.
type offered struct {
	mu     sync.Mutex
	id     []byte
	backup io.Reader
}

// offer replaces the backup that the leader may read. It waits for a read in progress.
func (o *offered) offer(id []byte, backup io.Reader) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.id, o.backup = id, backup
}

const backupPart = 256 << 10 // bytes

// serveBackup returns the next part of the offered backup. An empty part marks the end.
func (o *offered) serveBackup(id []byte) ([]byte, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.backup == nil || !bytes.Equal(id, o.id) {
		return nil, errors.New("the backup is not offered any more")
	}
	return io.ReadAll(io.LimitReader(o.backup, backupPart))
}

// remoteBackup reads the backup that another node offers.
type remoteBackup struct {
	next func() ([]byte, error) // returns the next part, and nothing at the end
	part []byte                 // not read yet
}

func (b *remoteBackup) Read(p []byte) (int, error) {
	if len(b.part) == 0 {
		var err error
		if b.part, err = b.next(); err != nil {
			return 0, err
		}
		if len(b.part) == 0 {
			return 0, io.EOF
		}
	}
	n := copy(p, b.part)
	b.part = b.part[n:]
	return n, nil
}

func encodeRestored(done Restored, err error) []byte {
	number, text := uint64(0), ""
	if err != nil {
		number, text = unknownRestore, err.Error()
		for _, e := range restoreErrors {
			if errors.Is(err, e.err) {
				number = e.number
				break
			}
		}
	}
	w := attendance.NewWriter(nil)
	w.Uint(1)
	w.Uint(number)
	w.String(text)
	w.Bytes(done.Backup.Encode())
	w.Uint(done.Epoch)
	w.Uint(done.Seq)
	w.Uint(uint64(len(done.Waiting)))
	for _, name := range done.Waiting {
		w.String(name)
	}
	return w.Data()
}

// decodeRestored returns the result and the error of the leader. err means that the response
// cannot be decoded.
func decodeRestored(b []byte) (done Restored, failed, err error) {
	r := attendance.NewReader(b)
	r.Version(1)
	number, text := r.Uint(), r.String()
	header := r.Bytes()
	done.Epoch, done.Seq = r.Uint(), r.Uint()
	count := r.Uint()
	for range min(count, uint64(len(b))) { // The minimum bounds the loop if count is corrupt.
		done.Waiting = append(done.Waiting, r.String())
	}
	if err := r.Err(); err != nil {
		return Restored{}, nil, fmt.Errorf("%w: %w", errWire, err)
	}
	if number != 0 {
		is := ErrUnknown
		for _, e := range restoreErrors {
			if e.number == number {
				is = e.err
				break
			}
		}
		return Restored{}, &remoteError{text, is}, nil
	}
	done.Backup, err = store.DecodeHeader(header)
	if err != nil {
		return Restored{}, nil, fmt.Errorf("%w: %w", errWire, err)
	}
	return done, nil, nil
}
