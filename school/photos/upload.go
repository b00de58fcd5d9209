package photos

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/picture"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/problem"
)

// This file receives the photo for a note, which is a stored sick report or request for leave. An upload passes four
// stages: admit checks the permissions and limits, the file is read into memory, convert makes a small JPEG of it, and
// storeImage proposes that image in parts. Each of the last three stages waits for a semaphore of [Uploads], which
// bounds the load on the node.

// Limits of uploads.
const (
	MaxUpload  = 8 << 20         // bytes of one file
	UploadTime = 2 * time.Minute // the time within which a file must arrive

	maxHeldBytes = 12 << 20         // total size of the files that are arriving or waiting
	maxWait      = 20 * time.Second // for each semaphore; see inTurn
)

var (
	errTooLarge = problem.New(problem.CodeTooLarge,
		fmt.Sprintf("The note is stored. Its photo may have up to %d MiB.", MaxUpload>>20))
	errBusy = problem.New(problem.CodeOverloaded,
		"The note is stored. Other photos are arriving, so send this one again in a moment.")
)

// File is an upload that has not been read yet.
type File struct {
	Size int64 // an upper bound, in bytes; negative if it is unknown
	// Open returns the content. [Uploads.Add] calls it once the note can take a photo, and memory is free.
	Open func() (io.Reader, error)
}

// Uploads receives the photos of one node. Its methods may be called concurrently.
type Uploads struct {
	senders    sync.Map            // contains each attendance.Principal with an upload in progress
	held       *semaphore.Weighted // bytes of files
	converting *semaphore.Weighted // one file at a time, which bounds memory and CPU time
	storing    *semaphore.Weighted // one image at a time, so that its parts never queue up on a slow link
}

// NewUploads returns an Uploads. A node needs exactly one, because the limits apply to the node as a whole.
func NewUploads() *Uploads {
	return &Uploads{
		held: semaphore.NewWeighted(maxHeldBytes), converting: semaphore.NewWeighted(1),
		storing: semaphore.NewWeighted(1),
	}
}

// Add stores a JPEG or PNG file as the photo of a note. It checks the permissions and the limits before it reads the
// file. Sending the same file again stores no second photo, even with a new idempotency key. A sender can run only one
// upload at a time.
//
// After an error, the note is unchanged.
func (u *Uploads) Add(ctx context.Context, c *access.Caller, key string, note uint64, f File) error {
	if err := u.add(ctx, c, key, note, f); err != nil {
		return problem.NotDone(key, err)
	}
	return nil
}

func (u *Uploads) add(ctx context.Context, c *access.Caller, key string, note uint64, f File) error {
	var earlier admission
	if _, err := c.Read(ctx, access.Strong, func(s *access.Scope) (err error) {
		earlier, err = admit(s, key, note)
		return err
	}); err != nil {
		return err
	}
	if f.Size > MaxUpload {
		return errTooLarge
	}
	if _, isSending := u.senders.LoadOrStore(c.Principal(), true); isSending {
		return errBusy
	}
	defer u.senders.Delete(c.Principal())

	image, err := u.receive(ctx, f)
	if err != nil {
		return err
	}
	parts, finish := attendance.SplitPhoto(note, image)
	switch {
	case earlier.isRetry:
		// Propose only the last command, which carries the key. The state machine returns its earlier outcome, or
		// refuses the command if the file differs.
		parts = nil
	case earlier.sent == finish.Sum:
		// The caller has already stored this image, with another key.
		return nil
	case earlier.sent != attendance.Hash{}:
		// The caller has already stored a different image, and must remove it first.
		return refusal(attendance.PhotoExists)
	}
	return inTurn(ctx, u.storing, 1, func() error {
		// The file has arrived, so a client that disconnects now still gets its photo stored.
		return storeImage(context.WithoutCancel(ctx), c, key, parts, finish)
	})
}

// admission is the result of admit. It shows whether the upload may be a repeat, as when a phone sends its file again
// because the response was lost. It is zero for a first upload.
type admission struct {
	isRetry bool            // the cluster has already decided a command with this idempotency key
	sent    attendance.Hash // checksum of the note's stored photo, if this caller sent it; otherwise zero
}

// admit returns an error unless the caller may send a file for a note.
func admit(s *access.Scope, key string, note uint64) (admission, error) {
	if _, err := Find(s, note); err != nil {
		return admission{}, err
	}
	if isRetry, err := isUsed(s, key); err != nil || isRetry {
		return admission{isRetry: true}, err
	}
	p, err := s.Photo(note)
	if err != nil {
		return admission{}, err
	}
	err = CheckAdd(s, note)
	// The sender of the stored photo is admitted, because only the new file can show whether it is the same image.
	if problem.IsCode(err, problem.CodePhotoExists) && s.HasSent(p) {
		return admission{sent: p.Sum}, nil
	}
	return admission{}, err
}

// receive reads a file and returns the image to store.
func (u *Uploads) receive(ctx context.Context, f File) (image []byte, err error) {
	if f.Size < 0 {
		f.Size = MaxUpload
	}
	err = inTurn(ctx, u.held, f.Size, func() error {
		file, err := f.read()
		if err != nil {
			return err
		}
		return inTurn(ctx, u.converting, 1, func() (err error) {
			image, err = convert(file)
			return explain(err)
		})
	})
	return image, err
}

// read returns the content of the file. It allocates a single buffer, so that it uses only the memory reserved for
// f.Size. The buffer has one extra byte, to detect a file that is larger than announced.
func (f File) read() ([]byte, error) {
	content, err := f.Open()
	if err != nil {
		return nil, err
	}
	file := make([]byte, f.Size+1)
	for n := 0; n < len(file); {
		// Valid with an error: a reader may return its last bytes with io.EOF.
		more, err := content.Read(file[n:])
		n += more
		if errors.Is(err, io.EOF) && n < len(file) {
			return file[:n], nil
		}
		if errors.Is(err, io.ErrUnexpectedEOF) {
			return nil, explain(picture.ErrDamaged)
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
	}
	return nil, errTooLarge
}

// explain returns the problem of a file that cannot be converted, or nil for nil.
func explain(err error) error {
	const noImage = "The note is stored. Send its photo as a JPEG or PNG file."
	return problem.Explain(err, []problem.Known{
		{Err: picture.ErrPixels, Code: problem.CodeTooLarge,
			Detail: fmt.Sprintf("The note is stored. Its photo has too many pixels: scale it down to %d.", Side)},
		{Err: picture.ErrDamaged, Code: problem.CodeNotAnImage, Detail: "The note is stored. Its photo is damaged."},
		{Err: picture.ErrNoFile, Code: problem.CodeNotAnImage, Detail: noImage},
		{Err: picture.ErrSVG, Code: problem.CodeNotAnImage, Detail: noImage},
		{Err: picture.ErrHEIC, Code: problem.CodeNotAnImage, Detail: noImage},
		{Err: picture.ErrFormat, Code: problem.CodeNotAnImage, Detail: noImage},
	})
}

// storeImage proposes each part after the previous one is decided, and then the command that finishes the photo.
func storeImage(
	ctx context.Context, c *access.Caller, key string, parts []attendance.PutPhotoPart, finish attendance.PutPhoto,
) error {
	for _, part := range parts {
		if _, err := c.Step(ctx, part); err != nil {
			return err
		}
	}
	_, err := c.Change(ctx, key, finish)
	return err
}

// inTurn calls f while it holds n units of a semaphore. It returns errBusy if they are not free within maxWait.
func inTurn(ctx context.Context, turns *semaphore.Weighted, n int64, f func() error) error {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	if turns.Acquire(ctx, n) != nil {
		return errBusy
	}
	defer turns.Release(n)
	return f()
}
