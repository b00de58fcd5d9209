package access

import "github.com/hadir-school/hadir/attendance"

// Principal returns the sender of the caller's commands. It tells a guardian from the child, who is the Viewer of both.
func (s *Scope) Principal() attendance.Principal { return s.caller.Principal() }

// HasSent reports whether the caller has sent a photo.
func (s *Scope) HasSent(p attendance.Photo) bool { return p.IsFrom(s.Principal(), s.caller.Sender()) }
