package fsm

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

func TestItemIsComparedAndSet(t *testing.T) {
	c := newClient(t)
	put := attendance.PutItem{Name: "logo", Value: []byte("a value that stays out of events")}
	c.refused(put.IfVersion(1), attendance.FactChanged)
	c.done(put.IfVersion(0))
	first := c.last()
	want := attendance.AuditNote{Action: "item.set", Subject: "logo"}
	if first.Detail != want || bytes.Contains(first.Encode(), put.Value) {
		t.Fatalf("%+v", first)
	}
	c.refused(put.IfVersion(0), attendance.FactChanged)

	c.done(attendance.PutItem{Name: "logo"}.IfVersion(first.Seq))
	if e := c.last(); e.Detail != (attendance.AuditNote{Action: "item.deleted", Subject: "logo"}) {
		t.Fatalf("%+v", e)
	}
	c.done(put.IfVersion(0))
	c.refused(put.IfVersion(first.Seq), attendance.FactChanged) // a version never returns
}

func TestNumberOfItemsIsBounded(t *testing.T) {
	c := newClient(t)
	put := func(i int) attendance.Body { return attendance.PutItem{Name: fmt.Sprint(i), Value: []byte{1}} }
	for i := range attendance.MaxItems {
		c.done(put(i))
	}
	c.refused(put(attendance.MaxItems), attendance.TooMany)
	c.done(put(0))
	c.done(attendance.PutItem{Name: "0"})
	c.done(put(attendance.MaxItems))
}

func TestFormerValueOfASecretIsPurged(t *testing.T) {
	c := newClient(t)
	var last uint64
	wantPurge := func(name, value string, want bool) {
		t.Helper()
		c.done(attendance.PutItem{Name: name, Value: []byte(value)})
		view(t, c.Machine, func(r *store.ReadTx) {
			index := r.Retention().PurgeIndex
			if got := index > last; got != want {
				t.Errorf("%s = %q: purge %t", name, value, got)
			}
			last = index
		})
	}

	wantPurge("secret/token", "first", false)
	wantPurge("logo", "first", false)
	wantPurge("logo", "second", false)
	wantPurge("secret/key", "first", false)
	wantPurge("secret/token", "second", true)
	wantPurge("secret/token", "", true)
}
