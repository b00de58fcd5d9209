package roster

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/problem"
)

// workbook returns a file with the sheets Sheet1, Sheet2 and so on.
func workbook(t testing.TB, sheets ...[][]any) []byte {
	t.Helper()
	book := excelize.NewFile()
	for i, rows := range sheets {
		name := fmt.Sprint("Sheet", i+1)
		_, err := book.NewSheet(name)
		for n, row := range rows {
			err = errors.Join(err, book.SetSheetRow(name, fmt.Sprint("A", n+1), &row))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	b, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestExportsOfDapodikAreRead(t *testing.T) {
	ani := attendance.User{Name: "Ani", NIS: "260123", NISN: "0081234567", Sex: attendance.Female}
	withID := ani
	withID.Dapodik = "5f0c1e2a"
	for name, tt := range map[string]struct {
		file    []byte
		line    int
		want    attendance.User
		ignored string
	}{
		"CSV": {[]byte("nama,nisn,nipd,jenis_kelamin,nama_rombel,nomor_telepon_seluler,peserta_didik_id\n" +
			"Ani,0081234567,'260123,P,X-1,0812,5f0c1e2a\n"), 2, withID, "[nomor_telepon_seluler]"},
		"XLSX with titles and numbers": {workbook(t, [][]any{
			{"Daftar Peserta Didik"}, {"SMAN 1 Contoh"}, nil,
			{"No", "Nama", "NIPD", "JK", "NISN", "E-Mail", "Rombel Saat Ini", "Data Ayah"},
			{7: "Nama", 8: "Tahun Lahir"},
			{1, "Ani", 260123, "P", 81234567, "-", "X-1", "Budi", 1980},
		}), 6, ani, "[No Data Ayah]"},
	} {
		p, err := parse(tt.file)
		if err != nil || len(p.entries) != 1 || fmt.Sprint(p.ignoredColumns) != tt.ignored {
			t.Fatalf("%s: %+v, %v", name, p, err)
		}
		if e := p.entries[0]; e.wrong != nil || e.user != tt.want || e.line != tt.line || e.groups[0].Name != "X-1" {
			t.Errorf("%s: %+v", name, e)
		}
	}
}

func TestEverySheetIsReadOrReported(t *testing.T) {
	p, err := parse(workbook(t,
		[][]any{{"nama", "nis"}, {"Ani", 123456789012}},
		[][]any{{"Budi", 2}},
		[][]any{{"nip", "nama"}, {1.98501012010011001e17, "Guru"}},
		nil,
	))
	if err != nil || len(p.entries) != 2 || fmt.Sprint(p.ignoredSheets) != "[Sheet2]" || p.entries[0].user.NIS != "123456789012" {
		t.Fatalf("%+v, %v", p, err)
	}
	if why, _ := errors.AsType[invalid.Field](p.entries[1].wrong); why.Code != invalid.Rounded || p.entries[1].sheet != "Sheet3" {
		t.Errorf("a NIP that was stored as a number: %+v", p.entries[1])
	}
}

func TestDamagedAndInflatedWorkbooksAreRefused(t *testing.T) {
	book, err := excelize.OpenReader(bytes.NewReader(workbook(t, [][]any{{"nama", "nis"}}, nil)))
	if err != nil {
		t.Fatal(err)
	}
	book.Pkg.Store("xl/worksheets/sheet2.xml", []byte("<worksheet><sheetData><row>A & B</row></sheetData></worksheet>"))
	damaged, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	inflated := workbook(t, [][]any{{"nama", "nis"}, slices.Repeat([]any{strings.Repeat("x", 30_000)}, 600)})
	for want, file := range map[problem.Code][]byte{problem.CodeInvalidBody: damaged.Bytes(), problem.CodeTooLarge: inflated} {
		if _, err := parse(file); !problem.IsCode(err, want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

// FuzzParse checks that a file is either refused as invalid, or has only users that the state machine accepts.
func FuzzParse(f *testing.F) {
	f.Add([]byte("sep=;\nnama;nis;kartu;email\nAni;1;ff;a@b\n"))
	f.Add(workbook(f, [][]any{{"nama", "nis"}, {"Ani", 1}}))
	f.Fuzz(func(t *testing.T, file []byte) {
		p, err := parse(file)
		if _, refused := refusal(err); refused {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		for _, e := range p.entries {
			var w work
			w.diff(e.user)
			c := attendance.Command{Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: "n1", Body: w.put}
			if _, err := c.Size(); e.wrong == nil && err != nil {
				t.Errorf("%+v: %v", e, err)
			}
		}
	})
}
