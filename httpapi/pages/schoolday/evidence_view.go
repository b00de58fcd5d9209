package schoolday

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Remote is a check-in that may have been made away from school. The zero value shows nothing.
type Remote struct {
	Kind string // "in" or "out"
	At   time.Time
	Why  ui.Label // remote or outside
}
