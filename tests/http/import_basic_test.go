package http_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/school/imports/roster"
)

func (w *world) sendBasic(file, query string) reply {
	w.t.Helper()
	return w.do(adminID, "POST", "/api/v1/users/import?"+query, file, "Content-Type", "text/csv; charset=utf-8")
}

// importBasic returns the report of a basic import, and the status of each row with its wrong field.
func (w *world) importBasic(file, query string) (r roster.BasicReport, rows string) {
	w.t.Helper()
	response := w.sendBasic(file, query)
	w.want(response, http.StatusOK, "")
	if err := json.Unmarshal(response.body, &r); err != nil {
		w.t.Fatal(err)
	}
	if r.Rows != len(r.Items) || r.Rows != r.Created+r.Updated+r.Unchanged+r.Errors+r.Unknown+r.Skipped {
		w.t.Errorf("the numbers do not add up: %+v", r)
	}

	var all []string
	for _, row := range r.Items {
		all = append(all, strings.TrimSpace(fmt.Sprint(row.Status, " ", row.Field)))
	}
	return r, strings.Join(all, ", ")
}

func TestBasicImportMatchesByEmailAndOnlyAdds(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const file = "\ufeffsep=;\r\nNama Lengkap;E-mail;Peran;Kata Sandi;Kelas;\r\n" +
		"Ani Lestari;ANI@sekolah.test;siswa;kata-sandi;x-2\r\n" +
		"Pak Guru;guru@sekolah.test;admin;;X-2\r\n" +
		"Budi;budi@sekolah.test;student;kata-sandi;\r\n\r\n" +
		"Dewi;dewi@sekolah.test;student;kata-sandi;X-1|X-2\r\n" +
		"Eka;eka@sekolah.test;student;;X-9\r\n" +
		"Fajar;fajar@sekolah.test\r\n" +
		"Gita;;student\r\n" +
		"Gone;gone@sekolah.test;student\r\n" +
		"Dewi;dewi@sekolah.test;student\r\n"
	const refused = ", error groups, error role, error email, error email, error email"

	dry, rows := w.importBasic(file, "dry_run=true")
	if want := "updated, updated, unchanged, created" + refused; rows != want || !dry.DryRun || w.node.proposals() > 0 {
		t.Errorf("dry run with %d proposals:\n got %s\nwant %s", w.node.proposals(), rows, want)
	}
	report, applied := w.importBasic(file, "")
	if dewi := report.Items[3]; applied != rows || dewi.Line != 7 || dewi.ID != 7 || report.Stopped != nil {
		t.Errorf("the import differs from its dry run: %+v", report)
	}
	if _, again := w.importBasic(file, ""); again != "unchanged, unchanged, unchanged, unchanged"+refused {
		t.Errorf("second import: %s", again)
	}

	w.wantMembers(0, "[3 4 7]", "[3 5 7]")
	w.want(w.get(adminID, "/api/v1/groups/3"), http.StatusNotFound, "not_found")
	w.want(w.signIn(emails[aniID], testPassword), http.StatusOK, "")
	w.want(w.signIn("dewi@sekolah.test", "kata-sandi"), http.StatusOK, "")
	if u := w.storedUser(teacherID); u.Name != "Pak Guru" || u.Role != attendance.Admin {
		t.Errorf("the teacher is %+v", u)
	}
}

func TestImportReadsLinesThatEndWithACarriageReturn(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const file = "name,email,role\rDewi,dewi@sekolah.test,student\rEka,eka@sekolah.test,student\r"
	if _, rows := w.importBasic(file, "dry_run=true"); rows != "created, created" {
		t.Errorf("basic import: %s", rows)
	}
	w.wantOutcomes(w.importFile(file, ""), "created, created")
}

func TestBasicImportRefusesInvalidFiles(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const header = "name,email,role\n"
	for _, c := range []struct {
		file, query string
		status      int
		text        string
	}{
		{"", "", 400, "the file has no lines"},
		{"name,email\n", "", 400, "has no column for role"},
		{"name,email,role,pasword\n", "", 400, `has the column \"pasword\"`},
		{"name,email,role,nis\n", "", 400, `has the column \"nis\"`},
		{"name,email,role,class,groups\n", "", 400, "has two columns for groups"},
		{"\xff\xfen\x00a\x00", "", 400, `has the column \"na\"`},
		{header, "replace_passwords=true", 400, "invalid_query"},
		{header + strings.Repeat("A,a@b.test,student\n", 5_001), "", 413, "5000"},
		{header + strings.Repeat("x", 2<<20), "", 413, "2048 KiB"},
	} {
		w.wantPage(w.sendBasic(c.file, c.query), c.status, c.text)
	}

	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	w.want(w.sendBasic(header+"A,a@b.test,student", ""), http.StatusServiceUnavailable, "no_leader")
	if n := w.node.proposals(); n != 0 {
		t.Errorf("%d proposals", n)
	}
}

func TestBasicImportReportsWhereItStopped(t *testing.T) {
	t.Parallel()
	const file = "name,email,role,groups\nDewi,dewi@sekolah.test,student,X-1\nAni,ani@sekolah.test,student,X-1\n" +
		"Budi,budi@sekolah.test,student,X-2\n"
	for _, c := range []struct {
		at         int // proposal: Dewi, X-1, X-2
		code, rows string
		lose       bool
	}{
		{at: 1, code: "out_of_time", rows: "skipped groups, unchanged, skipped groups"},
		{at: 2, code: "out_of_time", rows: "created, unchanged, skipped groups"},
		{at: 2, code: "unknown_outcome", rows: "unknown, unchanged, skipped groups", lose: true},
		{at: 1, code: "unknown_outcome", lose: true},
	} {
		w := newWorld(t)
		w.node.set(func(n *fakeNode) {
			n.onPropose = func(req cluster.Request) error {
				switch {
				case n.proposed != c.at:
				case c.lose:
					_, err := n.apply(req)
					return errors.Join(err, cluster.ErrUnknown)
				default:
					w.clock.Advance(20 * time.Second)
				}
				return nil
			}
		})
		if c.rows == "" { // No change is certain.
			w.want(w.sendBasic(file, ""), http.StatusServiceUnavailable, c.code)
		} else {
			r, rows := w.importBasic(file, "")
			if r.Stopped == nil || string(r.Stopped.Code) != c.code || rows != c.rows {
				t.Errorf("%+v: stopped %+v with %s", c, r.Stopped, rows)
			}
		}

		if r, _ := w.importBasic(file, ""); r.Stopped != nil || r.Created != 0 {
			t.Errorf("%+v, sent again: %+v", c, r)
		}
		w.wantMembers(0, "[3 4 7]", "[4 5]")
	}
}

func TestBasicImportSkipsThePeopleThatItHasNoTimeFor(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.node.set(func(n *fakeNode) {
		n.onPropose = func(cluster.Request) error {
			w.clock.Advance(20 * time.Second)
			return nil
		}
	})
	file := []byte("name,email,role\n")
	for i := range 50 {
		file = fmt.Appendf(file, "Pupil,p%d@sekolah.test,student\n", i)
	}
	r, _ := w.importBasic(string(file), "")
	if r.Created != w.node.proposals() || r.Skipped == 0 || r.Created+r.Skipped != 50 {
		t.Errorf("%d proposals: %+v", w.node.proposals(), r)
	}
}
