package export_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/export/report"
)

func TestErasureReachesTheExport(t *testing.T) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			url, name := newTarget(t, kind)
			school := newSchool(t, 600)
			const user = 5
			home := attendance.Location{Known: true, LatE7: 12_345_678, LonE7: 1, AccuracyCM: 1}
			nis := attendance.Identifier{Kind: attendance.NIS, Value: "zulaikha"}
			school.Advance(time.Hour)
			_, err := school.Do(
				attendance.PutUser{
					UserID: user, Name: "zulaikha", Email: "zulaikha@x.id", Sex: attendance.Female, Active: new(true),
					Identifiers: []attendance.Identifier{nis},
				},
				attendance.CheckIn{UserID: user, Kind: attendance.In, Location: home, Offline: true, ClientTime: school.Now()},
				attendance.Resolve{Seq: school.Seq() + 2, Note: "zulaikha was ill"},
				attendance.CheckIn{UserID: user, Kind: attendance.In, Location: home},
				attendance.PutFact{Content: attendance.Correction{UserID: user, Day: 1, Session: 1, Reason: "zulaikha", Text: "zulaikha"}},
				attendance.SetLevel{Level: attendance.Level},
				attendance.PutFact{Content: attendance.EarlierTotals{
					UserID: user, Dates: attendance.Dates{First: 1, Last: 60},
					Missed: attendance.Missed{Sick: 17, Excused: 2, Absent: 1},
				}},
				attendance.DeactivateUser{UserID: user},
			)
			must(t, err)
			r := start(t, school, url)
			r.waitForAll()
			db := openDB(t, url, name)
			const personal = `SELECT (SELECT COUNT(*) FROM users WHERE name = 'zulaikha' OR email LIKE 'zulaikha%') +
				(SELECT COUNT(*) FROM attendance_logs WHERE payload LIKE '%zulaikha%' OR payload LIKE '%1.2345678%') +
				(SELECT COUNT(*) FROM attendance_logs WHERE JSON_EXTRACT(payload, '$.fact.sick') +
					JSON_EXTRACT(payload, '$.fact.excused') + JSON_EXTRACT(payload, '$.fact.absent') > 0) +
				(SELECT COUNT(*) FROM attendances WHERE latitude > 1)`
			before := queryCount(t, db, personal)
			_, err = school.Do(attendance.EraseUser{UserID: user})
			must(t, err)
			r.waitForAll()
			r.wantEqual()
			if after := queryCount(t, db, personal); before != 9 || after != 0 {
				t.Errorf("%d rows with personal data, then %d", before, after)
			}
		})
	}
}

func TestErasureReachesTheExportedReasonOfAnUndo(t *testing.T) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			url, name := newTarget(t, kind)
			school := newSchool(t, 50)
			pupil := attendance.PutUser{Name: "pupil", Role: attendance.Student, Active: new(true)}
			created, err := school.Do(attendance.SetLevel{Level: attendance.Level}, pupil, pupil)
			must(t, err)
			erased, other := created[1].ID, created[2].ID
			staff := attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}

			for _, user := range []uint64{erased, other} {
				entry := attendance.PutFact{Content: attendance.Correction{UserID: user, Day: 1, Session: 1, Reason: "x"}}
				for _, act := range []attendance.Body{entry, attendance.RemoveUser{UserID: user}} {
					entered := attendance.Command{Principal: staff, Node: "n1", Body: act}
					done, err := school.Propose(t.Context(), cluster.Request{Command: entered})
					must(t, err)
					_, err = school.Do(attendance.Undo{Seq: done.Outcome.Seq, Reason: "in hospital", UserID: user})
					must(t, err)
				}
			}
			r := start(t, school, url)
			r.waitForAll()
			db := openDB(t, url, name)
			const reasons = `SELECT COUNT(*) FROM attendance_logs WHERE payload LIKE '%in hospital%'`
			before := queryCount(t, db, reasons)

			_, err = school.Do(attendance.DeactivateUser{UserID: erased}, attendance.EraseUser{UserID: erased})
			must(t, err)
			r.waitForAll()
			r.wantEqual()
			if after := queryCount(t, db, reasons); before != 4 || after != 2 {
				t.Errorf("%d reasons, then %d; want 4, then the other pupil's 2", before, after)
			}
		})
	}
}

func TestRemovedUserKeepsHerRowForAnUndo(t *testing.T) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			url, name := newTarget(t, kind)
			school := newSchool(t, 50)
			twin := attendance.PutUser{Name: "twin", Role: attendance.Student, Active: new(true)}
			created, err := school.Do(twin, twin)
			must(t, err)
			came, never := created[0].ID, created[1].ID
			_, err = school.Do(
				attendance.SetLevel{Level: attendance.Level},
				attendance.PutGroup{Name: "X", Kind: attendance.Class, AddMembers: []uint64{came, never}},
				attendance.CheckIn{UserID: came, Kind: attendance.In},
			)
			must(t, err)
			r := start(t, school, url)
			r.waitForAll()

			removed, err := school.Do(attendance.RemoveUser{UserID: came}, attendance.RemoveUser{UserID: never})
			must(t, err)
			r.waitForAll()
			r.wantEqual()
			db := openDB(t, url, name)
			if n := queryCount(t, db, `SELECT COUNT(*) FROM users WHERE name = 'twin' AND active = 0`); n != 2 {
				t.Errorf("%d inactive rows, want 2", n)
			}

			_, err = school.Do(attendance.Undo{Seq: removed[1].Seq})
			must(t, err)
			r.waitForAll()
			r.wantEqual()
			const members = `SELECT COUNT(*) FROM user_group_members m JOIN users u ON u.id = m.user_id
				WHERE u.name = 'twin' AND u.active = 1`
			if n := queryCount(t, db, members); n != 1 {
				t.Errorf("%d twins are back in their class, want 1", n)
			}
		})
	}
}

func TestExpiryOfCoordinatesReachesTheExport(t *testing.T) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			url, name := newTarget(t, kind)
			school := newSchool(t, 600)
			r := start(t, school, url)
			r.waitForAll()
			db := openDB(t, url, name)
			const located = `SELECT (SELECT COUNT(*) FROM attendance_logs WHERE payload LIKE '%-6.2%') +
				(SELECT COUNT(*) FROM attendances WHERE latitude IS NOT NULL)`
			before := queryCount(t, db, located)
			school.Advance(40 * 24 * time.Hour)
			recent := attendance.CheckIn{UserID: 5, Kind: attendance.In, Location: attendance.Location{Known: true, LatE7: -62_000_000}}
			const levelOf020 = 13 // A later level would suspend deletion until an administrator chooses.
			_, err := school.Do(
				attendance.SetLevel{Level: levelOf020}, attendance.PutUser{UserID: 5, Active: new(true)}, recent)
			must(t, err)
			_, err = school.Do(slices.Repeat([]attendance.Body{attendance.Prune{}}, 50)...)
			must(t, err)
			r.waitForAll()
			r.wantEqual()
			if after := queryCount(t, db, located); before < 100 || after != 2 {
				t.Errorf("%d rows with coordinates, then %d", before, after)
			}
		})
	}
}

func TestRetentionReachesTheExport(t *testing.T) {
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			const old = 5_200 // more than one transaction deletes
			url, name := newTarget(t, kind)
			school := newSchool(t, old)
			r := start(t, school, url)
			school.Advance(4 * 366 * 24 * time.Hour)
			params := attendance.DefaultParams()
			params.KeepYears, params.ExportMargin = 3, 0
			_, err := school.Do(attendance.SetParams{Params: params})
			must(t, errors.Join(err, school.AddEvents(600)))
			r.waitForAll()
			_, err = school.Do(attendance.PutWatermark{Target: r.target.Name, Seq: school.Seq()})
			must(t, err)
			for range 3 { // notice, rejection of reviews, deletion
				_, err := school.Do(slices.Repeat([]attendance.Body{attendance.Prune{}}, 10)...)
				must(t, err)
				school.Advance(9 * 24 * time.Hour)
			}
			db := openDB(t, url, name)
			r.waitFor("the deletion", func(report.Status) bool {
				return queryCount(t, db, `SELECT MIN(id) FROM attendance_logs`) == old+1
			})
			r.waitForAll()
			if result := r.wantEqual(); result.Missing != old {
				t.Errorf("the gaps have %d events", result.Missing)
			}
		})
	}
}
