package calendar

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/school/imports/table"
)

// Schools title the columns of their holiday lists freely, in Indonesian or English: the first day may be "Tanggal
// Mulai", "Dari" or "Start Date". This file maps each title to a field, and chooses the columns to read.

// The fields of a table.
const (
	nameField      = "name"
	firstField     = "first"
	lastField      = "last"
	weekdayField   = "weekday"
	monthField     = "month"
	yearField      = "year"
	startTimeField = "start time"
	endTimeField   = "end time"
	allDayField    = "all day"
	kindField      = "kind"
	otherField     = "other" // an unknown column; it is only searched for a sign that a holiday lasts longer
)

// titles lists the accepted column titles for each field. If several columns map to one field, the column whose title
// comes first in this list is read.
var titles = table.Titles{
	nameField: {
		"name", "nama", "nama libur", "nama hari libur", "nama kegiatan", "nama acara", "nama hari besar", "subject",
		"subjek", "summary", "title", "judul", "holiday name", "event name", "event title", "hari libur",
		"hari libur nasional", "libur nasional", "hari besar", "hari raya", "cuti bersama", "libur", "holiday",
		"holidays", "public holiday", "kegiatan", "uraian kegiatan", "jenis kegiatan", "acara", "agenda", "event",
		"activity", "occasion", "peringatan", "perayaan", "uraian", "perihal", "keterangan", "keterangan libur", "ket",
		"deskripsi", "description", "alasan", "reason",
	},
	firstField: {
		"first", "first day", "tanggal mulai", "tanggal awal", "mulai tanggal", "dari tanggal", "tanggal dari",
		"hari pertama", "start date", "date from", "from date", "begin date", "mulai", "dari", "awal", "start",
		"starts", "from", "begin", "mulai libur", "awal libur", "tanggal", "date", "dates", "tanggal libur",
		"holiday date", "hari tanggal", "hari dan tanggal", "tanggal hari", "tanggal bulan", "tanggal bulan tahun",
		"tanggal kegiatan", "tanggal pelaksanaan", "waktu pelaksanaan", "pelaksanaan", "rentang tanggal", "periode",
		"period", "waktu",
	},
	lastField: {
		"last", "last day", "tanggal selesai", "tanggal akhir", "tanggal berakhir", "tanggal terakhir",
		"sampai tanggal", "tanggal sampai", "s.d. tanggal", "hingga tanggal", "hari terakhir", "end date", "date to",
		"to date", "sampai", "sampai dengan", "s.d.", "hingga", "selesai", "akhir", "berakhir", "akhir libur",
		"selesai libur", "end", "ends", "to", "until", "till", "through", "finish",
	},
	weekdayField:   {"hari", "day of week"},
	monthField:     {"bulan"},
	yearField:      {"tahun"},
	startTimeField: {"jam mulai", "waktu mulai"},
	endTimeField:   {"jam selesai", "waktu selesai", "waktu berakhir"},
	allDayField:    {"all day event", "sepanjang hari", "acara sepanjang hari", "sehari penuh"},
	kindField:      {"jenis", "jenis libur", "kategori", "tipe", "type", "category", "categories", "status"},
}

// fields maps the table.Key of each title to its field. ranks maps the key to the title's position in its list.
var fields, ranks = indexTitles()

func indexTitles() (map[string]string, map[string]int) {
	fields, ranks := make(map[string]string), make(map[string]int)
	for field, list := range titles {
		fields[table.Key(field)] = field
		for i, title := range list {
			fields[table.Key(title)], ranks[table.Key(title)] = field, i
		}
	}
	return fields, ranks
}

var (
	// titleJoint matches what stands between two titles of one column.
	titleJoint = regexp.MustCompile(`(?i)[/&,]| (dan|atau|and|or) `)
	// asksIfOff matches the title of a column that says whether a day is off, in the form that plain returns.
	asksIfOff = regexp.MustCompile(`\b((di)?libur(kan)?|holiday|day off|no school)\b`)
)

// keyOf returns the table.Key of a title, without a hint in parentheses, as in "Tgl. Mulai (dd/mm/yyyy)". If the title
// joins several titles of one field, as "Keterangan/Kegiatan" does, it returns the key with the best rank.
func keyOf(title string) string {
	title, _, _ = strings.Cut(title, "(")
	key := func(title string) string { return strings.Replace(table.Key(title), "tgl", "tanggal", 1) }
	whole := key(title)
	if fields[whole] != "" {
		return whole
	}

	parts := titleJoint.Split(title, -1)
	best := key(parts[0])
	for _, part := range parts[1:] {
		if fields[key(part)] != fields[best] {
			return whole
		}
		if ranks[key(part)] < ranks[best] {
			best = key(part)
		}
	}
	return best
}

// schema describes a holiday list to package table. A header needs a column for the name and a column for the date.
var schema = table.Schema{
	Field:    func(title string) string { return fields[keyOf(title)] },
	IsHeader: func(c table.Columns) bool { return c.Has(nameField) && c.Has(firstField) },
	Adjust: func(t *table.Table) {
		for i, c := range t.Columns {
			if c.Field == "" && !isRunningNumber(c) {
				t.Columns[i].Field = otherField
			}
		}
	},
	MaxRows: 2 * MaxEntries, // leaves room for rows that are not entries
}

// isRunningNumber reports whether a column's title is empty or suggests that it only numbers the rows.
func isRunningNumber(c table.Column) bool {
	return slices.Contains([]string{"", "no", "nomor", "nourut", "nr", "id"}, table.Key(c.Title))
}

// layout contains the columns of a table, grouped by their purpose.
type layout struct {
	columns map[string]table.Column // by field
	remarks []table.Column          // free text that may say whether a day is off
	answers []table.Column          // "yes" or "no" for whether a day is off
	ignored []table.Column
}

// layoutOf groups the columns of a table. Of several columns for one field, the column with the best title is read.
func layoutOf(all table.Columns) layout {
	l := layout{columns: make(map[string]table.Column)}
	rank := func(a, b table.Column) int { return ranks[keyOf(a.Title)] - ranks[keyOf(b.Title)] }
	for _, c := range slices.SortedStableFunc(slices.Values(all), rank) {
		_, isTaken := l.columns[c.Field]
		switch {
		// Running numbers are left out, and so are empty columns other than the name and the first day.
		case c.Field == "" || len(c.Samples) == 0 && c.Field != nameField && c.Field != firstField:
		case asksIfOff.MatchString(plain(c.Title)) && hasOnlyAnswers(c):
			l.answers = append(l.answers, c)
		case c.Field == kindField, c.Field == nameField && isTaken: // A second name column serves as a remark.
			l.remarks = append(l.remarks, c)
		case c.Field == otherField || isTaken:
			l.ignored = append(l.ignored, c)
		default:
			l.columns[c.Field] = c
		}
	}
	return l
}

// cell returns the cell of a field, which is empty if it has a placeholder or no column.
func (l layout) cell(row table.Row, field string) table.Cell {
	if c, ok := l.columns[field]; ok && !isNone(row.At(c).Text) {
		return row.At(c)
	}
	return table.Cell{}
}

// isNone reports whether a cell is empty or contains a placeholder, such as "-" or "tidak ada" (none).
func isNone(text string) bool {
	isError := strings.HasPrefix(text, "#") // #N/A, or a column that is too narrow
	return !isError && slices.Contains([]string{"", "na", "tidakada", "none", "null"}, table.Key(text))
}

func isYes(text string) bool {
	return slices.Contains([]string{"ya", "y", "yes", "true", "benar", "1"}, table.Key(text))
}

func isNo(text string) bool {
	return slices.Contains([]string{"tidak", "bukan", "t", "n", "no", "false", "salah", "0"}, table.Key(text))
}

// hasOnlyAnswers reports whether a column has sample values, and each is a form of yes or no.
func hasOnlyAnswers(c table.Column) bool {
	isOther := func(text string) bool { return !isYes(text) && !isNo(text) }
	return len(c.Samples) > 0 && !slices.ContainsFunc(c.Samples, isOther)
}

// quoted returns the titles of columns for a message.
func quoted(columns ...table.Column) string {
	var all []string
	for _, c := range columns {
		if c.Title != "" {
			all = append(all, "“"+c.Title+"”")
		}
	}
	return strings.Join(all, ", ")
}
