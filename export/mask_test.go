package export

import (
	"database/sql"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/report"
)

func TestCardsAndPINsAreMaskedAlsoInEarlierRows(t *testing.T) {
	school := newSchool(t, 10)
	card := attendance.Identifier{Kind: attendance.Card, Value: "0563537489"}
	pin := attendance.Identifier{Kind: attendance.MachinePIN, Value: "66551"}
	ani := attendance.PutUser{Name: "Ani", Role: attendance.Student, Active: new(true)}
	ani.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: "12345"})
	ani.SetIdentifier(card)
	ani.SetIdentifier(pin)
	_, err := school.Do(ani)
	must(t, err)

	r := newTestRunner(t, school)
	wantWhole := func(want int) {
		t.Helper()
		r.sql(func(db *sql.DB) {
			const query = `SELECT COUNT(*) FROM attendance_logs
				WHERE payload LIKE '%"0563537489"%' OR payload LIKE '%"66551"%'`
			var got int
			must(t, db.QueryRowContext(t.Context(), query).Scan(&got))
			if got != want {
				t.Errorf("%d rows have a whole card or PIN, want %d", got, want)
			}
		})
	}
	r.stepUntil(report.Running, "")
	wantWhole(0)

	// The first start on a database of release 0.3.0 masks its rows, even without a new event.
	r.close()
	r.exec(`UPDATE attendance_logs SET payload = REPLACE(REPLACE(payload, '"` + card.Masked().Value +
		`"', '"0563537489"'), '"` + pin.Masked().Value + `"', '"66551"')`)
	wantWhole(1)
	r.step(t.Context())
	wantWhole(0)
	r.wantEqual()
}
