package register

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/incomplete"
	"github.com/hadir-school/hadir/school/input"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/store"
)

// maxPartRows is the maximum number of records in one part of a filtered file, such as a teacher's. Each part reads
// again which days the teacher may see. The parts of an unfiltered file have store.MaxPage rows.
const maxPartRows = 2_000

// File exports attendance records, the accepted check-ins and check-outs, as CSV or as an Excel workbook. Each row is
// one record with the name of its person. A file may be large, so it is read and written one page at a time.
type File struct {
	out    sheet.Writer
	people map[uint64]*namedPerson // the users that have been read so far, by id

	isWorkbook bool // it has the columns class and nis, which the CSV file of the API lacks

	// All parts of the file use the same memory.
	page []attendance.Record
	rows []fileRow
	part sheet.Table // the table that writes the field rows

	// Adjacent records usually have the same date, and the timestamps of a record are usually equal.
	dates      lastCell[attendance.Day]
	timestamps lastCell[attendance.Millis]
}

// lastCell remembers the cell of the last value that was formatted.
type lastCell[T comparable] struct {
	value T
	cell  sheet.Cell
}

// of returns the cell for value. It calls format only if the remembered cell is empty or is for another value.
func (l *lastCell[T]) of(value T, format func(T) sheet.Cell) sheet.Cell {
	if value != l.value || l.cell.Text == "" {
		l.value, l.cell = value, format(value)
	}
	return l.cell
}

// namedPerson contains what a file shows about the person of a record.
type namedPerson struct {
	name, email string

	// Only a workbook has these.
	nis     string // the pupil's school number; "" unless the caller may see it
	classes Classes
}

// fileRow is a record with the additional values that an exported file contains.
type fileRow struct {
	*attendance.Record
	*namedPerson
	local attendance.Millis // the record's time, shifted into the school's time zone
}

// NewFile returns an empty file that writes to out, which the caller closes. missing contains the reasons why check-ins
// may be missing from the data. If there is such a reason, the file gets the extra column "warning", which names it.
func NewFile(out sheet.Writer, form sheet.Form, missing incomplete.Reasons) *File {
	f := &File{out: out, people: make(map[uint64]*namedPerson), isWorkbook: form == sheet.XLSX}
	f.page = make([]attendance.Record, store.MaxPage)
	f.part = f.table(missing)
	return f
}

// ReadPage reads a page of a list, and returns where the next page starts and the number of records read.
func (f *File) ReadPage(s *access.Scope, l List) (next store.Cursor, rows int, err error) {
	l.Limit, l.Buffer = maxPartRows, f.page
	page, next, err := l.Page(s)
	if err != nil {
		return next, 0, err
	}

	zone := s.Params().Zone
	f.rows = f.rows[:0]
	for i := range page {
		r := &page[i]
		p, known := f.people[r.UserID]
		if !known {
			if p, err = f.readPerson(s, r.UserID, l.Days()); err != nil {
				return next, 0, err
			}
			f.people[r.UserID] = p
		}
		f.rows = append(f.rows, fileRow{r, p, r.At + zone.Offset(r.At)})
	}
	return next, len(page), nil
}

// WritePage writes the page that was read last. It needs no transaction.
func (f *File) WritePage() error {
	f.part.Len = len(f.rows)
	return f.out.Write(f.part)
}

// readPerson returns what the file of some days shows about a user.
func (f *File) readPerson(s *access.Scope, user uint64, days attendance.DayRange) (*namedPerson, error) {
	u, err := unchecked.Tx(s).User(user)
	if errors.Is(err, store.ErrNotFound) {
		return new(namedPerson), nil
	}
	if err != nil {
		return nil, err
	}
	p := &namedPerson{name: u.Name, email: u.Email}
	if !f.isWorkbook {
		return p, nil
	}

	visible, err := s.ToSeeNumbers(days).DaysOf(user)
	if err != nil {
		return nil, err
	}
	if visible.Overlaps(days) {
		p.nis = u.NIS
	}
	p.classes, err = ReadClasses(s, user)
	return p, err
}

// table returns the columns of f.rows. API clients read the file, so a new column comes last.
func (f *File) table(missing incomplete.Reasons) (t sheet.Table) {
	add := func(title string, width int, cell func(*fileRow) sheet.Cell) {
		t.Columns = append(t.Columns, sheet.Column{
			Title: title, Width: float64(width), Cell: func(i int) sheet.Cell { return cell(&f.rows[i]) },
		})
	}
	addIf := func(applies func(*fileRow) bool, title string, width int, cell func(*fileRow) sheet.Cell) {
		add(title, width, func(r *fileRow) sheet.Cell {
			if !applies(r) {
				return sheet.Cell{}
			}
			return cell(r)
		})
	}
	located := func(r *fileRow) bool { return r.Location.Known }
	unlocated := func(r *fileRow) bool { return !r.Location.Known }
	offline := func(r *fileRow) bool { return r.Offline }
	const stamp = len(input.TimeLayout)

	add("id", 8, func(r *fileRow) sheet.Cell { return sheet.Number(float64(r.ID)) })
	add("user_id", 0, func(r *fileRow) sheet.Cell { return sheet.Number(float64(r.UserID)) })
	add("name", 30, func(r *fileRow) sheet.Cell { return sheet.Text(r.name) })
	add("email", 28, func(r *fileRow) sheet.Cell { return sheet.Text(r.email) })
	add("type", 0, func(r *fileRow) sheet.Cell { return word(r.Kind) })
	add("date", 10, func(r *fileRow) sheet.Cell { return f.dates.of(attendance.UTCDay(r.local), date) })
	add("time", 8, func(r *fileRow) sheet.Cell { return sheet.Time(r.local.Time().Clock()) })
	add("timestamp", stamp, func(r *fileRow) sheet.Cell { return f.timestamps.of(r.At, timestamp) })
	add("first_seen_at", stamp, func(r *fileRow) sheet.Cell { return f.timestamps.of(r.FirstSeenAt, timestamp) })
	addIf(located, "latitude", 11, func(r *fileRow) sheet.Cell { return degrees(r.Location.LatE7) })
	addIf(located, "longitude", 11, func(r *fileRow) sheet.Cell { return degrees(r.Location.LonE7) })
	addIf(located, "accuracy_m", 0, func(r *fileRow) sheet.Cell { return metres(r.Location.AccuracyCM) })
	addIf(unlocated, "location_error", 0, func(r *fileRow) sheet.Cell { return word(r.Location.Error) })
	add("offline", 0, func(r *fileRow) sheet.Cell { return flag(r.Offline) })
	addIf(offline, "claimed_at", stamp, func(r *fileRow) sheet.Cell { return f.timestamps.of(r.ClaimedAt, timestamp) })
	addIf(offline, "claim_trusted", 0, func(r *fileRow) sheet.Cell { return flag(r.ClaimTrusted) })
	add("node_id", 0, func(r *fileRow) sheet.Cell { return sheet.Text(r.Node) })
	add("created_at", stamp, func(r *fileRow) sheet.Cell { return f.timestamps.of(r.CreatedAt, timestamp) })
	add("updated_at", stamp, func(r *fileRow) sheet.Cell { return f.timestamps.of(r.UpdatedAt, timestamp) })
	add("place", 10, func(r *fileRow) sheet.Cell { return word(r.Evidence.Place) })
	add("by", 8, senderCell)
	add("gate_code", 0, func(r *fileRow) sheet.Cell { return flag(r.Evidence.GateCode) })
	add("device", 0, func(r *fileRow) sheet.Cell { return word(r.Evidence.Phone) })
	add("from_outside", 0, func(r *fileRow) sheet.Cell { return flag(r.Evidence.FromOutside) })
	if missing != 0 {
		warning := "check-ins may be missing: " + strings.Join(missing.Names(), " ")
		add("warning", len(warning), func(*fileRow) sheet.Cell { return sheet.Word(warning) })
	}
	if f.isWorkbook {
		add("class", 12, func(r *fileRow) sheet.Cell { return sheet.Text(r.classes.On(attendance.UTCDay(r.local))) })
		add("nis", 12, func(r *fileRow) sheet.Cell { return sheet.Text(r.nis) })
	}
	return t
}

// word returns a cell with the API's name for a value, such as "in" for an arrival.
func word(v fmt.Stringer) sheet.Cell { return sheet.Word(v.String()) }

func flag(b bool) sheet.Cell { return sheet.Word(strconv.FormatBool(b)) }

func date(d attendance.Day) sheet.Cell {
	return sheet.Date((attendance.Millis(d) * attendance.DayMillis).Time())
}

func timestamp(m attendance.Millis) sheet.Cell { return sheet.Word(input.FormatTime(m.Time())) }

// senderCell returns who made the check-in: "self", "device" or the id of another user.
func senderCell(r *fileRow) sheet.Cell {
	sender := Sender(*r.Record)
	if name, ok := sender.(string); ok {
		return sheet.Word(name)
	}
	return sheet.Word(fmt.Sprint(sender))
}

// degrees returns the cell for a latitude or longitude that is given in units of 1e-7 degrees.
func degrees(e7 int32) sheet.Cell {
	return sheet.Number(input.Decimal(int64(e7), checkin.DegreePlaces))
}

func metres(cm uint32) sheet.Cell {
	return sheet.Number(input.Decimal(int64(cm), checkin.AccuracyPlaces))
}
