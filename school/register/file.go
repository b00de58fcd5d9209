package register

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/school/checkin"
	"hadir/school/incomplete"
	"hadir/school/input"
	"hadir/school/reports/sheet"
	"hadir/store"
)

const timestampWidth = len(input.TimeLayout)

var fileColumns = []sheet.Column{
	{Title: "id", Width: 8}, {Title: "user_id"}, {Title: "name", Width: 30}, {Title: "email", Width: 28},
	{Title: "type"}, {Title: "date", Width: 10}, {Title: "time", Width: 8},
	{Title: "timestamp", Width: timestampWidth}, {Title: "first_seen_at", Width: timestampWidth},
	{Title: "latitude", Width: 11}, {Title: "longitude", Width: 11}, {Title: "accuracy_m"}, {Title: "location_error"},
	{Title: "offline"}, {Title: "claimed_at", Width: timestampWidth}, {Title: "claim_trusted"}, {Title: "node_id"},
	{Title: "created_at", Width: timestampWidth}, {Title: "updated_at", Width: timestampWidth},
	{Title: "place", Width: 10}, {Title: "by", Width: 8}, {Title: "gate_code"}, {Title: "device"},
}

// File writes records with the names of their people.
type File struct {
	out     sheet.Writer
	people  map[uint64]namedPerson // read so far
	warning []sheet.Cell           // the last cell of each row, if check-ins may be missing
}

type namedPerson struct{ name, email string }

// NewFile starts a file. While check-ins may be missing, a last column says so.
func NewFile(to io.Writer, form sheet.Form, missing incomplete.Reasons) (*File, error) {
	f := &File{people: make(map[uint64]namedPerson)}
	columns := fileColumns
	if missing != 0 {
		warning := "check-ins may be missing: " + strings.Join(missing.Names(), " ")
		columns = slices.Concat(columns, []sheet.Column{{Title: "warning", Width: len(warning)}})
		f.warning = []sheet.Cell{word(warning)}
	}
	var err error
	f.out, err = sheet.NewWriter(to, form, columns)
	return f, err
}

// WritePage writes a page of a list, and returns the number of its records and where the
// next page starts. After the last page it ends the file.
func (f *File) WritePage(s *access.Scope, l List) (next store.Cursor, rows int, err error) {
	page, next, err := l.Page(s)
	if err != nil {
		return next, 0, err
	}
	zone := s.Params().Zone
	for _, r := range page {
		p, known := f.people[r.UserID]
		if !known {
			u, err := s.User(r.UserID)
			if err != nil && !errors.Is(err, store.ErrNotFound) {
				return next, 0, err
			}
			p = namedPerson{u.Name, u.Email}
			f.people[r.UserID] = p
		}
		if err := f.out.Write(append(fileRow(r, p, zone), f.warning...)); err != nil {
			return next, 0, err
		}
	}
	if next.IsZero() {
		err = f.out.Close()
	}
	return next, len(page), err
}

// fileRow returns a record in the order of fileColumns. date and time are those of the site.
func fileRow(r attendance.Record, p namedPerson, zone attendance.Zone) []sheet.Cell {
	local := (r.At + zone.Offset(r.At)).Time()
	var latitude, longitude, accuracy, locationError, claimed, trusted sheet.Cell
	if l := r.Location; l.Known {
		latitude = number(input.DecimalText(int64(l.LatE7), checkin.DegreePlaces))
		longitude = number(input.DecimalText(int64(l.LonE7), checkin.DegreePlaces))
		accuracy = number(input.DecimalText(int64(l.AccuracyCM), checkin.AccuracyPlaces))
	} else {
		locationError = word(l.Error.String())
	}
	if r.Offline {
		claimed, trusted = timestamp(r.ClaimedAt), word(strconv.FormatBool(r.ClaimTrusted))
	}
	return []sheet.Cell{
		number(strconv.FormatUint(r.ID, 10)), number(strconv.FormatUint(r.UserID, 10)), {Text: p.name}, {Text: p.email},
		word(r.Kind.String()), {Kind: sheet.Date, Text: local.Format(time.DateOnly)},
		{Kind: sheet.Time, Text: local.Format(time.TimeOnly)}, timestamp(r.At), timestamp(r.FirstSeenAt),
		latitude, longitude, accuracy, locationError, word(strconv.FormatBool(r.Offline)), claimed, trusted,
		{Text: r.Node}, timestamp(r.CreatedAt), timestamp(r.UpdatedAt), word(r.Evidence.Place.String()),
		word(fmt.Sprint(Sender(r))), word(strconv.FormatBool(r.Evidence.GateCode)), word(r.Evidence.Phone.String()),
	}
}

func word(text string) sheet.Cell   { return sheet.Cell{Kind: sheet.Word, Text: text} }
func number(text string) sheet.Cell { return sheet.Cell{Kind: sheet.Number, Text: text} }

func timestamp(m attendance.Millis) sheet.Cell { return word(m.Time().Format(input.TimeLayout)) }
