package photos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/internal/clock"
	"github.com/hadir-school/hadir/internal/picture"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/internal/unchecked"
	"github.com/hadir-school/hadir/school/problem"
)

// This file receives the photo for a note, which is a stored sick report or request for leave. An upload passes four
// stages: admit checks the permissions and limits, the file is read into memory, convert makes a small JPEG of it, and
// storeImage proposes that image in parts. Each of the last three stages waits for its turn in [Uploads], which bounds
// the load on the node.

// Limits of uploads.
const (
	MaxUpload  = 8 << 20         // bytes of one file
	UploadTime = 2 * time.Minute // the time within which a file must arrive

	maxHeldBytes = 12 << 20         // total size of the files that are arriving or waiting
	chunkBytes   = 32 << 10         // the step in which a file takes memory
	maxWait      = 20 * time.Second // for memory, and for each semaphore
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
	// Open returns the content. [Uploads.Add] calls it once the note can take a photo.
	Open func() (io.Reader, error)
	// Interrupt makes a blocked Open or Read fail. Another goroutine may call it until [Uploads.Add] returns.
	Interrupt func()
}

// Uploads receives the photos of one node. Its methods may be called concurrently.
type Uploads struct {
	inbox      *inbox
	converting *semaphore.Weighted // one file at a time, which bounds memory and CPU time
	storing    *semaphore.Weighted // one image at a time, so that its parts never queue up on a slow link
}

// NewUploads returns an Uploads. A node needs exactly one, because the limits apply to the node as a whole.
func NewUploads(c clock.Clock) *Uploads {
	return &Uploads{
		inbox: newInbox(c, maxHeldBytes), converting: semaphore.NewWeighted(1), storing: semaphore.NewWeighted(1),
	}
}

// Add stores a JPEG or PNG file as the photo of a note. It checks the permissions and the limits before it reads the
// file. Sending the same file again stores no second photo, even with a new idempotency key. A sender runs one upload
// at a time: a new upload replaces one that is still arriving.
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
	if f.Size < 0 {
		f.Size = MaxUpload
	}
	a, err := u.inbox.begin(senderOf(c), f.Size+1, f.Interrupt) // The extra byte reveals a file that is too large.
	if err != nil {
		return err
	}
	defer u.inbox.leave(a)

	image, err := u.receive(ctx, a, f)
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
	return inTurn(ctx, u.storing, func() error {
		// The file has arrived, so a client that disconnects now still gets its photo stored.
		return storeImage(context.WithoutCancel(ctx), c, key, parts, finish)
	})
}

func senderOf(c *access.Caller) sender {
	from := sender{principal: c.Principal()}
	if from.principal.Kind == attendance.GuardianPrincipal {
		from.signIn = c.Sender().SignIn
	}
	return from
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
	p, err := unchecked.Tx(s).Photo(note)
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
func (u *Uploads) receive(ctx context.Context, a *arrival, f File) (image []byte, err error) {
	defer u.inbox.release(a)
	chunks, err := u.read(ctx, a, f)
	// An upload that was ended also has a read error, which is only the consequence.
	if err := cmp.Or(u.inbox.finish(a), err); err != nil {
		return nil, err
	}

	err = inTurn(ctx, u.converting, func() (err error) {
		file := slices.Concat(chunks...)
		clear(chunks) // The file must not be in memory twice while its pixels are.
		image, err = convert(file)
		return explain(err)
	})
	return image, err
}

// read returns the content of a file in chunks. It reserves the memory of each chunk just before it reads that chunk.
func (u *Uploads) read(ctx context.Context, a *arrival, f File) (chunks [][]byte, _ error) {
	content, err := f.Open()
	if err != nil {
		return nil, err
	}
	for rest := a.size; rest > 0; {
		size := min(rest, chunkBytes)
		if err := u.inbox.take(ctx, a, size); err != nil {
			return nil, err
		}
		chunk, err := readChunk(content, size)
		if err != nil {
			return nil, err
		}
		chunks = append(chunks, chunk)
		if int64(len(chunk)) < size {
			return chunks, nil
		}
		rest -= size
	}
	return nil, errTooLarge
}

// readChunk returns the next size bytes, or fewer at the end of the content. Unlike io.ReadFull, it distinguishes that
// end from a form that was cut off.
func readChunk(content io.Reader, size int64) ([]byte, error) {
	chunk := make([]byte, size)
	for n := 0; n < len(chunk); {
		// Valid with an error: a reader may return its last bytes with io.EOF.
		more, err := content.Read(chunk[n:])
		n += more
		switch {
		case errors.Is(err, io.EOF):
			return chunk[:n], nil
		case errors.Is(err, io.ErrUnexpectedEOF):
			return nil, explain(picture.ErrDamaged)
		case err != nil:
			return nil, err
		}
	}
	return chunk, nil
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

// inTurn calls f while it holds a semaphore. It returns errBusy if that is not free within maxWait.
func inTurn(ctx context.Context, turns *semaphore.Weighted, f func() error) error {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	if turns.Acquire(ctx, 1) != nil {
		return errBusy
	}
	defer turns.Release(1)
	return f()
}
