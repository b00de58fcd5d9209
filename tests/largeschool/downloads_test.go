package largeschool_test

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/largeschool"
	"github.com/hadir-school/hadir/tests/longtest"
	"github.com/hadir-school/hadir/tests/needs"
)

const allRecords = "/api/v1/attendances?format=xlsx"

// TestWorkbooksFitTheMemoryOfAHostedSchool logs the memory and the CPU time of each large download. It reads the same
// variables as TestEveryLinkAndFormWorksInALargeSchool.
func TestWorkbooksFitTheMemoryOfAHostedSchool(t *testing.T) {
	longtest.Only(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux reports the memory of a process")
	}
	needs.Programs(t, "nginx", "nginx")
	site := openSite(t)
	month := "?format=xlsx&month=" + site.LastMonth()
	reports := []string{
		"/api/v1/recap" + month, "/api/v1/recap?format=xlsx&view=totals", "/api/v1/timesheets" + month + "&view=days",
		"/api/v1/users/export", "/api/v1/at-risk?format=xlsx&all=true",
	}
	// Without turns, these downloads of records would need more memory than the school has.
	crowd := reports
	for range 10 {
		crowd = append(crowd, allRecords+"&from="+site.LastMonth()+"-01")
	}

	for _, path := range append([]string{allRecords}, reports...) {
		measure(t, site, path, path)
	}
	measure(t, site, fmt.Sprint(len(crowd), " at once"), crowd...)
	wantNoTemporaryFiles(t, site)

	// The node crashes during a download. nginx must pass on the headers while the workbook is still being built.
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	response, err := request(ctx, site, allRecords)
	must(t, err)
	defer response.Body.Close()
	must(t, api.Await(ctx, func() error {
		files, err := filepath.Glob(filepath.Join(spoolOf(site), "excelize-*"))
		if err != nil || len(files) > 0 {
			return err
		}
		return os.ErrNotExist
	}))
	site.Node().Kill()
	if _, err := io.Copy(io.Discard, response.Body); err == nil {
		t.Error("the interrupted download looks complete")
	}
	must(t, site.Cluster.Up(ctx))
	wantNoTemporaryFiles(t, site)
}

// measure downloads some workbooks at once from a new process, and checks its memory.
func measure(t *testing.T, site *largeschool.Site, name string, paths ...string) {
	t.Helper()
	const maxMiB = 300 // The rest of the 512 MB is for check-ins, and for the page cache.
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	must(t, site.RestartAsHosted(ctx))
	before, err := site.Node().Proc().CPU()
	must(t, err)

	peak, err := site.PeakMemory(func() error {
		var all errgroup.Group
		for _, path := range paths {
			all.Go(func() error { return download(ctx, site, path) })
		}
		return all.Wait()
	})
	must(t, err)
	after, err := site.Node().Proc().CPU()
	must(t, err)
	t.Logf("%s: %.0f MiB, %.1f s of CPU time", name, peak, (after - before).Seconds())
	if peak > maxMiB {
		t.Errorf("%s: the node takes %.0f MiB, want at most %d", name, peak, maxMiB)
	}
}

func request(ctx context.Context, site *largeschool.Site, path string) (*http.Response, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, site.Admin.Base+path, nil)
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", "Bearer "+site.Admin.Token)
	client := *site.Admin.HTTP
	client.Timeout = 0 // It would include the whole body. ctx bounds the download.
	return client.Do(r)
}

// download requests a workbook, and verifies the checksums of its worksheets.
func download(ctx context.Context, site *largeschool.Site, path string) error {
	response, err := request(ctx, site, path)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	file, err := io.ReadAll(response.Body)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	parts, err := zip.NewReader(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return fmt.Errorf("%s: status %d: %.300q: %w", path, response.StatusCode, file, err)
	}

	for _, part := range parts.File {
		if !strings.HasPrefix(part.Name, "xl/worksheets/") {
			continue
		}
		content, err := part.Open()
		if err != nil {
			return fmt.Errorf("%s: %s: %w", path, part.Name, err)
		}
		if _, err := io.Copy(io.Discard, content); err != nil {
			return fmt.Errorf("%s: %s: %w", path, part.Name, err)
		}
	}
	return nil
}

func spoolOf(site *largeschool.Site) string { return filepath.Join(site.Node().Dir, "workbooks.tmp") }

func wantNoTemporaryFiles(t *testing.T, site *largeschool.Site) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(spoolOf(site), "*"))
	must(t, err)
	if len(files) > 0 {
		t.Errorf("these temporary files remain: %q", files)
	}
}
