package store

import (
	"context"
	"errors"

	"go.etcd.io/bbolt"
)

// ErrPagesInUse means that a reader still uses an older state, or that other writes keep freeing pages. The caller may
// try again later.
var ErrPagesInUse = errors.New("old pages are in use")

// bucketFiller exists only during Wipe, or after an interrupted one. It is no part of the replicated state.
var bucketFiller = []byte("filler")

const (
	wipePages      = 256 // pages that one transaction fills
	spareRounds    = 16  // extra transactions, for pages that are freed meanwhile
	fillersPerPage = 7   // rows per page, which leaves room for their keys and headers
	fillerSize     = pageSize / (fillersPerPage + 1)
)

// Wipe overwrites the file's free pages, which would otherwise keep deleted data until they are reused. Other writes
// may run concurrently. After any error other than ErrPagesInUse or ctx.Err(), the caller must stop the process; see
// [State.Update].
func (s *State) Wipe(ctx context.Context) error {
	tx, err := s.Write()
	if err != nil {
		return err
	}
	tx.Rollback()
	return wipe(ctx, s.Stats, func(f func(*bbolt.Tx) error) error {
		return s.Update(func(t *Tx) error { return f(t.tx.Tx) })
	})
}

// Wipe overwrites the free pages of node.db, as [State.Wipe] does in state.db. After a failed write, the outbox, which
// is the node's queue of check-ins, refuses all further writes.
func (o *Outbox) Wipe(ctx context.Context) error {
	tx, err := o.db.Begin(true)
	if err != nil {
		return err
	}
	if err := tx.Rollback(); err != nil {
		return err
	}
	return wipe(ctx, o.db.Stats, func(f func(*bbolt.Tx) error) error {
		return o.write(func(t *outboxTx) error { return f(t.tx) })
	})
}

// wipe overwrites the free pages by filling them with rows of zeros, in short transactions, and then deletes those
// rows. The caller must first begin and roll back a write transaction, because only then does bbolt release the pending
// pages that no reader uses any more.
func wipe(ctx context.Context, stats func() bbolt.Stats, update func(func(*bbolt.Tx) error) error) error {
	if stats().PendingPageN > 0 {
		return ErrPagesInUse
	}
	// Add rows until no free page is left, or until the rounds are used up.
	full := false
	for rounds := stats().FreePageN/wipePages + spareRounds; rounds > 0 && !full; rounds-- {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := update(addFillers); err != nil {
			return err
		}
		full = stats().FreePageN == 0
	}
	// Delete the rows, which frees their pages again.
	err := update(func(tx *bbolt.Tx) error {
		if tx.Bucket(bucketFiller) == nil {
			return nil // a snapshot has replaced the file
		}
		return tx.DeleteBucket(bucketFiller)
	})
	if err == nil && !full {
		return ErrPagesInUse
	}
	return err
}

// addFillers fills up to wipePages free pages with rows of zeros. It also adds rows for the pages that other writes
// have just freed, so that the free pages run out even under load.
func addFillers(tx *bbolt.Tx) error {
	stats := tx.DB().Stats()
	pages := min(stats.FreePageN, wipePages) + stats.PendingPageN
	b, err := tx.CreateBucketIfNotExists(bucketFiller)
	if err != nil {
		return err
	}
	b.FillPercent = 1
	zeros := make([]byte, fillerSize)
	for range pages * fillersPerPage {
		n, err := b.NextSequence()
		if err != nil {
			return err
		}
		if err := b.Put(keySeq(n), zeros); err != nil {
			return err
		}
	}
	return nil
}
