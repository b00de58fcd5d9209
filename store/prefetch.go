package store

import (
	"cmp"
	"math"
	"slices"

	"github.com/hadir-school/hadir/attendance"
)

// A report reads the records (accepted check-ins) of many people over many days through one Register. This file reads
// their index, the bucket times, in bulk. For a class of 30 pupils with consecutive ids, that takes one seek per day
// instead of 30.

// maxGap is the largest difference between two ids for which stepping a cursor is cheaper than a new seek.
const maxGap = 4

// prefetched contains the rows of the bucket times that Prefetch has read. Each user's rows are sorted by day, and
// newest first within a day.
type prefetched struct {
	days  attendance.DayRange // in UTC
	users []uint64            // ascending
	rows  [][]timeRow         // rows[i] belongs to users[i]
}

// Prefetch speeds up Read for the given users, whose ids must be ascending. Records are indexed by day and user, so
// Read alone needs one seek per day and user. Prefetch needs one seek per day and run of nearby ids.
func (g *Register) Prefetch(users []uint64) {
	const margin = 4 // extra days, for night sessions and time zones
	p := prefetched{days: g.period.Widen(margin), users: users, rows: make([][]timeRow, len(users))}
	for i := range p.rows {
		if i < len(g.prefetched.rows) { // Reuse the memory of the previous call.
			p.rows[i] = g.prefetched.rows[i][:0]
		} else {
			p.rows[i] = make([]timeRow, 0, p.days.Len()*3/2) // two check-ins on five days of a week
		}
	}
	// Split the users into runs of nearby ids, and read each run with one seek per day.
	for day := p.days.Since; day < p.days.Until; day++ {
		for first, end := 0, 1; first < len(users); end++ {
			if end == len(users) || users[end]-users[end-1] > maxGap {
				readRun(g.tx, day, users[first:end], p.rows[first:end])
				first = end
			}
		}
	}
	for _, rows := range p.rows {
		sortDays(rows)
	}
	g.prefetched = p
}

// readRun reads one UTC day's rows for a run of users with nearby ids, and appends those of users[i] to rows[i].
func readRun(tx *ReadTx, day attendance.Day, users []uint64, rows [][]timeRow) {
	i := 0
	tx.times(timeRow{day: day, user: users[0]}, func(row timeRow) bool {
		if row.day != day || row.user > users[len(users)-1] {
			return false
		}
		if row.user < users[i] { // The rows in memory start again with the first user.
			i, _ = slices.BinarySearch(users, row.user)
		}
		for users[i] < row.user {
			i++
		}
		if users[i] == row.user {
			rows[i] = append(rows[i], row)
		}
		return true
	})
}

// sortDays sorts the rows of each day, the latest first.
func sortDays(rows []timeRow) {
	for first, end := 0, 1; first < len(rows); end++ {
		if end == len(rows) || rows[end].day != rows[first].day {
			slices.SortFunc(rows[first:end], func(a, b timeRow) int { return b.cursor().compare(a.cursor()) })
			first = end
		}
	}
}

// userDays returns the accepted times of a user on the UTC days from first to last.
func (g *Register) userDays(user uint64, first, last attendance.Day) (all []timeRow) {
	p := &g.prefetched
	if i, ok := slices.BinarySearch(p.users, user); ok && p.days.Has(first) && p.days.Has(last) {
		byDay := func(row timeRow, day attendance.Day) int { return cmp.Compare(row.day, day) }
		from, _ := slices.BinarySearchFunc(p.rows[i], first, byDay)
		until, _ := slices.BinarySearchFunc(p.rows[i], last+1, byDay)
		return p.rows[i][from:until]
	}
	all = make([]timeRow, 0, 2*(last-first+1))
	for day := first; day <= last; day++ {
		all = append(all, g.tx.userDay(day, user, all[len(all):])...)
	}
	return all
}

// seqRange is the half-open range [from, until) of event sequence numbers (seqs). A record's id is its seq.
type seqRange struct{ from, until uint64 }

// hasOverlay reports whether a later event has changed the record seq, which the bucket overlay then lists. Few records
// are changed, so it remembers the next changed record, and answers for all records before that without another seek.
func (g *Register) hasOverlay(seq uint64) bool {
	if seq < g.overlayGap.from || seq > g.overlayGap.until || g.tx.tx.Writable() {
		g.overlayGap = seqRange{seq, g.tx.nextOverlay(seq)}
	}
	return seq == g.overlayGap.until
}

// nextOverlay returns the first changed record from a seq on, or math.MaxUint64.
func (r *ReadTx) nextOverlay(seq uint64) uint64 {
	for k := range r.rows(bucketOverlay, keySeq(seq), 0) {
		return seqOf(k)
	}
	return math.MaxUint64
}
