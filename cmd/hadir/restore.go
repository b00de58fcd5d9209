package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/node/textfile"
	"github.com/hadir-school/hadir/store"
)

// restoreCmd restores a backup into an empty cluster, as a copy. It verifies the whole file before it sends it.
type restoreCmd struct {
	access
	File    string `arg:"" help:"Backup file."`
	URL     string `help:"URL of a node of the empty cluster." default:"http://127.0.0.1:8080"`
	KeyFile string `help:"File with the backup's cluster key, if the empty cluster's key differs." placeholder:"FILE"`
}

// Run implements the command.
func (c *restoreCmd) Run(proc *process) error {
	f, err := os.Open(c.File)
	if err != nil {
		return err
	}
	defer f.Close()
	ctx, _ := proc.untilSignal()
	size, err := checkBackup(ctx, proc, f)
	if err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	client, err := c.client(ctx, c.URL)
	if err != nil {
		return err
	}

	// Send the backup, with a progress bar.
	show, end := proc.bar("sending", size)
	var mu sync.Mutex
	answered := false // after an early response, net/http may still read the backup in a goroutine of its own
	sent := func(n int64) {
		mu.Lock()
		defer mu.Unlock()
		if answered {
			return
		}
		show(n)
		if n == size {
			end()
			fmt.Fprintln(proc.stderr, "restoring …")
		}
	}
	done, err := c.send(ctx, client, &countingReader{r: f, seen: sent}, size)
	mu.Lock()
	answered = true
	mu.Unlock()
	end()
	if err != nil {
		return err
	}
	fmt.Fprintf(proc.stdout, "restored: events up to %d, epoch %s\n", done.Seq, done.Epoch)
	if len(done.Waiting) > 0 {
		fmt.Fprintf(proc.stdout, "%s: not joined yet, and without a vote until then: see hadir cluster status\n", strings.Join(done.Waiting, ", "))
	}
	_, err = fmt.Fprint(proc.stdout, afterRestore)
	return err
}

const afterRestore = `All sessions have ended: sign in again with the passwords of the backup.
Repeat what was done after the backup: replacing guardians' links, printed cards and the school's CA,
erasing and deactivating people, and revoking devices. The page /admin/restored has the whole list.

THE SCHOOL IS A COPY: it sends no messages, webhooks or exports, and makes no backups.
If it replaces the old servers, switch them off, and run: hadir confirm-restore
`

// confirmRestoreCmd makes a restored copy the real school.
type confirmRestoreCmd struct {
	access
	URL string `help:"URL of a node of the restored cluster." default:"http://127.0.0.1:8080"`
}

// Run implements the command.
func (c *confirmRestoreCmd) Run(proc *process) error {
	ctx, _ := proc.untilSignal()
	client, err := c.client(ctx, c.URL)
	if err != nil {
		return err
	}
	if err := client.ConfirmRestore(ctx); err != nil {
		return err
	}
	_, err = fmt.Fprintln(proc.stdout, "this is the real school: it sends messages, and makes backups")
	return err
}

// send sends a backup to the cluster. With --key-file it decrypts the backup first, so the nodes never get the old key.
func (c *restoreCmd) send(ctx context.Context, client api.Client, backup io.Reader, size int64) (api.Restored, error) {
	if c.KeyFile == "" {
		return client.Restore(ctx, backup, size)
	}
	keys, err := readBackupKeys(c.KeyFile)
	if err != nil {
		return api.Restored{}, fmt.Errorf("--key-file: %w", err)
	}
	plain, err := store.Decrypt(ctx, backup, keys)
	if err != nil {
		return api.Restored{}, err
	}
	return client.Restore(ctx, plain, -1) // The decrypted size is unknown.
}

func readBackupKeys(path string) ([][]byte, error) {
	text, err := textfile.ReadValues(path)
	if err != nil {
		return nil, err
	}
	keys, err := transport.ParseKeys(text)
	if err != nil {
		return nil, err
	}
	return keys.BackupKeys()
}

// checkBackup verifies a backup, seeks back to its start and returns its size.
func checkBackup(ctx context.Context, proc *process, f *os.File) (size int64, err error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	if !info.Mode().IsRegular() {
		return 0, errors.New("not a regular file: a backup is read twice")
	}
	h, sum, err := verifyBackup(ctx, proc, "checking", f, info.Size())
	if err != nil {
		return 0, err
	}
	if err := describeBackup(proc.stderr, h, sum); err != nil {
		return 0, err
	}
	_, err = f.Seek(0, io.SeekStart)
	return info.Size(), err
}
