package store

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/klauspost/compress/zstd"

	"github.com/hadir-school/hadir/attendance"
)

// A backup and a raft snapshot have the same format:
//
//	"HADIRBK1"
//	length (4 bytes), header in canonical encoding
//	chunks: length (4 bytes, 1 … 1 MiB), bytes; together a zstd stream of state.db
//	length 0
//	SHA-256 of everything before it
//
// The digest is at the end because the content is streamed from one read transaction, in one
// pass. A reader may use the content only after it has checked the digest, as Receive does.
//
// An encrypted backup begins with "HADIRBK2", and the fingerprint of its key follows the header. Its chunks are an
// age file of a whole plain backup. So it can be described, and checked for damage, without the key.

const (
	backupMagic    = "HADIRBK1"
	encryptedMagic = "HADIRBK2"
	maxHeader      = 4 << 10
	maxChunk       = 1 << 20
)

// Header describes the state in a backup.
type Header struct {
	Schema  uint64
	Cluster attendance.ClusterID
	Epoch   uint64            // rises with each restore or recovery
	Level   uint32            // command level: the version of the commands that the cluster may use
	Index   uint64            // applied raft index
	Term    uint64            // Raft term of the entry at Index
	Seq     uint64            // sequence number of the last event
	Clock   attendance.Millis // the replicated clock
	Chain   attendance.Hash   // hash chain over all events
	Size    uint64            // bytes of state.db, before compression

	Key Fingerprint // zero for a plain backup; not part of Encode
}

// Encrypted reports whether the backup needs a key.
func (h Header) Encrypted() bool { return h.Key != Fingerprint{} }

func headerOf(r *ReadTx) Header {
	m := r.meta
	return Header{
		Schema: Schema, Cluster: m.Cluster, Epoch: m.Epoch, Level: m.Level, Index: m.Applied, Term: m.Term,
		Seq: m.Seq, Clock: m.Clock, Chain: m.Chain, Size: uint64(r.tx.Size()),
	}
}

// fields returns the fields in the order of the encoding.
func (h *Header) fields() []any {
	return []any{
		&h.Schema, h.Cluster[:], &h.Epoch, &h.Level, &h.Index, &h.Term, &h.Seq, &h.Clock, h.Chain[:], &h.Size,
	}
}

// Encode returns the canonical encoding, as in a backup.
func (h Header) Encode() []byte { return attendance.EncodeRow(h.fields()...) }

// DecodeHeader decodes the result of Encode.
func DecodeHeader(b []byte) (h Header, err error) {
	err = attendance.DecodeRow(b, h.fields()...)
	return h, err
}

// Snapshot is a consistent view of the state at one moment. Until Release the database cannot reuse
// the pages of that moment, so hold it only while it is streamed.
type Snapshot struct {
	Header Header

	path    string
	tx      *transaction
	checked progress
}

// Snapshot opens a snapshot of the current state without copying it.
func (s *State) Snapshot() (*Snapshot, error) {
	tx, err := s.begin(false)
	if err != nil {
		return nil, err
	}
	return &Snapshot{path: s.path, tx: tx, Header: headerOf(tx.read())}, nil
}

// Release closes the snapshot after Write has returned. It may be called more than once.
func (s *Snapshot) Release() { s.tx.end() }

// Write streams the snapshot to w as a backup, and stops between chunks if ctx is canceled. It runs Check first, and
// writes nothing if that fails, so that corrupt data never gets a valid digest.
func (s *Snapshot) Write(ctx context.Context, w io.Writer) error {
	if err := s.Check(ctx); err != nil {
		return err
	}
	return writeBackup(ctx, w, s.Header, func(content io.Writer) error {
		// One encoder thread: the writes of the raft log are more urgent than a snapshot.
		z, err := zstd.NewWriter(content, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest))
		if err != nil {
			return err
		}
		_, err = s.tx.WriteTo(z)
		return errors.Join(err, z.Close())
	})
}

// writeBackup writes the header, the content in chunks, and the digest.
func writeBackup(ctx context.Context, w io.Writer, h Header, writeContent func(io.Writer) error) error {
	sum := sha256.New()
	out := bufio.NewWriterSize(io.MultiWriter(w, sum), 64<<10)
	magic, key := backupMagic, []byte(nil)
	if h.Encrypted() {
		magic, key = encryptedMagic, h.Key[:]
	}
	header := h.Encode()
	start := binary.BigEndian.AppendUint32([]byte(magic), uint32(len(header)))
	if _, err := out.Write(slices.Concat(start, header, key)); err != nil {
		return err
	}
	chunks := &chunkWriter{ctx: ctx, w: out}
	if err := writeContent(chunks); err != nil {
		return err
	}
	if err := chunks.length(0); err != nil {
		return err
	}
	if err := out.Flush(); err != nil {
		return err
	}
	_, err := w.Write(sum.Sum(nil))
	return err
}

// chunkWriter writes a backup's content as chunks, each preceded by its length.
type chunkWriter struct {
	ctx context.Context
	w   io.Writer
}

func (c *chunkWriter) Write(p []byte) (n int, err error) {
	for chunk := range slices.Chunk(p, maxChunk) {
		if err := c.ctx.Err(); err != nil {
			return n, err
		}
		if err := c.length(len(chunk)); err != nil {
			return n, err
		}
		if _, err := c.w.Write(chunk); err != nil {
			return n, err
		}
		n += len(chunk)
	}
	return n, nil
}

func (c *chunkWriter) length(n int) error {
	_, err := c.w.Write(binary.BigEndian.AppendUint32(nil, uint32(n)))
	return err
}

// ReadHeader reads the header of a backup. It does not verify the digest, which is at the end of the backup.
func ReadHeader(r io.Reader) (Header, error) {
	start := make([]byte, len(backupMagic)+4)
	if _, err := io.ReadFull(r, start); err != nil {
		return Header{}, damaged("cannot read the header", err)
	}
	magic := string(start[:len(backupMagic)])
	if magic != backupMagic && magic != encryptedMagic {
		return Header{}, fmt.Errorf("%w: not a hadir backup", ErrBackup)
	}
	n := binary.BigEndian.Uint32(start[len(backupMagic):])
	if n > maxHeader {
		return Header{}, fmt.Errorf("%w: header has %d bytes, the limit is %d", ErrBackup, n, maxHeader)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(r, b); err != nil {
		return Header{}, damaged("header is truncated", err)
	}
	h, err := DecodeHeader(b)
	if err != nil {
		return Header{}, damaged("cannot decode the header", err)
	}
	if magic == encryptedMagic {
		if _, err := io.ReadFull(r, h.Key[:]); err != nil {
			return Header{}, damaged("header is truncated", err)
		}
	}
	if err := checkSchema("the backup", h.Schema, Schema); err != nil {
		return Header{}, err
	}
	return h, nil
}

// damaged returns ErrBackup with its first cause.
func damaged(what string, err error) error {
	if errors.Is(err, ErrBackup) {
		return err
	}
	return fmt.Errorf("%w: %s: %w", ErrBackup, what, err)
}

// Receive reads a plain backup into a new file in dir and verifies it: digest, length, schema, that the
// content matches the header, and everything that Snapshot.Check checks. The caller passes
// the path to Replace or removes the file. An error leaves no file behind.
func Receive(ctx context.Context, r io.Reader, dir string, opts Options) (path string, h Header, err error) {
	in, err := openBackup(ctx, r)
	if err != nil {
		return "", Header{}, err
	}
	f, err := os.CreateTemp(dir, "state-*.incoming")
	if err != nil {
		return "", Header{}, err
	}
	defer func() {
		if err != nil {
			_ = os.Remove(f.Name()) // if this fails, CleanIncoming removes the file later
		}
	}()
	if err := errors.Join(in.unpack(f), f.Sync(), f.Close()); err != nil {
		return "", Header{}, err
	}
	opts.failpoint("receive.written")
	if err := verifyReceived(ctx, f.Name(), in.header, opts); errors.Is(err, ErrCorrupt) {
		return "", Header{}, damaged("the state in it is damaged", err)
	} else if err != nil {
		return "", Header{}, err
	}
	return f.Name(), in.header, nil
}

// Verify reads a whole backup, verifies its digest, and returns the header and the digest. For an unencrypted backup,
// it also verifies the length and the compression. Only Receive checks the content.
func Verify(ctx context.Context, r io.Reader) (Header, attendance.Hash, error) {
	in, err := openBackup(ctx, r)
	switch {
	case err != nil:
		return Header{}, attendance.Hash{}, err
	case in.header.Encrypted():
		err = in.drain()
	default:
		err = in.decompress(io.Discard)
	}
	return in.header, in.digest, err
}

// backupReader reads the content of a backup. It returns io.EOF only if the digest matches.
type backupReader struct {
	ctx    context.Context
	r      io.Reader // writes to sum
	sum    hash.Hash
	header Header
	left   int             // unread bytes of the current chunk
	digest attendance.Hash // set after the last chunk
	end    error           // set after the last chunk
}

// openBackup reads a backup up to its content.
func openBackup(ctx context.Context, r io.Reader) (_ *backupReader, err error) {
	c := &backupReader{ctx: ctx, sum: sha256.New()}
	c.r = io.TeeReader(bufio.NewReaderSize(r, 64<<10), c.sum)
	c.header, err = ReadHeader(c.r)
	return c, err
}

// decompress copies the state in a plain backup to w.
func (c *backupReader) decompress(w io.Writer) error {
	z, err := zstd.NewReader(c, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(64<<20))
	if err != nil {
		return err
	}
	defer z.Close()
	// One byte more than the header says is enough to detect a longer stream. The limit keeps a
	// small stream that decompresses to a huge one from filling the disk.
	n, err := io.Copy(w, io.LimitReader(z, int64(min(c.header.Size, 1<<62))+1))
	if err != nil {
		return cmp.Or(c.ctx.Err(), damaged("cannot decompress the content", err))
	}
	if uint64(n) != c.header.Size {
		return fmt.Errorf("%w: length of the content differs from the %d bytes in the header", ErrBackup, c.header.Size)
	}
	return c.drain()
}

// unpack decompresses the state into f, and checks its pages.
func (c *backupReader) unpack(f *os.File) error {
	if err := c.decompress(f); err != nil {
		return err
	}
	if c.header.Level > attendance.Level {
		return nil // A newer level may have buckets that the check does not know.
	}
	if err := checkCopy(f); err != nil {
		return damaged("the state in it is damaged", fmt.Errorf("%w: %w", ErrCorrupt, err))
	}
	return nil
}

// drain reads the rest of the backup.
func (c *backupReader) drain() error {
	if _, err := io.Copy(io.Discard, c); err != nil {
		return cmp.Or(c.ctx.Err(), damaged("content is truncated", err))
	}
	return nil
}

// checkDigest verifies that the rest of r is exactly the given digest.
func checkDigest(r io.Reader, digest attendance.Hash) error {
	want := make([]byte, sha256.Size)
	if _, err := io.ReadFull(r, want); err != nil {
		return damaged("digest is truncated", err)
	}
	if attendance.Hash(want) != digest {
		return fmt.Errorf("%w: digest does not match the content", ErrBackup)
	}
	if n, err := io.Copy(io.Discard, io.LimitReader(r, 1)); err != nil {
		return damaged("cannot read the end", err)
	} else if n > 0 {
		return fmt.Errorf("%w: unexpected data after the digest", ErrBackup)
	}
	return nil
}

// Read returns the bytes of the chunks, without their lengths. After the last chunk, it verifies the digest.
func (c *backupReader) Read(p []byte) (int, error) {
	if c.end != nil {
		return 0, c.end
	}
	if c.left == 0 {
		if err := c.ctx.Err(); err != nil {
			return 0, err
		}
		var b [4]byte
		if _, err := io.ReadFull(c.r, b[:]); err != nil {
			return 0, noEOF(err)
		}
		n := binary.BigEndian.Uint32(b[:])
		if n > maxChunk {
			return 0, fmt.Errorf("%w: chunk has %d bytes, the limit is %d", ErrBackup, n, maxChunk)
		}
		if n == 0 {
			c.digest = attendance.Hash(c.sum.Sum(nil))
			c.end = cmp.Or(checkDigest(c.r, c.digest), io.EOF)
			return 0, c.end
		}
		c.left = int(n)
	}
	n, err := c.r.Read(p[:min(len(p), c.left)])
	c.left -= n
	return n, noEOF(err)
}

// noEOF turns io.EOF into io.ErrUnexpectedEOF, so that a truncated stream is an error.
func noEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// verifyReceived opens the received file, compares it with its header and checks its rows.
func verifyReceived(ctx context.Context, path string, want Header, opts Options) (err error) {
	s, err := OpenState(path, opts)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	snapshot, err := s.Snapshot()
	if err != nil {
		return err
	}
	defer snapshot.Release()

	got := snapshot.Header
	got.Size, got.Schema = want.Size, want.Schema // decompress has compared the length, and older schemas are opened
	if got != want {
		return fmt.Errorf("%w: content does not match the header", ErrBackup)
	}
	if got.Level > attendance.Level {
		return nil // this binary cannot validate its rows, and stops at its next entry
	}
	snapshot.checked.pagesDone = true // by unpack
	return snapshot.Check(ctx)
}

// CleanIncoming removes the files that an interrupted Receive or CreateFile left in dir.
func CleanIncoming(dir string) error {
	names, err := fs.Glob(os.DirFS(dir), "*.incoming")
	if err != nil {
		return err
	}
	for _, name := range names {
		err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
	}
	return err
}
