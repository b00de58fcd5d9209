package calendar

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/hadir-school/hadir/attendance"
)

var jakarta = Options{Zone: attendance.Zone{Changes: []attendance.ZoneChange{{OffsetS: 7 * 3600}}}}

func ics(lines ...string) string {
	return "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\n" + strings.Join(lines, "\r\n") +
		"\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
}

func text(d Diagnostic) string { return strings.TrimSuffix(fmt.Sprint(d.Code, d.Args), "[]") }

// read returns the entries of a file with their flaws and doubts, or why it is refused.
func read(file string, o Options) (Calendar, string) {
	c, err := Parse([]byte(file), o)
	if n, ok := errors.AsType[Diagnostic](err); ok {
		return c, "refused: " + strings.TrimSpace(text(n))
	}
	var all []string
	for _, e := range c.Entries {
		days := e.First.String()
		if e.Last != e.First {
			days += ".." + e.Last.String()
		}
		switch {
		case e.Flaw.Code != "" && e.Line == 0:
			all = append(all, text(e.Flaw))
		case e.Flaw.Code != "":
			all = append(all, fmt.Sprint("line ", e.Line, " ", strings.TrimSpace(text(e.Flaw))))
		case e.Doubt.Code != "":
			all = append(all, fmt.Sprint(e.Name, " ", days, " ", e.Doubt.Code, "?"))
		default:
			all = append(all, e.Name+" "+days)
		}
	}
	return c, strings.Join(all, "; ")
}

type example struct{ file, want string }

func check(t *testing.T, examples []example) {
	t.Helper()
	for _, c := range examples {
		if _, got := read(c.file, jakarta); got != c.want {
			t.Errorf("%.300q:\n got %s\nwant %s", c.file, got, c.want)
		}
	}
}

const natal = "SUMMARY:Natal\r\nDTSTART;VALUE=DATE:20321225"

var events = []example{
	{ics(natal), "Natal 2032-12-25"},
	{ics(natal, "DTEND;VALUE=DATE:20321226"), "Natal 2032-12-25"},
	{ics(natal, "DTEND;VALUE=DATE:20321225"), "Natal 2032-12-25"},
	{ics(natal, "DURATION:P1W"), "Natal 2032-12-25..2032-12-31"},
	{ics(natal, "DURATION:P2DT0H0M0S"), "Natal 2032-12-25..2032-12-26"},
	{ics(natal, "DURATION:PT48H"), "Natal 2032-12-25..2032-12-26"},
	{ics(natal, "BEGIN:VALARM", "SUMMARY:Bel", "DURATION:PT5M", "END:VALARM"), "Natal 2032-12-25"},
	{ics(`summary;ALTREP="a:b":Natal\, cu`, ` ti\nbersama`, "DTSTART:20321225"), "Natal, cuti bersama 2032-12-25"},
	{ics("SUMMARY:Isra Mi\xe2\x80", " \x99raj", "DTSTART:20321101"), "Isra Mi’raj 2032-11-01"},
	{ics("SUMMARY:Isra Mi\x92raj", "DTSTART:20321101"), "Isra Mi’raj 2032-11-01"},
	{"\ufeff\n" + strings.ReplaceAll(ics(natal), "\r\n", "\r"), "Natal 2032-12-25"},
	{ics(natal) + ics("SUMMARY:Libur B", "DTSTART:20320501"), "Libur B 2032-05-01; Natal 2032-12-25"},
	{strings.Replace(ics(natal), "END:VCAL", "X-WR-CALNAME:Libur\r\nEND:VCAL", 1), "Natal 2032-12-25"},

	{ics("SUMMARY:Libur A", "DTSTART:20321224T000000", "DTEND:20321227T000000"), "Libur A 2032-12-24..2032-12-26"},
	{ics("SUMMARY:Libur A", "DTSTART:20321224T000000", "DTEND:20321226T235959"), "Libur A 2032-12-24..2032-12-26"},
	{ics("SUMMARY:Libur A", "DTSTART:20321223T170000Z", "DTEND:20321224T170000Z"), "Libur A 2032-12-24"},
	{ics("SUMMARY:Libur A", "DTSTART;TZID=Asia/Jakarta:20320301T000000"), "part"},
	{ics("SUMMARY:Libur A", "DTSTART:20321224T000000", "DTEND:20321224T120000"), "part"},
	{ics("SUMMARY:Libur A", "DTSTART:20321225T020000Z"), "part"},

	{ics(natal, `DESCRIPTION:Perayaan\nUntuk menyembunyikan, buka Hari libur`), "Natal 2032-12-25 observance?"},
	{ics(natal, "CATEGORIES:Observance"), "Natal 2032-12-25 observance?"},
	{ics(natal, "DESCRIPTION:Hari libur nasional"), "Natal 2032-12-25"},

	{ics(natal, "DTEND:20321201"), "reversed[2032-12-25 2032-11-30]"},
	{ics(natal, "DTEND:30321225"), "too_long[365242 366]"},
	{ics(natal, "DTEND:besok"), "bad_value[DTEND:besok]"},
	{ics(natal, "RRULE:FREQ=YEARLY"), "repeats"},
	{ics(natal, "STATUS:CANCELLED"), "cancelled"},
	{ics(natal, "DTEND 20321231"), "bad_value[DTEND 20321231]"},
	{ics("SUMMARY:Libur A"), "no_date"},
	{ics("SUMMARY:A\x07", "DTSTART:20321225"), "bad_name"},
	{ics("SUMMARY:A\x00", "DTSTART:20321225"), "bad_name"},
	{ics(natal)[:70], "refused: cut_off"},
	{ics(natal, "END:VEVENT"), "refused: unbalanced"},
	{ics(natal, "BEGIN:VEVENT", natal), "refused: unbalanced"},
	{ics(natal) + ics(natal)[:70], "refused: cut_off"},
	{strings.TrimSuffix(ics(natal), "END:VCALENDAR\r\n") + ics(natal), "refused: unbalanced"},
	{strings.ToLower(strings.ReplaceAll(ics(natal), "\r\n", " \n")), "natal 2032-12-25"},
	{strings.TrimSuffix(ics(natal), "END:VCALENDAR\r\n"), "refused: cut_off"},
}

func TestEventsHaveTheirDaysOrAFlaw(t *testing.T) { check(t, events) }

const (
	term    = "Libur 2032-12-20..2032-12-31"
	outlook = "Subject,Start Date,Start Time,End Date,End Time,All day event\n"
)

var tables = []example{
	{"\ufeffNo;Tanggal;Sampai;Keterangan\r\n1;20/12/2032;31-12-2032;Libur\r\n;;;\r\n", term},
	{"Tgl. Mulai (dd/mm/yyyy);Tanggal Akhir;Hari Libur\n20/12/2032;31/12/2032;Libur", term},
	{"sep=;\nTanggal;s/d;Uraian Kegiatan\n20;31 Desember 2032;Libur", term},
	{"KALENDER;;\n;;\nNo;Hari, Tanggal;Kegiatan\n1;Senin, 20 s.d. Jumat, 31 Des 2032;Libur", term},
	{"No,Tanggal,,Keterangan\n,Mulai,Selesai,\n1,2032-12-20,2032-12-31,Libur", term},
	{"Tanggal,Bulan,Tahun,Nama\n20-31,12,2032,Libur", term},
	{"Tanggal,Bulan,Nama\n20-31,Desember 2032,Libur", term},
	{"<table><tr><th>Date<th>End Date<th>Name<tr><td>Dec 20, 2032<td>Dec 31, 2032<td>Libur</table>", term},
	{"tanggal,keterangan,nama\n2032-05-01,libur nasional,Buruh", "Buruh 2032-05-01"},
	{"tanggal,sampai,nama\n2032-05-01,-,Libur A\n2032-05-02,–,Libur B", "Libur A 2032-05-01; Libur B 2032-05-02"},
	{"LIBUR TAHUN 2032\nTanggal;Hari;Nama\n17 Agustus;Selasa;Libur A", "Libur A 2032-08-17"},
	{
		"KALDIK 2032/2033\nTanggal;Nama\n25 Des - 2 Jan;Libur A\n20 Jun - 9 Jul;Libur B\n5 Jul;Libur C",
		"line 5 no_year[5 Jul]; Libur A 2032-12-25..2033-01-02; Libur B 2033-06-20..2033-07-09",
	},

	{"Subject,Start Date,End Date,All Day Event\nLibur,12/20/2032,12/31/2032,True", term},
	{outlook + "Libur,12/20/2032,12:00:00 AM,1/1/2033,12:00:00 AM,True", term},
	{outlook + "Libur,20/12/2032,00.00.00,01/01/2033,00.00.00,True", term},
	{outlook + "Libur,12/20/2032,12:00 AM,12/31/2032,11:59 PM,False", term},
	{outlook + "Rapat,12/20/2032,8:00:00 AM,12/20/2032,12:00:00 PM,False", "line 2 part"},
	{"tanggal,nama\n2032-12-20 08:00,Rapat", "line 2 part"},

	{
		"date,name,type\n2032-05-01,A,Observance\n2032-05-02,B,National holiday",
		"A 2032-05-01 observance?; B 2032-05-02",
	},
	{"tanggal,libur,keterangan\n2032-05-01,ya,A\n2032-05-02,tidak,B", "A 2032-05-01; B 2032-05-02 school_day?"},
	{
		"tanggal,nama\n2032-05-01,Ujian\n2032-05-02,Libur ujian\n2032-05-03,Kartini (tidak libur)",
		"Ujian 2032-05-01 no_sign?; Libur ujian 2032-05-02; Kartini (tidak libur) 2032-05-03 school_day?",
	},
	{"tanggal;nama\nSenin, 17 Agustus 2032;Libur A", "Libur A 2032-08-17 wrong_weekday?"},
	{
		"tanggal,batas,nama\n2032-12-20,2032-12-31,Libur A\n2032-05-01,,Libur B",
		"Libur B 2032-05-01; Libur A 2032-12-20 may_be_longer?",
	},
	{
		"tanggal,jumlah hari,nama\n2032-12-20,12,Libur A\n2032-05-01,1,Libur B",
		"Libur B 2032-05-01; Libur A 2032-12-20 may_be_longer?",
	},

	{"tanggal,sampai,nama\n2032-01-01,2033-01-01,Libur A", "line 2 too_long[367 366]"},
	{"tanggal,sampai,nama\n2032-01-01,besok,Libur A", "line 2 bad_date[besok]"},
	{"tanggal,sampai,nama\n1-2 Mei 2032,3 Mei 2032,Libur A", "line 2 two_ends[1-2 Mei 2032 3 Mei 2032]"},
	{"no,tanggal,nama\n1,2032-05-01,\n2,,Libur B", "line 3 no_date; line 2 no_name"},
	{"tanggal,nama\n2032-05-01," + strings.Repeat("a", 201), "line 2 long_name[200]"},
	{"tanggal,nama\n2032-05-01,Libur A\n2032-05-02,Natal, cuti", "line 3 table; Libur A 2032-05-01"},
	{"", "refused: no_entries"},
	{"date,name\n", "refused: no_entries"},
	{"2032-12-25,Natal\n2033-01-01,Libur B", "refused: no_header[1 “2032-12-25”, “Natal”]"},
	{"Tanggal,Apa\n2032-12-25,Natal", "refused: no_name_column[1 “Tanggal”, “Apa”]"},
	{"Kapan,Nama\n2032-12-25,Natal", "refused: no_date_column[1 “Kapan”, “Nama”]"},
	{"date,name\n17/8/2032,Libur A\n8/18/2032,Libur B", "refused: mixed_order[2 17/8/2032 3 8/18/2032]"},
	{"%PDF-1.7\n\x00", "refused: table"},
}

func TestRowsHaveTheirDaysOrAFlaw(t *testing.T) { check(t, tables) }

func TestLimitsAreRefusedByName(t *testing.T) {
	rows := func(n int) string { return "date,name\n" + strings.Repeat("2032-12-25,Natal\n", n) }
	if c, _ := read(rows(MaxEntries), jakarta); len(c.Entries) != MaxEntries {
		t.Errorf("a file at the limit has %d entries", len(c.Entries))
	}
	check(t, []example{
		{rows(MaxEntries + 1), "refused: too_many[500]"},
		{rows(3 * MaxEntries), "refused: too_many[500]"},
		{strings.Repeat(ics(natal), MaxEntries+1), "refused: too_many[500]"},
		{strings.Repeat(" ", MaxBytes+1), "refused: too_large[1]"},
	})
}

func TestOrderOfDayAndMonthIsThatOfTheWholeFile(t *testing.T) {
	for _, c := range []struct {
		file            string
		chosen, assumed Order
		want            string
	}{
		{"date,name\n5/1/2032,Libur A\n8/17/2032,Libur B", DayFirst, "", "Libur A 2032-05-01; Libur B 2032-08-17"},
		{"date,name\n5/1/2032,Libur A\n17/8/2032,Libur B", "", "", "Libur A 2032-01-05; Libur B 2032-08-17"},
		{"date,hari,name\n5/1/2032,Sabtu,Libur A", "", "", "Libur A 2032-05-01"},
		{"date,name\n5/5/2032,Libur A", "", "", "Libur A 2032-05-05"},
		{"date,name\n5/1/2032,Libur A", "", DayFirst, "Libur A 2032-01-05"},
		{"date,name\n5/1/2032,Libur A", MonthFirst, MonthFirst, "Libur A 2032-05-01"},
		{
			"Start Date,Subject\n5/1/2032,Libur A\n6/6/2032,Libur B", "",
			MonthFirst, "Libur A 2032-05-01 order_unknown?; Libur B 2032-06-06",
		},
		{"Start Date,Subject\n5/1/2032,Libur A", DayFirst, DayFirst, "Libur A 2032-01-05"},
	} {
		if calendar, got := read(c.file, Options{Order: c.chosen}); got != c.want || calendar.Assumed != c.assumed {
			t.Errorf("%q: %s, assumed %q", c.file, got, calendar.Assumed)
		}
	}
}

func TestDiagnosticsStateEachAssumption(t *testing.T) {
	for file, want := range map[string]string{
		"No,Tanggal,Kelas,Nama,Ket\n1,17/08/32,X,A,b": "columns[“Nama” “Tanggal”] remarks[“Ket”] ignored[“Kelas”] " +
			"shown_day[17/08/32] short_year[17/08/32 2032]",
		"Libur 2032\ndate,name\n8/17,Libur A":                     "shown_month[8/17] year_of_title[8/17 2032]",
		"date,name\n48443,Libur A":                                "serial[48443 2032-08-17]",
		"date,hari,name\n1/5/2032,Sabtu,Libur A":                  "weekdays_day",
		outlook + "Libur A,2032-12-20,0:00,2032-12-21,00:00,True": "end_midnight[“End Date”]",
		outlook + "Libur A,2032-12-20,,2032-12-21,,True":          "end_included[“End Date”]",
	} {
		c, _ := read(file, jakarta)
		var notes []string
		for _, n := range c.Diagnostics {
			notes = append(notes, strings.TrimSpace(text(n)))
		}
		if got := strings.Join(notes, " "); !strings.HasSuffix(got, want) {
			t.Errorf("%q: %s", file, got)
		}
	}
}

func TestWorkbookHasDatesOfItsOwn(t *testing.T) {
	day := func(month time.Month, day int) time.Time { return time.Date(2032, month, day, 0, 0, 0, 0, time.UTC) }
	for want, dates := range map[string][]any{
		"Libur A 2032-05-01; Libur B 2032-08-17; Libur C 2032-12-25 hidden?": {
			day(5, 1), day(8, 17), "25/12/2032",
		},
		"Libur A 2032-01-05 may_be_swapped?; Libur B 2032-08-17; Libur C 2032-12-12 hidden?": {
			day(1, 5), "17/08/2032", day(12, 12),
		},
	} {
		book := excelize.NewFile()
		_, err := book.NewSheet("Catatan")
		err = errors.Join(err, book.SetCellValue("Catatan", "A1", "lain"), book.SetRowVisible("Sheet1", 4, false),
			book.SetSheetCol("Sheet1", "A1", new(append([]any{"Tanggal"}, dates...))),
			book.SetSheetCol("Sheet1", "B1", &[]string{"Nama", "Libur A", "Libur B", "Libur C", "Mengetahui,"}))
		file, errWrite := book.WriteToBuffer()
		if err := cmp.Or(err, errWrite, book.Close()); err != nil {
			t.Fatal(err)
		}
		c, got := read(file.String(), jakarta)
		if got != want || len(c.Others) != 2 || c.Others[0].Line != 5 || c.Others[1].Sheet != "Catatan" {
			t.Errorf("%s, want %s; skipped %+v", got, want, c.Others)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range append(events, tables...) {
		f.Add([]byte(c.file))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		c, _ := Parse(file, jakarta)
		for _, e := range c.Entries {
			again := NewEntry(e.Name, e.First.String(), e.Last.String())
			if e.Flaw.Code == "" && (again.Flaw.Code != "" || again.Name != e.Name || again.Dates != e.Dates) {
				t.Errorf("%+v returns from the preview as %+v", e, again)
			}
		}
	})
}
