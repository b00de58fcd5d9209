package live_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/httpapi/stream"
	"github.com/hadir-school/hadir/httpapi/web"
)

func TestPeopleNote(t *testing.T) {
	people := map[uint64]int{1: 1, 2: 5, 1 << 40: 3}
	if got, err := live.DecodePeople(live.EncodePeople(people)); err != nil || fmt.Sprint(got) != fmt.Sprint(people) {
		t.Errorf("got %v, %v", got, err)
	}
	many := make(map[uint64]int)
	for id := range uint64(5000) {
		many[3*id+1] = 1
	}
	if n := len(live.EncodePeople(many)); n > cluster.MaxPeerState/2 {
		t.Errorf("5000 people are %d bytes", n)
	}
}

func FuzzPeopleNote(f *testing.F) {
	f.Add(live.EncodePeople(map[uint64]int{1: 1, 7: 2}))
	f.Add([]byte{0, 1})
	f.Add(bytes.Repeat([]byte{0xff}, 12))
	f.Fuzz(func(t *testing.T, b []byte) {
		people, err := live.DecodePeople(b)
		if err != nil {
			return
		}
		again, err := live.DecodePeople(live.EncodePeople(people))
		if err != nil || fmt.Sprint(again) != fmt.Sprint(people) {
			t.Errorf("%x is %v, and that is %v, %v", b, people, again, err)
		}
	})
}
func FuzzStreamQuery(f *testing.F) {
	for _, s := range []string{
		"", "topics=attendance,cluster", "topics=", "epoch=c7f2-1&after=10481", "epoch=&after=0", "after=18446744073709551615&epoch=x", "topics=a&topics=b",
		"after=%00&epoch=%ff", "topics=attendance,,cluster", ";", "after=1e3&epoch=a",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		r := &web.Request{HTTP: &http.Request{URL: &url.URL{RawQuery: raw}}}
		query := r.Query(live.StreamParams...)
		topics, from := live.ReadSubscription(query)
		if query.Done() != nil {
			return
		}
		if topics == 0 {
			t.Errorf("%q: subscribed to nothing", raw)
		}
		if from != nil && (!topics.Has(stream.Attendance) || from.After > 1<<63-1) {
			t.Errorf("%q: %v, %+v", raw, topics, from)
		}
	})
}
