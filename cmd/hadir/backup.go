package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/schollz/progressbar/v3"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/fsync"
	"github.com/hadir-school/hadir/internal/logs"
	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/store"
)

// backupCmd backs up a cluster.
type backupCmd struct {
	access
	File  string `arg:"" help:"File to write; - for standard output."`
	URL   string `help:"URL of any node or of the load balancer." default:"http://127.0.0.1:8080"`
	Force bool   `help:"Overwrite the file if it exists."`

	Unencrypted bool `help:"Do not encrypt the backup. Anyone who can read the file can then sign in as any user."`
}

// Run implements the command.
func (c *backupCmd) Run(proc *process) error {
	if c.File != "-" {
		if err := checkTarget(c.File, c.Force); err != nil {
			return err
		}
	}
	ctx, _ := proc.untilSignal()
	client, err := c.client(ctx, c.URL)
	if err != nil {
		return err
	}
	in, err := client.Backup(ctx, c.Unencrypted)
	if err != nil {
		return err
	}
	defer in.Close()
	if c.File == "-" {
		h, sum, err := verifyBackup(ctx, proc, "backup", io.TeeReader(in, proc.stdout), -1)
		if err != nil {
			return err
		}
		return describeBackup(proc.stderr, h, sum)
	}
	h, sum, err := writeBackup(ctx, proc, in, c.File, c.Force)
	if err != nil {
		return err
	}
	fmt.Fprintln(proc.stdout, c.File)
	return describeBackup(proc.stdout, h, sum)
}

// checkTarget returns an error if the file may not be written. It runs before the transfer.
func checkTarget(file string, force bool) error {
	info, err := os.Lstat(file)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.IsDir():
		return &serve.UsageError{Text: file + " is a directory: give the name of a file"}
	case !force:
		return &serve.UsageError{Text: file + " already exists: give another name, or --force to overwrite it"}
	}
	return nil
}

// writeBackup writes a backup to a temporary file beside the target, verifies it, and then renames
// it.
func writeBackup(ctx context.Context, proc *process, in io.Reader, file string, force bool) (
	h store.Header, sum attendance.Hash, err error,
) {
	dir := filepath.Dir(file)
	part, err := os.CreateTemp(dir, "."+filepath.Base(file)+".*.part") // mode 0600
	if err != nil {
		return h, sum, err
	}
	defer os.Remove(part.Name()) //nolint:errcheck // already renamed on success
	h, sum, err = verifyBackup(ctx, proc, "backup", io.TeeReader(in, part), -1)
	if err := errors.Join(err, part.Sync(), part.Close()); err != nil {
		return h, sum, err
	}
	if err := publish(part.Name(), file, force); err != nil {
		return h, sum, err
	}
	return h, sum, errors.Join(fsync.Renamed(file), fsync.Dir(dir))
}

// publish renames a file. Without force it replaces nothing, not even a file that was created after
// checkTarget.
func publish(part, file string, force bool) error {
	if force {
		return os.Rename(part, file)
	}
	err := os.Link(part, file)
	if err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}
	// This file system has no hard links.
	if err := checkTarget(file, false); err != nil {
		return err
	}
	return os.Rename(part, file)
}

// verifyBackup reads and verifies a backup, with a progress bar. Its size is -1 if it is unknown.
func verifyBackup(ctx context.Context, proc *process, label string, in io.Reader, size int64) (
	store.Header, attendance.Hash, error,
) {
	show, end := proc.bar(label, size)
	defer end()
	return store.Verify(ctx, &countingReader{r: in, seen: show})
}

// countingReader counts the bytes that are read through it.
type countingReader struct {
	r    io.Reader
	n    int64
	seen func(n int64) // called with the new count after each read
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n += int64(n)
	if n > 0 {
		c.seen(c.n)
	}
	return n, err
}

// bar draws a progress bar if standard error is a terminal. total is -1 if it is unknown. show sets the number of bytes
// done. end removes the bar, and may be called again.
//
//nolint:errcheck // A bar that cannot be drawn must not stop a backup or a restore.
func (proc *process) bar(label string, total int64) (show func(done int64), end func()) {
	if !logs.IsTerminal(proc.stderr) {
		return func(int64) {}, func() {}
	}
	bar := progressbar.NewOptions64(total, progressbar.OptionSetWriter(proc.stderr),
		progressbar.OptionSetDescription(label), progressbar.OptionSetWidth(15),
		progressbar.OptionShowBytes(true), progressbar.OptionShowCount(), progressbar.OptionClearOnFinish(),
		progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionSetSpinnerChangeInterval(0))
	return func(done int64) { bar.Set64(done) }, sync.OnceFunc(func() { bar.Clear() })
}

// describeBackup prints how a backup is protected and what it contains. A cluster without a key encrypts with the
// publicly known development key, which protects nothing.
func describeBackup(out io.Writer, h store.Header, sum attendance.Hash) error {
	public, err := transport.DevelopmentKeys().BackupKeys()
	if err != nil {
		return err
	}
	switch {
	case !h.Encrypted():
		fmt.Fprintln(out, "not encrypted")
	case h.Key == store.FingerprintOf(public[0]):
		fmt.Fprintln(out, "not protected: the cluster runs without a cluster key")
	default:
		fmt.Fprintf(out, "encrypted: a restore needs the cluster key with the fingerprint %s\n", h.Key)
	}
	_, err = fmt.Fprintf(out, "cluster %s, epoch %d, index %d, term %d, schema %d\n"+
		"events up to %d, the last one decided %s\n%s uncompressed, SHA-256 %s\n",
		h.Cluster, h.Epoch, h.Index, h.Term, h.Schema, h.Seq, formatTime(h.Clock), humanize.Bytes(h.Size), sum)
	return err
}

// formatTime formats a time in UTC.
func formatTime(m attendance.Millis) string {
	if m == 0 {
		return "never"
	}
	return m.Time().UTC().Format("2006-01-02 15:04:05 UTC")
}
