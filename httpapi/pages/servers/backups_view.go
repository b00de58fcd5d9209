package servers

import (
	"fmt"
	"time"

	"github.com/hadir-school/hadir/ui"
)

// Backups is the page with the backups of all servers.
type Backups struct {
	ui.Inputs
	// Refused is why the folder or the file that the user has named in a form cannot be used.
	Refused string
	// Overdue names the servers whose backup is overdue.
	Overdue  []string
	OneDisk  bool // the only recent backup is on the disk of the data
	Keyless  bool // the server has no backup key
	Sheet    bool // the recovery sheet, which contains the backup key, has been shown
	OldSheet bool // the sheet that was shown has only a former key
	Servers  []BackupServer
}

// BackupServer shows a server's backup folder and its last result.
type BackupServer struct {
	Name string
	// Silent reports whether the server does not answer, and Running whether it is making a backup.
	Silent, Running bool
	// Good is the time of the last successful backup, or zero.
	Good time.Time
	// SameDisk reports whether the backup is on the same disk as the data. Alone reports whether it was made without
	// the other servers, so that it may lack the newest check-ins.
	SameDisk, Alone bool
	// Fault is why the last backup failed, and selects the text backupfault.FAULT. Detail is the error.
	Fault, Detail string
	Dir           string
	// Default reports whether Dir is the default folder.
	Default bool
	Files   []BackupFile
	Disks   []BackupDisk
}

// BackupFile is a stored backup.
type BackupFile struct {
	Name string
	At   time.Time
	Size Bytes
	// OldKey is the id of the backup's key if the server no longer uses that key. Otherwise it is "".
	OldKey string

	// Damaged reports whether the file is damaged, and Future whether it is dated in the future.
	Damaged, Future bool
}

// BackupDisk is a disk that can be chosen.
type BackupDisk struct {
	Dir  string
	Free Bytes // 0 if unknown
}

// Bytes is a size in bytes.
type Bytes uint64

// String returns the size as a whole number in kB, MB, GB or TB. It changes to the next unit at 10,000, as from 9999 kB
// to 10 MB.
func (b Bytes) String() string {
	size, units := (uint64(b)+999)/1000, []string{"kB", "MB", "GB", "TB"}
	for ; size >= 10_000 && len(units) > 1; units = units[1:] {
		size /= 1000
	}
	return fmt.Sprintf("%d %s", size, units[0])
}

// RecoverySheet is the page that shows the backup key. If Keys is empty, it asks for the password.
type RecoverySheet struct {
	ui.Inputs
	Keyless bool
	Keys    []SheetKey
	Servers []BackupServer
}

// ShowsSecret implements [ui.SecretPage].
func (RecoverySheet) ShowsSecret() {}

// SheetKey is a backup key, split into groups of characters.
type SheetKey struct {
	ID     string
	Groups []string
}
