package facts

import "github.com/hadir-school/hadir/attendance"

// notices record the messages to guardians, such as one about an absence. Only nodes create them, and package notices
// lists them, so this Kind defines no input fields and no API routes.
var notices = Kind{Of: attendance.NoticeFact}
