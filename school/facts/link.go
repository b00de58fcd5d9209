package facts

import "github.com/hadir-school/hadir/attendance"

// links have neither a reader nor routes here: package family issues and opens them.
var links = Kind{Of: attendance.LinkFact}
