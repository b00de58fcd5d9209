package roster

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/jobs"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/classlist"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/reports/recap"
	"github.com/hadir-school/hadir/school/schooltest"
)

// runImport runs the job of an import for a user, and returns its report.
func runImport(s *schooltest.School, user uint64, file string, how spec) (Report, error) {
	result, err := runJob(s, user, file, how)
	if err != nil {
		return Report{}, err
	}
	return result.Report, nil
}

// runJob runs the job of an import for a user. The secret serves as the id of the job.
func runJob(s *schooltest.School, user uint64, file string, how spec) (result Result, _ error) {
	owner, err := s.Cluster.OwnerAmong(s.T.Context(), access.Principal, user, 0, attendance.Sender{})
	if err != nil {
		return result, err
	}
	raw, err := json.Marshal(how)
	s.Must(err)

	m := Importer{Cluster: s.Cluster, Log: slog.New(slog.DiscardHandler)}
	m.Hash = func(context.Context, string) (string, error) { return "", nil }
	task := jobs.Task{Spec: raw, File: []byte(file)}
	out, err := m.Run(s.T.Context(), owner, string(how.Secret), task, func(int, int) {})
	if err != nil {
		return result, err
	}
	s.Must(json.Unmarshal(out.Body, &result))
	return result, nil
}

// The import moves Ani, removes Budi, readmits Citra, and adds Dewi in a new class.
func TestConfirmationCoversAResumedImport(t *testing.T) {
	const (
		before = "nama,nis,kelas\nAni,1,7A\nBudi,2,7A\nCitra,3,7B\n"
		after  = "nama,nis,kelas\nAni,1,7B\nCitra,3,7A\nDewi,4,7C\n"
	)
	schooltest.EachFault(t, func(s *schooltest.School, inject func(func())) {
		admin := s.AddUser("Admin", attendance.Admin)
		s.AddSchedule(0, facts.UsualWeek())
		first, err := runImport(s, admin, before, spec{Secret: []byte("first")})
		s.Must(err)
		s.At(schooltest.Monday+1, "16:00")
		s.Do(attendance.DeactivateUser{UserID: first.Items[2].ID})
		s.At(schooltest.Monday+10, "09:00")
		november := recap.Selection{Days: schooltest.Monday.Month(), View: recap.Days}
		_, err = recap.Close(s.T.Context(), s.Caller(admin), november, "")
		s.Must(err)

		how := spec{Options: Options{On: schooltest.Monday + 2, DeactivateMissing: true}, Secret: []byte("second")}
		check := how
		check.DryRun, check.KeepFile = true, true
		shown, err := runJob(s, admin, after, check)
		s.Must(err)
		if !slices.Equal(shown.Months(), []string{"2026-11"}) {
			s.T.Fatalf("the check shows %+v", shown.Impact)
		}

		how.Confirmed = &classlist.Confirmation{Since: shown.Since(), Months: shown.Months()}
		how.Plan, how.Accepted = shown.Plan, shown.Needs
		inject(func() { _, err = runImport(s, admin, after, how) })
		if err != nil {
			_, err = runImport(s, admin, after, how)
			s.Must(err)
		}
		rest, err := runImport(s, admin, after, check)
		s.Must(err)
		if rest.Created+rest.Updated+rest.Moved+rest.Deactivated+rest.Errors > 0 {
			s.T.Errorf("the import has left changes undone: %+v", rest)
		}
	})
}

func TestLaterFirstDayNamesItsPastDaysAndSparesAClosedMonth(t *testing.T) {
	const file = "nama,nis,kelas\nWulan,1,7A\n"
	s := schooltest.New(t)
	admin := s.AddUser("Admin", attendance.Admin)
	s.AddSchedule(0, facts.UsualWeek())
	_, err := runImport(s, admin, file, spec{})
	s.Must(err)

	s.At(schooltest.Monday+10, "09:00")
	check := spec{Options: Options{DryRun: true, On: schooltest.Monday + 3, FirstDays: MoveAllFirstDays}}
	r, err := runImport(s, admin, file, check)
	s.Must(err)
	if r.Updated != 1 || len(r.People) != 1 || r.People[0].Removed != 3 {
		t.Errorf("the dry run reports %+v", r)
	}

	november := recap.Selection{Days: schooltest.Monday.Month(), View: recap.Days}
	_, err = recap.Close(t.Context(), s.Caller(admin), november, "")
	s.Must(err)
	r, err = runImport(s, admin, file, check)
	s.Must(err)
	if r.Unchanged != 1 {
		t.Errorf("after the closing, the dry run reports %+v", r)
	}
}
