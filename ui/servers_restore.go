package ui

// SetupRestore is the form that restores a backup.
type SetupRestore struct {
	Key      string // as it was typed
	Refusal  string // selects the text restorestop.REFUSAL, whose value is Detail
	Detail   any
	Obstacle *SetupObstacle // optional

	Found []FoundBackup // on the disks of this machine, the best first
}

// FoundBackup is a backup that the server can read without an upload.
type FoundBackup struct {
	BackupFile
	Path   string
	Chosen bool
}
