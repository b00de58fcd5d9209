package risk

import (
	"cmp"
	"context"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
)

// This file selects the rows of the table of pupils. table_sheet.go lays them out.

// Filter selects pupils by their attendance.
type Filter string

// The filters.
const (
	NeedAttention Filter = "attention"     // the pupils at risk
	NeverMissing  Filter = "never_missing" // see [Pupil.WasNeverMissing]
	AllPupils     Filter = "all"           // including those who have left
)

// Rows selects and sorts the rows of a [Table].
type Rows struct {
	Filter Filter
	Order  Order
	// AtLeast keeps the pupils with that many days in the sorted column, or all pupils if it is 0. With ByLate, 3 keeps
	// those who were late at least three times.
	AtLeast int
}

// TableParams returns the names of the query parameters that [Reader.Table] reads, together with more.
func TableParams(more ...string) []string {
	return ListParams(append(more, "never_missing", "at_least")...)
}

func readRows(q *input.Query) Rows {
	rows := Rows{Filter: NeedAttention, Order: readOrder(q)}
	rows.AtLeast = int(q.Number("at_least", 1, attendance.MaxDates, 0))
	if rows.AtLeast > 0 && rows.Order.code() == 0 {
		rows.AtLeast = 0
		q.Wrong("at_least", invalid.Requires, "a sort order by days")
	}

	if q.Flag("never_missing") {
		rows.Filter = NeverMissing
	}
	if q.Flag("all") || rows.AtLeast > 0 { // The title of a threshold names no other filter.
		rows.Filter = AllPupils
	}
	return rows
}

// has reports whether a pupil has a row.
func (rows Rows) has(p *Pupil) bool {
	switch rows.Filter {
	case NeedAttention:
		if !p.IsAtRisk() {
			return false
		}
	case NeverMissing:
		if !p.WasNeverMissing() {
			return false
		}
	}
	return rows.AtLeast == 0 || p.Totals[rows.Order.code()] >= attendance.Halves(rows.AtLeast)*attendance.WholeDay
}

// compare orders two rows. Pupils with the same value in the sorted column stand by name.
func (rows Rows) compare(a, b *Pupil) int {
	if rows.Order == ByRisk {
		return ByRisk.compare(a, b)
	}
	return cmp.Or(rows.Order.figure(b)-rows.Order.figure(a), ByName.compare(a, b))
}

// Table is the table of pupils, with each pupil's totals in a period.
type Table struct {
	Survey
	Rows
	Limits Limits
	Pupils []*Pupil // the selected rows

	all []*Pupil
}

// Table returns the table of the pupils that a query selects. It treats q like [Reader.Pupils] does.
func (r Reader) Table(ctx context.Context, q *input.Query) (*Table, error) {
	rows, l := readRows(q), &List{All: true, rule: r.Rule}
	err := l.run(ctx, r, q, l.prepare, l.add)
	t := &Table{Survey: l.Survey, Rows: rows, Limits: l.Limits}
	if err != nil {
		return t, err
	}

	t.all = l.Pupils
	t.Pupils = slices.DeleteFunc(slices.Clone(t.all), func(p *Pupil) bool { return !rows.has(p) })
	slices.SortFunc(t.Pupils, rows.compare)
	return t, nil
}

// Count returns how many rows the table would have with another selection of rows.
func (t *Table) Count(rows Rows) (n int) {
	for _, p := range t.all {
		if rows.has(p) {
			n++
		}
	}
	return n
}

// Thresholds returns the usual values of AtLeast that at least one pupil reaches in the sorted column. There are none
// for a column that counts no days.
func (t *Table) Thresholds() []int {
	if t.Order.code() == 0 {
		return nil
	}
	return slices.DeleteFunc([]int{1, 2, 3, 4, 5, 10}, func(days int) bool {
		return t.Count(Rows{Filter: AllPupils, Order: t.Order, AtLeast: days}) == 0
	})
}
