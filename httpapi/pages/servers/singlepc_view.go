package servers

import (
	"time"

	"github.com/hadir-school/hadir/ui"
)

// SinglePC is the Servers page of a school with a single server.
type SinglePC struct {
	Cluster
	// Findings lists the problems that the health check has found, the worst first.
	Findings []ui.Warning
	Fault    string // why backups fail, if that is the worst finding; selects the text backupfault.KEY

	CheckIns, Backup, Disk, Clock Check

	LastCheckIn, LastBackup time.Time // zero for none
	// IsBackupApart reports whether the last backup is on another disk than the data.
	IsBackupApart bool
	// NoGate reports whether the school takes attendance only by roll call. An old LastCheckIn is then no sign of
	// trouble.
	NoGate bool
	// Free is the free space on the disk. It is 0 if that is unknown.
	Free    Bytes
	Machine time.Time // what the clock of the PC shows
	// IsTimeKnown reports whether the server trusts its clock, and therefore Now.
	IsTimeKnown bool
}

// AdjustFrame implements [ui.FramedPage]. The page's content shows the whole health status.
func (SinglePC) AdjustFrame(f *ui.Frame) {
	f.Pulse.OnlyTime, f.Pulse.ListsWarnings = true, false
	f.IsCopy = false
}

// Check is the state of a row of SinglePC.
type Check struct {
	State string // selects the text pc.ROW.STATE
	Tone  string // plain if the state is unknown
}

// IsToday reports whether a time is known to be of the present day.
func (p SinglePC) IsToday(t time.Time) bool {
	return p.IsTimeKnown && t.Format(time.DateOnly) == p.Now.Format(time.DateOnly)
}
