package backup

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hadir-school/hadir/internal/clock/clocktest"
	"github.com/hadir-school/hadir/tests/scratch"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func namesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// thinned returns the times that remain if a folder is thinned after a backup at each of the times.
func thinned(times []time.Time) (kept []string) {
	var files []File
	for _, at := range times {
		files = append(files, File{Name: at.Format("2006-01-02 15"), At: at})
		slices.SortFunc(files, func(a, b File) int { return b.At.Compare(a.At) })
		old := surplus(files, at)
		files = slices.DeleteFunc(files, func(f File) bool { return slices.Contains(old, f) })
	}
	for _, f := range files {
		kept = append(kept, f.Name)
	}
	return kept
}

func TestThinningKeepsDaysWeeksAndMonths(t *testing.T) {
	last := time.Date(2026, time.November, 25, 2, 0, 0, 0, time.UTC)
	var nights []time.Time
	for day := -800; day <= 0; day++ {
		nights = append(nights, last.AddDate(0, 0, day))
	}
	want := []string{
		"2026-11-25 02", "2026-11-24 02", "2026-11-23 02", "2026-11-22 02", "2026-11-21 02", "2026-11-20 02",
		"2026-11-19 02", "2026-11-16 02", "2026-11-09 02", "2026-11-02 02", "2026-11-01 02", "2026-10-01 02",
		"2026-09-01 02", "2026-08-01 02", "2026-07-01 02", "2026-06-01 02", "2026-05-01 02", "2026-04-01 02",
		"2026-03-01 02", "2026-02-01 02", "2026-01-01 02", "2025-12-01 02",
	}
	if got := thinned(nights); !slices.Equal(got, want) {
		t.Errorf("kept %q", got)
	}

	busy := slices.Clone(nights)
	for hour := range 9 {
		busy = append(busy, last.Add(time.Duration(hour+1)*time.Hour))
	}
	latest := []string{"2026-11-25 11", "2026-11-25 10", "2026-11-25 09"}
	if got := thinned(busy); !slices.Equal(got, slices.Concat(latest, want)) {
		t.Errorf("after many backups on one day: %q", got)
	}

	for _, years := range []int{-20, 20} {
		wrong := last.AddDate(years, 0, 0)
		got := thinned(append(slices.Clone(nights), wrong))
		if len(got) < len(want)-2 || !slices.Contains(got, want[0]) ||
			!slices.Contains(got, wrong.Format("2006-01-02 15")) {
			t.Errorf("with a clock that is %d years off: %q", years, got)
		}
	}
}

func TestFolderTouchesOnlyItsOwnFiles(t *testing.T) {
	f := folder{dir: scratch.Dir(t), owner: "n1-07000000", zone: time.UTC}
	foreign := []string{
		"hadir-2020-01-01-020000-n1-07000000.backup.bak", "hadir-2020-01-01-020000-n1-08000000.backup",
		"hadir-2020-01-01-020000-n2-07000000.backup", "hadir-2020-01-01-020000-n2-07000000.backup.part",
		"hadir-2020-01-01-020000-x-n1-07000000.backup", "2020-01-01-020000", "rapor.xlsx",
	}
	own := []string{"hadir-2020-01-01-020000-n1-07000000.backup", "hadir-2020-01-02-020000-n1-07000000.backup.part"}
	for _, name := range slices.Concat(foreign, own) {
		must(t, os.WriteFile(filepath.Join(f.dir, name), []byte("text"), 0o600))
	}
	link, dir := f.nameAt(clocktest.Start), f.nameAt(clocktest.Start.Add(time.Hour))
	must(t, os.Symlink("rapor.xlsx", filepath.Join(f.dir, link)))
	must(t, os.Mkdir(filepath.Join(f.dir, dir), 0o700))
	foreign = append(foreign, link, dir)

	for _, name := range append(foreign, own[1], "../"+filepath.Base(f.dir)+"/"+own[0], "") {
		if _, _, err := f.open(name); !errors.Is(err, ErrNoFile) {
			t.Errorf("open %q: %v", name, err)
		}
	}
	must(t, errors.Join(f.removeParts(), f.remove(func(all []File) []File { return all })))
	slices.Sort(foreign)
	if got := namesIn(t, f.dir); !slices.Equal(got, foreign) {
		t.Errorf("left: %q", got)
	}
}

func TestFileGetsItsNameOnlyAfterTheCheck(t *testing.T) {
	f := folder{dir: scratch.Dir(t), owner: "n1-07000000", zone: time.UTC}
	for _, c := range []struct {
		fill, check error
		want        Fault
	}{{fill: fullErrors[0], want: ErrFull}, {check: ErrReadBack, want: ErrReadBack}, {}} {
		err := f.write(clocktest.Start, func(w io.Writer) error {
			_, err := io.WriteString(w, "content")
			return errors.Join(err, c.fill)
		}, func(r io.Reader) error {
			content, errRead := io.ReadAll(r)
			files, errList := f.list() // as after a crash
			if string(content) != "content" || len(files) > 0 {
				t.Errorf("the check reads %q beside %v", content, files)
			}
			return errors.Join(errRead, errList, c.check)
		})
		var want []string
		if c.want == "" {
			want = []string{"hadir-2026-11-22-235800-n1-07000000.backup"}
		}
		if got := namesIn(t, f.dir); FaultOf(err) != c.want || !slices.Equal(got, want) {
			t.Errorf("%v leaves %q, want %q and %q", err, got, c.want, want)
		}
	}
}

func TestDamagedFilesReplaceNoGoodOne(t *testing.T) {
	var files []File
	for minute := range 2 * Latest {
		at := clocktest.Start.Add(-time.Duration(minute) * time.Minute)
		files = append(files, File{Name: at.String(), At: at, Damaged: minute < Latest})
	}
	if old := surplus(files, clocktest.Start); len(old) > 0 {
		t.Errorf("deleted: %v", old)
	}
}
