package access

import "github.com/hadir-school/hadir/attendance"

// Principal returns the identity that the caller's commands carry. It distinguishes a guardian from the child, unlike
// s.Viewer, which is the child's account for both.
func (s *Scope) Principal() attendance.Principal { return s.caller.Principal() }

// HasSent reports whether the caller has uploaded p, the photo of a letter that explains an absence.
func (s *Scope) HasSent(p attendance.Photo) bool { return p.IsFrom(s.Principal(), s.caller.Sender()) }
