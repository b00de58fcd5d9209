package store

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// This file counts each day's check-ins, so that statistics need not read the events. It counts records (accepted
// check-ins) by minute and by receiving node, and all decisions by their type, such as accepted or duplicate.

// counter identifies a row of the bucket stats. A transaction sums its increments in memory, and writes each row once.
type counter struct {
	day    attendance.Day
	class  byte   // what is counted: statMinute, statNode or statType
	typ    byte   // the event's type for statType, and otherwise the attendance.Kind: arrival or departure
	minute uint16 // for statMinute
	node   string // for statNode
}

// key returns the key of the counter's row.
func (c counter) key() []byte {
	key := keyStat(c.day, c.class, c.typ)
	if c.class == statMinute {
		return binary.BigEndian.AppendUint16(key, c.minute)
	}
	return append(key, c.node...)
}

// recordCounters returns the counters that include a record.
func recordCounters(e attendance.Event, tap attendance.Tap) [2]counter {
	return [...]counter{
		{day: tap.Day, class: statMinute, typ: byte(tap.Kind), minute: tap.Minute},
		{day: tap.Day, class: statNode, typ: byte(tap.Kind), node: e.ReceivedBy()},
	}
}

// decisionCounter returns the counter of one type of decision on a local day.
func decisionCounter(day attendance.Day, typ attendance.EventType) counter {
	return counter{day: day, class: statType, typ: byte(typ)}
}

// CountCheckIn counts a decision about a check-in on a local day.
func (t *Tx) CountCheckIn(day attendance.Day, typ attendance.EventType) {
	t.counts[decisionCounter(day, typ)]++
}

// flushCounters adds this transaction's increments to the stored counters, in the order of their keys.
func (t *Tx) flushCounters() error {
	byKey := make(map[string]uint64, len(t.counts))
	for c, n := range t.counts {
		byKey[string(c.key())] = n
	}

	stats := t.tx.Bucket(bucketStats)
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		stored, _ := binary.Uvarint(stats.Get([]byte(key))) // A missing counter reads as 0.
		if err := stats.Put([]byte(key), binary.AppendUvarint(nil, stored+byKey[key])); err != nil {
			return err
		}
	}
	return nil
}
