package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/hadir-school/hadir/attendance"
)

// The outbox is a node's durable queue of check-ins that the cluster has not decided yet. For example, if the node has
// no leader at 06:55, it stores a pupil's scan here, and the scan is proposed once a leader is back.

// Sentinel errors of the outbox. They all mean that nothing was recorded.
var (
	// ErrOutboxFull means that the outbox has reached a limit. Each decision frees space.
	ErrOutboxFull = errors.New("outbox is full")
	// ErrOutboxBroken means that an earlier write failed, and its effect on the file is unknown. Writes are refused
	// until the file is reopened.
	ErrOutboxBroken = errors.New("cannot write outbox")
	// ErrKeyReused means that the idempotency key was already used for a different request.
	ErrKeyReused = errors.New("idempotency key was used for another request")
)

// OutboxState is the state of an entry in the outbox.
type OutboxState uint8

// The states. Decided entries are kept for a while: a retry under the same key then gets the
// decision even if this node has yet to apply it.
const (
	OutboxWaiting OutboxState = 1
	OutboxFailed  OutboxState = 2 // cannot be decided; waits for Retry or Dismiss
	OutboxDecided OutboxState = 3
)

// String returns the name used in the API.
func (s OutboxState) String() string {
	switch s {
	case OutboxWaiting:
		return "waiting"
	case OutboxFailed:
		return "failed"
	case OutboxDecided:
		return "decided"
	}
	return "unknown"
}

// Receipt is the time at which a node received a request. It is recorded on several clocks, because after a restart or
// a clock change, only one of them may still yield the request's age.
type Receipt struct {
	Wall   attendance.Millis
	Boot   attendance.Millis // since the machine started, including sleep
	BootID string            // identifies the boot that Boot is measured from
	Origin string            // incarnation (random disk id) of the node that received it
}

// isBefore reports whether r is earlier than another receipt. The wall clock counts only across boots and machines.
func (r Receipt) isBefore(other Receipt) bool {
	if r.BootID != "" && r.BootID == other.BootID {
		return r.Boot < other.Boot
	}
	return r.Wall < other.Wall
}

// OutboxEntry is a check-in that was recorded before its decision.
type OutboxEntry struct {
	N       uint64 // position; ascending, never reused
	State   OutboxState
	Command attendance.Command // its body is an attendance.CheckIn
	Receipt Receipt
	Outcome attendance.Outcome // set for a decided entry
	Reason  string             // cause of the failure
	At      attendance.Millis  // time of the failure or decision
	Damaged error              // cause if the row cannot be decoded; only N, State, Reason and At are valid then
}

// Encode returns the check-in and its receipt, for the outbox or for another node.
func (e OutboxEntry) Encode() ([]byte, error) {
	command, err := attendance.EncodeCommand(e.Command)
	if err != nil {
		return nil, err
	}
	return attendance.EncodeRow(&e.Receipt.Wall, &e.Receipt.Boot, &e.Receipt.BootID, &e.Receipt.Origin, command), nil
}

// DecodeOutboxEntry decodes the result of Encode.
func DecodeOutboxEntry(b []byte) (OutboxEntry, error) {
	var e OutboxEntry
	var command []byte
	err := attendance.DecodeRow(b, &e.Receipt.Wall, &e.Receipt.Boot, &e.Receipt.BootID, &e.Receipt.Origin, &command)
	if err != nil {
		return OutboxEntry{}, err
	}
	if e.Command, err = attendance.DecodeCommand(command); err != nil {
		return OutboxEntry{}, err
	}
	if _, ok := e.Command.Body.(attendance.CheckIn); !ok || e.Command.Key == "" {
		return OutboxEntry{}, fmt.Errorf("%w: %s is not a check-in with a key", attendance.ErrCanon, e.Command.Body.Op())
	}
	return e, nil
}

// CheckIn returns the body of the command; zero for a damaged entry.
func (e OutboxEntry) CheckIn() attendance.CheckIn {
	b, _ := e.Command.Body.(attendance.CheckIn) // DecodeOutboxEntry and Put have checked the type
	return b
}

// OutboxOptions limit an outbox. The zero value is right for production.
type OutboxOptions struct {
	MaxRows     int   // limit on waiting and failed entries; 0 means 1 000 000
	MaxBytes    int64 // limit on their total size; 0 means 1 GiB
	KeepDecided int   // decided entries that are kept; 0 means 10 000
	// Failpoint, if not nil, is called with the name of each point at which tests simulate a crash.
	Failpoint func(name string)
}

const outboxBatch = 512 // writes in one transaction

// Buckets of the outbox in node.db.
//
//	outbox          n → waiting entry
//	outbox_failed   n → time, reason, entry
//	outbox_decided  n → time, outcome, entry
//	outbox_keys     principal, key → n in one of the three
//	outbox_users    user, n → (empty), for waiting entries
//	outbox_meta     one row of counters
var (
	bucketOutbox        = []byte("outbox")
	bucketOutboxFailed  = []byte("outbox_failed")
	bucketOutboxDecided = []byte("outbox_decided")
	bucketOutboxKeys    = []byte("outbox_keys")
	bucketOutboxUsers   = []byte("outbox_users")
	bucketOutboxMeta    = []byte("outbox_meta")

	outboxBuckets = [][]byte{
		bucketOutbox, bucketOutboxFailed, bucketOutboxDecided, bucketOutboxKeys, bucketOutboxUsers, bucketOutboxMeta,
	}
	rowCounters = []byte("counters")
)

// Outbox stores check-ins on this node's disk until they are decided. Entries keep their order. All
// methods may be called concurrently. Concurrent writes share one transaction, without a timer:
// while one transaction is synced, the writes for the next one gather.
type Outbox struct {
	db        *bbolt.DB
	opts      OutboxOptions
	committed atomic.Pointer[OutboxDepth]

	mu      sync.Mutex
	queue   []*outboxWrite
	running bool // whether a goroutine runs commitAll
	broken  error
}

type outboxWrite struct {
	do   func(*outboxTx) error // returns only errors of the database, which break the outbox
	done chan error
}

// Outbox opens the outbox in the node's file. Later calls return the same one, and ignore opts.
func (n *Node) Outbox(opts OutboxOptions) (*Outbox, error) {
	n.opening.Lock()
	defer n.opening.Unlock()
	if n.outbox != nil {
		return n.outbox, nil
	}
	opts.MaxRows = cmp.Or(opts.MaxRows, 1_000_000)
	opts.MaxBytes = cmp.Or(opts.MaxBytes, 1<<30)
	opts.KeepDecided = cmp.Or(opts.KeepDecided, 10_000)
	if opts.Failpoint == nil {
		opts.Failpoint = func(string) {}
	}
	o := &Outbox{db: n.db, opts: opts}
	err := guard(n.path, func() error {
		return n.db.Update(func(tx *bbolt.Tx) error {
			for _, name := range outboxBuckets {
				if _, err := tx.CreateBucketIfNotExists(name); err != nil {
					return err
				}
			}
			counters, err := readCounters(tx)
			if err != nil {
				return err
			}
			o.committed.Store(&counters)
			return nil
		})
	})
	if err != nil {
		return nil, fmt.Errorf("cannot open the outbox in %s: %w", n.path, err)
	}
	n.outbox = o
	return o, nil
}

func readCounters(tx *bbolt.Tx) (d OutboxDepth, err error) {
	b := tx.Bucket(bucketOutboxMeta).Get(rowCounters)
	if b == nil {
		return d, nil
	}
	err = attendance.DecodeRow(b, d.fields()...)
	return d, err
}

// fields returns the fields in the order of their row.
func (d *OutboxDepth) fields() []any {
	return []any{&d.Newest, &d.Waiting, &d.Failed, &d.Decided, &d.Bytes}
}

// OutboxDepth is the size of an outbox.
type OutboxDepth struct {
	Waiting, Failed, Decided uint64
	Bytes                    uint64 // total size of the waiting and failed entries
	Newest                   uint64 // the highest position ever assigned
}

// Depth returns the size of the outbox from memory.
func (o *Outbox) Depth() OutboxDepth { return *o.committed.Load() }

// Usable returns ErrOutboxBroken or ErrOutboxFull while Put would fail with it, else nil.
func (o *Outbox) Usable() error {
	o.mu.Lock()
	broken := o.broken
	o.mu.Unlock()
	if broken != nil {
		return broken
	}
	return o.checkSpace(*o.committed.Load(), 0)
}

func (o *Outbox) checkSpace(c OutboxDepth, size int) error {
	if c.Waiting+c.Failed >= uint64(o.opts.MaxRows) || c.Bytes+uint64(size) > uint64(o.opts.MaxBytes) {
		return fmt.Errorf("%w: it has %d check-ins in %d bytes", ErrOutboxFull, c.Waiting+c.Failed, c.Bytes)
	}
	return nil
}

// Put durably queues a check-in, and returns the entry with its position. If the outbox already contains a copy of the
// check-in, Put returns that entry, unless e was received earlier. The key then refers to the new entry. Put fails with
// ErrOutboxFull, ErrOutboxBroken, ErrKeyReused or ErrClosed, or if e is not a check-in with an idempotency key.
func (o *Outbox) Put(e OutboxEntry) (OutboxEntry, error) {
	if e.CheckIn().Subject() == 0 || e.Command.Key == "" {
		return e, errors.New("outbox accepts only check-ins with a key and a user or a card")
	}
	row, err := e.Encode()
	if err != nil {
		return e, err
	}
	var refused error
	err = o.write(func(t *outboxTx) error {
		// This entry replaces a damaged one with the same key.
		if known, found := t.byKey(e.Command.Principal, e.Command.Key); found && known.Damaged == nil {
			if !known.Command.IsCopyOf(e.Command) {
				refused = ErrKeyReused
				return nil
			}
			if !e.Receipt.isBefore(known.Receipt) {
				e = known
				return nil
			}
		}
		if refused = o.checkSpace(t.OutboxDepth, len(row)); refused == nil {
			t.Newest++
			e.N, e.State = t.Newest, OutboxWaiting
			return errors.Join(
				t.put(bucketOutboxKeys, appendKey(nil, e.Command.Principal, e.Command.Key), keySeq(e.N)),
				t.addWaiting(e.N, e.CheckIn().Subject(), row),
			)
		}
		return nil
	})
	return e, errors.Join(err, refused)
}

// OutboxDecision is the decision about an entry.
type OutboxDecision struct {
	N       uint64
	Outcome attendance.Outcome
	At      attendance.Millis
}

// Decide atomically removes an entry from the queue and stores its decision. It ignores unknown and already decided
// entries, so the first decision wins.
func (o *Outbox) Decide(d OutboxDecision) error {
	return o.write(func(t *outboxTx) error {
		row, err := t.removeWaiting(d.N)
		if err != nil || row == nil {
			return err
		}
		t.Decided++
		return errors.Join(
			t.put(bucketOutboxDecided, keySeq(d.N), attendance.EncodeRow(&d.At, d.Outcome.Encode(), row)),
			t.trimDecided(o.opts.KeepDecided),
		)
	})
}

// Requeue moves decided entries back to the queue if their event's seq is greater than after, and returns the number
// moved. It is used when the state has lost those events.
func (o *Outbox) Requeue(after uint64) (count int, err error) {
	err = o.write(func(t *outboxTx) error {
		b := t.tx.Bucket(bucketOutboxDecided)
		var lost []OutboxEntry
		c := b.Cursor()
		for k, v := c.First(); k != nil; k, v = c.Next() {
			if e := decodeOutboxRow(seqOf(k), OutboxDecided, v); e.Damaged == nil && e.Outcome.Seq > after {
				lost = append(lost, e)
			}
		}
		for _, e := range lost {
			row, err := e.Encode()
			if err != nil {
				return err
			}
			if err := errors.Join(b.Delete(keySeq(e.N)), t.addWaiting(e.N, e.CheckIn().Subject(), row)); err != nil {
				return err
			}
			t.Decided--
		}
		count = len(lost)
		return nil
	})
	return count, err
}

// Forget deletes the decided entries whose personal data the state no longer keeps: the user was erased, the event was
// deleted, or the event is too old to keep coordinates. This includes check-ins without a location, because the outcome
// of a duplicate contains the coordinates of another event.
func (o *Outbox) Forget(state *ReadTx) error {
	decided, err := o.list(bucketOutboxDecided, OutboxDecided, 0, math.MaxInt)
	expired := state.locationsChecked()
	decided = slices.DeleteFunc(decided, func(e OutboxEntry) bool {
		erased, failed := state.isErasedCheckIn(e.CheckIn(), e.Outcome.Seq)
		err = cmp.Or(err, failed)
		// Spare the entry if the state has yet to apply its event, or still keeps the event's personal data.
		return e.Outcome.Seq > state.meta.Seq || e.Outcome.Seq > expired && !erased
	})
	if err != nil {
		return err
	}
	return o.write(func(t *outboxTx) (err error) {
		for _, e := range decided {
			err = errors.Join(err, t.deleteDecided(e))
		}
		return err
	})
}

// Fail marks a waiting entry as failed, and stores the reason.
func (o *Outbox) Fail(n uint64, reason string, at attendance.Millis) error {
	return o.write(func(t *outboxTx) error {
		row, err := t.removeWaiting(n)
		if err != nil || row == nil {
			return err
		}
		t.Failed++
		t.Bytes += uint64(len(row))
		return t.put(bucketOutboxFailed, keySeq(n), attendance.EncodeRow(&at, &reason, row))
	})
}

// Retry moves a failed entry back to its old position in the queue, and reports whether it existed.
func (o *Outbox) Retry(n uint64) (found bool, err error) {
	err = o.write(func(t *outboxTx) error {
		e, row, err := t.removeFailed(n)
		if err != nil {
			return err
		}
		found = row != nil
		if !found {
			return nil
		}
		return t.addWaiting(n, e.CheckIn().Subject(), row)
	})
	return found, err
}

// Dismiss deletes a failed entry and its key, and reports whether it existed.
func (o *Outbox) Dismiss(n uint64) (found bool, err error) {
	err = o.write(func(t *outboxTx) error {
		e, row, err := t.removeFailed(n)
		if err != nil {
			return err
		}
		found = row != nil
		if !found {
			return nil
		}
		return t.deleteKey(n, e)
	})
	return found, err
}

// Waiting returns at most limit waiting entries with a position greater than after, in order. It includes damaged
// entries.
func (o *Outbox) Waiting(after uint64, limit int) ([]OutboxEntry, error) {
	return o.list(bucketOutbox, OutboxWaiting, after, limit)
}

// Failed returns at most limit failed entries with a position greater than after, in order. It includes damaged
// entries.
func (o *Outbox) Failed(after uint64, limit int) ([]OutboxEntry, error) {
	return o.list(bucketOutboxFailed, OutboxFailed, after, limit)
}

func (o *Outbox) list(bucket []byte, state OutboxState, after uint64, limit int) (entries []OutboxEntry, err error) {
	err = o.view(func(t *outboxTx) error {
		c := t.tx.Bucket(bucket).Cursor()
		for k, v := c.Seek(keySeq(after + 1)); k != nil && len(entries) < limit; k, v = c.Next() {
			entries = append(entries, decodeOutboxRow(seqOf(k), state, v))
		}
		return nil
	})
	return entries, err
}

// Find returns the entry with a principal's key, or ErrNotFound.
func (o *Outbox) Find(p attendance.Principal, key string) (e OutboxEntry, err error) {
	err = o.view(func(t *outboxTx) error {
		var found bool
		if e, found = t.byKey(p, key); !found {
			return ErrNotFound
		}
		return nil
	})
	return e, err
}

// Waits reports whether any waiting entry has the given subject, a number for its user or card; see
// [attendance.CheckIn.Subject].
func (o *Outbox) Waits(subject uint64) (waits bool, err error) {
	if o.committed.Load().Waiting == 0 {
		return false, nil
	}
	err = o.view(func(t *outboxTx) error {
		prefix := keySeq(subject)
		k, _ := t.tx.Bucket(bucketOutboxUsers).Cursor().Seek(prefix)
		waits = bytes.HasPrefix(k, prefix)
		return nil
	})
	return waits, err
}

func (o *Outbox) view(f func(*outboxTx) error) error {
	err := o.db.View(func(tx *bbolt.Tx) error { return f(&outboxTx{tx: tx}) })
	if errors.Is(err, berrors.ErrDatabaseNotOpen) {
		return ErrClosed
	}
	return err
}

// write runs do in a transaction, which other writes may share, and returns when it is synced.
func (o *Outbox) write(do func(*outboxTx) error) error {
	w := &outboxWrite{do: do, done: make(chan error, 1)}
	o.mu.Lock()
	if o.broken != nil {
		defer o.mu.Unlock()
		return o.broken
	}
	o.queue = append(o.queue, w)
	if !o.running {
		o.running = true
		go o.commitAll()
	}
	o.mu.Unlock()
	return <-w.done
}

// commitAll commits the queue until it is empty.
func (o *Outbox) commitAll() {
	for {
		o.mu.Lock()
		n := min(len(o.queue), outboxBatch)
		batch := slices.Clone(o.queue[:n])
		o.queue = slices.Delete(o.queue, 0, n)
		err := o.broken
		if n == 0 {
			o.running = false
			o.mu.Unlock()
			return
		}
		o.mu.Unlock()
		if err == nil {
			err = o.commit(batch)
		}
		for _, w := range batch {
			w.done <- err
		}
	}
}

// commit runs a batch in one transaction. A failure breaks the outbox: the file may show data that
// was never synced, and a later sync may report success without writing it.
func (o *Outbox) commit(batch []*outboxWrite) error {
	var counters OutboxDepth
	err := o.db.Update(func(tx *bbolt.Tx) error {
		t := &outboxTx{tx: tx, OutboxDepth: *o.committed.Load()}
		tx.Bucket(bucketOutbox).FillPercent = appendFill
		tx.Bucket(bucketOutboxDecided).FillPercent = appendFill
		for _, w := range batch {
			if err := w.do(t); err != nil {
				return err
			}
		}
		counters = t.OutboxDepth
		o.opts.Failpoint("outbox.before")
		return t.put(bucketOutboxMeta, rowCounters, attendance.EncodeRow(counters.fields()...))
	})
	switch {
	case errors.Is(err, berrors.ErrDatabaseNotOpen):
		return ErrClosed
	case err != nil:
		o.mu.Lock()
		defer o.mu.Unlock()
		o.broken = fmt.Errorf("%w: %w: check the disk, then restart this node", ErrOutboxBroken, err)
		return o.broken
	}
	o.committed.Store(&counters)
	o.opts.Failpoint("outbox.after")
	return nil
}

// ReadOutbox reads the outbox of a stopped node. It calls each for every waiting entry and then for every failed entry,
// and returns the node's cluster. It opens the file read-only, so it works on a read-only disk.
func ReadOutbox(path string, each func(OutboxEntry) error) (id attendance.ClusterID, err error) {
	err = inspect(path, func(tx *bbolt.Tx) error {
		identity := tx.Bucket(bucketIdentity)
		if identity == nil {
			return corrupt(path, "not a hadir node file")
		}
		id = clusterID(identity.Get(rowCluster))
		for state, name := range [][]byte{OutboxWaiting: bucketOutbox, OutboxFailed: bucketOutboxFailed} {
			if name == nil || tx.Bucket(name) == nil {
				continue // Index 0 is no state, and the buckets are missing if no outbox was ever opened.
			}
			c := tx.Bucket(name).Cursor()
			for k, v := c.First(); k != nil; k, v = c.Next() {
				if err := each(decodeOutboxRow(seqOf(k), OutboxState(state), v)); err != nil {
					return err
				}
			}
		}
		return nil
	})
	return id, err
}
