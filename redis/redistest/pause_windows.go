package redistest

// Pause skips the test, because Windows has no signal that suspends a process.
func (s *Server) Pause() { s.t.Skip("needs a signal that suspends Redis") }

// Resume does nothing, because no process is ever paused on Windows.
func (s *Server) Resume() {}
