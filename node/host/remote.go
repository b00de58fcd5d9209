package host

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/node/textfile"
)

const (
	sealedSuffix = ".sealed"
	hostFile     = "host" + sealedSuffix
	// newestFile has the name of a school's newest copy. After a wrong clock, the names have another order.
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

// remote is the folder on another machine that has the copies.
type remote struct {
	place string // as rclone takes it
	aead  cipher.AEAD
}

// newRemote returns a remote whose sealed files open with the text of an operator's key.
func newRemote(place, key string) (remote, error) {
	keys, err := transport.ParseKeys(key)
	if err != nil {
		return remote{}, fmt.Errorf("cannot read the operator's key: %w", err)
	}
	derived, err := keys.BackupKeys()
	if err != nil {
		return remote{}, err
	}
	block, err := aes.NewCipher(derived[0])
	if err != nil {
		return remote{}, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		return remote{}, err
	}
	return remote{place: place, aead: aead}, nil
}

// remote returns the remote of this host.
func (h *Host) remote(s Settings) (remote, error) {
	key, err := textfile.ReadValues(h.path(keyFile))
	if err != nil {
		return remote{}, err
	}
	return newRemote(s.CopyTo, key)
}

// withRemote takes the lock, and calls f with the remote of this host and the files of each school there. It stores
// the settings again if the remote has lost them.
func (h *Host) withRemote(ctx context.Context, f func(r remote, copies map[string][]string) error) error {
	s, err := h.settings()
	if err != nil {
		return err
	}
	r, err := h.remote(s)
	if err != nil {
		return err
	}
	unlock, err := h.lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()

	copies, err := r.list(ctx)
	if err != nil {
		return err
	}
	if err := r.claim(ctx, s, copies); err != nil {
		return err
	}
	return f(r, copies)
}

// at returns rclone's path of a file. A place that ends with its colon is relative, and takes no slash.
func (r remote) at(path string) string {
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

// list returns the names of the files of each school that has some.
func (r remote) list(ctx context.Context) (map[string][]string, error) {
	out, err := run(ctx, nil, "rclone", "lsf", "--recursive", "--files-only", r.at("schools"))
	if err != nil && !isMissing(err) {
		return nil, fmt.Errorf("cannot list the copies: %w", err)
	}
	files := make(map[string][]string)
	for line := range strings.Lines(out) {
		school, name, ok := strings.Cut(strings.TrimSpace(line), "/")
		if ok && namePattern.MatchString(school) && !strings.Contains(name, "/") {
			files[school] = append(files[school], name)
		}
	}
	return files, nil
}

func (r remote) write(ctx context.Context, path string, content io.Reader, size int64) error {
	_, err := run(ctx, content, "rclone", "rcat", "--size", strconv.FormatInt(size, 10), r.at(path))
	return err
}

func (r remote) read(ctx context.Context, path string, to io.Writer) error {
	return runInto(ctx, nil, to, "rclone", "cat", r.at(path))
}

// writeSealed stores a value that only the operator's key opens, and only at this path.
func (r remote) writeSealed(ctx context.Context, path string, value any) error {
	plain, err := json.Marshal(value)
	if err != nil {
		return err
	}
	sealed := r.aead.Seal(nil, nil, plain, []byte(path))
	return r.write(ctx, path, bytes.NewReader(sealed), int64(len(sealed)))
}

// readSealed reads what writeSealed has stored. The error may wrap errMissing or errSealed.
func (r remote) readSealed(ctx context.Context, path string, value any) error {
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

// claim stores the settings unless the remote has them. It refuses a remote whose copies are those of another host.
func (r remote) claim(ctx context.Context, s Settings, copies map[string][]string) error {
	var stored Settings
	err := r.readSealed(ctx, hostFile, &stored)
	if err == nil && stored == s {
		return nil
	}
	if errors.Is(err, errSealed) || errors.Is(err, errMissing) {
		err = r.checkOwner(ctx, copies)
	}
	if err != nil {
		return err
	}

	if err := r.writeSealed(ctx, hostFile, s); err != nil {
		return fmt.Errorf("cannot write to %s: %w", r.place, err)
	}
	return nil
}

// checkOwner returns an error if the remote has complete copies, and the key opens none of each school's last.
func (r remote) checkOwner(ctx context.Context, copies map[string][]string) error {
	var refusal error
	for school, names := range copies {
		whole := complete(names)
		if len(whole) == 0 {
			continue
		}
		err := r.readSealed(ctx, schoolFile(school, slices.Max(whole)+sealedSuffix), new(secrets))
		if !errors.Is(err, errSealed) {
			return err
		}
		refusal = fmt.Errorf("%s has the schools of another host: run hadir host restore, or give another folder",
			r.place)
	}
	return refusal
}

// remove deletes files of a school.
func (r remote) remove(ctx context.Context, school string, names []string) error {
	if len(names) == 0 {
		return nil
	}
	list := strings.NewReader(strings.Join(names, "\n"))
	_, err := run(ctx, list, "rclone", "delete", "--files-from-raw", "-", r.at(schoolFile(school, "")))
	return err
}

// setAside moves the files of a school to where no restore looks, and returns that place.
func (r remote) setAside(ctx context.Context, school, stamp string) (string, error) {
	to := r.at("removed/" + school + "-" + stamp)
	if _, err := run(ctx, nil, "rclone", "move", r.at(schoolFile(school, "")), to); err != nil {
		return "", fmt.Errorf("cannot set the copies aside: %w", err)
	}
	return to, nil
}
