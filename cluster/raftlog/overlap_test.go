package raftlog

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/hashicorp/raft"

	"github.com/hadir-school/hadir/internal/clock"
)

// overlappingStore returns a store whose writes of entries each wait for their result.
func overlappingStore(t *testing.T) (s *LogStore, results chan error) {
	t.Helper()
	results = make(chan error)
	s, err := newLogStore(newFakeBackend(), LogStoreOptions{
		Clock: clock.System{}, Halt: func(error) {}, Overlap: func() bool { return true },
		BeforeWrite: func() error { return <-results },
	})
	if err != nil {
		t.Fatal(err)
	}
	return s, results
}

// startWaiting starts a call, and checks that it blocks.
func startWaiting(t *testing.T, name string, call func() error) <-chan error {
	t.Helper()
	done := make(chan error, 1)
	go func() { done <- call() }()
	synctest.Wait()
	if len(done) > 0 {
		t.Errorf("%s has not waited for the disk", name)
	}
	return done
}

func TestCallsWaitForTheBackgroundWrite(t *testing.T) {
	for name, call := range map[string]func(*LogStore) error{
		"acknowledgement": func(s *LogStore) error { return s.AwaitStored(context.Background(), 1) },
		"entry":           func(s *LogStore) error { return s.StoreLogs(newEntries(1, 3, 3)) },
		"deletion":        func(s *LogStore) error { return s.DeleteRange(2, 2) },
		"term":            func(s *LogStore) error { return s.SetUint64(KeyTerm, 2) },
		"vote": func(s *LogStore) error {
			return errors.Join(s.SetUint64([]byte(keyVoteTerm), 2), s.Set([]byte(keyVoteCand), []byte("n2")))
		},
	} {
		for _, want := range []error{nil, errDisk} {
			synctest.Test(t, func(t *testing.T) {
				s, results := overlappingStore(t)
				defer close(results)
				var entry raft.Log
				err := errors.Join(s.StoreLogs(newEntries(1, 1, 2)), s.GetLog(2, &entry))
				if err != nil || entry.Index != 2 {
					t.Fatalf("during the write: entry %d, %v", entry.Index, err)
				}
				done := startWaiting(t, name, func() error { return call(s) })
				results <- want
				if err := <-done; !errors.Is(err, want) {
					t.Errorf("%s: got %v, want %v", name, err, want)
				}
			})
		}
	}
}

func TestConfigurationIsNotWrittenInTheBackground(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, results := overlappingStore(t)
		done := startWaiting(t, "StoreLog", func() error {
			return s.StoreLog(&raft.Log{Index: 1, Type: raft.LogConfiguration})
		})
		close(results)
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}
