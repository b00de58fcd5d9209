package backup

import (
	"errors"
	"io/fs"
	"slices"

	"github.com/hadir-school/hadir/store"
)

// Fault is an error code that identifies why a backup failed or a folder was rejected. It is stored, and sent to other
// nodes.
type Fault string

// These are the error codes of backups.
const (
	ErrMissing  Fault = "missing"   // the folder or its disk is absent
	ErrFull     Fault = "full"      // the disk of the folder is full
	ErrDataFull Fault = "data_full" // the node needs the remaining space of its own disk
	ErrDenied   Fault = "denied"    // the folder is read-only for this process
	ErrFolder   Fault = "folder"    // the path cannot be a folder for backups
	ErrReadBack Fault = "read_back" // the written file fails the check
	ErrDamaged  Fault = "damaged"   // the node's state fails the check
	ErrNoFile   Fault = "no_file"   // the folder has no backup of this name
	ErrNoAnswer Fault = "no_answer" // the node or its disk has not answered in time
	ErrOther    Fault = "other"
)

var faultTexts = map[Fault]string{
	ErrMissing:  "backup folder is missing: plug its disk in, or choose another folder",
	ErrFull:     "backup disk is full: free space on it, or choose a larger one",
	ErrDataFull: "disk of the data directory has too little room for a backup: free space on it",
	ErrDenied:   "backup folder is not writable: let the user of hadir write to it, or choose another folder",
	ErrFolder:   "backups need the full path of a folder outside of the data directory",
	ErrReadBack: "backup is damaged when it is read back: replace the disk",
	ErrDamaged:  "state of this node is damaged: keep the earlier backups",
	ErrNoFile:   "no such backup",
	ErrNoAnswer: "node or its backup disk does not answer",
}

// Error implements error.
func (f Fault) Error() string {
	if text, known := faultTexts[f]; known {
		return text
	}
	return "backup failed"
}

// FaultOf returns the error code for err, or "" for nil.
func FaultOf(err error) Fault {
	if f, ok := errors.AsType[Fault](err); ok || err == nil {
		return f
	}
	is := func(target error) bool { return errors.Is(err, target) }
	switch {
	case slices.ContainsFunc(fullErrors, is):
		return ErrFull
	case is(fs.ErrPermission), slices.ContainsFunc(readOnlyErrors, is):
		return ErrDenied
	case is(fs.ErrNotExist), slices.ContainsFunc(unpluggedErrors, is):
		return ErrMissing
	case is(store.ErrBackup):
		return ErrReadBack
	case is(store.ErrCorrupt):
		return ErrDamaged
	}
	return ErrOther
}
