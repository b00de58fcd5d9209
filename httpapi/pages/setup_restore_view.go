package pages

import "github.com/hadir-school/hadir/httpapi/pages/servers"

// SetupRestore is the form that restores a backup.
type SetupRestore struct {
	// Key is the backup key, as it was typed.
	Key      string
	Refusal  string // selects the text restorestop.REFUSAL, whose value is Detail
	Detail   any
	Obstacle *SetupObstacle // optional

	// Found lists the backups on the disks of this machine, the best first.
	Found []FoundBackup
}

// FoundBackup is a backup that the server can read without an upload.
type FoundBackup struct {
	servers.BackupFile
	Path string
	// Chosen reports whether the form has selected this backup.
	Chosen bool
}
