package host

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/node/textfile"
)

// A host, a machine that runs many schools, keeps their backups off-site, so that they survive its loss. This file
// reads and writes that storage, the remote, with rclone. An uploaded backup is called a copy. A file called a claim
// records which host owns the remote, and may write to it.

const (
	sealedSuffix = ".sealed"
	hostFile     = "host" + sealedSuffix // contains the host's Settings
	// newestFile contains the name of a school's newest copy. The times in the names cannot be trusted for that,
	// because the clock may have been wrong.
	newestFile = "newest" + sealedSuffix
)

// The exit codes of rclone for a folder and a file that do not exist.
const (
	exitNoFolder = 3
	exitNoFile   = 4
)

var (
	errSealed  = errors.New("is damaged, or was sealed with another operator's key")
	errMissing = errors.New("does not exist")
)

// hardDelete has the flags that make rclone free the space of a deleted file. By default, these providers keep it.
var hardDelete = []string{
	"--drive-use-trash=false", "--b2-hard-delete", "--jottacloud-hard-delete", "--sugarsync-hard-delete",
}

// isUnusable reports whether err means that the remote is reachable, but a sealed file is missing or cannot be
// decrypted.
func isUnusable(err error) bool { return errors.Is(err, errSealed) || errors.Is(err, errMissing) }

// remote is the off-site folder that stores the copies, accessed through rclone. Each change first checks that this
// host owns the folder. A sealed file in it is encrypted and authenticated with the operator's key.
type remote struct {
	place string // in rclone's syntax, NAME:FOLDER
	aead  cipher.AEAD
	claim claim // this host's claim; a higher claim on the remote forbids writing
	clock clock.Clock
}

// newRemote returns the remote at place. key is the text of the operator's key.
func (h *Host) newRemote(place, key string) (*remote, error) {
	keys, err := transport.ParseKeys(key)
	if err != nil {
		return nil, fmt.Errorf("cannot read the operator's key: %w", err)
	}
	derived, err := keys.BackupKeys()
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(derived[0])
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		return nil, err
	}
	own, err := h.ownClaim()
	if err != nil {
		return nil, err
	}
	return &remote{place: place, aead: aead, claim: own, clock: h.Clock}, nil
}

// remote returns the remote of this host.
func (h *Host) remote(s Settings) (*remote, error) {
	key, err := textfile.ReadValues(h.path(keyFile))
	if err != nil {
		return nil, err
	}
	return h.newRemote(s.CopyTo, key)
}

// remoteFunc is an operation on a host's remote. copies contains the names of each school's files there.
type remoteFunc func(r *remote, copies map[string][]string) error

// withRemote takes the lock that serializes the hadir host commands, and calls f if this host owns its remote. If
// another host has taken the remote over by a restore, withRemote stops the schools.
func (h *Host) withRemote(ctx context.Context, f remoteFunc) error {
	if _, err := h.settings(); err != nil {
		return err
	}
	unlock, err := h.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	return h.stopIfReplaced(ctx, h.asOwner(ctx, f))
}

// asOwner calls f if this host owns its remote. It first stores the claim and the settings if the remote lacks them.
func (h *Host) asOwner(ctx context.Context, f remoteFunc) error {
	s, err := h.settings()
	if err != nil {
		return err
	}
	r, err := h.remote(s)
	if err != nil {
		return err
	}
	if err := h.checkInCharge(ctx, r); err != nil {
		return err
	}

	if err := r.storeSettings(ctx, s); err != nil {
		return err
	}
	if err := h.publishClaim(ctx, r); err != nil {
		return err
	}
	copies, err := r.list(ctx)
	if err != nil {
		return err
	}
	return f(r, copies)
}

// at returns the rclone path of a file in the remote. It adds no slash after a final colon, because NAME:/PATH would be
// an absolute path.
func (r *remote) at(path string) string {
	if strings.HasSuffix(r.place, ":") || strings.HasSuffix(r.place, "/") {
		return r.place + path
	}
	return r.place + "/" + path
}

func schoolFile(school, name string) string { return "schools/" + school + "/" + name }

// isMissing reports whether rclone has failed because a path does not exist.
func isMissing(err error) bool {
	exit, ok := errors.AsType[*exec.ExitError](err)
	return ok && (exit.ExitCode() == exitNoFolder || exit.ExitCode() == exitNoFile)
}

// listFolder returns the paths of the files in a folder and below it. A missing folder has none.
func (r *remote) listFolder(ctx context.Context, folder string) ([]string, error) {
	out, err := run(ctx, nil, "rclone", "lsf", "--recursive", "--files-only", r.at(folder))
	if err != nil && !isMissing(err) {
		return nil, fmt.Errorf("cannot list the copies: %w", err)
	}
	return strings.FieldsFunc(out, func(c rune) bool { return c == '\n' }), nil
}

// list returns the names of the files on the remote, by school.
func (r *remote) list(ctx context.Context) (map[string][]string, error) {
	paths, err := r.listFolder(ctx, "schools")
	if err != nil {
		return nil, err
	}
	files := make(map[string][]string)
	for _, path := range paths {
		school, name, ok := strings.Cut(path, "/")
		if ok && namePattern.MatchString(school) && !strings.Contains(name, "/") {
			files[school] = append(files[school], name)
		}
	}
	return files, nil
}

// hasContent reports whether the file at path equals content. It downloads the file, because a provider's checksum may
// be absent, or may have been computed at the upload and so miss later damage.
func (r *remote) hasContent(ctx context.Context, path string, content io.Reader) (bool, error) {
	want, got := sha256.New(), sha256.New()
	if _, err := io.Copy(want, content); err != nil {
		return false, err
	}
	if err := r.read(ctx, path, got); err != nil {
		return false, err
	}
	return bytes.Equal(got.Sum(nil), want.Sum(nil)), nil
}

// change runs a command of rclone that changes the remote, if this host still owns it.
func (r *remote) change(ctx context.Context, in io.Reader, args ...string) error {
	if err := r.checkOwner(ctx); err != nil {
		return err
	}
	if _, err := run(ctx, in, "rclone", args...); err != nil {
		return fmt.Errorf("cannot write to %s: %w", r.place, err)
	}
	return nil
}

// write uploads a file. It does its own retries, because rclone rcat cannot read its input a second time.
func (r *remote) write(ctx context.Context, path string, content io.ReaderAt, size int64) error {
	return retry(ctx, r.clock, func() error {
		whole := io.NewSectionReader(content, 0, size)
		return r.change(ctx, whole, "rcat", "--size", strconv.FormatInt(size, 10), "--retries=1", r.at(path))
	})
}

func (r *remote) read(ctx context.Context, path string, to io.Writer) error {
	return runInto(ctx, nil, to, "rclone", "cat", r.at(path))
}

// writeSealed stores a value as JSON, encrypted with the operator's key. The path is authenticated too, so the file
// cannot be read under another name.
func (r *remote) writeSealed(ctx context.Context, path string, value any) error {
	plain, err := json.Marshal(value)
	if err != nil {
		return err
	}
	sealed := r.aead.Seal(nil, nil, plain, []byte(path))
	return r.write(ctx, path, bytes.NewReader(sealed), int64(len(sealed)))
}

// readSealed reads what writeSealed has stored. The error may wrap errMissing or errSealed.
func (r *remote) readSealed(ctx context.Context, path string, value any) error {
	var sealed bytes.Buffer
	err := r.read(ctx, path, &sealed)
	if isMissing(err) || err == nil && sealed.Len() == 0 { // In a bucket, a missing file reads as an empty folder.
		return fmt.Errorf("%s %w", r.at(path), errMissing)
	} else if err != nil {
		return err
	}
	plain, err := r.aead.Open(nil, nil, sealed.Bytes(), []byte(path))
	if err != nil {
		return fmt.Errorf("%s %w", r.at(path), errSealed)
	}
	return json.Unmarshal(plain, value)
}

// remove deletes files of a school.
func (r *remote) remove(ctx context.Context, school string, names []string) error {
	if len(names) == 0 {
		return nil
	}
	list := strings.NewReader(strings.Join(names, "\n"))
	args := []string{"delete", "--files-from-raw", "-", r.at(schoolFile(school, ""))}
	return r.change(ctx, list, append(args, hardDelete...)...)
}

// setAside moves a school's files to the folder removed, which restores ignore. It returns their new location.
func (r *remote) setAside(ctx context.Context, school, stamp string) (string, error) {
	to := r.at("removed/" + school + "-" + stamp)
	args := []string{"move", r.at(schoolFile(school, "")), to}
	if err := r.change(ctx, nil, append(args, hardDelete...)...); err != nil {
		return "", fmt.Errorf("cannot set the copies aside: %w", err)
	}
	return to, nil
}
