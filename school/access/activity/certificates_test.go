package activity

import (
	"log/slog"
	"maps"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/cluster"
)

func TestLatestCertificateReportCountsAcrossNodesAndARestart(t *testing.T) {
	answerers, log := make(map[string]cluster.Answerer), slog.New(slog.DiscardHandler)
	path := filepath.Join(t.TempDir(), "reports.json")
	a := OpenCertificates(node{"a", answerers, false}, log, "")
	b := OpenCertificates(node{"b", answerers, false}, log, path)
	missing, installed := CertificateReport{IsMissing: true, At: claimed}, CertificateReport{At: claimed + minute}
	b.Note(1, missing)
	a.Note(2, missing)
	b.Note(2, installed)
	b.Note(3, missing)
	a.Note(3, installed)
	b.Note(4, missing)
	b.Note(4, installed)
	OpenCertificates(node{"b", answerers, false}, log, path)

	want := CertificateReports{1: missing, 2: installed, 3: installed, 4: installed}
	if got := a.Last(t.Context()); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
