package setup

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/datadir"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/jobs/backup"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/store"
)

// This file lets a school that has lost its server continue on a new machine. In the setup pages, the user uploads a
// backup or selects one on a USB disk, and types the cluster key from the printed recovery sheet.

const (
	// maxBackup bounds an upload in bytes. The free space of the disk is the real limit.
	maxBackup = 1 << 40
	// uploadIdleTimeout is how long an upload may make no progress.
	uploadIdleTimeout = 30 * time.Second
	// restoreCopies is the disk space that a restore needs, as a multiple of the state's size.
	restoreCopies = 3
)

// Restored describes the backup that a node has restored, for the final setup page.
type Restored struct {
	At     time.Time // the time of the backup's last change, in the school's zone
	NewKey bool      // new backups are encrypted with another key than the restored one
}

var errNoFile = errors.New("the form has no backup")

// spaceError reports how many bytes of free disk space are missing.
type spaceError struct{ missing uint64 }

func (e spaceError) Error() string {
	return fmt.Sprintf("%s: %d bytes more", datadir.ErrNoSpace, e.missing)
}

// keyError means that a backup needs the key with this id.
type keyError struct{ id store.Fingerprint }

func (e keyError) Error() string { return "the backup needs the key " + e.id.String() }

// restoreSchool serves the setup mode that restores a backup. It verifies the whole file, and stores it for the node,
// which restores it when it starts.
func (s *Server) restoreSchool(r *web.Request) error {
	page := s.restorePage(r)
	if isRead(r) {
		return s.pages.Send(r, http.StatusOK, page)
	}
	r.WriteWithin(0) // the check takes as long as the disk needs
	err := s.receiveAndFinish(r, &page)
	if err == nil {
		return nil
	}

	// A browser shows the response only after it has sent everything.
	if _, err := io.Copy(io.Discard, idleTimeoutReader{r, r.HTTP.Body}); err != nil {
		s.Log.Warn("upload of a backup was interrupted", "error", err)
	}
	r.WriteWithin(web.ResponseTimeout)
	status := http.StatusUnprocessableEntity
	if page.Refusal, page.Detail = refusalOf(err); page.Refusal == "" {
		page.Obstacle, status = s.obstacle(err)
	}
	return s.pages.Send(r, status, page)
}

// restorePage returns the empty form, which lists the backups found on this machine's disks. The list is needed because
// the Debian package mounts a USB disk for the service alone, so a browser cannot select a file from it. A hosted
// school gets no list, because the backups on its machine belong to other schools.
func (s *Server) restorePage(r *web.Request) (page pages.SetupRestore) {
	if s.Proxies.Hosting.IsOn() {
		return page
	}
	for i, f := range backup.Find(s.Dir, s.BackupDir, r.Began) {
		file := servers.BackupFile{At: f.At, Size: servers.Bytes(f.Size), Future: f.Future}
		page.Found = append(page.Found, pages.FoundBackup{BackupFile: file, Path: f.Path(), Chosen: i == 0})
	}
	return page
}

// refusalOf returns the key of a translated message, and its argument, for an error in the form's input. The key is ""
// for any other error.
func refusalOf(err error) (string, any) {
	if e, ok := errors.AsType[*transport.TypingError](err); ok && e.Group > 0 {
		return "group", e.Group // the group of characters on the recovery sheet that has a typo
	}
	if e, ok := errors.AsType[keyError](err); ok {
		return "key", e.id
	}
	if e, ok := errors.AsType[spaceError](err); ok {
		return "space", e.missing>>20 + 1 // in MiB, rounded up
	}
	switch {
	case errors.Is(err, transport.ErrBadKey):
		return "typing", nil
	case errors.Is(err, errNoFile):
		return "nofile", nil
	case errors.Is(err, store.ErrFutureSchema):
		return "newer", nil
	case errors.Is(err, store.ErrBackup) && backup.FaultOf(err) != backup.ErrFull:
		return "damaged", nil
	}
	return "", nil
}

// receiveAndFinish reads the form, and ends the setup if its backup can be restored. It stores the form's values in
// page, so that the form can be shown again after an error.
func (s *Server) receiveAndFinish(r *web.Request, page *pages.SetupRestore) error {
	s.uploading.Lock()
	defer s.uploading.Unlock()
	if needed, err := choices.NeedsSetup(s.Dir); err != nil {
		return err
	} else if !needed {
		return r.Redirect(latePath)
	}
	if err := store.CleanIncoming(s.Dir); err != nil {
		return err
	}
	file, err := os.CreateTemp(s.Dir, "upload-*.incoming")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name()) //nolint:errcheck // already renamed on success

	var key string
	if err = s.receive(r, file, page); err == nil {
		key, err = s.checkBackup(r.HTTP.Context(), file, page.Key)
	}
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	c, err := s.propose(r.HTTP)
	if err != nil {
		return err
	}
	// The rename becomes durable when finish stores the choices, which syncs the directory.
	if err := os.Rename(file.Name(), choices.BackupPath(s.Dir)); err != nil {
		return err
	}
	// UTC is a placeholder, because the backup contains the school's time zone.
	c.Founding = &choices.Founding{Restore: true, TimeZone: "UTC"}
	return s.finish(r, outcome{choices: c, key: key})
}

// receive reads the form, and writes the backup to file: the uploaded one, or else the one selected from page.Found.
func (s *Server) receive(r *web.Request, file io.Writer, page *pages.SetupRestore) error {
	form, err := r.HTTP.MultipartReader()
	var size int64
	var found string
	for err == nil {
		var part *multipart.Part
		if part, err = form.NextPart(); err != nil {
			break
		}
		switch in := (idleTimeoutReader{r, part}); part.FormName() {
		case "cluster_key":
			page.Key, err = readText(in)
		case "found":
			found, err = readText(in)
		case "backup":
			size, err = io.Copy(spaceCheckingWriter{s, file}, in)
		}
	}

	// The loop always ends with an error, which is io.EOF after a complete form. Any other error, except from this
	// machine's disk, means a broken upload.
	_, isDisk := errors.AsType[*os.PathError](err)
	_, isFull := errors.AsType[spaceError](err)
	switch {
	case isDisk, isFull:
		return err
	case size == 0 && found == "":
		return errNoFile
	case !errors.Is(err, io.EOF):
		return fmt.Errorf("%w: %w", store.ErrBackup, err)
	}
	// The request is read completely, so remove its deadline.
	r.ReadWithin(0)
	if size > 0 {
		return nil
	}

	if !slices.ContainsFunc(page.Found, func(f pages.FoundBackup) bool { return f.Path == found }) {
		return errNoFile // its disk was pulled out
	}
	for i, f := range page.Found {
		page.Found[i].Chosen = f.Path == found
	}
	return copyFile(spaceCheckingWriter{s, file}, found)
}

func readText(r io.Reader) (string, error) {
	text, err := io.ReadAll(io.LimitReader(r, maxForm))
	if err != nil {
		return "", err
	}
	return strings.ToValidUTF8(string(text), "?"), nil
}

func copyFile(w io.Writer, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}

// idleTimeoutReader reads from a request's body, and extends the deadline before each read. A slow upload may therefore
// take any time, as long as it makes progress.
type idleTimeoutReader struct {
	request *web.Request
	part    io.Reader
}

func (r idleTimeoutReader) Read(p []byte) (int, error) {
	r.request.ReadWithin(uploadIdleTimeout)
	return r.part.Read(p)
}

// spaceCheckingWriter writes to a file in the data directory. It fails once the disk has less free space than a node
// needs.
type spaceCheckingWriter struct {
	server *Server
	file   io.Writer
}

func (w spaceCheckingWriter) Write(p []byte) (int, error) {
	if err := w.server.needSpace(0); err != nil {
		return 0, err
	}
	return w.file.Write(p)
}

// needSpace returns a spaceError unless the disk has room for the given bytes, in addition to what a running node
// needs.
func (s *Server) needSpace(bytes uint64) error {
	const forFounding = 256 << 20 // the first files of the node, and what a restore leaves spare
	free, err := datadir.Free(s.Dir)
	if needed := bytes + s.MinFree + forFounding; err == nil && free < needed {
		return spaceError{needed - free}
	}
	return err
}

// checkBackup verifies a backup as the restore will, and returns the cluster key for the restored school. typed is the
// key that the user has entered.
func (s *Server) checkBackup(ctx context.Context, file io.ReaderAt, typed string) (string, error) {
	whole := func() io.Reader { return io.NewSectionReader(file, 0, maxBackup) }
	// The digest comes first, so that a damaged header is not taken for another key or version.
	h, _, err := store.Verify(ctx, whole())
	if err != nil {
		return "", err
	}
	// The backup uses commands that this version of hadir does not know.
	if h.Level > attendance.Level {
		return "", store.ErrFutureSchema
	}

	key, err := clusterKey(typed)
	if err != nil {
		return "", err
	}
	keys, err := transport.ParseKeys(key)
	if err != nil {
		return "", err
	}
	backupKeys, err := keys.BackupKeys()
	if err != nil {
		return "", err
	}
	if err := s.needSpace(restoreCopies * min(h.Size, maxBackup)); err != nil {
		return "", err
	}
	if _, err = backup.Check(ctx, whole(), backupKeys, s.Dir); errors.Is(err, store.ErrBackupKey) {
		err = keyError{h.Key}
	}
	return key, err
}

// clusterKey converts the user's input to the content of a key file. The input is either that content, or the groups of
// characters on a printed recovery sheet. For empty input it generates a new key, which suits an unencrypted backup.
func clusterKey(typed string) (string, error) {
	if strings.TrimSpace(typed) == "" {
		return transport.GenerateKey(rand.Reader)
	}
	if _, err := transport.ParseKeys(typed); err == nil {
		return typed, nil
	}
	return transport.ParsePaper(typed)
}
