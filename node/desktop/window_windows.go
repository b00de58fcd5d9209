package desktop

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"unsafe"

	"golang.org/x/sys/windows"

	"github.com/hadir-school/hadir/internal/private"
)

// ErrRunning means that a window or the service runs a node in the data directory.
var ErrRunning = errors.New("hadir already runs in another window or as a service: stop that first")

// DataDir returns the default data directory, usually C:\ProgramData\hadir.
func DataDir() (string, error) {
	dir, err := windows.KnownFolderPath(windows.FOLDERID_ProgramData, 0)
	if err != nil {
		return "", fmt.Errorf("cannot find the folder ProgramData: %w", err)
	}
	return filepath.Join(dir, "hadir"), nil
}

// Lock creates a data directory if needed, and claims it until the result is closed or the process ends. The error is
// ErrRunning if another process has claimed it.
func Lock(dir string) (io.Closer, error) {
	if err := private.MkdirAll(dir); err != nil {
		return nil, err
	}
	path := filepath.Join(dir, "running.lock")
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return nil, err
	}
	const unshared = 0
	h, err := windows.CreateFile(name, windows.GENERIC_WRITE, unshared, nil, windows.OPEN_ALWAYS, 0, 0)
	if errors.Is(err, windows.ERROR_SHARING_VIOLATION) {
		return nil, ErrRunning
	} else if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}
	return os.NewFile(uintptr(h), path), nil
}

// OwnsWindow reports whether the console was opened for this process, as by a double click, and closes with it.
func OwnsWindow() bool {
	// Count the processes that are attached to the console. After a start from a terminal, the shell is attached too.
	var ids [2]uint32
	list := windows.NewLazySystemDLL("kernel32.dll").NewProc("GetConsoleProcessList")
	n, _, _ := list.Call(uintptr(unsafe.Pointer(&ids[0])), uintptr(len(ids))) // 0 without a console
	return n == 1
}

// IgnoreClicks turns off the selection of text by a click. While text is selected, Windows blocks all output, and with
// it a node that logs.
func IgnoreClicks() error {
	var mode uint32
	if windows.GetConsoleMode(windows.Stdin, &mode) != nil {
		return nil //nolint:nilerr // the input is no console
	}
	return windows.SetConsoleMode(windows.Stdin, mode&^windows.ENABLE_QUICK_EDIT_MODE|windows.ENABLE_EXTENDED_FLAGS)
}

// Browse opens a URL in the user's browser.
func Browse(url string) error {
	target, err := windows.UTF16PtrFromString(url)
	if err != nil {
		return err
	}
	return windows.ShellExecute(0, nil, target, nil, nil, windows.SW_SHOWNORMAL)
}
