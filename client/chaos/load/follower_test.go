package load

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/client/api"
)

func hello(seq uint64, resume string) api.Frame {
	return api.Frame{T: "hello", Node: "n1", Epoch: "e-1", Seq: seq, Resume: resume}
}

func event(seq uint64) api.Frame {
	return api.Frame{T: "event", Seq: seq, UserID: 7, Text: fmt.Sprintf(`{"t":"event","seq":%d}`, seq)}
}

func TestFollowerReportsStreamErrors(t *testing.T) {
	log := []api.Frame{event(1), event(2), event(3), event(4)}
	all := func(api.Frame) bool { return true }
	for _, tc := range []struct {
		name, want string
		filtered   bool
		self       uint64
		frames     []api.Frame
	}{
		{name: "no fault", frames: []api.Frame{hello(1, "ok"), event(2), event(3), hello(3, "ok"), event(4)}},
		{name: "newer than the log", frames: []api.Frame{hello(1, "ok"), event(2), event(3), event(4), event(5)}},
		{name: "gap", want: "event 4 after 2", frames: []api.Frame{hello(1, "ok"), event(2), event(4)}},
		{name: "duplicate", want: "event 2 after 2", frames: []api.Frame{hello(1, "ok"), event(2), event(2), event(3), event(4)}},
		{name: "order", want: "event 2 after 3", frames: []api.Frame{hello(1, "ok"), event(3), event(2), event(4)}},
		{name: "order, filtered", filtered: true, want: "event 2 after 3", frames: []api.Frame{hello(1, "ok"), event(3), event(2), event(4)}},
		{name: "duplicate after a resume", want: "event 3 after 3", frames: []api.Frame{hello(1, "ok"), event(2), event(3), hello(3, "ok"), event(3), event(4)}},
		{name: "reset", want: "wrong resume after 2", frames: []api.Frame{hello(1, "ok"), event(2), hello(4, "reset")}},
		{name: "end is missing", want: "event 4 and the following ones are missing", frames: []api.Frame{hello(1, "ok"), event(2), event(3)}},
		{name: "gap that a mark hides", filtered: true, want: "but the log has", frames: []api.Frame{hello(1, "ok"), event(2), {T: "mark", Seq: 3}, event(4)}},
		{name: "mark goes back", filtered: true, want: "mark 1 after 2", frames: []api.Frame{hello(1, "ok"), event(2), {T: "mark", Seq: 1}}},
		{name: "other bytes", want: "but the log has", frames: []api.Frame{hello(1, "ok"), event(2), {T: "event", Seq: 3, Text: "x"}, event(4)}},
		{name: "other user", self: 8, want: "event of another user", frames: []api.Frame{hello(1, "ok"), event(2)}},
	} {
		f := newFollower("test", !tc.filtered, tc.self)
		for _, frame := range tc.frames {
			f.receive(frame)
		}
		got := strings.Join(f.Check(log, all), "\n")
		if tc.want == "" && got != "" || !strings.Contains(got, tc.want) {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

func TestOnlyTemporaryResponsesAreExpected(t *testing.T) {
	node := http.Header{"X-Hadir-Node": {"n1"}}
	for _, tc := range []struct {
		status int
		header http.Header
		want   bool
	}{{503, node, true}, {429, node, true}, {502, nil, true}, {502, node, false}, {500, nil, false}, {401, node, false}} {
		if got := isTemporary(&api.Response{Status: tc.status, Header: tc.header}); got != tc.want {
			t.Errorf("%d with %v: %v", tc.status, tc.header, got)
		}
	}
}
