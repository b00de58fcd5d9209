package proc

import "runtime"

// starter starts processes on one thread that lives as long as the Set. The kernel kills a child
// when the thread that started it ends, and Go may end other threads at any time.
func (s *Set) starter() {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	for start := range s.starts {
		start()
	}
}
