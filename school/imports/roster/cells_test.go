package roster

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/imports/table"
)

// outcome returns a value, or the code of its error after "!".
func outcome(value string, err error) string {
	if why, found := errors.AsType[invalid.Field](err); found {
		return "!" + string(why.Code)
	}
	return value
}

func TestIdentifierIsWhatItsCellMeans(t *testing.T) {
	const nip = "198501012010011001"
	for kind, cases := range map[attendance.IdentifierKind]map[string][]string{
		attendance.NIS: {
			"261108": {
				"261108", " 261\u00a0108\u200b", "'261108", "’261108", `="261108"`, "261,108", "261108.0", "261108,00",
				"261,108.00", "261.108,00", "2.61108E+05", "2,61108e+5", "NIS. 261108", "nis:261108",
			},
			"00123": {"00123"}, "2627.001": {"2627.001"}, "2627.010": {"2627.010"}, "261.108": {"261.108"},
			"123/045.071": {"123 / 045.071"}, "NIS001": {"NIS001"}, "A-12": {"A-12"},
			"":                {"-", "—", "0", "000", "?", "N/A", "Belum Ada", "tidak ada", "NULL", "xxx", "NIS. -"},
			"!not_own_number": {"pindahan", "12,5", "(261108)"},
			"!not_word":       {"90¹1"},
			"!rounded":        {"2.61E+05", "1,21233E+17", "121233010001260000"},
			"!cell_error":     {"#N/A", "#REF!", "#####"},
			"!became_date":    {"Dec-26", "12-Mei"},
		},
		attendance.NISN: {
			"0099001115": {"0099001115", "99001115", "99001115.0", "9.9001115E7", "99,001,115", `="0099001115"`},
			"0103000002": {"00103000002", "000103000002"},
			"":           {"0000000000"},
			"!digits":    {"12345", "10103000002", "3171234567890001", "00990O1115"},
		},
		attendance.NIP: {
			nip:   {nip, "NIP. " + nip, "NIP" + nip, "19850101 201001 1 001", "19850101.201001.1.001"},
			"G07": {"G07"}, "!not_own_number": {"Honorer"},
		},
		attendance.Email: {
			"a@b.test": {"a@b.test\u00a0", "mailto:a@b.test"}, "": {"0", "tidak ada"}, "!email": {"a.b"},
		},
		attendance.Login:      {"nis.ani": {"nis.ani"}, "12": {"12.0"}},
		attendance.Card:       {"0563537489": {"563537489", "563,537,489"}, "": {"0"}},
		attendance.MachinePIN: {"7": {"7.00"}},
	} {
		for want, texts := range cases {
			for _, text := range texts {
				if got := outcome(readIdentifier(kind, table.Cell{Text: text})); got != want {
					t.Errorf("%s %q is %q, want %q", kind, text, got, want)
				}
			}
		}
	}
}

func TestTwoNumbersInOneCellAreSplit(t *testing.T) {
	const nip, nuptk = "198501012010011001", "0433763665200003"
	for _, c := range []struct{ field, text, want string }{
		{"nis", "261087 / 0099001087", "261087 0099001087 two_numbers"},
		{"nis", "0099001087\n261087", "261087 0099001087 two_numbers"},
		{"nis", "123/045/0099001087", "123/045 0099001087 two_numbers"},
		{"nis", "123/0450710", "123/0450710"},
		{"nisn", "0099001087/261087", "261087 0099001087 two_numbers"},
		{nisNISNField, "2627100001/0099001087", "2627100001 0099001087"},
		{nisnNISField, "0099001087/2627100001", "2627100001 0099001087"},
		{nisNISNField, "261087/99001087", "261087 0099001087"},
		{nisNISNField, "261087 / -", "261087"},
		{nisNISNField, "- / 0099001087", "0099001087"},
		{nisNISNField, "123/045", "123/045"},
		{nipNUPTKField, nip + " / " + nuptk, nuptk + " " + nip},
		{nipNUPTKField, nuptk + "/-", nuptk},
		{nipNUPTKField, nip, nip},
		{nuptkField, nuptk[1:], nuptk},
	} {
		var e entry
		e.readIdentifiers(cells{c.field: {Text: c.text}})
		var got []string
		for _, id := range e.user.Identifiers() {
			got = append(got, id.Value)
		}
		for _, w := range e.warnings {
			got = append(got, string(w.Code))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s %q is %q, want %q", c.field, c.text, got, c.want)
		}
	}
}

func TestClassesAreWhatTheirCellMeans(t *testing.T) {
	for want, texts := range map[string][]string{
		"X IPA 1":      {"X  IPA 1", "X\u00a0IPA 1 ", `="X IPA 1"`, "X IPA\n1"},
		"7-1":          {"'7-1", `="7-1"`},
		"X-1|X-2":      {"X-1 | X-2", "X-1, X-2", "X-1;X-2", "X-1 dan X-2", "X-1 & X-2", "X-1\nX-2", "X-1/X-2"},
		"7|8":          {"7, 8"},
		"7":            {"7.0"},
		"X/1":          {"X/1"},
		"7.1":          {"7.1"},
		"7 Maryam":     {"7 Maryam"},
		"":             {"-", "belum ada"},
		"!became_date": {"7-Jan", "07-Mei", "Jul-01", "1/7/2026", "2026-01-07 00:00:00", "46029"},
		"!group_list":  {"VII A, B", "Mawar, Melati", "7,1"},
		"!cell_error":  {"#N/A"},
	} {
		for _, text := range texts {
			classes, err := readClasses(table.Cell{Text: text})
			if got := outcome(strings.Join(classes, "|"), err); got != want {
				t.Errorf("%q is %q, want %q", text, got, want)
			}
		}
	}
	for text, want := range map[string]string{
		"Kelas 7 - VII A": "VII A", "Kelas 4 - KELAS 4A": "KELAS 4A", "Kelas 7 - A": "7 A", "Kelas 10 - 1": "10-1",
		"Kelas 1 - 1": "1-1", "Kelas 8 - Al Farabi": "8 Al Farabi", "Kelas 8": "", "Kelas 8 -": "", "VII A": "VII A",
	} {
		if got := splitYear(text); got != want {
			t.Errorf("EMIS's %q is %q, want %q", text, got, want)
		}
	}
}

func TestTitlesAreKnownInAnySpelling(t *testing.T) {
	for want, titles := range map[string][]string{
		"name":       {"N A M A", "Nama Lengkap *", "nama_murid", "Nama Lengkap\n(sesuai akta)", "Nama Siswa/i"},
		"nis":        {"No. Induk", "N.I.S.", "NIPD", "NIS (wajib)", "no_induk"},
		"nisn":       {"Nomor Induk (NISN)", "No NISN"},
		nisNISNField: {"NIS / NISN", "No. Induk/NISN"},
		"sex":        {"L/P", "Jenis Kelamin (L/P)"},
		"":           {"No", "NIK", "Nama Ayah", "Nama (Ibu)", "Email (orang tua)", "NIP Suami/Istri"},
	} {
		for _, title := range titles {
			if got := meaningOf(title).field; got != want {
				t.Errorf("%q is %q, want %q", title, got, want)
			}
		}
	}
}

func TestHeadingsNameTheClassAndThePeople(t *testing.T) {
	for _, c := range []struct{ tab, line, want string }{
		{"Sheet1", "DAFTAR SISWA KELAS VII A TAHUN PELAJARAN 2026/2027", "VII A"},
		{"", "Daftar Hadir Kelas X TP 1 T.P. 2026/2027", "X TP 1"},
		{"", "Kelas XI MIA 2 SMA Negeri 1 Contoh", "XI MIA 2"},
		{"", "Kelas : Al Farabi Wali Kelas : Budi", "Al Farabi"},
		{"", "Kls / Smt : 7 ( Tujuh ) A / Ganjil", "7 A"},
		{"", "Wali Kelas : Budi", ""},
		{"", "Kelas : ........", ""},
		{"", "Siswa Kelas VII, VIII dan IX", ""},
		{"", "Guru : Budi", ""},
		{"7A", "Kelas VII-A", "7A"},
		{"VII A", "Kelas VII", "VII A"},
		{"Kelas 7", "Kelas VII B", "VII B"},
		{"Kelas 7 - VII A", "", "VII A"},
		{"VII B", "Kelas VII A", "!two_headings"},
		{"1", "", ""},
		{"12 Juli", "", ""},
		{"", "Daftar Guru dan Pegawai", "teachers"},
		{"Tendik", "", "teachers"},
		{"Tidak Aktif", "", "leavers"},
		{"", "Daftar Peserta Didik Keluar", "leavers"},
		{"", "Daftar Siswa Aktif dan Tidak Aktif", ""},
	} {
		h := readHeadings(c.tab, []string{c.line}, true)
		got := fmt.Sprint(outcome(h.class, h.wrongClass),
			map[bool]string{true: "teachers"}[h.teachers], map[bool]string{true: "leavers"}[h.leavers])
		if got != c.want {
			t.Errorf("tab %q and heading %q say %q, want %q", c.tab, c.line, got, c.want)
		}
	}
}
