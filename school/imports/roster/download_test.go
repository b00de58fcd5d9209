package roster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/ui/texts"
)

// listedSchool is a school whose first user is an administrator, who downloads and imports its list of people.
type listedSchool struct{ *schooltest.School }

const listAdmin = 1

func newListedSchool(t testing.TB) listedSchool {
	s := listedSchool{schooltest.New(t)}
	s.Do(attendance.PutUser{
		Name: "Administrator", Role: attendance.Admin, Active: new(true), Email: "admin@sekolah.test",
		PasswordHash: "$argon2id$admin",
	})
	return s
}

// admin returns the administrator, with the permissions of a route for administrators.
func (s listedSchool) admin() *access.Caller {
	callers := access.Callers{Cluster: s.Cluster}
	c, err := callers.ByToken(s.T.Context(), s.Token(listAdmin), access.Purpose{Access: access.Admins}, s.Now())
	s.Must(err)
	return c
}

// language is a sheet.Language for a table without attendance codes.
type language struct{ texts.Language }

func (language) Letter(code string) string { return code }

func (s listedSchool) download(f people.DirectoryFilter, tag string, form sheet.Form) []byte {
	s.T.Helper()
	list, err := schooltest.Read(s.School, listAdmin, func(scope *access.Scope) (Download, error) {
		return ReadDownload(scope, f)
	})
	s.Must(err)
	file, err := sheet.Encode(form, list.Table(language{texts.Of(tag)}))
	s.Must(err)
	return file
}

func (s listedSchool) csv() string {
	return string(s.download(people.DirectoryFilter{}, "en", sheet.CSV))
}

func (s listedSchool) upload(file []byte, o Options) (r Report) {
	s.T.Helper()
	task := jobs.Task{File: file}
	var err error
	task.Spec, err = json.Marshal(spec{Options: o})
	s.Must(err)

	importer := Importer{Cluster: s.Cluster, Log: slog.New(slog.DiscardHandler)}
	out, err := importer.Run(s.T.Context(), s.admin(), "job", task, func(int, int) {})
	s.Must(err)
	s.Must(json.Unmarshal(out.Body, &r))
	return r
}

// fill adds pupils and staff with everything that an import of another file would repair, doubt or refuse.
func (s listedSchool) fill(seed uint64, count int) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	var classes []uint64
	for _, name := range []string{"7A", "VIII B", "7-1", "7-Jan", "9,1", "IPA|IPS", "Lulus", "Guru", "=A1", "-"} {
		classes = append(classes, s.AddGroup(name, attendance.Class, nil))
	}
	staff := s.AddGroup("Tata Usaha, Satpam", attendance.Department, nil)

	for i := range count {
		put := attendance.PutUser{
			Role: attendance.Student, Active: new(true), Sex: attendance.Sex(random.IntN(3)),
			Name: pick("Budi", "Budi", "Budi Santoso", "M. Rizky", "Muhammad Rizki", "=1+1", "+62", "@Ani", "a;=1",
				"1. Ani", "Ika (keluar)", "Jumlah", "Kepala Sekolah", "Wali Kelas", "Nama", "'Aisyah", "Eka  Putri",
				"???", "#N/A", `="x"`, "_x0041_", ":)", fmt.Sprint("Siswa ", i)),
		}
		if i%5 == 0 {
			put.Role = []attendance.Role{attendance.Teacher, attendance.Teacher, attendance.Admin}[random.IntN(3)]
		}
		for kind, forms := range [...][]string{
			attendance.Email: {"", "", "", "u%d@sekolah.test"}, attendance.Login: {"", "", "", "user%d", "1e%d"},
			attendance.NIS:  {"", "", "00%d", "12.%03d", "%d/0099001017", "baru%d"},
			attendance.NISN: {"", "", "", "00990%05d", "5%d5"}, attendance.NIP: {"", "", "", "1985010120%05d000"},
			attendance.Card: {"", "", "", "%010d"}, attendance.MachinePIN: {"", "", "", "%d"},
		} {
			if len(forms) == 0 {
				continue
			}
			if form := pick(forms...); form != "" {
				id := attendance.Identifier{Kind: attendance.IdentifierKind(kind), Value: fmt.Sprintf(form, i+1)}
				put.SetIdentifier(id)
			}
		}
		id := s.Do(put).ID

		join := func(group uint64, since attendance.Day, keepsClasses bool) {
			asTeacher := put.Role != attendance.Student && group != staff
			s.Do(attendance.Join{
				GroupID: group, Users: []uint64{id}, DayRange: since.Onwards(),
				AsTeachers: asTeacher, KeepsClasses: keepsClasses && !asTeacher,
			})
		}
		for range random.IntN(3) { // no class, one, or two
			join(classes[random.IntN(len(classes))], schooltest.Monday, true)
		}
		if put.Role != attendance.Student && random.IntN(2) == 0 {
			join(staff, schooltest.Monday, false)
		}
		for n := random.IntN(3); n > 0 && put.Role == attendance.Student; n-- {
			s.Put(attendance.Guardian{
				UserID: id, Relation: relations[random.IntN(len(relations))], Name: pick("Sri", "Alm", "=2", "Joko"),
				Phone: attendance.PhoneNumber(pick("", "6281234567890", "62215551234", "60123456789")),
			})
		}

		switch random.IntN(10) {
		case 0:
			join(classes[random.IntN(len(classes))], schooltest.Wednesday, false)
		case 1:
			s.Do(attendance.PutUser{UserID: id, LastDay: new(schooltest.Wednesday)})
		case 2:
			s.Do(attendance.DeactivateUser{UserID: id})
		case 3:
			s.Do(attendance.DeactivateUser{UserID: id}, attendance.EraseUser{UserID: id})
		}
	}
}

// wantNoEffect imports a file, and checks that it stores nothing and warns of nothing.
func (s listedSchool) wantNoEffect(what string, file []byte, o Options) {
	s.T.Helper()
	before := s.Entries()
	r := s.upload(file, o)
	changed := slices.DeleteFunc(r.Items, func(row Row) bool { return row.Status == Unchanged })
	if len(changed)+len(r.Warnings)+len(r.IgnoredSheets) > 0 || s.Entries() != before {
		s.T.Errorf("%s: %d log entries, the rows %+v, and the warnings %+v",
			what, s.Entries()-before, changed, r.Warnings)
	}
	for _, skipped := range r.SkippedRows {
		if skipped.Code != "has_left" {
			s.T.Errorf("%s: skipped %+v", what, skipped)
		}
	}
}

func TestImportOfADownloadChangesNothing(t *testing.T) {
	for seed := range uint64(3) {
		s := newListedSchool(t)
		s.fill(seed, 150)
		for tag := range strings.SplitSeq(texts.Tags(), ", ") {
			for _, form := range []sheet.Form{sheet.XLSX, sheet.CSV, sheet.SpreadsheetCSV} {
				what := fmt.Sprintf("seed %d, %s, form %d", seed, tag, form)
				s.wantNoEffect(what, s.download(people.DirectoryFilter{}, tag, form), Options{})
			}
		}

		all := s.download(people.DirectoryFilter{}, "id", sheet.XLSX)
		s.wantNoEffect("complete list", all, Options{DeactivateMissing: true})
		s.wantNoEffect("after the planned changes", all, Options{On: schooltest.Friday})
		s.wantNoEffect("backdated", all, Options{On: schooltest.Monday - 30})
		for name, f := range map[string]people.DirectoryFilter{
			"a class": {Class: 1}, "no class": {Lack: people.NoClass}, "nobody": {Class: 99},
			"leavers": {UserFilter: people.UserFilter{Active: new(false)}},
			"staff":   {UserFilter: people.UserFilter{Role: attendance.Teacher}},
		} {
			s.wantNoEffect(name, s.download(f, "id", sheet.XLSX), Options{})
		}
	}
}

// addTwins adds two pupils of 7A who differ only in their ids, and returns their lines in the download.
func (s listedSchool) addTwins() (header, first, second string) {
	twins := []uint64{s.AddUser("Budi", attendance.Student), s.AddUser("Budi", attendance.Student)}
	s.AddGroup("7A", attendance.Class, twins)
	lines := strings.SplitAfter(s.csv(), "\n")
	return lines[0], lines[2], lines[3]
}

func TestEditedDownloadChangesOnlyItsPerson(t *testing.T) {
	for name, c := range map[string]struct{ old, edited, want string }{
		"number":   {"Budi,,", "Budi,0042,", "updated 3 [nis]"},
		"class":    {"7A", "7B", "moved 3 [class]"},
		"name":     {"Budi", "Budi Santoso", "updated 3 [name]"},
		"guardian": {",,,,H", "Joko,0812-3456-7890,,,H", "updated 3 [guardians]"},
		"newcomer": {"Budi", "Citra", "created 4 []"},
	} {
		s := newListedSchool(t)
		header, first, second := s.addTwins()
		edited := strings.Replace(second, c.old, c.edited, 1)
		r := s.upload([]byte(header+first+edited), Options{})
		got := fmt.Sprint(r.Items[1].Status, " ", r.Items[1].ID, " ", r.Items[1].Changed)
		if got != c.want || r.Items[0].Status != Unchanged {
			t.Errorf("%s: %s, want %s; the twin is %s", name, got, c.want, r.Items[0].Status)
		}
	}
}

func TestDownloadWithDecomposedAccentsChangesNothing(t *testing.T) {
	s := newListedSchool(t)
	s.AddUser("Jos\u00e9", attendance.Student)
	s.wantNoEffect("decomposed", []byte(strings.Replace(s.csv(), "\u00e9", "e\u0301", 1)), Options{})
}

func TestDownloadOfAnotherSchoolIsAnOrdinaryList(t *testing.T) {
	s, other := newListedSchool(t), newListedSchool(t)
	other.Clock.Set(other.Clock.Now().Add(time.Minute))
	for i, school := range []listedSchool{s, other} {
		put := attendance.PutUser{Name: "Budi", Role: attendance.Student, Active: new(true), Sex: attendance.Male}
		put.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: fmt.Sprint("004", i)})
		pupil := school.Do(put).ID
		school.AddGroup(fmt.Sprint(7+i, "A"), attendance.Class, []uint64{pupil})
		school.Put(attendance.Guardian{UserID: pupil, Relation: attendance.Mother, Name: "Sri", Phone: "6281234567890"})
	}

	pupils := people.DirectoryFilter{UserFilter: people.UserFilter{Role: attendance.Student}}
	r := s.upload(other.download(pupils, "id", sheet.XLSX), Options{Answers: Answers{AllQuestions: New}, DryRun: true})
	if row := r.Items[0]; row.ID == 2 || row.Login != "0041" || row.Class != "8A" || len(r.IgnoredColumns) > 0 {
		t.Errorf("%+v, without the columns %q", row, r.IgnoredColumns)
	}
}

func TestDownloadListsAPersonAndNoSecret(t *testing.T) {
	s := newListedSchool(t)
	put := attendance.PutUser{
		Name: "=1+1", Role: attendance.Student, Active: new(true), Sex: attendance.Female, PasswordHash: "$argon2id$x",
	}
	put.SetIdentifier(attendance.Identifier{Kind: attendance.NIS, Value: "0042"})
	pupil := s.Do(put).ID
	s.AddGroup("7A", attendance.Class, []uint64{pupil})
	s.Put(attendance.Guardian{UserID: pupil, Relation: attendance.Mother, Name: "Sri", Phone: "6281234567890"})
	secrets := bytes.NewReader(bytes.Repeat([]byte{7}, 1<<10))
	s.Must(people.IssueCards(t.Context(), s.admin(), secrets, []uint64{pupil}))
	s.Must(people.IssueLinks(t.Context(), s.admin(), secrets, []uint64{pupil}))

	const want = "Name,NIS,NISN,Class,Sex,Role,Status,Group,NIP,Email,User name,Card number,Machine PIN," +
		"Father's name,Father's number,Mother's name,Mother's number,hadir ID\r\n" +
		"'=1+1,0042,,7A,Female,student,active,,,,,,,,,Sri,0812-3456-7890,H2-332226-STAMP\r\n" +
		"Administrator,,,,,admin,active,,,admin@sekolah.test,,,,,,,,H1-553211-STAMP\r\n"
	stamp := regexp.MustCompile(`[A-Z2-7]{21}`)
	if got := stamp.ReplaceAllString(s.csv(), "STAMP"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func BenchmarkDownload(b *testing.B) {
	s := newListedSchool(b)
	s.fill(1, 5000)
	for b.Loop() {
		s.download(people.DirectoryFilter{}, "id", sheet.XLSX)
	}
}
