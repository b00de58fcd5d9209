package facts

import (
	"cmp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/input"
)

// patched returns a note with the fields of a body, and the error of the body or of the command.
func patched(old attendance.Content, body string) (attendance.Note, error) {
	in := input.ParseBody([]byte(body), nil)
	n := readNote(reader{Body: in, isNew: old == nil, caller: 1}, old)
	command := attendance.Command{
		Principal: attendance.Principal{Kind: attendance.UserPrincipal, ID: 1}, Node: "n1",
		Body: attendance.PutFact{Content: n},
	}
	return as[attendance.Note](n), cmp.Or(in.Done(), command.Check())
}

func TestChangeKeepsTheHoursAndTheReasonThatItDoesNotName(t *testing.T) {
	old, err := patched(nil, `{"first":"2026-11-23","reason":"annual_leave","from":"07:00","until":"10:00"}`)
	if err != nil || old.Code != attendance.Excused {
		t.Fatalf("%+v, %v", old, err)
	}
	want := old
	want.State = attendance.Approved
	if got, err := patched(old, `{"state":"approved","code":"excused"}`); got != want || err != nil {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
	if _, err := patched(old, `{"code":"sick"}`); err == nil || !strings.Contains(err.Error(), "annual_leave") {
		t.Errorf("a letter that contradicts the reason: %v", err)
	}
	if got, err := patched(old, `{"from":"","until":"","reason":""}`); got.HasHours() || got.Reason != 0 || err != nil {
		t.Errorf("empty fields: %+v, %v", got, err)
	}
}

func TestNoteWithContradictoryFieldsIsRefused(t *testing.T) {
	for fields, want := range map[string]string{
		`"code":"sick","from":"10:00","until":"08:00"`:         "from is after until",
		`"code":"sick","from":"10:00","until":"10:00"`:         "from is after until",
		`"code":"late","until":"10:00"`:                        "code",
		`"reason":"official_travel","code":"sick"`:             "official_travel",
		`"reason":"sent_home"`:                                 "from",
		`"reason":"sent_home","from":"09:00","until":"10:00"`:  "until",
		`"reason":"permit","from":"09:00","last":"2026-11-24"`: "last",
	} {
		_, err := patched(nil, `{"first":"2026-11-23",`+fields+`}`)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", fields, err, want)
		}
	}
}
