package http_test

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
)

const (
	importPath = "/api/v1/imports"
	// applyButton starts the button that applies a preview.
	applyButton = `<button class="main">`
	// readsSheet starts every form that the preview of a file with one sheet sends.
	readsSheet = "sheet-0-read=on&"
)

// importWorld is a world that runs imports.
type importWorld struct {
	*world
	jobs *fakeJobs
}

func newImportWorld(t *testing.T) importWorld {
	t.Helper()
	w, f := newJobsWorld(t)
	return importWorld{w, f}
}

func (w importWorld) send(file, query string) reply {
	w.t.Helper()
	return w.do(adminID, "POST", importPath+"?"+query, file, "Content-Type", "text/csv; charset=utf-8")
}

func (w importWorld) work() {
	w.t.Helper()
	if err := w.jobs.work(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
}

// finish runs the job that a request has started, and returns its report.
func (w importWorld) finish(started reply) (r roster.Report) {
	w.t.Helper()
	w.want(started, http.StatusAccepted, "")
	w.work()
	if err := json.Unmarshal(w.get(adminID, started.Header.Get("Location")+"/result").body, &r); err != nil {
		w.t.Fatal(err)
	}
	if r.Rows+r.Deactivated != len(r.Items) || r.Rows != r.Created+r.Updated+r.Moved+r.Unchanged+r.Errors {
		w.t.Errorf("the numbers do not add up: %+v", r)
	}
	return r
}

// importFile imports a file. It checks that a dry run reports the same, and that neither it nor a second import
// proposes anything.
func (w importWorld) importFile(file, query string) roster.Report {
	w.t.Helper()
	withoutEffect := func(query string) roster.Report {
		w.t.Helper()
		before := w.node.proposals()
		report := w.finish(w.send(file, query))
		if n := w.node.proposals() - before; n != 0 {
			w.t.Errorf("%q made %d proposals", query, n)
		}
		return report
	}
	dry, report := withoutEffect(query+"&dry_run=true"), w.finish(w.send(file, query))
	dry.DryRun, dry.Seq = false, report.Seq
	if diff := cmp.Diff(report, dry, cmpopts.IgnoreFields(roster.Row{}, "ID", "Password")); diff != "" {
		w.t.Errorf("the dry run differs:\n%s", diff)
	}
	if again := withoutEffect(query); again.Errors != report.Errors || again.Unchanged+again.Errors != len(again.Items) {
		w.t.Errorf("second import: %s", outcomes(again))
	}
	return report
}

// outcomes returns the status of each row with its changed fields, or the reason for its refusal.
func outcomes(r roster.Report) string {
	var all []string
	for _, row := range r.Items {
		words := append([]string{string(row.Status)}, row.Changed...)
		if row.Status == roster.Refused {
			words = []string{row.Field, string(row.Code)}
		}
		all = append(all, strings.TrimSpace(strings.Join(words, " ")))
	}
	return strings.Join(all, ", ")
}

func (w importWorld) wantOutcomes(r roster.Report, want string) {
	w.t.Helper()
	if got := outcomes(r); got != want {
		w.t.Errorf("outcomes:\n got %s\nwant %s", got, want)
	}
}

// pupils returns a file with n pupils in the classes XI-1 to XI-4.
func pupils(n int) string {
	file := []byte("name,nis,class\n")
	for i := range n {
		file = fmt.Appendf(file, "Pupil %d,%d,XI-%d\n", i, 1000+i, 1+i%4)
	}
	return string(file)
}

func TestImportCreatesEachClassOnce(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	r := w.importFile(pupils(2000)+",1,XI-9\n", "")
	if r.Created != 2000 || r.Errors != 1 || r.Items[2000].Line != 2002 || fmt.Sprint(r.NewGroups) != "[XI-1 XI-2 XI-3 XI-4]" {
		t.Errorf("%d created, %d refused, new groups %v", r.Created, r.Errors, r.NewGroups)
	}
	for i := range uint64(4) {
		members, u := w.members(3+i, store.Member), w.storedUser(r.Items[i].ID)
		if len(members) != 500 || !slices.Contains(members, u.ID) || u.NIS != fmt.Sprint(1000+i) || u.Name != fmt.Sprint("Pupil ", i) {
			t.Errorf("class %d has %d members, and should have %+v", i+1, len(members), u)
		}
	}
	// The key under which a class was created outlives its name.
	w.node.setUp(t, attendance.PutGroup{GroupID: 3, Name: "XII-1"})
	w.wantOutcomes(w.importFile(pupils(1), ""), "moved class")
	w.node.setUp(t, attendance.DeleteGroup{GroupID: 7})
	w.want(w.do(adminID, "DELETE", "/api/v1/groups/3", ""), http.StatusNoContent, "")
	w.wantOutcomes(w.importFile(pupils(1), ""), "updated class")
}

//go:embed testdata/mistyped.csv
var mistyped string

func TestImportRefusesEachMistypedRow(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.node.setUpAll(t, attendance.PutGroup{Name: "OSIS", Kind: attendance.Class}, attendance.PutGroup{Name: "osis", Kind: attendance.Class})
	r := w.importFile(mistyped+"Ren\xe9;1\nSari;2;;;;;Osis\n", "")
	w.wantOutcomes(r, "created, name missing, no_identifier, nis twice, created, role role, class many_classes, "+
		"created, created, created, nip rounded, role missing, columns, nis not_word, created, "+
		"deactivated, role own_account, role teaches, created, class many_groups")
	r.Warnings = slices.DeleteFunc(r.Warnings, func(n roster.Diagnostic) bool { return n.Field == "class" })
	w.wantWarnings(r, "13 role is needed", "6 email needs the form name@domain", "9 sex is not one of: L, P",
		"10 card is not the number of a card", "11 password is shorter than 8 characters",
		"16 email is the same for several people")
	if row := r.Items[3]; row.Line != 5 || row.Reason != "is in line 2 already" || fmt.Sprint(r.IgnoredColumns) != "[hobi]" {
		t.Errorf("%+v, ignored %v", row, r.IgnoredColumns)
	}
	for line, want := range map[int]string{
		3:  "is missing",
		7:  `is "bos", which is neither student, teacher nor admin`,
		14: "has 12 columns, and the header has 11",
		17: "belongs to a deactivated person: reactivate them first",
		19: "cannot be student while the person is responsible for a group",
	} {
		if row := r.Items[line-2]; row.Line != line || row.Reason != want {
			t.Errorf("line %d: %+v, want %q", line, row, want)
		}
	}
}

func TestImportMovesPeopleOnItsDay(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.node.setUp(t, attendance.PutGroup{Name: "Pramuka", Kind: attendance.Department, AddMembers: []uint64{aniID}})
	// The format of an Indonesian spreadsheet.
	r := w.importFile("\ufeffsep=;\r\nNama Lengkap;E-mail;Peran;Kelas;Grup;\r\n"+
		`"Ani ""Lestari""";ANI@sekolah.test;siswa;x-2;Koor;`+"\r\n"+
		"Guru;guru@sekolah.test;GURU;X-2;koor | Pramuka;\r\n"+
		";;;;;\r\n\r\n"+
		"Budi;budi@sekolah.test", "on="+w.day(1))
	w.wantOutcomes(r, "moved name class groups, moved class groups, unchanged")
	if ani := w.storedUser(aniID); ani.Name != `Ani "Lestari"` || ani.Email != emails[aniID] || r.Items[2].Line != 7 {
		t.Errorf("Ani is %+v, the report %+v", ani, r)
	}
	w.wantMembers(0, "[3 4]", "[5]", "[3]", "[]")
	w.wantMembers(1, "[4]", "[3 5]", "[2 3]", "[2 3]")
	for query, teachers := range map[string]string{"1": "[2]", "2": "[]", "1?date=" + w.day(1): "[]", "2?date=" + w.day(1): "[2]"} {
		w.wantPage(w.get(adminID, "/api/v1/groups/"+query), http.StatusOK, `"teachers":`+teachers)
	}
}

func TestImportMatchesByDapodikThenNISNThenNIS(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	for _, step := range [][2]string{
		{"Dewi,,,1\nEka,,0099001020,2", "created, created"},
		{"Dewi S,,0099001010,1", "updated name nisn"},
		{"Dewi S,a,0099001010,3", "updated nis dapodik"},
		{"Dewi Sartika,a,0099001011,", "updated name nisn"},
		{"Dewi Sartika,a,,2", "nis taken"},
		{"Fajar,,0099001020,9", "nisn other_name"},
		{"Fajar,,0099001030,2", "nis other_name"}, // the NIS of Eka, by mistake
		{"Fajar,,,0099001020", "nis taken"},       // her NISN
		{"EKA,,0099001021,2", "updated name nisn"},
		{"EKA,,0099001021,\nEKA,,,2", "unchanged, name twice"},
	} {
		w.wantOutcomes(w.importFile("nama,peserta_didik_id,nisn,nipd\n"+step[0], ""), step[1])
	}
}

func TestMistypedNumberTakesNoAccountOver(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	for _, user := range []int{adminID, teacherID, goneID} {
		w.want(w.putIdentifier(user, "nip", fmt.Sprint(user)), http.StatusOK, "")
	}
	const header = "name,nip,login,password\n"
	for _, row := range []string{"Baru,1", "Baru,2,baru", "Baru,2,,kata-sandi", "Baru,6"} {
		w.wantOutcomes(w.importFile(header+row, "deactivate_missing=true"), "nip other_name")
	}
	w.wantOutcomes(w.importFile(header+"Guru S.Pd.,2\n"+header, ""), "updated name")
}

func TestCompleteListEndsClassesAndSparesTheNextYear(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.importFile("name,nip,role,class\nDewi,1,teacher,X-2", "on="+w.day(9))
	const file = "name,email,class\nGuru,guru@sekolah.test,"
	w.wantOutcomes(w.importFile(file, ""), "unchanged")
	w.wantOutcomes(w.importFile(file, "deactivate_missing=true"), "moved")
	w.want(w.get(teacherID, "/api/v1/users/3"), http.StatusForbidden, "forbidden")
}

func TestImportReportsAPlannedClassThatItReplaces(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const ani = "name,email,class\nAni,ani@sekolah.test,"
	w.wantOutcomes(w.importFile(ani+"XI-1", "on="+w.day(9)), "moved class")
	w.wantOutcomes(w.importFile(ani+"X-1", ""), "unchanged")
	w.wantOutcomes(w.importFile(ani+"X-2", ""), "moved class later_classes")
}

func TestUnreadSheetKeepsTheMissingActive(t *testing.T) {
	t.Parallel()
	w, book := newImportWorld(t), excelize.NewFile()
	var file strings.Builder
	_, err := book.NewSheet("X-2")
	if err := errors.Join(err,
		book.SetSheetRow("Sheet1", "A1", &[]string{"name", "email"}), book.SetSheetRow("Sheet1", "A2", &[]string{"Ani", emails[aniID]}),
		book.SetSheetRow("X-2", "A1", &[]string{"Citra", emails[citraID]}), book.Write(&file),
	); err != nil {
		t.Fatal(err)
	}
	r := w.finish(w.do(adminID, "POST", importPath+"?deactivate_missing=true", file.String(), "Content-Type", web.MediaXLSX))
	if r.Unchanged != 1 || r.KeptActive != 2 || w.node.proposals() != 0 {
		t.Errorf("%+v", r)
	}
}

func TestImportDeactivatesTheMissingOfItsRoles(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.clock.Advance(24 * time.Hour)
	const query, file = "deactivate_missing=true", "name,email\nAni,ani@sekolah.test\nCitra,citra@sekolah.test\n"
	w.wantOutcomes(w.importFile("name,email\n", query), "")
	if r := w.importFile(file+"Budi,budi.sekolah.test", query); r.KeptActive != 1 || !w.storedUser(budiID).Active {
		t.Errorf("with a refused row: %+v", r)
	}
	w.tokenOf(budiID)
	w.wantOutcomes(w.importFile(file, query), "unchanged, unchanged, deactivated")
	w.want(w.get(budiID, "/api/v1/session"), http.StatusUnauthorized, "unauthenticated")
	w.wantMembers(-1, "[3 4]")
	w.wantMembers(0, "[3]")
	w.wantOutcomes(w.importFile(file+"Budi,budi@sekolah.test", query), "unchanged, unchanged, updated active")

	w.wantOutcomes(w.importFile("name,nip,role\nDewi,1,teacher\nEka,2,admin", query), "created, created, deactivated")
	if r := w.importFile("name,email\nGuru,guru@sekolah.test", query); r.Errors != 1 || w.storedUser(teacherID).Active {
		t.Errorf("a file has given a teacher their rights back: %+v", r)
	}
}

func TestImportSetsAndGeneratesPasswords(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const file = "name,email,nis,password\nAni,ani@sekolah.test,,kata-sandi\nBudi,budi@sekolah.test\nDewi,,1\nAdmin,admin@sekolah.test"
	replaced := w.importFile(file+",,kata-sandi", "replace_passwords=true")
	w.wantOutcomes(replaced, "updated password, unchanged, created, password own_account")
	w.want(w.signIn(emails[aniID], "kata-sandi"), http.StatusOK, "")
	w.want(w.signIn(emails[aniID], testPassword), http.StatusUnauthorized, "unauthenticated")
	w.want(w.signIn("1", ""), http.StatusUnauthorized, "unauthenticated")

	first := w.importFile(file, "generate_passwords=true")
	w.wantOutcomes(first, "unchanged, unchanged, updated password, unchanged")
	w.want(w.signIn("1", first.Items[2].Password), http.StatusOK, "")

	second := w.finish(w.send(file, "generate_passwords=true&replace_passwords=true"))
	w.wantOutcomes(second, "unchanged, updated password, updated password, unchanged")
	w.want(w.signIn("1", first.Items[2].Password), http.StatusUnauthorized, "unauthenticated")
	w.want(w.signIn(emails[budiID], second.Items[1].Password), http.StatusOK, "")
	if first.Slips != 1 || second.Slips != 2 || second.Items[0].Password != "" || second.Items[1].Password == second.Items[2].Password {
		t.Errorf("%+v, then %+v", first, second)
	}
}

func TestSecondImportKeepsThePasswordsThatPeopleHaveChosen(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const file = "name,nis,password\nDewi,1,kata-sandi\n"
	dewi := w.importFile(file, "").Items[0].ID
	w.want(w.signIn("1", "kata-sandi"), http.StatusOK, "")
	hash, err := hashPassword()
	if err != nil {
		t.Fatal(err)
	}
	w.node.setUp(t, attendance.SetPassword{UserID: dewi, PasswordHash: hash})

	w.wantOutcomes(w.importFile(file, ""), "unchanged")
	w.wantOutcomes(w.importFile(file, "generate_passwords=true"), "unchanged")
	const common = "name,nis,password\nDewi,1,password123\nEka,2,password123"
	w.wantOutcomes(w.importFile(common, ""), "unchanged, password common") // only a password that is set is checked
	w.wantOutcomes(w.importFile(common, "replace_passwords=true"), "password common, password common")
	w.want(w.signIn("1", testPassword), http.StatusOK, "")

	for _, c := range []struct{ choice, password string }{
		{"", testPassword}, {"missing", testPassword}, {"all", "kata-sandi"},
	} {
		checked := w.upload(upload(file+"Eka,2,\n", "passwords", c.choice)).Header.Get("Location")
		w.work()
		w.want(w.postForm(adminID, checked, readsSheet), http.StatusSeeOther, "")
		w.work()
		w.want(w.signIn("1", c.password), http.StatusOK, "")
	}
}

func TestOnlyTheColumnClassMoves(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	const header = "name,email,class,groups\n"
	const ani, guru = header + "Ani,ani@sekolah.test,", header + "Guru,guru@sekolah.test,"
	w.wantOutcomes(w.importFile(ani+",X-2", "on="+w.day(1)), "groups second_class")
	r := w.importFile(ani+",X-2", "")
	w.wantOutcomes(r, "updated class")
	if r.Items[0].Class != "X-1, X-2" {
		t.Errorf("Ani is in %q, want both classes", r.Items[0].Class)
	}
	w.wantMembers(0, "[3 4]", "[3 5]")

	w.wantOutcomes(w.importFile(ani+"X-3,X-2", ""), "moved class")
	w.wantMembers(0, "[4]", "[3 5]", "[3]")
	w.wantOutcomes(w.importFile(header+"Dewi,dewi@sekolah.test,,X-1|X-3", ""), "created")
	w.wantMembers(0, "[4 7]", "[3 5]", "[3 7]")

	w.wantOutcomes(w.importFile(guru+",X-2", ""), "updated class")
	for _, class := range []uint64{1, 2} {
		if got := w.members(class, store.Responsible); !slices.Equal(got, []uint64{teacherID}) {
			t.Errorf("class %d has the teachers %v", class, got)
		}
	}
}

func TestInvalidImportFiles(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.tokenOf(adminID)
	long := "name,email,role\n" + strings.Repeat("A,a@b.test,student\n", 50_001)
	for _, c := range []struct {
		name, file, contentType string
		status                  int
		code, text              string
	}{
		{"empty", "", "text/csv", 400, "invalid_body", "is missing: the file has no lines"},
		{"blank", "\ufeff\n ; ;\n", "text/csv", 400, "invalid_body", "is missing: the file has no lines"},
		{"no known title", "child,role\n", "text/csv", 400, "invalid_body", "needs the column name"},
		{"column twice", "name,nama,email,role\n", "text/csv", 400, "invalid_body", "has two columns for name"},
		{"no name", "nis,role\n", "text/csv", 400, "invalid_body", "needs the column name: title one so"},
		{"damaged workbook", "PK\x03\x04", web.MediaXLSX, 400, "invalid_body", "cannot be read"},
		{"JSON", `{"name":"A"}`, "application/json", 415, "unsupported_type", "text/csv"},
		{"Latin", "name,email,role\n", "text/csv; charset=iso-8859-1", 415, "unsupported_type", "UTF-8"},
		{"too many rows", long, "text/csv", 413, "too_large", "50000"},
		{"too large", "name,email,role\n" + strings.Repeat("x", 8<<20), "text/csv", 413, "too_large", "8192 KiB"},
	} {
		r := w.do(adminID, "POST", importPath, c.file, "Content-Type", c.contentType)
		if r.StatusCode != c.status || r.code() != c.code || !strings.Contains(string(r.body), c.text) {
			t.Errorf("%s: %d %s", c.name, r.StatusCode, r.body)
		}
	}
	for _, query := range []string{"dry_run=maybe", "on=0027-07-12", "deactivate_missing=true&on=" + w.day(1)} {
		w.want(w.send(pupils(1), query), http.StatusBadRequest, "invalid_query")
	}
	if n := w.node.proposals(); n != 0 || len(w.jobs.jobs) != 0 {
		t.Errorf("%d proposals, jobs %v", n, w.jobs.jobs)
	}
	// A file with only a header is valid, and other routes keep their size limit.
	if report := w.importFile("name\temail\trole\n", ""); report.Rows != 0 {
		t.Errorf("header only: %+v", report)
	}
	w.want(w.do(adminID, "POST", "/api/v1/users", strings.Repeat(" ", 65<<10)), http.StatusRequestEntityTooLarge, "too_large")
}

func TestOnlyADryRunWorksWithoutAQuorum(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	r := w.send(pupils(1), "")
	w.wantPage(r, http.StatusServiceUnavailable, "no_leader", "Nothing was changed")
	if r.Header.Get("Retry-After") == "" {
		t.Errorf("no Retry-After: %v", r.Header)
	}
	w.wantOutcomes(w.finish(w.send(pupils(1), "dry_run=true")), "created")
}

// The response to one command is lost, and then the quorum. This is tried at every command.
func TestInterruptedImportContinuesWithTheSamePasswords(t *testing.T) {
	t.Parallel()
	const commands = 2 + 2*2 + 2 + 3 // users, new classes with a member, old classes left, deactivations
	for lost := 1; lost <= commands; lost++ {
		w := newImportWorld(t)
		w.node.set(func(n *fakeNode) {
			n.onPropose = func(req cluster.Request) error {
				if n.proposed != lost {
					return nil
				}
				n.proposeErr = cluster.ErrNoLeader
				_, err := n.apply(req)
				return errors.Join(err, cluster.ErrUnknown)
			}
		})
		started := w.send(pupils(2), "generate_passwords=true&deactivate_missing=true")
		if err := w.jobs.work(t.Context()); err == nil || errors.Is(err, jobs.ErrPermanent) {
			t.Fatalf("command %d: %v", lost, err)
		}
		w.node.set(func(n *fakeNode) { n.proposeErr = nil })
		r := w.finish(started)
		for _, row := range r.Items[:2] {
			w.want(w.signIn(row.Login, row.Password), http.StatusOK, "")
		}
		w.wantMembers(0, "[]", "[]", fmt.Sprintf("[%d]", r.Items[0].ID), fmt.Sprintf("[%d]", r.Items[1].ID))
		if active, _ := w.get(adminID, "/api/v1/users?role=student&active=true").doc["items"].([]any); len(active) != 2 {
			t.Errorf("command %d: active are %v", lost, active)
		}
	}
}

// Errors that only the state machine detects are also reported for their row.
func TestImportReportsRejectedRows(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	w.node.addStudents(t, attendance.MaxGroupMembers)
	full := `{"name":"Penuh","kind":"department","members":` + idList(1, attendance.MaxGroupMembers) + `}`
	w.want(w.do(adminID, "POST", "/api/v1/groups", full), http.StatusCreated, "")
	w.node.set(func(n *fakeNode) {
		n.onPropose = func(req cluster.Request) error {
			if u, ok := req.Command.Body.(attendance.PutUser); ok && u.Email == "taken@sekolah.test" {
				_, err := n.apply(cluster.Request{Command: attendance.Command{
					Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n2",
					Body: attendance.PutUser{Name: "First", Email: "taken@sekolah.test", Role: attendance.Student, Active: new(true)},
				}})
				return err
			}
			return nil
		}
	})
	r := w.finish(w.send("name,email,groups\nBaru,baru@sekolah.test,Penuh\nTaken,taken@sekolah.test,X-1\n", ""))
	w.wantOutcomes(r, "groups not_joined, email taken")
	if row := r.Items[0]; row.ID == 0 || !strings.HasSuffix(row.Reason, "The group is full") {
		t.Errorf("%+v", row)
	}
}

func (w importWorld) upload(body string) reply {
	w.t.Helper()
	return w.do(adminID, "POST", "/admin/people/import", body, "Content-Type", uploadMedia)
}

func TestImportPageChecksAppliesAndPrints(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	checked := w.upload(upload(mistyped+"Sari;;;7;;guru;X-1\n", "passwords", "missing")).Header.Get("Location")
	if r := w.get(adminID, checked); r.Header.Get("Refresh") == "" {
		t.Errorf("the page of a waiting job stays as it is: %s", r.body)
	}
	w.work()
	page := w.wantPage(w.get(adminID, checked), http.StatusOK, "belum ada yang berubah", applyButton,
		"sudah ada di baris 2", "“bos” bukan siswa")
	wantAbsent(t, page, ` lang="en">`, "pendek")
	w.wantPage(w.get(adminID, checked+"/slips"), http.StatusOK, "tidak membuat kata sandi")
	wantAbsent(t, w.wantPage(w.get(adminID, "/api/v1/jobs/"+jobID+"/result"), http.StatusOK), `"file"`)
	if w.node.proposals() != 0 {
		t.Error("the check of a file had an effect")
	}

	w.node.set(func(n *fakeNode) { n.proposeErr = cluster.ErrNoLeader })
	w.wantPage(w.postForm(adminID, checked, readsSheet), http.StatusServiceUnavailable,
		"Terlalu sedikit server", applyButton)
	w.node.set(func(n *fakeNode) { n.proposeErr = nil })
	applied := w.postForm(adminID, checked, readsSheet).Header.Get("Location")
	if again := w.postForm(adminID, checked, readsSheet).Header.Get("Location"); again != applied {
		t.Errorf("pressing the button twice started %s and %s", applied, again)
	}
	w.work()
	w.wantPage(w.get(adminID, applied), http.StatusOK, "Sudah diimpor", applied+"/slips")
	wantAbsent(t, w.wantPage(w.get(adminID, "/admin/people/import"), http.StatusOK, applied), checked)
	w.wantPage(w.postForm(adminID, applied, readsSheet), http.StatusNotFound)
	slips := w.get(adminID, applied+"/slips")
	_, class, _ := strings.Cut(w.wantPage(slips, http.StatusOK, "Sari"), "<h2>X-1")
	values := regexp.MustCompile(`<dd>(.*?)</dd>`).FindAllStringSubmatch(class, -1)
	if len(values) != 2 || slips.Header.Get("Cache-Control") != "no-store" {
		t.Fatalf("%v, the slips of the class: %s", slips.Header, class)
	}
	w.wantPage(w.signIn(values[0][1], values[1][1]), http.StatusOK, "Dewi Sartika")

	const public = "https://hadir.example.org"
	for want, way := range map[string]home.Settings{
		w.url + "<br>Hanya lewat Wi-Fi sekolah": {IsOpen: true, Address: public},
		w.url + "<br>Dari rumah: " + public:     {IsOpen: true, Address: public, AdmitsMembers: true},
		`"written">` + public + "</p>":          {IsDirect: true, Address: public},
	} {
		w.setHome(way)
		w.wantPage(w.get(adminID, applied+"/slips"), http.StatusOK, want)
	}
}

func TestImportPageExplainsInvalidUploads(t *testing.T) {
	t.Parallel()
	w := newImportWorld(t)
	for _, c := range []struct {
		body, text string
		status     int
	}{
		{upload(""), "berkas kosong", 400},
		{upload("shoe size\n"), "perlu kolom nama", 400},
		{upload("PK\x03\x04"), "tidak dapat dibaca", 400},
		{upload(strings.Repeat("x", 9<<20)), "Berkas terlalu besar", 413},
		{"--grenze\r\nContent-Dis", "Tidak ada yang berubah", 400},
		{upload("a")[:40], "Tidak ada yang berubah", 400},
		{upload(mistyped, "colour", "red"), "Tidak ada yang berubah", 400},
		{upload(mistyped, "file", mistyped), "Tidak ada yang berubah", 400},
		{strings.Replace(upload(mistyped), "2026-", "", 1), `id="wrong-on"`, 400},
		{strings.Replace(upload(mistyped, "deactivate_missing", "on"), "2026-", "2027-", 1), `id="wrong-deactivate_missing"`, 400},
	} {
		w.wantPage(w.upload(c.body), c.status, c.text)
	}
	w.wantPage(w.postForm(adminID, "/admin/people/import", mistyped), http.StatusUnsupportedMediaType, "Formulir ini tidak dapat dibaca")
	w.wantPage(w.get(adminID, "/admin/imports/"+jobID), http.StatusNotFound, "sudah tidak tersimpan") // no job was started
}
