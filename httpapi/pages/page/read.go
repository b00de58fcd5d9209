package page

import (
	"errors"
	"net/url"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the helpers with which pages read the replicated state, and convert times and names for display.

// Latest returns the options for a read that sees the writes of this request, and the writes of the form that
// redirected here, even if another node processed that form.
func (r *Request) Latest() cluster.Read {
	return cluster.Read{MinIndex: max(r.Trace().Index, r.MinIndex)}
}

// ReadState runs f on the state as of [Request.Latest], and marks the page if that state may be stale. It first
// validates the query with Params.Done, so a page must read its parameters before it calls ReadState.
func (r *Request) ReadState(f func(*access.Scope) error) error {
	if err := r.Params.Done(); err != nil {
		return err
	}
	// Valid with an error: a page that refuses its query still shows whether the state is stale.
	fresh, err := r.Read(r.Latest(), f)
	if r.Inputs != nil {
		r.Inputs.Stale = fresh.Stale && !r.isLive
	}
	return err
}

// ReadLive validates the query, and runs f for a page that JavaScript keeps up to date. See ReadToday for l and f.
func (r *Request) ReadLive(l *ui.Live, f func(*access.Scope, attendance.Day) error) error {
	if err := r.Params.Done(); err != nil {
		return err
	}
	r.isLive = true
	if r.Inputs != nil {
		r.Inputs.Stale = false // An earlier ReadState may have set it.
	}
	return ReadToday(r.Request, r.Latest(), l, f)
}

// ReadList validates the query, and reads one page of a list whose cursor is an id. read returns the cursor of the next
// page, or 0 for the last page. ReadList stores the links to the first and the next page in l; they keep the query
// parameters in filter.
func (r *Request) ReadList(
	l *ui.List, path string, filter []string, read func(tx *access.Scope, after uint64) (uint64, error),
) error {
	after := r.Params.ID("cursor")
	if after != 0 {
		l.Newest = URL(path, filter...)
	}
	return r.ReadState(func(tx *access.Scope) error {
		last, err := read(tx, after)
		if err != nil {
			return err
		}
		if last != 0 {
			l.Older = URL(path, append(filter, "cursor", web.Cursor(last))...)
		}
		return nil
	})
}

// ReadToday runs f with the current day in the school's time zone. It records in l when the data was read, and at which
// position in the event history.
func ReadToday(r *auth.Request, how cluster.Read, l *ui.Live, f func(*access.Scope, attendance.Day) error) error {
	// Valid with an error: a page that refuses its query still shows how fresh the state is.
	fresh, err := r.Read(how, func(tx *access.Scope) error {
		zone, now := tx.Params().Zone, attendance.MillisOf(r.Began)
		day, _ := zone.Day(now)
		*l = ui.Live{Now: Zone(zone).Local(now), Next: zone.Start(day + 1).Time()}
		l.Epoch, l.Seq = tx.Meta().History(), tx.Meta().Seq
		l.Counting = CountingOn(tx.Params(), day)
		return f(tx, day)
	})
	l.Stale = fresh.Stale
	l.AsOf = fresh.AsOf.In(l.Now.Location())
	return err
}

// URL returns the URL for a path and query parameters, which are pairs of name and value. It omits parameters with
// an empty value.
func URL(path string, params ...string) string {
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

// UTC stands in for the time zone of the school while the state cannot be read.
var UTC = Zone{Name: "UTC", Changes: []attendance.ZoneChange{{}}}

// Zone is the school's time zone.
type Zone attendance.Zone

// zoneNames are the usual names of the zones of Indonesia. The names in the time zone database differ between its
// versions.
var zoneNames = map[string]string{
	"Asia/Jakarta": "WIB", "Asia/Pontianak": "WIB", "Asia/Makassar": "WITA", "Asia/Jayapura": "WIT",
}

// Local converts m to the school's time zone. It returns the zero time if m is 0 or attendance.LostReceipt, which
// stands for an unreliable time.
func (z Zone) Local(m attendance.Millis) time.Time {
	if m == 0 || m == attendance.LostReceipt {
		return time.Time{}
	}
	offset := attendance.Zone(z).Offset(m).Duration()
	return m.Time().In(time.FixedZone(zoneNames[z.Name], int(offset/time.Second)))
}

// NamesOf returns a function that looks up and caches the names of users. That function returns "" for an unknown user.
func NamesOf(tx structure.Reader) func(uint64) (string, error) {
	names := make(map[uint64]string)
	return func(id uint64) (string, error) {
		name, known := names[id]
		if known {
			return name, nil
		}
		u, err := tx.Profile(id)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return "", err
		}
		names[id] = u.Name
		return u.Name, nil
	}
}

// PersonView converts a user for display.
func PersonView(u attendance.User) ui.Person {
	return ui.Person{
		ID: u.ID, Name: u.Name, Login: u.WithoutPlaceholders().SignInName(),
		Role: u.Role.String(), Active: u.Active, Erased: u.Erased,
		NonTeaching: u.NonTeaching, Removed: u.Removed,
	}
}

// ReadZone returns the school's time zone.
func ReadZone(r *auth.Request) (z Zone, err error) {
	_, err = r.Read(cluster.Read{}, func(tx *access.Scope) error {
		z = Zone(tx.Params().Zone)
		return nil
	})
	return z, err
}

// WallTime returns a minute of the day as a time whose date has no meaning.
func WallTime(m attendance.Minute) time.Time { return time.Time{}.Add(time.Duration(m) * time.Minute) }
