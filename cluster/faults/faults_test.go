package faults

import (
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestWrongClockMeasuresDurationsCorrectly(t *testing.T) {
	now := time.Now()
	f := New()
	for _, seconds := range []int64{0, 7 * 3600, -7 * 3600, 3, -3} {
		f.Set(State{ClockSeconds: seconds})
		shown := f.adjust(now)
		if got := shown.UnixMilli() - now.UnixMilli(); got != 1000*seconds {
			t.Errorf("%d s: the clock shows %d ms more", seconds, got)
		}
		if d := shown.Sub(now); d != 0 {
			t.Errorf("%d s: %s have passed", seconds, d)
		}
		if plain := now.Round(0); f.adjust(plain).Sub(plain) != time.Duration(seconds)*time.Second {
			t.Errorf("%d s: without a monotonic reading: %s", seconds, f.adjust(plain))
		}
	}
}

func TestNilFaultsChangeNothing(t *testing.T) {
	var f *Faults
	f.DelayWrite()
	free, err := f.WrapFree(func() (uint64, error) { return 7, nil })()
	if now := time.Now(); free != 7 || err != nil || f.adjust(now) != now || f.WrapConn(nil, false) != nil {
		t.Errorf("%d bytes free, %v, %s", free, err, f.adjust(now))
	}
}

func TestDiskIsSlowAndFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := New()
		f.Set(State{WriteMillis: 300, DiskFull: true})
		began := time.Now()
		f.DelayWrite()
		if took := time.Since(began); took != 300*time.Millisecond {
			t.Errorf("a write takes %s longer", took)
		}
		if free, err := f.WrapFree(func() (uint64, error) { return 7, nil })(); free != 0 || err != nil {
			t.Errorf("%d bytes are free, %v", free, err)
		}
	})
}

// TestDelayedBytesArriveInOrder checks that the peer reads what was written under any network
// fault.
func TestDelayedBytesArriveInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := New()
		near, far := net.Pipe()
		c := f.WrapConn(near, false)
		got := make(chan byte, 100)
		go func() {
			defer close(got)
			var b [1]byte
			for {
				if _, err := io.ReadFull(far, b[:]); err != nil {
					return
				}
				got <- b[0]
			}
		}()
		write := func(from, to byte) {
			for b := from; b < to; b++ {
				if n, err := c.Write([]byte{b}); n != 1 || err != nil {
					t.Errorf("write %d: %d, %v", b, n, err)
				}
			}
		}
		f.Set(State{Mute: true})
		write(0, 5)
		time.Sleep(time.Minute)
		if len(got) > 0 {
			t.Errorf("%d bytes arrived from a mute node", len(got))
		}
		f.Set(State{Lossy: true})
		write(5, 40)
		time.Sleep(time.Second)
		f.Set(State{})
		write(40, 50)
		time.Sleep(time.Second)
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		next := byte(0)
		for b := range got {
			if b != next {
				t.Fatalf("got %d, want %d", b, next)
			}
			next++
		}
		if next != 50 {
			t.Errorf("%d of 50 bytes arrived", next)
		}
	})
}

func TestFirewallBlocksOnlyInboundConnections(t *testing.T) {
	for _, inbound := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			f := New()
			near, far := net.Pipe()
			defer far.Close()
			read := make(chan error, 1)
			go func() {
				_, err := f.WrapConn(near, inbound).Read(make([]byte, 1))
				read <- err
			}()
			synctest.Wait()
			f.Set(State{Firewall: true})
			if _, err := far.Write([]byte{1}); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if blocked := len(read) == 0; blocked != inbound {
				t.Errorf("inbound %t: blocked %t", inbound, blocked)
			}
			f.Set(State{})
			if err := <-read; err != nil {
				t.Errorf("after the fault: %v", err)
			}
		})
	}
}

func TestMuteConnectionHasALimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := New()
		f.Set(State{Mute: true})
		near, far := net.Pipe()
		defer far.Close()
		c := f.WrapConn(near, false)
		if _, err := c.Write(make([]byte, maxHeld)); err != nil {
			t.Error(err)
		}
		if _, err := c.Write([]byte{1}); err == nil {
			t.Error("more bytes were delayed than the limit")
		}
		if err := c.Close(); err != nil { // and no goroutine is left
			t.Error(err)
		}
	})
}

func TestFollowReadsChangesOfTheFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "faults.json")
	f := New()
	done := make(chan error, 1)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() { done <- f.Follow(ctx, file) }()
	for _, want := range []State{{ClockSeconds: 5, Mute: true}, {}} {
		_, changed := f.current()
		if err := Save(file, want); err != nil {
			t.Fatal(err)
		}
		<-changed
		if s, _ := f.current(); s != want {
			t.Errorf("%+v, want %+v", s, want)
		}
	}
	if err := os.WriteFile(file, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err == nil {
		t.Error("an invalid file was accepted")
	}
}
