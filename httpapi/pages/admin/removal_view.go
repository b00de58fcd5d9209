package admin

import (
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/ui"
)

// RemovalPage asks whether to remove people who were entered by mistake, and then shows the result.
type RemovalPage struct {
	ui.Inputs
	Picked   devices.Picked
	Action   string
	CheckIns map[uint64]int // the number of check-ins, by the id of each person who has any

	IsDone bool
	Undo   ui.Undo
}

// AllCheckIns returns the number of check-ins of all the people.
func (p RemovalPage) AllCheckIns() (sum int) {
	for _, n := range p.CheckIns {
		sum += n
	}
	return sum
}
