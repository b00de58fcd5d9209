package sheet

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hadir-school/hadir/internal/clock"
)

// spilling is a table with 21 MiB of XML, of which excelize writes 16 MiB to a temporary file.
var spilling = Table{Len: 700, Columns: []Column{{Title: "t", Cell: Same(strings.Repeat("a", 32_000))}}}

func hasSpace() error { return nil }

func newSpool(t *testing.T, checkSpace func() error) *Spool {
	t.Helper()
	s, err := NewSpool(filepath.Join(t.TempDir(), "spool"), checkSpace, clock.System{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// filesIn returns the files of a directory, which need not exist.
func filesIn(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// spill returns a Writer that has a temporary file.
func spill(ctx context.Context, t *testing.T, s *Spool, to io.Writer) Writer {
	t.Helper()
	w := s.NewWriter(ctx, to, XLSX)
	t.Cleanup(w.Discard)
	if err := w.Write(spilling); err != nil {
		t.Fatal(err)
	}
	if files := filesIn(t, s.dir); len(files) != 1 {
		t.Fatalf("the temporary files are %q, want one", files)
	}
	return w
}

func wantNoFiles(t *testing.T, dir string) {
	t.Helper()
	if files := filesIn(t, dir); files != nil {
		t.Errorf("these files remain: %q", files)
	}
}

func TestLargeWorkbookUsesAPrivateFileUntilItIsClosed(t *testing.T) {
	s := newSpool(t, hasSpace)
	var file bytes.Buffer
	w := spill(t.Context(), t, s, &file)
	if file.Len() == 0 {
		t.Error("the workbook has sent nothing that keeps a connection alive")
	}
	for path, want := range map[string]fs.FileMode{s.dir: 0o700, filesIn(t, s.dir)[0]: 0o600} {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := info.Mode().Perm(); got != want && runtime.GOOS != "windows" {
			t.Errorf("%s has the mode %v, want %v", path, got, want)
		}
	}

	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	wantNoFiles(t, s.dir)
	if got := strings.Count(part(t, file.Bytes(), firstSheet), "</row>"); got != 1+spilling.Len {
		t.Errorf("the worksheet has %d rows, want %d", got, 1+spilling.Len)
	}
}

// The caller may take long to read a part, even an empty one.
func TestEachFurtherPartOfAListKeepsTheConnectionAlive(t *testing.T) {
	var file bytes.Buffer
	w := newSpool(t, hasSpace).NewWriter(t.Context(), &file, XLSX)
	defer w.Discard()
	for i, rows := range []int{1, 1, 0, 1} {
		before := file.Len()
		if err := w.Write(Table{Len: rows, Columns: []Column{{Title: "t", Cell: Same("a")}}}); err != nil {
			t.Fatal(err)
		}
		if i > 0 && file.Len() == before {
			t.Errorf("part %d has sent nothing", i)
		}
	}

	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	open(t, file.Bytes()).wantRows("Sheet1", "t", "a", "a", "a")
	if !strings.HasSuffix(part(t, file.Bytes(), propertiesPart), "</Properties>") {
		t.Errorf("%s is incomplete", propertiesPart)
	}
}

func TestFailedWorkbookLeavesNoFile(t *testing.T) {
	s := newSpool(t, hasSpace)
	if err := spill(t.Context(), t, s, &fullDisk{size: 1000}).Close(); !errors.Is(err, errFull) {
		t.Errorf("Close returned %v, want the error of the destination", err)
	}
	wantNoFiles(t, s.dir)
}

func TestCanceledWorkbookLeavesNoFile(t *testing.T) {
	s := newSpool(t, hasSpace)
	ctx, cancel := context.WithCancel(t.Context())
	w := spill(ctx, t, s, io.Discard)
	cancel()
	if err := w.Write(spilling); !errors.Is(err, context.Canceled) {
		t.Errorf("Write returned %v after the cancellation", err)
	}
	w.Discard()
	wantNoFiles(t, s.dir)
}

func TestNewSpoolDeletesWhatACrashHasLeft(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "excelize-1"), []byte("Ani"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := NewSpool(dir, hasSpace, clock.System{}); err != nil {
		t.Fatal(err)
	}
	wantNoFiles(t, dir)
}

func TestFullDiskFailsOnlyALargeWorkbook(t *testing.T) {
	var s *Spool
	s = newSpool(t, func() error {
		if filesIn(t, s.dir) != nil {
			return errFull
		}
		return nil
	})
	if file, err := s.Encode(t.Context(), XLSX, spilling, spilling); !errors.Is(err, errFull) || file != nil {
		t.Errorf("got %d bytes and the error %v", len(file), err)
	}
	wantNoFiles(t, s.dir)

	if _, err := newSpool(t, func() error { return errFull }).Encode(t.Context(), XLSX, register()); err != nil {
		t.Errorf("a small workbook needs the disk: %v", err)
	}
}

// excelize itself would continue in memory, without a bound.
func TestLargeWorkbookFailsIfItCannotCreateAFile(t *testing.T) {
	s := newSpool(t, hasSpace)
	if err := os.WriteFile(s.dir, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Encode(t.Context(), XLSX, spilling); err == nil {
		t.Error("the workbook was built without its directory")
	}
}

func TestZeroSpoolAvoidsTheSystemsDirectory(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	w := new(Spool).NewWriter(t.Context(), io.Discard, XLSX)
	defer w.Discard()
	if err := w.Write(spilling); err != nil {
		t.Fatal(err)
	}
	wantNoFiles(t, dir)
}

func TestLargeWorkbooksTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, large := newSpool(t, hasSpace), Table{Len: largeCells + 1, Columns: []Column{{Cell: Same("")}}}
		start := func(ctx context.Context, to io.Writer, table Table) (Writer, chan error) {
			w, done := s.NewWriter(ctx, to, XLSX), make(chan error, 1)
			t.Cleanup(w.Discard)
			go func() { done <- w.Write(table) }()
			synctest.Wait()
			return w, done
		}
		wantDone := func(what string, done chan error, want error) {
			t.Helper()
			synctest.Wait()
			if len(done) == 0 {
				t.Fatalf("%s waits", what)
			}
			if err := <-done; !errors.Is(err, want) {
				t.Errorf("%s ends with %v, want %v", what, err, want)
			}
		}

		var running Writer
		for range maxLarge {
			w, done := start(t.Context(), io.Discard, large)
			wantDone("a workbook with a turn", done, nil)
			running = w
		}
		_, small := start(t.Context(), io.Discard, register())
		wantDone("a small workbook", small, nil)
		if _, err := s.Encode(t.Context(), XLSX, large); err != nil { // It does not wait for slow clients.
			t.Error(err)
		}

		ctx, cancel := context.WithCancel(t.Context())
		_, canceled := start(ctx, io.Discard, large)
		cancel()
		wantDone("a canceled workbook", canceled, context.Canceled)

		var file bytes.Buffer
		w, waiting := start(t.Context(), &file, large)
		time.Sleep(2 * time.Second) // This advances synctest's clock. nginx ends a download after 5 s of silence.
		synctest.Wait()
		if len(waiting) > 0 || file.Len() == 0 {
			t.Fatalf("a further workbook does not wait, or has sent only %d bytes", file.Len())
		}
		running.Discard()
		wantDone("the next workbook", waiting, nil)
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		if got := open(t, file.Bytes()).GetSheetList(); len(got) != 1 {
			t.Errorf("the workbook that has waited has the worksheets %q", got)
		}
	})
}
