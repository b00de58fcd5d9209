package facts

import "github.com/hadir-school/hadir/attendance"

// links are the secret URLs at which guardians view their child's attendance. Package parents/link manages them, so
// this Kind defines no input fields and no API routes.
var links = Kind{Of: attendance.LinkFact}
