package store

import (
	"io/fs"
	"os"

	"golang.org/x/sys/windows"
)

const (
	// defaultMmap is the size of state.db's memory map. Windows makes the file as large as its map, so this covers only
	// about a year of a school with 1 000 pupils.
	defaultMmap = 256 << 20
	// replacesMappedFiles is whether a rename can replace a file that is mapped into memory.
	replacesMappedFiles = false
)

// openMovable opens or creates a file for reading and writing. Unlike a file from os.OpenFile, it can be renamed while
// it is open.
func openMovable(name string, _ int, _ os.FileMode) (*os.File, error) {
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE
	path, err := windows.UTF16PtrFromString(name)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	h, err := windows.CreateFile(path, windows.GENERIC_READ|windows.GENERIC_WRITE, share, nil,
		windows.OPEN_ALWAYS, windows.FILE_ATTRIBUTE_NORMAL, 0)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	return os.NewFile(uintptr(h), name), nil
}
