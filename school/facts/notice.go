package facts

import "github.com/hadir-school/hadir/attendance"

// notices has no routes here. Only nodes create notices, and package notices lists them with their holds.
var notices = Kind{Of: attendance.NoticeFact}
