package access

import "github.com/hadir-school/hadir/attendance"

// Principal returns the sender of the caller's commands. Unlike s.Viewer, it distinguishes a guardian from the child:
// s.Viewer is the child for both callers.
func (s *Scope) Principal() attendance.Principal { return s.caller.Principal() }

// HasSent reports whether the caller is the sender of the photo p.
func (s *Scope) HasSent(p attendance.Photo) bool { return p.IsFrom(s.Principal(), s.caller.Sender()) }
