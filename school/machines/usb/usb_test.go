package usb

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hadir-school/hadir/school/problem"
)

// outcome returns the lines and the parse errors of a file, after the code of its error.
func outcome(file string, order Order) string {
	var got []string
	log, err := Read([]byte(file), order)
	if err != nil {
		got = append(got, string(problem.Of(err).Fields[0].Code))
	}
	for _, l := range log.Lines {
		text := l.PIN + " " + l.Wall.Time().UTC().Format(time.DateTime)
		if l.Kind != 0 {
			text += " " + l.Kind.String()
		}
		got = append(got, text)
	}
	for _, f := range log.Faults {
		got = append(got, fmt.Sprint(f.Line, " ", f.Code))
	}
	return strings.Join(got, "; ")
}

func TestRead(t *testing.T) {
	const header = "No\tTMNo\tEnNo\tName\tGMNo\tMode\tDateTime\r\n"
	for file, want := range map[string]string{
		"   803\t2026-11-23 06:58:14\t1\t0\t1\t0\r\n803\t2026-11-23 14:20:02\t1\t1\t1\t0\r\n": "" +
			"803 2026-11-23 06:58:14 in; 803 2026-11-23 14:20:02 out",
		header + "1\t1\t00000804\tAni\t1\t1\t2026/11/23  06:58:14\r\n": "00000804 2026-11-23 06:58:14",
		"# Model\nNo;EnNo;In/Out;DateTime\n1;4;DutyOff;23/11/2026 14.20.00\n2;4;;1/12/2026 1:05:00 PM": "" +
			"4 2026-11-23 14:20:00 out; 4 2026-12-01 13:05:00",
		"7\t2026-11-23 06:58:14\n\t2026-11-23 06:58:15\n7\t2026-02-30 06:58:14\n7\t2026-11-23 06:5": "" +
			"7 2026-11-23 06:58:14; 2 no_line_pin; 3 no_line_time; 4 no_line_time",
		"7,11/23/2026 6:58":                           "no_seconds; 1 no_seconds",
		"7\t2026-11-23 06:58:14\n7\t2026-11-23 06:59": "7 2026-11-23 06:58:14; 2 no_seconds",
		"7\t01/02/2026 06:58:14":                      "day_or_month",
		"name,nis\nAni,1\n":                           "no_lines",
		header:                                        "no_lines",
	} {
		if got := outcome(file, ""); got != want {
			t.Errorf("%q: %q, want %q", file, got, want)
		}
	}
}

func TestHeaderMayBePaddedOrHaveEmptyColumns(t *testing.T) {
	const padded, at = "No\tMchn\tEnNo\t\tName\t\tMode\tIn/Out\tDateTime\t\r\n", "2026/11/23  06:58:14"
	for name, file := range map[string]string{
		"padded header":     padded + "01\t1\t5\tani   \t1\t1\t" + at,
		"empty name":        padded + "01\t1\t5\t      \t1\t1\t" + at,
		"padded lines":      padded + "01\t1\t5\t\tani\t\t1\t1\t" + at,
		"other padding":     padded + "01\t1\t5\tani\t\t1\t1\t" + at,
		"padded, no name":   padded + "01\t1\t5\t\t\t\t1\t1\t" + at,
		"time first":        "DateTime\t\tEnNo\tMode\tIn/Out\n" + at + "\t5\t2\t1",
		"untitled column":   "EnNo,,State,DateTime\n5,ani,1," + at,
		"margin":            ",EnNo,State,DateTime,Name\n,5,1," + at + ",",
		"date beside clock": "No. ID;Tanggal;Jam;State\n5;23/11/2026;06:58:14;Pulang",
	} {
		if got, want := outcome(file, ""), "5 2026-11-23 06:58:14 out"; got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestStatedOrderCountsUnlessTheFileContradictsIt(t *testing.T) {
	for _, c := range []struct {
		date  string
		order Order
		want  string
	}{
		{"03-11-2026", DayFirst, "7 2026-11-03 06:55:00"},
		{"03-11-2026", MonthFirst, "7 2026-03-11 06:55:00"},
		{"23-11-2026", DayFirst, "7 2026-11-23 06:55:00"},
		{"2026-11-03", DayFirst, "7 2026-11-03 06:55:00"},
		{"23-11-2026", MonthFirst, "other_order"},
		{"11-23-2026", DayFirst, "other_order"},
	} {
		if got := outcome("7\t"+c.date+" 06:55:00", c.order); got != c.want {
			t.Errorf("%s with the %s first: %q, want %q", c.date, c.order, got, c.want)
		}
	}
}

func TestLogsOfPCProgramsAreRead(t *testing.T) {
	for _, file := range []string{
		"Department,Name,No.,Date/Time,Status,Location ID,ID Number,VerifyCode,CardNo\n" +
			"GURU,Ani,6,11/23/2026 2:54:23 PM,C/Out,1,77,FP,",
		"VerifyCode,Status,Date/Time,No.,Name\nFP,C/Out,2026-11-23 14:54:23,6,Ani",
		"Departemen;Nama;No.ID;Tgl/Waktu;Status;Lokasi ID\nGURU;Ani;6;23/11/2026 14.54.23;C/Keluar;1",
		"AC-No.,Name,No.,Time,State,New State\n6,Ani,77,2026-11-23 14:54:23,C/Out,",
		"Transaction\nEmployee ID,First Name,Date,Time,Punch State\n6,Ani,2026-11-23,14:54:23,Check Out",
		"ID,Waktu,Mesin,Status\n6,2026-11-23 14:54:23,1,1",
		"No. Induk,Waktu,Nama,Status\n6,2026-11-23 14:54:23,Ani,1",
		"Tanggal,23 November\n6,2026-11-23 14:54:23,1,1",
		"Employee ID,Name,User ID,DateTime,State\n77,Ani,6,2026-11-23 14:54:23,Out",
		"PIN,Check Time,DateTime,Punch State,State\n6,14:54,2026-11-23 14:54:23,In,Out",
	} {
		if got, want := outcome(file, ""), "6 2026-11-23 14:54:23 out"; got != want {
			t.Errorf("%q: %q, want %q", file, got, want)
		}
	}
}

func TestRefusalNamesItsCause(t *testing.T) {
	for file, want := range map[string]string{
		"No.,Name,Date/Time\n1,Ani,2026-11-23 06:54:23":                "no_pin_title; 2 no_line_pin",
		"No. Urut,Waktu,Nama\n1,2026-11-23 06:54:23,Ani":               "no_pin_title; 2 no_line_pin",
		"#,Waktu,Nama\n1,2026-11-23 06:54:23,Ani":                      "no_pin_title; 2 no_line_pin",
		"Baris,Timestamp,Nama\n1,2026-11-23 06:54:23,Ani":              "no_time_title; 2 no_line_time",
		"No,Nama,Tanggal,Masuk,Pulang\n1,Ani,23/11/2026,06:54,14:10":   "no_time_title; 2 no_line_time",
		"#,Timestamp,PIN\n1,2026-11-23 06:54:23,6":                     "no_time_title; 2 no_line_time",
		"No,Waktu,Nama\n1,2026-11-23 06:54:23,Ani":                     "no_pin_title; 2 no_line_pin",
		"AC-No.,Name,Date,Clock In,Clock Out\n6,Ani,23/11/2026,06:54,": "no_time_title; 2 no_line_time",
		"PIN,Time\n6,23 Nov 2026 06:54:23":                             "no_good_line; 2 no_line_time",
	} {
		if got := outcome(file, ""); got != want {
			t.Errorf("%q: %q, want %q", file, got, want)
		}
	}
}
