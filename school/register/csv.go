package register

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"hadir/attendance"
	"hadir/school/access"
	"hadir/school/checkin"
	"hadir/school/incomplete"
	"hadir/school/input"
	"hadir/store"
)

var csvColumns = []string{
	"id", "user_id", "name", "email", "type", "date", "time", "timestamp", "first_seen_at", "latitude", "longitude", "accuracy_m",
	"location_error", "offline", "claimed_at", "claim_trusted", "node_id", "created_at", "updated_at", "place", "by",
	"gate_code", "device",
}

// CSV writes records with the names of their people.
type CSV struct {
	out     *csv.Writer
	users   map[uint64]attendance.User // read so far
	warning []string                   // the last cell of each row, if check-ins may be missing
}

// NewCSV returns a writer. The first part of a file starts with the header. While check-ins may be missing, a last
// column says so.
func NewCSV(to io.Writer, first bool, missing incomplete.Reasons) (*CSV, error) {
	w := &CSV{out: csv.NewWriter(to), users: make(map[uint64]attendance.User)}
	w.out.UseCRLF = true
	columns := csvColumns
	if missing != 0 {
		columns = slices.Concat(columns, []string{"warning"})
		w.warning = []string{"check-ins may be missing: " + strings.Join(missing.Names(), " ")}
	}
	if !first {
		return w, nil
	}
	return w, w.out.Write(columns)
}

// WritePage writes a page of a list, and returns the number of its records and where the
// next page starts.
func (w *CSV) WritePage(s *access.Scope, l List) (next store.Cursor, rows int, err error) {
	page, next, err := l.Page(s)
	if err != nil {
		return next, 0, err
	}
	zone := s.Params().Zone
	for _, r := range page {
		u, known := w.users[r.UserID]
		if !known {
			if u, err = s.User(r.UserID); err != nil && !errors.Is(err, store.ErrNotFound) {
				return next, 0, err
			}
			w.users[r.UserID] = u
		}
		if err := w.out.Write(append(csvRow(r, u, zone), w.warning...)); err != nil {
			return next, 0, err
		}
	}
	return next, len(page), nil
}

// Flush writes buffered rows.
func (w *CSV) Flush() error {
	w.out.Flush()
	return w.out.Error()
}

// csvRow returns a record in the order of csvColumns. date and time are those of the site.
func csvRow(r attendance.Record, u attendance.User, zone attendance.Zone) []string {
	local := (r.At + zone.Offset(r.At)).Time()
	row := []string{
		strconv.FormatUint(r.ID, 10), strconv.FormatUint(r.UserID, 10), input.CSVText(u.Name), input.CSVText(u.Email), r.Kind.String(),
		local.Format("2006-01-02"), local.Format("15:04:05"), csvTime(r.At), csvTime(r.FirstSeenAt),
	}
	if l := r.Location; l.Known {
		row = append(row, input.DecimalText(int64(l.LatE7), checkin.DegreePlaces), input.DecimalText(int64(l.LonE7), checkin.DegreePlaces),
			input.DecimalText(int64(l.AccuracyCM), checkin.AccuracyPlaces), "")
	} else {
		row = append(row, "", "", "", l.Error.String())
	}
	claimed, trusted := "", ""
	if r.Offline {
		claimed, trusted = csvTime(r.ClaimedAt), strconv.FormatBool(r.ClaimTrusted)
	}
	return append(row, strconv.FormatBool(r.Offline), claimed, trusted, input.CSVText(r.Node), csvTime(r.CreatedAt),
		csvTime(r.UpdatedAt), r.Evidence.Place.String(), fmt.Sprint(Sender(r)), strconv.FormatBool(r.Evidence.GateCode),
		r.Evidence.Phone.String())
}

func csvTime(m attendance.Millis) string { return m.Time().Format(input.TimeLayout) }
