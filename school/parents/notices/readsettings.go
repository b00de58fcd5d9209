package notices

import (
	"cmp"
	"time"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/attendance/phonenumber"
	"hadir/export/gateway"
	"hadir/school/input"
)

// maxField bounds a field before its own check, in bytes.
const maxField = 8 << 10

// ReadSettings reads the settings from a request. A preset fills the parts of the endpoint that the request lacks.
func ReadSettings(in *input.Body) (Settings, error) {
	text := func(field string) string {
		s, _ := in.Text(field, maxField)
		return lines(s)
	}
	var e gateway.Endpoint
	if key := text("preset"); key != "" {
		var ok bool
		if e, ok = gateway.PresetOf(key); !ok {
			in.Wrong("preset", invalid.Unknown)
		}
	}
	e.URL = cmp.Or(text("url"), e.URL)
	e.Headers = cmp.Or(text("headers"), e.Headers)
	e.Body = cmp.Or(text("body"), e.Body)
	e.Token = text("token")
	e.Private = *cmp.Or(in.Bool("private"), &e.Private)

	s := Settings{
		Enabled: in.Flag("enabled"), Gateway: e, Pause: DefaultPause, Lateness: in.Flag("lateness"),
		Language: cmp.Or(Language(text("language")), Indonesian),
		Texts:    Texts{text("absent_text"), text("late_text"), text("retraction_text")},
	}
	if seconds, ok := in.Int("pause_seconds", 0, int(MaxPause/time.Second)); ok {
		s.Pause = time.Duration(seconds) * time.Second
	}
	return s, in.Done()
}

// ReadRecipient reads the number for a trial message from a request.
func ReadRecipient(in *input.Body) (attendance.PhoneNumber, error) {
	text, _ := in.Text("phone", maxField)
	number, err := phonenumber.Parse("phone", text)
	in.Check(err)
	in.Require("phone", number != "")
	return number, in.Done()
}
