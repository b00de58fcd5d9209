package system_test

import (
	"errors"
	"fmt"
	"net/url"
	"testing"

	"hadir/client/api"
	"hadir/school/roster"
	"hadir/tests/system/harness"
)

func TestImportSurvivesTheLossOfTheLeader(t *testing.T) {
	t.Parallel()
	const pupils, classes = 60, 3
	c := newCluster(t, harness.Options{Students: 1, Prefix: "i"})
	must(t, c.Up(within(t, longTimeout)))
	leader, others, err := c.Leader(within(t, longTimeout), "")
	must(t, err)
	admin := c.At(others[0])
	file := []byte("name,nis,class\n")
	for i := range pupils {
		file = fmt.Appendf(file, "Imported %d,%d,Imported %d\n", i, i, i%classes)
	}
	job, err := admin.StartImport(within(t, longTimeout), file, url.Values{"generate_passwords": {"true"}})
	must(t, err)
	imported := url.Values{"q": {"Imported"}, "consistency": {"strong"}}
	must(t, api.Await(within(t, longTimeout), func() error {
		if users, err := admin.List(t.Context(), "/api/v1/users", imported); err != nil || len(users) > 0 {
			return err
		}
		return errors.New("the import has not begun")
	}))
	leader.Kill()

	var report roster.Report
	must(t, c.At(others[1]).AwaitJob(within(t, longTimeout), job, &report, func(_, _ int) {}))
	for path, want := range map[string]int{"/api/v1/users": pupils, "/api/v1/groups": classes} {
		if items, err := admin.List(within(t, longTimeout), path, imported); err != nil || len(items) != want {
			t.Errorf("%s: %d, want %d: %v", path, len(items), want, err)
		}
	}
	for _, row := range report.Items[:pupils] {
		_, err := admin.SignIn(within(t, longTimeout), row.Login, row.Password)
		must(t, err)
	}
}
