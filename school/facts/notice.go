package facts

import "github.com/hadir-school/hadir/attendance"

// notices record messages to parents. They have no routes here: only nodes create them, and package notices lists them.
var notices = Kind{Of: attendance.NoticeFact}
