package items_test

import (
	"bytes"
	"errors"
	"sync"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/schooltest"
	"github.com/hadir-school/hadir/school/site/items"
)

func TestConcurrentUpdatesAllCount(t *testing.T) {
	s := schooltest.New(t).Items()
	count := items.Plain[int]("count")
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			if err := count.Update(t.Context(), s, func(n *int) error { *n++; return nil }); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	if n, _, err := count.Read(t.Context(), s); n != 8 || err != nil {
		t.Fatal(n, err)
	}
}

func TestBytesAreStoredAsTheyAre(t *testing.T) {
	s := schooltest.New(t).Items()
	logo, value := items.Plain[[]byte]("logo"), bytes.Repeat([]byte{0xff}, attendance.MaxItemBytes)
	put, err := logo.Put(value)
	if err != nil {
		t.Fatal(err)
	}
	written, err := s.Write(t.Context(), put)
	if err != nil {
		t.Fatal(err)
	}
	if got, version, err := logo.Read(t.Context(), s); !bytes.Equal(got, value) || version != written || err != nil {
		t.Fatal(len(got), version, err)
	}
	if _, err := s.Write(t.Context(), logo.Delete().IfVersion(written+1)); !errors.Is(err, items.ErrChanged) {
		t.Fatal(err)
	}
}

func TestSecretSurvivesAChangeOfTheKey(t *testing.T) {
	s := schooltest.New(t).Items()
	old, next := s.Keys[0], bytes.Repeat([]byte{2}, 32)
	read := func(name string, keys ...[]byte) (string, error) {
		value, _, err := items.Secret[string](name, keys).Read(t.Context(), s)
		return value, err
	}
	put, err := items.Secret[string]("token", s.Keys).Put("top secret")
	if err != nil || bytes.Contains(put.Value, []byte("top secret")) {
		t.Fatalf("%q, %v", put.Value, err)
	}
	for _, put.Name = range []string{"secret/token", "secret/other"} {
		if _, err := s.Write(t.Context(), put); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := read("other", old); !errors.Is(err, items.ErrSealed) {
		t.Fatalf("under another name: %v", err)
	}
	if _, err := read("token", next); !errors.Is(err, items.ErrSealed) {
		t.Fatalf("with another key: %v", err)
	}

	s.Keys = items.Keys{next, old}
	if err := s.Reseal(t.Context()); err != nil {
		t.Fatal(err)
	}
	if value, err := read("token", next); value != "top secret" || err != nil {
		t.Fatal(value, err)
	}
}
