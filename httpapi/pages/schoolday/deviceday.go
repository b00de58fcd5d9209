package schoolday

import (
	"net/url"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/pages/page"
)

// If the server's clock is wrong, or a page has been open since yesterday, a teacher may save "today's" attendance
// under the wrong date. So a form also sends the browser's time, and the page asks for confirmation if the two dates
// differ.

// The hidden fields of a roll call and of a lesson.
const (
	// deviceField contains the browser's time in milliseconds. It is empty without JavaScript. A lesson may wait on the
	// phone for days, so its field contains the time at which the teacher began to fill it in.
	deviceField = "device"
	// todayField is set if the form was opened for the current school day or night shift, according to the server's
	// clock.
	todayField = "is_today"

	DeviceTimeBits = 47 // enough for times in milliseconds up to the year 6429
)

// nightGrace is how long after the end of a night session its roll call is saved without a question about the date.
const nightGrace = attendance.HourMillis

// deviceTime returns the time of the browser that has sent a form, or 0 if the form lacks it.
func deviceTime(f *page.Form) (attendance.Millis, error) {
	ms, err := f.Number(deviceField, DeviceTimeBits)
	if err != nil {
		return 0, err
	}
	return attendance.Millis(ms), nil
}

// IsForToday reports whether a form is meant for today. For a new form, that is isRunning. A submitted form keeps the
// value with which it was opened, because the server's clock may have been corrected since.
func IsForToday(sent url.Values, isRunning bool) bool {
	if sent.Has(todayField) {
		return sent.Get(todayField) != ""
	}
	return isRunning
}

// OtherDeviceDay returns the browser's time if the form is meant for today, but the browser's date is not day.
// Otherwise, and for a form without the browser's time, it returns the zero time. end is the end of the session, or 0
// for a lesson.
//
// For example, the roll call of Monday's night session, from 22:00 to 06:00, accepts a phone time from Monday 00:00
// until Tuesday 07:00.
func OtherDeviceDay(in *page.Form, zone attendance.Zone, day attendance.Day, end attendance.Minute) (time.Time, error) {
	device, err := deviceTime(in)
	if err != nil || device == 0 || !IsForToday(in.Values, false) {
		return time.Time{}, err
	}

	until := max(zone.Start(day+1), zone.At(day, end)+nightGrace)
	if zone.Start(day) <= device && device < until {
		return time.Time{}, nil
	}
	return page.Zone(zone).Local(device), nil
}
