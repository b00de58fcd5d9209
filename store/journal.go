package store

import (
	"errors"
	"fmt"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
)

// JournalRow records a request that this node refused, or answered from an earlier decision. The journal is not
// replicated. New decisions are recorded as events instead. Under load, one summary row stands for many requests.
type JournalRow struct {
	No    uint64            // 1, 2, 3, … in this file; set by AppendJournal
	First attendance.Millis // time by this node's clock
	Last  attendance.Millis // later than First only in a summary
	Count uint64            // requests; more than 1 in a summary, which is written under load

	Why     string // problem code
	Status  uint64 // HTTP status of the response
	From    string // client address, or its network in a summary; "" for many
	Who     string // principal, such as user:7; "" if unknown
	Tried   string // email address of a failed sign-in
	Action  string // method and route
	Key     string // idempotency key
	Request string // request id
}

// JournalKeep selects the rows that AppendJournal keeps.
type JournalKeep struct {
	Rows  int               // number of newest rows
	Since attendance.Millis // rows with an earlier Last are deleted
}

var bucketJournal = []byte("journal")

// journalTrim bounds how many more rows one append deletes than it adds.
const journalTrim = 1_000

// AppendJournal numbers and adds rows, deletes old rows according to keep, and syncs. The numbers
// ascend and are never reused. rows may be empty.
func (n *Node) AppendJournal(rows []JournalRow, keep JournalKeep) error {
	return n.db.Update(func(tx *bbolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists(bucketJournal)
		if err != nil {
			return err
		}
		b.FillPercent = appendFill
		for _, row := range rows {
			if row.No, err = b.NextSequence(); err != nil {
				return err
			}
			if err := b.Put(keySeq(row.No), row.encode()); err != nil {
				return err
			}
		}
		return trimJournal(b, keep, len(rows)+journalTrim)
	})
}

// trimJournal deletes at most limit of the oldest rows: those beyond the newest keep.Rows, or from before keep.Since.
func trimJournal(b *bbolt.Bucket, keep JournalKeep, limit int) error {
	var damaged error
	_, err := deleteFirst(b, limit, func(k, v []byte) bool {
		if seqOf(k)+uint64(max(0, keep.Rows)) <= b.Sequence() {
			return true
		}
		var row JournalRow
		row, damaged = decodeJournalRow(v)
		return damaged == nil && row.Last < keep.Since
	})
	return errors.Join(damaged, err)
}

// Journal returns at most limit rows with numbers less than below, newest first; 0 starts at the
// end.
func (n *Node) Journal(below uint64, limit int) ([]JournalRow, error) {
	var rows []JournalRow
	err := n.db.View(func(tx *bbolt.Tx) error {
		b := tx.Bucket(bucketJournal)
		if b == nil {
			return nil
		}
		if below == 0 {
			below = b.Sequence() + 1
		}
		c := b.Cursor()
		for k, v := before(c, keySeq(below)); k != nil && len(rows) < min(limit, MaxPage); k, v = c.Prev() {
			row, err := decodeJournalRow(v)
			if err != nil {
				return fmt.Errorf("%w: journal row %d: %w", ErrCorrupt, seqOf(k), err)
			}
			row.No = seqOf(k)
			rows = append(rows, row)
		}
		return nil
	})
	return rows, err
}

// fields returns the stored fields in order. A row stores the duration from First to Last.
func (r *JournalRow) fields() []any {
	return []any{
		&r.First, &r.Last, &r.Count, &r.Status, &r.Why, &r.From, &r.Who, &r.Tried, &r.Action, &r.Key, &r.Request,
	}
}

func (r JournalRow) encode() []byte {
	r.Last -= r.First
	return attendance.EncodeRow(r.fields()...)
}

func decodeJournalRow(b []byte) (r JournalRow, err error) {
	err = attendance.DecodeRow(b, r.fields()...)
	r.Last += r.First
	return r, err
}
