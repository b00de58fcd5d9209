package roster

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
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

// describe returns the people of a file, each with role, identifiers, sex, classes and errors.
func describe(p *parser) string {
	var people []string
	for _, e := range p.entries {
		words := []string{e.user.Name}
		if role := cmp.Or(e.user.Role, e.listRole); role != 0 {
			words = append(words, role.String())
		}
		for _, id := range e.user.Identifiers() {
			words = append(words, id.Kind.String()+"="+id.Value)
		}
		sex := map[attendance.Sex]string{attendance.Male: "L", attendance.Female: "P"}[e.user.Sex]
		words = append(words, sex, strings.Join(e.classes, "|"), outcome("", cmp.Or(e.wrong, e.wrongClass)))
		for _, w := range e.warnings {
			words = append(words, "?"+string(w.Code))
		}
		if e.hasLeft {
			words = append(words, "left")
		}
		people = append(people, clean(strings.Join(words, " ")))
	}
	return strings.Join(people, "; ")
}

func TestFilesOfSchoolsAreUnderstood(t *testing.T) {
	const ani = "Ani nis=260123 nisn=0081234567 P VII A"
	emis := []any{"No", "Nama Lengkap", "NISN", "NIK", "Tingkat - Rombel", "Status", "Jenis Kelamin", "Nama Wali"}
	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"Dapodik's pupils": {workbook(t, [][]any{
			{"Daftar Peserta Didik"}, {"SMPN 1 Contoh"}, nil,
			{"No", "Nama", "NIPD", "JK", "NISN", "E-Mail", "Data Ayah", nil, "Rombel Saat Ini"},
			{6: "Nama", 7: "Tahun Lahir"},
			{1, "Ani", 260123, "P", 81234567, "-", "Budi", 1980, "VII A"},
		}), ani},
		"Dapodik's database": {[]byte("nama,nisn,nipd,jenis_kelamin,nama_rombel,peserta_didik_id\n" +
			"Ani,0081234567,'260123,P,VII A,5f0c1e2a\n"), "Ani nis=260123 nisn=0081234567 dapodik=5f0c1e2a P VII A"},
		"Dapodik's teachers": {workbook(t, [][]any{
			{"Daftar Guru"}, {"No", "Nama", "NUPTK", "NIP", "Status Kepegawaian", "Tugas Tambahan", "NIP Suami/Istri"},
			{1, "Budi", "9999000000001023", nil, "GTY", "Wali Kelas VII A", "198501012010011001"},
			{2, "Citra", 9.99900000000102e15, "198501012010011002", "PNS"},
		}), "Budi teacher login=9999000000001023 VII A; Citra teacher nip=198501012010011002 ?rounded"},
		"EMIS": {workbook(t,
			[][]any{emis, {1, "Ani", "0081234567", "'99", "Kelas 7 - VII A", "Aktif", "Perempuan", "Budi"}},
			[][]any{emis, {1, "Eka", "0081234568", "'98", "Kelas 8", "Tidak Aktif", "Laki - laki"}},
		), "Ani nisn=0081234567 P VII A; Eka nisn=0081234568 L left"},
		"second row of titles": {[]byte("DATA GURU\nNO,NAMA,NIP BARU,NUPTK,L/P,LAHIR,,STATUS\n" +
			",,,PEG ID,,TEMPAT,TANGGAL,PEG\n1,Budi,19800101 200501 1 001,-,L,Kota,1-1-1980,PNS"),
			"Budi teacher nip=198001012005011001 L"},
		"classes side by side": {[]byte("VII A,,VII B,\nNama,NIS,Nama,NIS\nAni,101,Eka,102"),
			"Ani nis=101 VII A; Eka nis=102 VII B"},
		"parents beside pupils": {[]byte("Siswa,,Orang Tua,\nNama,Email,Nama,Email\nAni,a@b.test,Budi,b@b.test"),
			"Ani email=a@b.test"},
		"words beside numbers": {[]byte("nama,nip\nAni,PNS 19800101 200501 1 001\nEka,198001012005011002(baru)\n" +
			"Ika,GTT 012\nOki,GTT013\nUli,NI PPPK. 198001012005011003"),
			"Ani nip=198001012005011001 ?stray_word; Eka nip=198001012005011002 ?stray_word; " +
				"Ika nip=GTT012 ?stray_word; Oki nip=GTT013; Uli nip=198001012005011003"},
		"year and section": {[]byte("Nama,NIS/NISN,JK,Kelas,Rombel\nAni,260123/0081234567,Pr,VII,A"), ani},
		"marks for the sex": {[]byte("Kelas : VII A\nNo;Nomor Induk;;Nama;Jenis Kelamin;\n;NIS;NISN;;L;P\n" +
			"1;260123;0081234567;Ani;;√"), ani},
		"teacher of pupils": {[]byte("Nama,NIS,NISN,L/P,Kelas,Wali Kelas,Status\n" +
			"Ani,260123,81234567,P,VII A,Budi,Yatim"), ani},
		"sections": {[]byte("No,NIS,Nama\nKELAS VII A\n1,260123,Ani\nKELAS VII B\n1,260124,Eka\nJumlah,2"),
			"Ani nis=260123 VII A; Eka nis=260124 VII B"},
		"homeroom teachers": {[]byte("Kelas,Wali Kelas,NIP\nVII A,Budi,198501012010011001"),
			"Budi teacher nip=198501012010011001 VII A"},
		"as above": {[]byte("nama,nis,kelas\nAni,101,VII A\nEka,102,s.d.a.\nIka,103,Idem"),
			"Ani nis=101 VII A; Eka nis=102 !no_class_name; Ika nis=103 !no_class_name"},
		"remarks": {[]byte("nama,nis,ket\n1. Ani,101,Ketua\n2) Eka,102,PINDAH\nIka (keluar),103,"),
			"Ani nis=101; Eka nis=102 ?may_have_left; Ika (keluar) nis=103 ?may_have_left"},
		"year beside a branch": {[]byte("nama,nis,kelas,jurusan\nAni,101,X,TKJ\nEka,102,X TKJ 1,TKJ\nIka,103,X,-"),
			"Ani nis=101 X ?only_year; Eka nis=102 X TKJ 1; Ika nis=103 X"},
		"merged year": {[]byte("tingkat,rombel,nama,nis\nVII,A,Ani,101\n,B,Eka,102"),
			"Ani nis=101 VII A; Eka nis=102 !no_class_name"},
		"merged role": {[]byte("peran,nama,login\nguru,Ani,ani\n,Eka,eka"),
			"Ani teacher login=ani; Eka login=eka ?missing"},
		"merged name": {[]byte("<table><tr><td>Nama<td>NIS/NISN<tr><td rowspan=2>Ani<td>101<tr><td>0081234567"),
			"Ani nis=101; Ani nisn=0081234567 !twice"},
		"bare headings": {[]byte("K E L A S = VII A\nnama,nis\nAni,101\nVII B\nEka,102\nX TKJ 1\nIka,103\nI Made\nVia"),
			"Ani nis=101 VII A; Eka nis=102 VII B; Ika nis=103 X TKJ 1; I Made X TKJ 1; Via X TKJ 1"},
		"names and classes": {[]byte("NO,NAMA,KELAS\n1,Ani,Kelas 10-1\n2,Eka,Kelas 10-2\nJumlah,2"),
			"Ani Kelas 10-1; Eka Kelas 10-2"},
		"names of teachers": {[]byte("DATA GURU\nNO,NAMA\n1,Budi\n2,Citra\n\n,Kepala Madrasah\n\n,Dewi"),
			"Budi teacher; Citra teacher"},
		"one column":  {[]byte("Nama Guru\nBudi\nCitra"), "Budi teacher; Citra teacher"},
		"label above": {[]byte("Nama Guru,Budi\nMapel,IPA\n\nNo,Nama,Kelas\n1,Ani,7A"), "Ani 7A"},
		"sheet of marks": {workbook(t,
			[][]any{{"Nama", "NIS", "Kelas"}, {"Ani", 101, "7A"}},
			[][]any{{"Nama", "Kelas", "Nilai"}, {"Ani", "7A", 90}},
		), "Ani nis=101 7A"},
		"register of a madrasah": {[]byte("NO,NAMA,NISN,DATA KELAS,,ALAMAT,,,,,\n,,,KELAS,KELAS PARAREL,A,B,C,D,E,F\n" +
			"1,2,3,4,5,6,7,8,9,9,9\n1,Ani,0081234567,1,A\n2,Eka,0081234568,1,B\n3,Ika,0081234569,1,"),
			"Ani nisn=0081234567 1 A; Eka nisn=0081234568 1 B; Ika nisn=0081234569 1 ?only_year"},
		"year and parallel class": {[]byte("nama,tingkat,paralel\nAni,VII,A\nEka,7,2\nIka,7B,B\nOki,7,sda"),
			"Ani VII A; Eka 7-2; Ika 7B; Oki 7 !no_class_name"},
		"name without a letter": {[]byte("nama,nis\nAni,101\n2,102"), "Ani nis=101; 2 nis=102 !no_letter"},
		"level of roles": {[]byte("nama,username,level\nAni,ani,siswa\nBudi,budi,guru"),
			"Ani student login=ani; Budi teacher login=budi"},
		"level of years": {[]byte("nama,nis,level\nAni,101,7"), "Ani nis=101"},
		"names stay": {[]byte("nama,nis\n'Aisyah  Nur,1\nNan,2\n#REF!,3"),
			"'Aisyah Nur nis=1; Nan nis=2; #REF! nis=3 !cell_error"},
		"numbers and dates": {workbook(t, [][]any{
			{"nama", "nis", "kelas"}, {"Ani", 123456789012, time.Date(2026, 1, 7, 0, 0, 0, 0, time.UTC)},
			{"Eka", 2627.01, 7},
		}), "Ani nis=123456789012 !became_date; Eka nis=2627.01 7 ?fraction"},
	} {
		p, err := parse(c.file, Options{})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if got := describe(p); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestTabsNameClassesAndEverySheetIsReadOrReported(t *testing.T) {
	list := func(title, name string, nis int) [][]any { return [][]any{{title}, {"nama", "nis"}, {name, nis}} }
	book, err := excelize.OpenReader(bytes.NewReader(workbook(t,
		list("SMP Contoh", "Ani", 101), list("Kelas VII A", "Budi", 102), list("", "Citra", 103),
		[][]any{{"Dewi", 4}}, nil,
	)))
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if err := errors.Join(book.SetSheetName("Sheet1", "7A"), book.SetSheetName("Sheet2", "7B"),
		book.SetSheetName("Sheet3", "Alumni"), book.SetRowVisible("7A", 3, false), book.Write(&file)); err != nil {
		t.Fatal(err)
	}
	p, err := parse(file.Bytes(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	const want = "Ani nis=101 7A ?hidden_row; Budi nis=102 !two_headings; Citra nis=103 left"
	if got := describe(p); got != want || fmt.Sprint(p.ignoredSheets) != "[Sheet4]" || p.entries[1].sheet != "7B" {
		t.Errorf("%s, without %v", got, p.ignoredSheets)
	}
}

// FuzzParse checks that a file is either refused as invalid, or has only users that the state machine accepts.
func FuzzParse(f *testing.F) {
	f.Add([]byte("sep=;\nnama;nis;kartu;email\nAni;1;ff;a@b\n"))
	f.Add(workbook(f, [][]any{{"nama", "nis"}, {"Ani", 1}}))
	f.Fuzz(func(t *testing.T, file []byte) {
		p, err := parse(file, Options{})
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
