package export

import (
	"database/sql"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/report"
)

func TestCardsAndPINsAreMaskedAlsoInEarlierRows(t *testing.T) {
	school := newSchool(t, 10)
	ani := attendance.PutUser{Name: "Ani", Role: attendance.Student, Active: new(true)}
	ani.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: "12345"})
	ani.SetIdentifier(attendance.Identifier{Kind: attendance.Card, Value: "0563537489"})
	ani.SetIdentifier(attendance.Identifier{Kind: attendance.MachinePIN, Value: "66551"})
	created, err := school.Do(ani)
	must(t, err)
	id := created[0].ID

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
	wantWhole(1) // The cluster can still be rolled back to version 0.3.0.
	r.wantEqual()

	_, err = school.Do(attendance.SetLevel{Level: attendance.Level}, attendance.PutUser{UserID: id, Name: "Ani S."})
	must(t, err)
	r.step(t.Context())
	wantWhole(0)
	r.wantEqual()
}
