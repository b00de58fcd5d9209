package sheet

import (
	"errors"
	"fmt"
	"os"

	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/private"
)

// maxLarge is the number of large workbooks that a Spool builds at a time, for each of Encode and NewWriter. Each
// takes about 32 MiB for its rows.
const maxLarge = 2

// Spool bounds the memory of a node's workbooks. It keeps the rows of a large workbook in temporary files, and lets
// large workbooks take turns. Its methods may be called concurrently.
//
// The zero Spool builds every workbook at once, and in memory.
type Spool struct {
	dir        string
	checkSpace func() error
	clock      clock.Clock

	// These semaphores contain a value for each large workbook. A slow client prolongs the turn of a stream, so files
	// have separate turns.
	files, streams chan struct{}
}

// NewSpool returns a Spool whose temporary files are in dir. It deletes dir, with any files that a crash has left, so
// no other Spool may use dir. checkSpace returns an error if the disk is too full for more temporary data.
func NewSpool(dir string, checkSpace func() error, c clock.Clock) (*Spool, error) {
	if err := os.RemoveAll(dir); err != nil {
		return nil, fmt.Errorf("cannot delete temporary workbooks: %w", err)
	}
	return &Spool{
		dir: dir, checkSpace: checkSpace, clock: c,
		files: make(chan struct{}, maxLarge), streams: make(chan struct{}, maxLarge),
	}, nil
}

// tempDir returns the directory in which excelize creates its files. It is never empty, which would select the
// system's directory. No file can be created below the null device, so the rows of the zero Spool stay in memory.
func (s *Spool) tempDir() string {
	if s.dir == "" {
		return os.DevNull
	}
	return s.dir
}

// prepare creates the directory, and checks that it accepts a file. excelize ignores an error in creating its file,
// and would keep all further rows in memory.
func (s *Spool) prepare() error {
	if s.dir == "" {
		return nil
	}
	if err := s.checkSpace(); err != nil {
		return err
	}
	if err := private.MkdirAll(s.dir); err != nil {
		return err
	}
	probe, err := os.CreateTemp(s.dir, "probe-")
	if err != nil {
		return err
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}
