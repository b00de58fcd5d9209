package eventjson_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/eventjson"
)

var update = flag.Bool("update", false, "rewrite the golden file")

const lastEventType = attendance.ActUndone

// examples returns events of every type. Each field has a different value, so that two swapped
// fields are found.
func examples() (out []attendance.Event) {
	tap := attendance.Tap{
		UserID: 7, Kind: attendance.Out, At: 1_764_000_000_000, Day: 20416, Minute: 1439, Claim: 1_764_000_000_001,
		ProposedAt: 1_763_999_999_990,
		Location:   attendance.Location{Known: true, LatE7: -61_754_000, LonE7: 1_068_272_001, AccuracyCM: 1_250},
		ClientTime: 1_763_999_000_000, Offline: true, ClaimTrusted: true, Reason: attendance.TooOld,
	}
	duplicate := tap
	duplicate.Location, duplicate.Offline, duplicate.ClaimTrusted = attendance.Location{Error: attendance.LocationTimeout}, false, false
	duplicate.Recorded, duplicate.WallClock, duplicate.ClientTime, duplicate.Reason = true, true, 0, attendance.NoReason
	duplicate.Winner, duplicate.Delta, duplicate.FirstSeenAt, duplicate.UpdatedAt = 41, -180_000, 1_763_999_820_000, 1_764_000_000_002
	reviewed := duplicate
	reviewed.ReviewOf, reviewed.ReceivedBy, reviewed.Note = 40, "n3", "dilihat di \"gerbang\" <b>✓</b> \u2028"
	accepted := reviewed
	accepted.Winner, accepted.Delta, accepted.FirstSeenAt, accepted.UpdatedAt = 0, 0, 0, 0
	plain := attendance.Tap{
		UserID: 8, Kind: attendance.In, At: 1_764_000_000_000, Day: 20416, Minute: 0, Claim: 1_764_000_000_000, ProposedAt: 1_764_000_000_000,
		Location: attendance.Location{Known: true, LatE7: 5, LonE7: -1_800_000_000, AccuracyCM: 0},
	}
	oldest := plain
	oldest.Claim, oldest.Location, oldest.Reason = -attendance.MaxMillis, attendance.Location{}, attendance.TooOld
	user := attendance.User{
		ID: 7, Name: "Siti Nurhaliza", Email: "Siti@sekolah.id", Role: attendance.Teacher, Active: true,
		SignInEpoch: 3, CreatedAt: 11, UpdatedAt: 12,
	}
	group := attendance.Group{ID: 4, Name: "XII IPA 1", Kind: attendance.Class, Members: 36, Teachers: 2, CreatedAt: 13, UpdatedAt: 14}
	undone := attendance.UndoStep{Act: 40, Kind: attendance.ImportAct, Reason: "salah", Stayed: 1}
	params := attendance.DefaultParams()
	params.Zone.Changes = append(params.Zone.Changes, attendance.ZoneChange{From: 1_800_000_000_000, OffsetS: -3600})
	details := map[attendance.EventType][]attendance.Detail{
		attendance.TapAccepted: {tap, plain}, attendance.TapDuplicate: {duplicate}, attendance.TapReview: {tap, oldest}, attendance.TapRejected: {tap},
		attendance.ReviewAccepted: {accepted}, attendance.ReviewDuplicate: {reviewed}, attendance.ReviewRejected: {accepted},
		attendance.ClaimAccepted: {reviewed}, attendance.ClaimRejected: {reviewed},
		attendance.RecordWithdrawn: {reviewed},
		attendance.UserCreated:     {attendance.UserChange{User: user}}, attendance.UserUpdated: {
			attendance.UserChange{User: user},
			attendance.UserChange{User: attendance.User{ID: 8, Role: attendance.Student, Sex: attendance.Male, NIS: "1", Card: "0000000002"}},
		},
		attendance.UserDeactivated: {attendance.UserChange{User: attendance.User{ID: 9, Role: attendance.Student}}},
		attendance.PasswordSet:     {attendance.SignInsChange{UserID: 7, Epoch: 4}},
		attendance.SignInsEnded:    {attendance.SignInsChange{Epoch: 5}},
		attendance.GroupCreated: {attendance.GroupChange{
			Group: group, AddedMembers: []uint64{1, 300}, RemovedMembers: []uint64{2}, AddedTeachers: []uint64{3}, RemovedTeachers: []uint64{4, 5, 6},
		}},
		attendance.GroupUpdated: {attendance.GroupChange{Group: group}}, attendance.GroupDeleted: {attendance.GroupChange{Group: group}},
		attendance.ParamsSet: {attendance.ParamsChange{Params: params}}, attendance.ClockSet: {attendance.ClockChange{From: 20, To: 10}},
		attendance.SecretRotated: {attendance.SecretChange{Name: "session", ID: 9, Dropped: true}},
		attendance.TokenCreated:  {attendance.TokenChange{ID: 2, Name: "gate", Groups: []uint64{1, 4}}},
		attendance.TokenUpdated:  {attendance.TokenChange{ID: 2, Name: "gate"}},
		attendance.TokenRevoked:  {attendance.TokenChange{ID: 2, Name: "gate", Revoked: true}},
		attendance.AuditNoted:    {attendance.AuditNote{Action: "backup.taken", Subject: "n1", Note: "by hand"}},
		attendance.MembershipSet: {
			attendance.MembershipChange{GroupID: 4, Users: []uint64{7}, DayRange: attendance.Day(20647).Onwards()},
			attendance.MembershipChange{
				GroupID: 4, Users: []uint64{2}, AsTeachers: true, DayRange: attendance.Day(20647).Only(),
			},
		},
		attendance.Promoted:   {attendance.Promotion{From: 4, To: 5, On: 20647, Users: []uint64{7, 8}}},
		attendance.UserErased: {attendance.UserChange{User: attendance.User{ID: 7, Role: attendance.Student}.Erase(20)}},
		attendance.SignedOut:  {attendance.SignInEnd{UserID: 7, ID: 0xab}},
		attendance.FactCreated: facts(
			attendance.Schedule{Name: "Pagi", Versions: []attendance.Version{{Since: 20647, Week: attendance.Week{{attendance.NewHours(1080, 1860)}}}}},
			attendance.Assignment{ScheduleID: 1, GroupID: 4, DayRange: attendance.Day(20647).Only()},
			attendance.SpecialDay{Name: "Libur", Dates: attendance.Dates{First: 20647, Last: 20648}},
		),
		attendance.FactUpdated:     facts(attendance.Note{UserID: 7, Code: attendance.Sick, State: attendance.Approved, Text: "demam"}),
		attendance.FactDeleted:     facts(attendance.Correction{UserID: 7, Day: 20647, Session: 1, Code: attendance.Late, Reason: "kartu"}),
		attendance.ActUndone:       {undone},
		attendance.LocationsErased: {attendance.EventRange{First: 3, Last: 40}},
		attendance.PromotionUndone: {attendance.Promotion{From: 4, On: 20647, Users: []uint64{7}}},
		attendance.CommandRefused: {
			attendance.Refusal{Op: attendance.OpPutUser, Reason: attendance.EmailTaken, Subject: 7},
			attendance.Refusal{Op: attendance.OpResolve, Reason: attendance.UnknownReview, Subject: 40},
			attendance.Refusal{Op: attendance.OpPutGroup, Reason: attendance.KeyReused},
		},
	}
	for typ := attendance.TapAccepted; typ <= lastEventType; typ++ {
		for _, detail := range details[typ] {
			out = append(out, attendance.Event{
				Seq: 42, Index: 99, At: 1_764_000_000_003, SetBack: 5, Type: typ,
				Principal: attendance.Principal{Kind: attendance.DevicePrincipal, ID: 2}, Key: "k-1", Node: "n1", Detail: detail,
			})
		}
	}
	last := out[len(out)-1]
	last.Type, last.Detail = attendance.CommandRefused, details[attendance.CommandRefused][2]
	last.Key, last.Principal = "", attendance.Principal{Kind: attendance.SystemPrincipal}
	return append(out, last)
}

func facts(contents ...attendance.Content) (all []attendance.Detail) {
	for _, c := range contents {
		all = append(all, attendance.Fact{ID: 1, Seq: 2, Content: c})
	}
	return all
}

// Clients, exported rows and the comparison of nodes depend on the bytes. New lines may be added to
// the golden file; a changed line breaks them.
func TestJSONIsStable(t *testing.T) {
	var got []byte
	seen := map[attendance.EventType]bool{}
	for _, e := range examples() {
		seen[e.Type] = true
		got = append(eventjson.Append(got, e), '\n')
	}
	for typ := attendance.TapAccepted; typ <= lastEventType; typ++ {
		if !seen[typ] {
			t.Errorf("%s has no example", typ)
		}
	}
	if _, known := attendance.ParseEventType((lastEventType + 1).String()); known {
		t.Fatal("a newer event type exists: add it to the encoder and to the examples")
	}
	const path = "testdata/events.golden"
	if *update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(string(got), "\n")); diff != "" {
		t.Fatalf("the form has changed; see -update:\n%s", diff)
	}
}

// Append appends one valid object without line breaks, its data is that of AppendData, and a stored
// event has the same JSON.
func TestEventIsOneJSONLine(t *testing.T) {
	for _, e := range examples() {
		got := eventjson.Append([]byte("before"), e)
		line, cut := bytes.CutPrefix(got, []byte("before"))
		if !cut || !bytes.HasPrefix(line, []byte(`{"seq":`)) || bytes.ContainsAny(line, "\r\n") {
			t.Errorf("%s: %s", e.Type, got)
		}
		var doc struct {
			Seq    uint64          `json:"seq"`
			ID     *string         `json:"id"`
			UserID uint64          `json:"user_id"`
			Record uint64          `json:"attendance_id"`
			Data   json.RawMessage `json:"data"`
		}
		if err := json.Unmarshal(line, &doc); err != nil {
			t.Fatalf("%s: %v: %s", e.Type, err, line)
		}
		if doc.Seq != e.Seq || (doc.ID == nil) != (e.Key == "") || doc.UserID != eventjson.UserID(e) || doc.Record != eventjson.AttendanceID(e) {
			t.Errorf("%s: %s", e.Type, line)
		}
		if data := eventjson.AppendData([]byte("["), e); string(data) != "["+string(doc.Data) {
			t.Errorf("AppendData returns %s, Append has %s", data, doc.Data)
		}
		read, err := attendance.DecodeEvent(e.Encode())
		if err != nil {
			t.Fatal(err)
		}
		if again := eventjson.Append(nil, read); !bytes.Equal(again, line) {
			t.Errorf("after a round trip: %s, want %s", again, line)
		}
	}
}

// FuzzText checks that every string is encoded without loss.
func FuzzText(f *testing.F) {
	for _, s := range []string{"", "n1", `a "b" \ c`, "<script>&", "é ✓ \u2028\u2029", "\x00\x1f\x7f", "日本\t\n"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		b := eventjson.Append(nil, attendance.Event{
			Seq: 1, Type: attendance.AuditNoted, Principal: attendance.Principal{Kind: attendance.SystemPrincipal}, Node: s, Key: s,
			Detail: attendance.AuditNote{Action: s, Subject: s, Note: s},
		})
		var doc struct {
			ID     *string `json:"id"`
			NodeID string  `json:"node_id"`
			Data   struct{ Action, Subject, Note string }
		}
		if err := json.Unmarshal(b, &doc); err != nil {
			t.Fatalf("%v: %s", err, b)
		}
		if !utf8.ValidString(s) {
			return // invalid UTF-8 is replaced
		}
		if doc.NodeID != s || doc.Data.Action != s || doc.Data.Subject != s || doc.Data.Note != s || (doc.ID == nil) != (s == "") {
			t.Errorf("%q became %s", s, b)
		}
	})
}
