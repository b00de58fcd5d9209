package http_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/tests/http/world"
)

func warningsOf(r roster.Report) string {
	var codes []string
	for _, w := range r.Warnings {
		codes = append(codes, string(w.Code))
	}
	return strings.Join(codes, " ")
}

func TestImportMovesToTheNewClassOrWarns(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ titles, cells, outcome, warnings string }{
		{"KELAS LAMA,KELAS BARU", "X-1,XI-2", "moved class", ""},
		{"Kelas Asal,Naik ke Kelas", "X-1,XI-2", "moved class", ""},
		{"Old class,New class", "X-1,XI-2", "moved class", ""},
		{"Kelas Lama,Kelas Baru", "X-1,LULUS", "moved class", "not_a_class"},
		{"Kelas,Kelas Baru", "X-1,XI-2", "unchanged", "unread_column"},
		{"Kelas Sekarang,Rombel Tujuan", "X-1,XI-2", "unchanged", "unread_column"},
		{"Kelas,Kelas 2027/2028", "X-1,XI-2", "unchanged", "unread_column"},
		{"Kelas,Tujuan", "X-1,XI-2", "unchanged", "unread_column"},
		{"Kelas,NIS Baru", "X-1,4001", "unchanged", "unread_column"},
		{"Kelas,Kelas Lama", "X-1,IX-2", "unchanged", ""},
		{"Kelas,Wali Kelas,Peringkat Kelas,Naik Kelas", "X-1,Guru,3,Ya", "unchanged", ""},
	} {
		file := fmt.Sprintf("Nama,Email,%s\nAni,ani@sekolah.test,%s", tt.titles, tt.cells)
		w := world.NewImportWorld(t)
		report := w.ImportFile(file, "")
		w.WantOutcomes(report, tt.outcome)
		if got := warningsOf(report); got != tt.warnings {
			t.Errorf("%s: warnings %q, want %q", tt.titles, got, tt.warnings)
		}
	}
}

func TestImportWarnsOfAPupilWhoMissesAPromotion(t *testing.T) {
	t.Parallel()
	w := world.NewImportWorld(t)
	w.Want(w.Promote(1, 2, 9, ""), http.StatusOK, "")
	if got := warningsOf(w.ImportFile("nama,nis,kelas\nMurid Pindahan,3001,X-1", "")); got != "not_promoted" {
		t.Errorf("a pupil from today on has the warnings %q", got)
	}
	if got := warningsOf(w.ImportFile("nama,nis,kelas\nTunas Muda,4002,X-1", "on="+w.Day(9))); got != "" {
		t.Errorf("a pupil of the next year has the warnings %q", got)
	}
}
