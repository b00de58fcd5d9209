package pages

import (
	"errors"
	"net/url"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the helpers with which pages read the replicated state, and convert times and names for display.

// latest returns the options for a read that sees the writes of this request, and the writes of the form that
// redirected here, even if another node processed that form.
func (r *request) latest() cluster.Read {
	return cluster.Read{MinIndex: max(r.Trace().Index, r.minIndex)}
}

// readState runs f on the state as of [request.latest], and marks the page if that state may be stale. It first
// validates the query with Done, so a page must read its parameters before it calls readState.
func (r *request) readState(f func(*access.Scope) error) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	// Valid with an error: a page that refuses its query still shows whether the state is stale.
	fresh, err := r.Read(r.latest(), f)
	if r.inputs != nil {
		r.inputs.Stale = fresh.Stale && !r.isLive
	}
	return err
}

// readLive validates the query, and runs f for a page that JavaScript keeps up to date. See readToday for l and f.
func (r *request) readLive(l *ui.Live, f func(*access.Scope, attendance.Day) error) error {
	if err := r.query.Done(); err != nil {
		return err
	}
	r.isLive = true
	if r.inputs != nil {
		r.inputs.Stale = false // An earlier readState may have set it.
	}
	return readToday(r.Request, r.latest(), l, f)
}

// readList validates the query, and reads one page of a list whose cursor is an id. read returns the cursor of the next
// page, or 0 for the last page. readList stores the links to the first and the next page in l; they keep the query
// parameters in filter.
func (r *request) readList(
	l *ui.List, path string, filter []string, read func(tx *access.Scope, after uint64) (uint64, error),
) error {
	after := r.query.ID("cursor")
	if after != 0 {
		l.Newest = address(path, filter...)
	}
	return r.readState(func(tx *access.Scope) error {
		last, err := read(tx, after)
		if err != nil {
			return err
		}
		if last != 0 {
			l.Older = address(path, append(filter, "cursor", web.Cursor(last))...)
		}
		return nil
	})
}

// readToday runs f with the current day in the school's time zone. It records in l when the data was read, and at which
// position in the event history.
func readToday(r *auth.Request, how cluster.Read, l *ui.Live, f func(*access.Scope, attendance.Day) error) error {
	// Valid with an error: a page that refuses its query still shows how fresh the state is.
	fresh, err := r.Read(how, func(tx *access.Scope) error {
		zone, now := tx.Params().Zone, attendance.MillisOf(r.Began)
		day, _ := zone.Day(now)
		*l = ui.Live{Now: siteZone(zone).local(now), Next: zone.Start(day + 1).Time()}
		l.Epoch, l.Seq = tx.Meta().History(), tx.Meta().Seq
		l.Counting = countingOn(tx.Params(), day)
		return f(tx, day)
	})
	l.Stale = fresh.Stale
	l.AsOf = fresh.AsOf.In(l.Now.Location())
	return err
}

// address returns the URL for a path and query parameters, which are pairs of name and value. It omits parameters with
// an empty value.
func address(path string, params ...string) string {
	values := make(url.Values)
	for i := 0; i < len(params); i += 2 {
		if params[i+1] != "" {
			values.Set(params[i], params[i+1])
		}
	}
	if len(values) == 0 {
		return path
	}
	return path + "?" + values.Encode()
}

// utc stands in for the time zone of the school while the state cannot be read.
var utc = siteZone{Name: "UTC", Changes: []attendance.ZoneChange{{}}}

// siteZone is the school's time zone.
type siteZone attendance.Zone

// zoneNames are the usual names of the zones of Indonesia. The names in the time zone database differ between its
// versions.
var zoneNames = map[string]string{
	"Asia/Jakarta": "WIB", "Asia/Pontianak": "WIB", "Asia/Makassar": "WITA", "Asia/Jayapura": "WIT",
}

// local converts m to the school's time zone. It returns the zero time if m is 0 or attendance.LostReceipt, which
// stands for an unreliable time.
func (z siteZone) local(m attendance.Millis) time.Time {
	if m == 0 || m == attendance.LostReceipt {
		return time.Time{}
	}
	offset := attendance.Zone(z).Offset(m).Duration()
	return m.Time().In(time.FixedZone(zoneNames[z.Name], int(offset/time.Second)))
}

// namesOf returns a function that looks up and caches the names of users. That function returns "" for an unknown user.
func namesOf(tx *store.ReadTx) func(uint64) (string, error) {
	names := make(map[uint64]string)
	return func(id uint64) (string, error) {
		name, known := names[id]
		if known {
			return name, nil
		}
		u, err := tx.User(id)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return "", err
		}
		names[id] = u.Name
		return u.Name, nil
	}
}

func uiPerson(u attendance.User) ui.Person {
	return ui.Person{
		ID: u.ID, Name: u.Name, Login: u.WithoutPlaceholders().SignInName(),
		Role: u.Role.String(), Active: u.Active, Erased: u.Erased,
		NonTeaching: u.NonTeaching, Removed: u.Removed,
	}
}
