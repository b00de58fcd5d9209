package system_test

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/system/harness"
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
		file = fmt.Appendf(file, "Imported %d,%d,Imported %d\n", i, 100+i, i%classes)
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

// wideList returns a workbook with as many columns as that of Dapodik, and as many different texts.
func wideList(t *testing.T, pupils int) []byte {
	t.Helper()
	book := excelize.NewFile()
	sheet, err := book.NewStreamWriter("Sheet1")
	must(t, err)
	for i := range 1 + pupils {
		row := []any{"Nama", "NIPD", "NISN", "JK", "Rombel Saat Ini", "HP", "Nama Ayah", "Nama Ibu"}
		if i > 0 {
			row = []any{fmt.Sprint("Siswa ", i), 2600000 + i, fmt.Sprintf("00991%05d", i), "P", fmt.Sprint("X-", i/32)}
			row = append(row, fmt.Sprintf("08001%07d", i), fmt.Sprint("Ayah ", i), fmt.Sprint("Ibu ", i))
		}
		for len(row) < 66 {
			text := "Tidak"
			if len(row) < 12 {
				text = fmt.Sprint("Contoh ", len(row)*pupils+i)
			}
			row = append(row, text)
		}
		must(t, sheet.SetRow(fmt.Sprint("A", 1+i), row))
	}
	must(t, sheet.Flush())
	file, err := book.WriteToBuffer()
	must(t, errors.Join(err, book.Close()))
	return file.Bytes()
}

func TestLargeImportFitsTheDefaultContainer(t *testing.T) {
	longtest.Only(t)
	if harness.Race() {
		t.Skip("the race detector multiplies the memory")
	}
	const pupils, containerKiB = 28_000, 512 << 10
	c := newCluster(t, harness.Options{Nodes: 1, Students: 1})
	c.Nodes[0].SetProgram(bin, "GOMEMLIMIT=400MiB", "GOGC=100") // as in the container, whatever the caller has set
	must(t, c.Up(within(t, longTimeout)))

	file := wideList(t, pupils)
	job, err := c.Admin.StartImport(within(t, longTimeout), file, url.Values{"phone_owner": {"mother"}})
	must(t, err)
	var report roster.Report
	must(t, c.Admin.AwaitJob(within(t, 15*time.Minute), job, &report, func(_, _ int) {}))
	if report.Created != pupils || report.Guardians != 2*pupils {
		t.Errorf("%d of %d pupils were created, with %d guardians", report.Created, pupils, report.Guardians)
	}

	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", c.Nodes[0].Proc().PID()))
	must(t, err)
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	var peakKiB int
	_, err = fmt.Sscan(line, &peakKiB)
	must(t, err)
	t.Logf("a file of %d KiB took %d MiB", len(file)>>10, peakKiB>>10)
	if peakKiB > containerKiB {
		t.Error("the node needs more memory than its container has")
	}
}
