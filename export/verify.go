package export

import (
	"bytes"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
	"github.com/hadir-school/hadir/store"
)

// Verification detects rows of an exported SQL database (a target) that were changed, added or deleted outside of
// hadir. It computes the expected rows from this node's events, with the same code as the export, and compares them
// with the target's rows column by column. It stops at the target's watermark, the last exported event.
//
// A record is an accepted check-in, and a row of attendances. A parked event was refused by the database, so it has no
// rows. The rows of events that the cluster has pruned cannot be checked, and are only counted.

// maxDifferences is the maximum number of differences in a report.
const maxDifferences = 100

// Values of a difference that is a whole row.
const (
	rowMissing = "missing"
	rowPresent = "there"
)

// verify compares a snapshot of the target with this node's events up to its watermark.
func (r *runner) verify(ctx context.Context) (report.Verification, error) {
	v := verification{
		report: report.Verification{Target: r.target.Name}, days: make(map[string]*dayCount), plan: newPlan(), parked: make(map[uint64]bool),
	}
	err := r.withDB(true, func(db *sql.DB) error {
		have, err := schemaVersion(ctx, r.dialect, db)
		if err != nil {
			return err
		}
		if have < newestSchema {
			return errNotMigrated
		}
		if have > newestSchema {
			return schemaError(have)
		}
		tx, err := snapshot(ctx, db)
		if err != nil {
			return err
		}
		defer tx.Rollback() //nolint:errcheck // read-only
		w, known, err := readWatermark(ctx, tx)
		if err != nil {
			return err
		}
		h, err := r.freshHead(ctx, w.seq)
		if err != nil {
			return err
		}
		// Rows can be compared only if they come from this cluster, since its last restore, and from events that it
		// has.
		if !known || w.history != h.history || w.seq > h.seq {
			top, err := highestSeq(ctx, tx)
			if err != nil {
				return err
			}
			return stopErrorf(report.Ahead, "cannot compare the target: %s", compareWatermark(w, h, top).detail)
		}
		v.report.Watermark, v.cluster, v.tx, v.first = w.seq, r.cluster, tx, h.first
		return v.run(ctx)
	})
	if err != nil {
		return report.Verification{}, err
	}
	return v.report, nil
}

// verification is the state of one comparison.
type verification struct {
	report  report.Verification
	cluster Cluster
	tx      *sql.Tx
	first   uint64 // oldest event that is kept
	parked  map[uint64]bool
	days    map[string]*dayCount // by UTC date
	plan    *plan                // expected users and groups, and later changes to records
}

// dayCount accumulates the counts and checksums of one day's expected (want) and actual (got) rows.
type dayCount struct {
	report.Day
	want, got hash.Hash
}

// run compares all tables, and completes v.report.
func (v *verification) run(ctx context.Context) error {
	for seq, err := range queryRows(ctx, v.tx, scanSeq, `SELECT seq FROM export_failures`) {
		if err != nil {
			return err
		}
		v.parked[seq] = true
		v.report.Parked++
	}
	gaps := v.tx.QueryRowContext(ctx, `SELECT COALESCE(SUM(last_seq - first_seq + 1), 0) FROM export_gaps`)
	if err := gaps.Scan(&v.report.Missing); err != nil {
		return err
	}
	// Later events change or withdraw earlier records, so a first pass collects them.
	err := v.eachPage(ctx, func(events []attendance.Event) error {
		for _, e := range events {
			if !v.parked[e.Seq] && !e.Type.MakesRecord() {
				v.plan.apply(e)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := v.compareDays(ctx); err != nil {
		return err
	}
	if err := v.compareUsersAndGroups(ctx); err != nil {
		return err
	}
	for _, day := range slices.Sorted(maps.Keys(v.days)) {
		d := v.days[day]
		d.Want, d.Got = hex.EncodeToString(d.want.Sum(nil)), hex.EncodeToString(d.got.Sum(nil))
		v.report.Days = append(v.report.Days, d.Day)
	}
	return nil
}

// eachPage calls f for the kept events up to the watermark, in pages. It reads them in short
// transactions.
func (v *verification) eachPage(ctx context.Context, f func([]attendance.Event) error) error {
	for after := v.first - 1; after < v.report.Watermark; {
		var page []attendance.Event
		_, err := v.cluster.Read(ctx, cluster.Read{}, func(tx *store.ReadTx) (err error) {
			page, err = readEvents(tx, after, min(maxBatch, int(v.report.Watermark-after)))
			return err
		})
		switch {
		case err != nil:
			return err
		case len(page) == 0 || page[0].Seq != after+1:
			return fmt.Errorf("event %d was pruned during the verification: verify again", after+1)
		}
		if err := f(page); err != nil {
			return err
		}
		after = page[len(page)-1].Seq
	}
	return nil
}

// compareDays compares attendance_logs and attendances with the events.
func (v *verification) compareDays(ctx context.Context) error {
	for _, t := range []*table{logsTable, attendancesTable} {
		var pruned uint64
		if err := v.tx.QueryRowContext(ctx, `SELECT COUNT(*) FROM `+t.name+` WHERE id < ?`, int64(v.first)).Scan(&pruned); err != nil {
			return err
		}
		v.report.Unchecked += pruned
	}

	// Each event must have its row in attendance_logs, and its record unless that was withdrawn later.
	err := v.eachPage(ctx, func(events []attendance.Event) error {
		logs, err := v.rowsOf(ctx, logsTable, events)
		if err != nil {
			return err
		}
		records, err := v.rowsOf(ctx, attendancesTable, events)
		if err != nil {
			return err
		}
		for _, e := range events {
			var wantLog, wantRecord []any
			if !v.parked[e.Seq] {
				wantLog = logRow(e)
				if record, ok := e.Record(); ok && !v.plan.withdrawn[e.Seq] {
					checkIn, _ := e.Detail.(attendance.Tap)
					wantRecord = recordRow(record, checkIn)
					if s, ok := v.plan.lowered[e.Seq]; ok {
						s.applyTo(wantRecord)
					}
				}
			}
			day, id := v.day(e.At.Time().Format(time.DateOnly)), strconv.FormatUint(e.Seq, 10)
			v.compare(logsTable, wantLog, logs[id], day)
			v.compare(attendancesTable, wantRecord, records[id], day)
		}
		return nil
	})
	if err != nil {
		return err
	}

	// No row may exist beyond the watermark.
	for _, t := range []*table{logsTable, attendancesTable} {
		at := t.index("created_at")
		for row, err := range tableRows(ctx, v.tx, t, ` WHERE id > ? ORDER BY id`, int64(max(v.first-1, v.report.Watermark))) {
			if err != nil {
				return err
			}
			v.compare(t, nil, row, v.day(canonical(instant, row[at])))
		}
	}
	return nil
}

// rowsOf returns the rows of a page of events, by id.
func (v *verification) rowsOf(ctx context.Context, t *table, events []attendance.Event) (map[string][]any, error) {
	rows := make(map[string][]any)
	first, last := int64(events[0].Seq), int64(events[len(events)-1].Seq)
	for row, err := range tableRows(ctx, v.tx, t, ` WHERE id BETWEEN ? AND ?`, first, last) {
		if err != nil {
			return nil, err
		}
		rows[canonical(integer, row[0])] = row
	}
	return rows, nil
}

// day returns the counts of the day of a time.
func (v *verification) day(at string) *dayCount {
	date := at[:min(len(at), len(time.DateOnly))]
	d := v.days[date]
	if d == nil {
		d = &dayCount{Day: report.Day{Date: date}, want: sha256.New(), got: sha256.New()}
		v.days[date] = d
	}
	return d
}

// add counts two rows, either of which may be nil, and adds them to the checksums.
func (d *dayCount) add(t *table, want, got []string) {
	wanted, found := &d.Events, &d.Rows
	if t == attendancesTable {
		wanted, found = &d.Records, &d.Found
	}
	if want != nil {
		*wanted++
		d.want.Write(encodeRow(t, want))
	}
	if got != nil {
		*found++
		d.got.Write(encodeRow(t, got))
	}
}

// compare records the differences between two rows, either of which may be nil. Users and groups
// have no day.
func (v *verification) compare(t *table, want, got []any, day *dayCount) {
	wantText, gotText := canonicalRow(t, want), canonicalRow(t, got)
	if day != nil {
		day.add(t, wantText, gotText)
	}
	switch {
	case want == nil && got == nil:
		return
	case want == nil:
		v.addDifference(report.Difference{Table: t.name, Key: keyOf(t, gotText), Want: rowMissing, Got: rowPresent})
		return
	case got == nil:
		v.addDifference(report.Difference{Table: t.name, Key: keyOf(t, wantText), Want: rowPresent, Got: rowMissing})
		return
	}
	for i, c := range t.columns {
		if wantText[i] != gotText[i] {
			v.addDifference(report.Difference{Table: t.name, Key: keyOf(t, wantText), Column: c.name, Want: wantText[i], Got: gotText[i]})
		}
	}
}

func (v *verification) addDifference(d report.Difference) {
	v.report.Different++
	if len(v.report.Differences) < maxDifferences {
		v.report.Differences = append(v.report.Differences, d)
	}
}

// encodeRow encodes a row for a checksum. Each value follows its length, so that different rows
// have different encodings.
func encodeRow(t *table, row []string) []byte {
	b := append([]byte(t.name), '\n')
	for _, s := range row {
		b = fmt.Appendf(b, "%d %s", len(s), s)
	}
	return append(b, '\n')
}

func keyOf(t *table, row []string) string {
	var parts []string
	for _, k := range t.keys {
		parts = append(parts, row[t.index(k)])
	}
	return strings.Join(parts, "/")
}

// compareUsersAndGroups compares users, groups and their members. Rows without a kept event are
// only counted.
func (v *verification) compareUsersAndGroups(ctx context.Context) error {
	users, groups := sortedRows(v.plan.users), sortedRows(v.plan.groups)
	var members [][]any
	for m, belongs := range v.plan.members {
		if belongs {
			members = append(members, m.row())
		}
	}
	for _, part := range []struct {
		table *table
		rows  [][]any
	}{{usersTable, users}, {groupsTable, groups}, {membersTable, members}} {
		want := make(map[string][]any)
		for _, row := range part.rows {
			want[keyOf(part.table, canonicalRow(part.table, row))] = row
		}
		before := v.report.Different
		t := report.Table{Table: part.table.name, Want: len(want)}
		for row, err := range tableRows(ctx, v.tx, part.table, "") {
			if err != nil {
				return err
			}
			t.Rows++
			key := keyOf(part.table, canonicalRow(part.table, row))
			// Events were pruned, and one of them may have created this row.
			if v.first > 1 && want[key] == nil {
				v.report.Unchecked++
				continue
			}
			v.compare(part.table, want[key], row, nil)
			delete(want, key)
		}
		// The remaining rows are missing from the target.
		for _, key := range slices.Sorted(maps.Keys(want)) {
			v.compare(part.table, want[key], nil, nil)
		}
		t.Equal = v.report.Different == before
		v.report.Tables = append(v.report.Tables, t)
	}
	return nil
}

func canonicalRow(t *table, row []any) []string {
	if row == nil {
		return nil
	}
	out := make([]string, len(row))
	for i, v := range row {
		out[i] = canonical(t.columns[i].kind, v)
	}
	return out
}

const null = "NULL"

// canonical returns the same text for the same value from any driver.
func canonical(k kind, v any) string {
	switch v := v.(type) {
	case nil:
		return null
	case int64:
		if k == degrees || k == metres { // SQLite stores a whole DECIMAL as an integer
			return canonical(k, float64(v))
		}
		return strconv.FormatInt(v, 10)
	case float64:
		places := 7
		if k == metres {
			places = 2
		}
		return strconv.FormatFloat(v, 'f', places, 64)
	case time.Time:
		if k == date {
			return v.UTC().Format(time.DateOnly)
		}
		return v.UTC().Format(instantLayout)
	case []byte:
		return canonical(k, string(v))
	case string:
		switch {
		case k == document:
			return canonicalJSON(v)
		case v == null: // The text "NULL" must differ from SQL's NULL.
			return "'" + null + "'"
		}
		return v
	}
	return fmt.Sprint(v)
}

// canonicalJSON returns the same text for equivalent documents: MySQL changes the order of fields
// and the format of numbers.
func canonicalJSON(s string) string {
	in := json.NewDecoder(strings.NewReader(s))
	in.UseNumber()
	var v any
	if err := in.Decode(&v); err != nil {
		return s
	}
	var out bytes.Buffer
	writer := json.NewEncoder(&out)
	writer.SetEscapeHTML(false)
	if err := writer.Encode(canonicalNumbers(v)); err != nil {
		return s
	}
	return strings.TrimSpace(out.String())
}

// canonicalNumbers returns v with equal numbers in the same form.
func canonicalNumbers(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for name := range v {
			v[name] = canonicalNumbers(v[name])
		}
	case []any:
		for i := range v {
			v[i] = canonicalNumbers(v[i])
		}
	case json.Number:
		if strings.ContainsAny(v.String(), ".eE") {
			if f, err := v.Float64(); err == nil {
				return f
			}
		}
	}
	return v
}
