package facts

import "github.com/hadir-school/hadir/attendance"

// closings are the final monthly reports of groups, which the school prints and signs. Callers cannot enter them, so
// this Kind defines no input fields and no API routes. Package recap computes and stores them.
var closings = Kind{Of: attendance.ClosingFact}
