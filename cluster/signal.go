package cluster

import "sync"

// signal broadcasts a recurring event to any number of waiting goroutines. Create it with newSignal.
type signal struct {
	mu sync.Mutex
	ch chan struct{}
}

func newSignal() *signal { return &signal{ch: make(chan struct{})} }

// changed returns a channel that is closed at the next call to wake. To avoid missing a change, call changed before
// reading the state that the event is about.
func (s *signal) changed() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ch
}

// wake wakes all waiting goroutines.
func (s *signal) wake() {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.ch)
	s.ch = make(chan struct{})
}
