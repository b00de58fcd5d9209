package roster

import (
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/undo"
)

// summaryOf returns the changes of a report, without ids.
func summaryOf(r Report) string {
	text := fmt.Sprint(r.NewGroups, r.Homerooms, r.Guardians)
	for _, row := range r.Items {
		text += fmt.Sprintf("; %s %s %q %q", row.Name, row.Status, row.OldClass, row.Changed)
	}
	return text
}

// The file moves Ani and gives her a mother. It creates a class, a pupil with a number, a pupil without one, and a
// teacher who replaces Dewi.
func TestInterruptedImportIsUndoneWholeAndCanBeImportedAgain(t *testing.T) {
	const (
		header = "nama,nis,nip,peran,kelas,hp ibu\n"
		before = header + "Ani,1,,siswa,7A,\nDewi,,71,guru,7A,\n"
		file   = header + "Ani,1,,siswa,7B,080011110001\nBudi,2,,siswa,7B,080011110002\nCitra,,,siswa,7A,\n" +
			"Lina,,72,guru,7A,\n"
	)
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin := s.AddUser("Admin", attendance.Admin)
		run := func(file string, how spec) Report {
			r, err := runImport(s, admin, file, how)
			s.Must(err)
			return r
		}
		check, wrong := spec{Options: Options{DryRun: true}}, spec{Secret: []byte("wrong")}
		run(before, spec{Secret: []byte("first")})
		want := summaryOf(run(file, check))

		inject(func() { _, _ = runImport(s, admin, file, wrong) }) // The second run must succeed after any outcome.
		_, err := undo.Run(s.T.Context(), s.Caller(admin), "undo", undo.Request{Seq: run(file, wrong).Seq})
		s.Must(err)
		if got := summaryOf(run(file, check)); got != want {
			s.T.Errorf("after the undo, the file would do\n%s, want\n%s", got, want)
		}

		if got := summaryOf(run(file, spec{Secret: []byte("again")})); got != want {
			s.T.Errorf("the second import has done\n%s, want\n%s", got, want)
		}
		if rest := run(file, check); rest.Unchanged != 4 || rest.Active != 6 {
			s.T.Errorf("the second import has left %s", summaryOf(rest))
		}
	})
}

// The first run stops after Ani. Gita then loses her role, so the rest of the file would need another confirmation.
func TestResumedImportThatWaitsReportsItsImportedPart(t *testing.T) {
	const part = "nama,username,peran\nAni,ani,siswa\n"
	const admins = "nama,username,peran\nGita,gita,admin\nAdi,adi,admin\n"
	s := schooltest.New(t)
	admin := s.AddUser("Admin", attendance.Admin)
	before, err := runImport(s, admin, admins, spec{Secret: []byte("before")})
	s.Must(err)
	how := spec{Secret: []byte("job")}
	begun, err := runImport(s, admin, part, how)
	s.Must(err)
	s.Do(attendance.PutUser{UserID: before.Items[0].ID, Role: attendance.Teacher})

	how.Confirmed = &classlist.Confirmation{}
	for job, seq := range map[string]uint64{"job": begun.Seq, "not begun": 0} {
		how.Secret = []byte(job)
		r, err := runJob(s, admin, part+"Gita,gita,admin\n", how)
		s.Must(err)
		if !r.DryRun || r.IsPartial != (job == "job") || r.Seq != seq {
			t.Errorf("%s: dry run %t, partial %t, seq %d, want seq %d", job, r.DryRun, r.IsPartial, r.Seq, seq)
		}
	}
}
