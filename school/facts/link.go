package facts

import "github.com/hadir-school/hadir/attendance"

// links give parents access to their child's page. They have no reader or routes here; see package parents/link.
var links = Kind{Of: attendance.LinkFact}
