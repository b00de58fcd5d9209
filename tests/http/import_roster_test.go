package http_test

import (
	_ "embed"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/tests/http/world"
	"github.com/xuri/excelize/v2"
)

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
	w := world.NewImportWorld(t)
	r := w.ImportFile(pupils(2000)+",1,XI-9\n", "")
	if r.Created != 2000 || r.Errors != 1 || r.Items[2000].Line != 2002 || fmt.Sprint(r.NewGroups) != "[XI-1 XI-2 XI-3 XI-4]" {
		t.Errorf("%d created, %d refused, new groups %v", r.Created, r.Errors, r.NewGroups)
	}
	for i := range uint64(4) {
		members, u := w.Members(3+i, store.Member), w.StoredUser(r.Items[i].ID)
		if len(members) != 500 || !slices.Contains(members, u.ID) || u.NIS != fmt.Sprint(1000+i) || u.Name != fmt.Sprint("Pupil ", i) {
			t.Errorf("class %d has %d members, and should have %+v", i+1, len(members), u)
		}
	}
	// The key under which a class was created outlives its name.
	w.Node.SetUp(t, attendance.PutGroup{GroupID: 3, Name: "XII-1"})
	w.WantOutcomes(w.ImportFile(pupils(1), ""), "moved class")
	w.Node.SetUp(t, attendance.DeleteGroup{GroupID: 7})
	w.Want(w.Do(world.AdminID, "DELETE", "/api/v1/groups/3", ""), http.StatusNoContent, "")
	w.WantOutcomes(w.ImportFile(pupils(1), ""), "updated class")
}

//go:embed testdata/mistyped.csv
var mistyped string

func TestImportRefusesEachMistypedRow(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.Node.SetUpAll(t, attendance.PutGroup{Name: "OSIS", Kind: attendance.Class}, attendance.PutGroup{Name: "osis", Kind: attendance.Class})
	r := w.ImportFile(mistyped+"Ren\xe9;1\nSari;2;;;;;Osis\n", "")
	w.WantOutcomes(r, "created, name missing, no_identifier, nis twice, created, role role, class many_classes, "+
		"created, created, created, nip rounded, role missing, columns, nis not_word, created, "+
		"deactivated, role own_account, role teaches, created, class many_groups")
	r.Warnings = slices.DeleteFunc(r.Warnings, func(n roster.Diagnostic) bool { return n.Field == "class" })
	w.WantWarnings(r, "13 role is needed", "6 email needs the form name@domain", "9 sex is not one of: L, P",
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
	w := world.NewImportWorld(t)
	w.Node.SetUp(t, attendance.PutGroup{
		Name: "Pramuka", Kind: attendance.Department, AddMembers: []uint64{world.AniID},
	})
	// The format of an Indonesian spreadsheet.
	r := w.ImportFile("\ufeffsep=;\r\nNama Lengkap;E-mail;Peran;Kelas;Grup;\r\n"+
		`"Ani ""Lestari""";ANI@sekolah.test;siswa;x-2;Koor;`+"\r\n"+
		"Guru;guru@sekolah.test;GURU;X-2;koor | Pramuka;\r\n"+
		";;;;;\r\n\r\n"+
		"Budi;budi@sekolah.test", "on="+w.Day(1))
	w.WantOutcomes(r, "moved name class groups, moved class groups, unchanged")
	if ani := w.StoredUser(world.AniID); ani.Name != `Ani "Lestari"` || ani.Email != world.Emails[world.AniID] ||
		r.Items[2].Line != 7 {
		t.Errorf("Ani is %+v, the report %+v", ani, r)
	}
	w.WantMembers(0, "[3 4]", "[5]", "[3]", "[]")
	w.WantMembers(1, "[4]", "[3 5]", "[2 3]", "[2 3]")
	for query, teachers := range map[string]string{"1": "[2]", "2": "[]", "1?date=" + w.Day(1): "[]", "2?date=" + w.Day(1): "[2]"} {
		w.WantPage(w.Get(world.AdminID, "/api/v1/groups/"+query), http.StatusOK, `"teachers":`+teachers)
	}
}

func TestImportMatchesByDapodikThenNISNThenNIS(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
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
		w.WantOutcomes(w.ImportFile("nama,peserta_didik_id,nisn,nipd\n"+step[0], ""), step[1])
	}
}

func TestMistypedNumberTakesNoAccountOver(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	for _, user := range []int{world.AdminID, world.TeacherID, world.GoneID} {
		w.Want(w.PutIdentifier(user, "nip", fmt.Sprint(user)), http.StatusOK, "")
	}
	const header = "name,nip,login,password\n"
	for _, row := range []string{"Baru,1", "Baru,2,baru", "Baru,2,,kata-sandi", "Baru,6"} {
		w.WantOutcomes(w.ImportFile(header+row, "deactivate_missing=true"), "nip other_name")
	}
	w.WantOutcomes(w.ImportFile(header+"Guru S.Pd.,2\n"+header, ""), "updated name")
}

func TestCompleteListEndsClassesAndSparesTheNextYear(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.ImportFile("name,nip,role,class\nDewi,1,teacher,X-2", "on="+w.Day(9))
	const file = "name,email,class\nGuru,guru@sekolah.test,"
	w.WantOutcomes(w.ImportFile(file, ""), "unchanged")
	w.WantOutcomes(w.ImportFile(file, "deactivate_missing=true"), "moved")
	w.Want(w.Get(world.TeacherID, "/api/v1/users/3"), http.StatusForbidden, "forbidden")
}

func TestImportReportsAPlannedClassThatItReplaces(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const ani = "name,email,class\nAni,ani@sekolah.test,"
	w.WantOutcomes(w.ImportFile(ani+"XI-1", "on="+w.Day(9)), "moved class")
	w.WantOutcomes(w.ImportFile(ani+"X-1", ""), "unchanged")
	w.WantOutcomes(w.ImportFile(ani+"X-2", ""), "moved class later_classes")
}

func TestUnreadSheetKeepsTheMissingActive(t *testing.T) {
	t.Parallel()
	w, book := world.NewImportWorld(t), excelize.NewFile()
	var file strings.Builder
	_, err := book.NewSheet("X-2")
	if err := errors.Join(err,
		book.SetSheetRow("Sheet1", "A1", &[]string{"name", "email"}), book.SetSheetRow("Sheet1", "A2", &[]string{"Ani", world.Emails[world.AniID]}),
		book.SetSheetRow("X-2", "A1", &[]string{"Citra", world.Emails[world.CitraID]}), book.Write(&file),
	); err != nil {
		t.Fatal(err)
	}
	r := w.Finish(w.Do(world.AdminID, "POST", world.ImportPath+"?deactivate_missing=true", file.String(), "Content-Type", web.MediaXLSX))
	if r.Unchanged != 1 || r.KeptActive != 2 || w.Node.Proposals() != 0 {
		t.Errorf("%+v", r)
	}
}

func TestImportDeactivatesTheMissingOfItsRoles(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.Clock.Advance(24 * time.Hour)
	const query, file = "deactivate_missing=true", "name,email\nAni,ani@sekolah.test\nCitra,citra@sekolah.test\n"
	w.WantOutcomes(w.ImportFile("name,email\n", query), "")
	if r := w.ImportFile(file+"Budi,budi.sekolah.test", query); r.KeptActive != 1 ||
		!w.StoredUser(world.BudiID).Active {
		t.Errorf("with a refused row: %+v", r)
	}
	w.TokenOf(world.BudiID)
	w.WantOutcomes(w.ImportFile(file, query), "unchanged, unchanged, deactivated")
	w.Want(w.Get(world.BudiID, "/api/v1/session"), http.StatusUnauthorized, "unauthenticated")
	w.WantMembers(-1, "[3 4]")
	w.WantMembers(0, "[3]")
	w.WantOutcomes(w.ImportFile(file+"Budi,budi@sekolah.test", query), "unchanged, unchanged, updated active")

	w.WantOutcomes(w.ImportFile("name,nip,role\nDewi,1,teacher\nEka,2,admin", query), "created, created, deactivated")
	if r := w.ImportFile("name,email\nGuru,guru@sekolah.test", query); r.Errors != 1 ||
		w.StoredUser(world.TeacherID).Active {
		t.Errorf("a file has given a teacher their rights back: %+v", r)
	}
}

func TestImportSetsAndGeneratesPasswords(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const file = "name,email,nis,password\nAni,ani@sekolah.test,,kata-sandi\nBudi,budi@sekolah.test\nDewi,,1\nAdmin,admin@sekolah.test"
	replaced := w.ImportFile(file+",,kata-sandi", "replace_passwords=true")
	w.WantOutcomes(replaced, "updated password, unchanged, created, password own_account")
	w.Want(w.SignIn(world.Emails[world.AniID], "kata-sandi"), http.StatusOK, "")
	w.Want(w.SignIn(world.Emails[world.AniID], world.TestPassword), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.SignIn("1", ""), http.StatusUnauthorized, "unauthenticated")

	first := w.ImportFile(file, "generate_passwords=true")
	w.WantOutcomes(first, "unchanged, unchanged, updated password, unchanged")
	w.Want(w.SignIn("1", first.Items[2].Password), http.StatusOK, "")

	second := w.Finish(w.Send(file, "generate_passwords=true&replace_passwords=true"))
	w.WantOutcomes(second, "unchanged, updated password, updated password, unchanged")
	w.Want(w.SignIn("1", first.Items[2].Password), http.StatusUnauthorized, "unauthenticated")
	w.Want(w.SignIn(world.Emails[world.BudiID], second.Items[1].Password), http.StatusOK, "")
	if first.Slips != 1 || second.Slips != 2 || second.Items[0].Password != "" || second.Items[1].Password == second.Items[2].Password {
		t.Errorf("%+v, then %+v", first, second)
	}
}

func TestSecondImportKeepsThePasswordsThatPeopleHaveChosen(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const file = "name,nis,password\nDewi,1,kata-sandi\n"
	dewi := w.ImportFile(file, "").Items[0].ID
	w.Want(w.SignIn("1", "kata-sandi"), http.StatusOK, "")
	hash, err := world.HashPassword()
	if err != nil {
		t.Fatal(err)
	}
	w.Node.SetUp(t, attendance.SetPassword{UserID: dewi, PasswordHash: hash})

	w.WantOutcomes(w.ImportFile(file, ""), "unchanged")
	w.WantOutcomes(w.ImportFile(file, "generate_passwords=true"), "unchanged")
	const common = "name,nis,password\nDewi,1,password123\nEka,2,password123"
	w.WantOutcomes(w.ImportFile(common, ""), "unchanged, password common") // only a password that is set is checked
	w.WantOutcomes(w.ImportFile(common, "replace_passwords=true"), "password common, password common")
	w.Want(w.SignIn("1", world.TestPassword), http.StatusOK, "")

	for _, c := range []struct{ choice, password string }{
		{"", world.TestPassword}, {"missing", world.TestPassword}, {"all", "kata-sandi"},
	} {
		checked := w.Upload(world.Upload(file+"Eka,2,\n", "passwords", c.choice)).Header.Get("Location")
		w.Work()
		w.Want(w.PostForm(world.AdminID, checked, world.ReadsSheet), http.StatusSeeOther, "")
		w.Work()
		w.Want(w.SignIn("1", c.password), http.StatusOK, "")
	}
}

func TestOnlyTheColumnClassMoves(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	const header = "name,email,class,groups\n"
	const ani, guru = header + "Ani,ani@sekolah.test,", header + "Guru,guru@sekolah.test,"
	w.WantOutcomes(w.ImportFile(ani+",X-2", "on="+w.Day(1)), "groups second_class")
	r := w.ImportFile(ani+",X-2", "")
	w.WantOutcomes(r, "updated class")
	if r.Items[0].Class != "X-1, X-2" {
		t.Errorf("Ani is in %q, want both classes", r.Items[0].Class)
	}
	w.WantMembers(0, "[3 4]", "[3 5]")

	w.WantOutcomes(w.ImportFile(ani+"X-3,X-2", ""), "moved class")
	w.WantMembers(0, "[4]", "[3 5]", "[3]")
	w.WantOutcomes(w.ImportFile(header+"Dewi,dewi@sekolah.test,,X-1|X-3", ""), "created")
	w.WantMembers(0, "[4 7]", "[3 5]", "[3 7]")

	w.WantOutcomes(w.ImportFile(guru+",X-2", ""), "updated class")
	for _, class := range []uint64{1, 2} {
		if got := w.Members(class, store.Responsible); !slices.Equal(got, []uint64{world.TeacherID}) {
			t.Errorf("class %d has the teachers %v", class, got)
		}
	}
}

func TestInvalidImportFiles(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.TokenOf(world.AdminID)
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
		r := w.Do(world.AdminID, "POST", world.ImportPath, c.file, "Content-Type", c.contentType)
		if r.StatusCode != c.status || r.Code() != c.code || !strings.Contains(string(r.Bytes), c.text) {
			t.Errorf("%s: %d %s", c.name, r.StatusCode, r.Bytes)
		}
	}
	for _, query := range []string{"dry_run=maybe", "on=0027-07-12", "deactivate_missing=true&on=" + w.Day(1)} {
		w.Want(w.Send(pupils(1), query), http.StatusBadRequest, "invalid_query")
	}
	if n := w.Node.Proposals(); n != 0 || len(w.Jobs.Jobs) != 0 {
		t.Errorf("%d proposals, jobs %v", n, w.Jobs.Jobs)
	}
	// A file with only a header is valid, and other routes keep their size limit.
	if report := w.ImportFile("name\temail\trole\n", ""); report.Rows != 0 {
		t.Errorf("header only: %+v", report)
	}
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/users", strings.Repeat(" ", 65<<10)), http.StatusRequestEntityTooLarge, "too_large")
}

func TestOnlyADryRunWorksWithoutAQuorum(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	r := w.Send(pupils(1), "")
	w.WantPage(r, http.StatusServiceUnavailable, "no_leader", "Nothing was changed")
	if r.Header.Get("Retry-After") == "" {
		t.Errorf("no Retry-After: %v", r.Header)
	}
	w.WantOutcomes(w.Finish(w.Send(pupils(1), "dry_run=true")), "created")
}

// The response to one command is lost, and then the quorum. This is tried at every command.
func TestInterruptedImportContinuesWithTheSamePasswords(t *testing.T) {
	t.Parallel()
	const commands = 2 + 2*2 + 2 + 3 // users, new classes with a member, old classes left, deactivations
	for lost := 1; lost <= commands; lost++ {
		w := world.NewImportWorld(t)
		w.Node.Set(func(n *world.FakeNode) {
			n.OnPropose = func(req cluster.Request) error {
				if n.Proposed != lost {
					return nil
				}
				n.ProposeErr = cluster.ErrNoLeader
				_, err := n.Apply(req)
				return errors.Join(err, cluster.ErrUnknown)
			}
		})
		started := w.Send(pupils(2), "generate_passwords=true&deactivate_missing=true")
		if err := w.Jobs.Work(t.Context()); err == nil || errors.Is(err, jobs.ErrPermanent) {
			t.Fatalf("command %d: %v", lost, err)
		}
		w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
		r := w.Finish(started)
		for _, row := range r.Items[:2] {
			w.Want(w.SignIn(row.Login, row.Password), http.StatusOK, "")
		}
		w.WantMembers(0, "[]", "[]", fmt.Sprintf("[%d]", r.Items[0].ID), fmt.Sprintf("[%d]", r.Items[1].ID))
		if active, _ := w.Get(world.AdminID, "/api/v1/users?role=student&active=true").Doc["items"].([]any); len(active) != 2 {
			t.Errorf("command %d: active are %v", lost, active)
		}
	}
}

// Errors that only the state machine detects are also reported for their row.
func TestImportReportsRejectedRows(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.Node.AddStudents(t, attendance.MaxGroupMembers)
	full := `{"name":"Penuh","kind":"department","members":` + world.IDList(1, attendance.MaxGroupMembers) + `}`
	w.Want(w.Do(world.AdminID, "POST", "/api/v1/groups", full), http.StatusCreated, "")
	w.Node.Set(func(n *world.FakeNode) {
		n.OnPropose = func(req cluster.Request) error {
			if u, ok := req.Command.Body.(attendance.PutUser); ok && u.Email == "taken@sekolah.test" {
				_, err := n.Apply(cluster.Request{Command: attendance.Command{
					Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n2",
					Body: attendance.PutUser{Name: "First", Email: "taken@sekolah.test", Role: attendance.Student, Active: new(true)},
				}})
				return err
			}
			return nil
		}
	})
	r := w.Finish(w.Send("name,email,groups\nBaru,baru@sekolah.test,Penuh\nTaken,taken@sekolah.test,X-1\n", ""))
	w.WantOutcomes(r, "groups not_joined, email taken")
	if row := r.Items[0]; row.ID == 0 || !strings.HasSuffix(row.Reason, "The group is full") {
		t.Errorf("%+v", row)
	}
}

func TestImportPageChecksAppliesAndPrints(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	checked := w.Upload(world.Upload(mistyped+"Sari;;;7;;guru;X-1\n", "passwords", "missing")).Header.Get("Location")
	if r := w.Get(world.AdminID, checked); r.Header.Get("Refresh") == "" {
		t.Errorf("the page of a waiting job stays as it is: %s", r.Bytes)
	}
	w.Work()
	page := w.WantPage(w.Get(world.AdminID, checked), http.StatusOK, "belum ada yang berubah", world.ApplyButton,
		"sudah ada di baris 2", "“bos” bukan siswa")
	world.WantAbsent(t, page, ` lang="en">`, "pendek")
	w.WantPage(w.Get(world.AdminID, checked+"/slips"), http.StatusOK, "tidak membuat kata sandi")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/api/v1/jobs/"+world.JobID+"/result"), http.StatusOK),
		`"file"`)
	if w.Node.Proposals() != 0 {
		t.Error("the check of a file had an effect")
	}

	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = cluster.ErrNoLeader })
	w.WantPage(w.PostForm(world.AdminID, checked, world.ReadsSheet), http.StatusServiceUnavailable,
		"Terlalu sedikit server", world.ApplyButton)
	w.Node.Set(func(n *world.FakeNode) { n.ProposeErr = nil })
	applied := w.PostForm(world.AdminID, checked, world.ReadsSheet).Header.Get("Location")
	if again := w.PostForm(world.AdminID, checked, world.ReadsSheet).Header.Get("Location"); again != applied {
		t.Errorf("pressing the button twice started %s and %s", applied, again)
	}
	w.Work()
	w.WantPage(w.Get(world.AdminID, applied), http.StatusOK, "Sudah diimpor", applied+"/slips")
	world.WantAbsent(t, w.WantPage(w.Get(world.AdminID, "/admin/people/import"), http.StatusOK, applied), checked)
	w.WantPage(w.PostForm(world.AdminID, applied, world.ReadsSheet), http.StatusNotFound)
	slips := w.Get(world.AdminID, applied+"/slips")
	_, class, _ := strings.Cut(w.WantPage(slips, http.StatusOK, "Sari"), "<h2>X-1")
	values := regexp.MustCompile(`<dd>(.*?)</dd>`).FindAllStringSubmatch(class, -1)
	if len(values) != 2 || slips.Header.Get("Cache-Control") != "no-store" {
		t.Fatalf("%v, the slips of the class: %s", slips.Header, class)
	}
	w.WantPage(w.SignIn(values[0][1], values[1][1]), http.StatusOK, "Dewi Sartika")

	const public = "https://hadir.example.org"
	for want, way := range map[string]home.Settings{
		w.URL + "<br>Hanya lewat Wi-Fi sekolah": {IsOpen: true, Address: public},
		w.URL + "<br>Dari rumah: " + public:     {IsOpen: true, Address: public, AdmitsMembers: true},
		`"written">` + public + "</p>":          {IsDirect: true, Address: public},
	} {
		w.SetHome(way)
		w.WantPage(w.Get(world.AdminID, applied+"/slips"), http.StatusOK, want)
	}
}

func TestImportPageExplainsInvalidUploads(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	for _, c := range []struct {
		body, text string
		status     int
	}{
		{world.Upload(""), "berkas kosong", 400},
		{world.Upload("shoe size\n"), "perlu kolom nama", 400},
		{world.Upload("PK\x03\x04"), "tidak dapat dibaca", 400},
		{world.Upload(strings.Repeat("x", 9<<20)), "Berkas terlalu besar", 413},
		{"--grenze\r\nContent-Dis", "Tidak ada yang berubah", 400},
		{world.Upload("a")[:40], "Tidak ada yang berubah", 400},
		{world.Upload(mistyped, "colour", "red"), "Tidak ada yang berubah", 400},
		{world.Upload(mistyped, "file", mistyped), "Tidak ada yang berubah", 400},
		{strings.Replace(world.Upload(mistyped), "2026-", "", 1), `id="wrong-on"`, 400},
		{strings.Replace(world.Upload(mistyped, "deactivate_missing", "on"), "2026-", "2027-", 1), `id="wrong-deactivate_missing"`, 400},
	} {
		w.WantPage(w.Upload(c.body), c.status, c.text)
	}
	w.WantPage(w.PostForm(world.AdminID, "/admin/people/import", mistyped), http.StatusUnsupportedMediaType, "Formulir ini tidak dapat dibaca")
	w.WantPage(w.Get(world.AdminID, "/admin/imports/"+world.JobID), http.StatusNotFound, "sudah tidak tersimpan") // no job was started
}
