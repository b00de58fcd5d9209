//go:build unix

package redistest

import "syscall"

// Pause suspends the process. Its connections stay open, and get no responses.
func (s *Server) Pause() { s.signal(syscall.SIGSTOP) }

// Resume continues a paused process.
func (s *Server) Resume() { s.signal(syscall.SIGCONT) }
