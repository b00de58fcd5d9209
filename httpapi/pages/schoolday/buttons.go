package schoolday

import (
	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/school/problem"
)

// RecentFor is how long a list offers to undo what was just entered. For that, an excused member keeps her row.
const RecentFor attendance.Millis = 15 * 60_000

// Back returns the path of the page that contains the button. JavaScript omits this field.
func Back(f *page.Form) (string, error) {
	path := f.Get("back")
	if path != "" && !page.LocalPath.MatchString(path) {
		return "", problem.InvalidField("back", invalid.Malformed)
	}
	return path, nil
}

// AfterButton redirects to the button's page, or responds 204 to a request from JavaScript.
func AfterButton(back, what string) page.Next {
	if back == "" {
		return func(r *page.Request) error { return r.SendNothing() }
	}
	return page.Done(back, what)
}
