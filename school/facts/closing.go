package facts

import "github.com/hadir-school/hadir/attendance"

// closings have neither a reader nor routes here: package recap computes and stores them.
var closings = Kind{Of: attendance.ClosingFact}
