package store

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"slices"

	"filippo.io/age"
)

// Fingerprint identifies the key of a backup without revealing it.
type Fingerprint [8]byte

// FingerprintOf returns the fingerprint of a key.
func FingerprintOf(key []byte) Fingerprint {
	sum := sha256.Sum256(key)
	return Fingerprint(sum[:])
}

// String returns the fingerprint in hexadecimal.
func (f Fingerprint) String() string { return hex.EncodeToString(f[:]) }

// workFactor is the lowest cost that scrypt allows. The key serves as the passphrase of the age file. It is 32 random
// bytes, so a higher cost would add no protection against guessing.
const workFactor = 1

// WriteEncrypted is like Write, but encrypts the backup with key, which must be 32 random bytes.
func (s *Snapshot) WriteEncrypted(ctx context.Context, w io.Writer, key []byte) error {
	recipient, err := age.NewScryptRecipient(hex.EncodeToString(key))
	if err != nil {
		return err
	}
	recipient.SetWorkFactor(workFactor)
	h := s.Header
	h.Key = FingerprintOf(key)
	return writeBackup(ctx, w, h, func(content io.Writer) error {
		plain, err := age.Encrypt(content, recipient)
		if err != nil {
			return err
		}
		if err := s.Write(ctx, plain); err != nil {
			return err
		}
		return plain.Close()
	})
}

// Decrypt returns a reader of the unencrypted backup. The input may be unencrypted, or encrypted with one of the keys.
// Reading fails when it reaches damaged data. Errors include ErrBackupKey, ErrBackup and ErrFutureSchema.
func Decrypt(ctx context.Context, r io.Reader, keys [][]byte) (io.Reader, error) {
	buffered := bufio.NewReader(r)
	magic, err := buffered.Peek(len(encryptedMagic))
	if err != nil {
		return nil, damaged("cannot read the header", err)
	}
	if string(magic) != encryptedMagic {
		return buffered, nil
	}
	in, err := openBackup(ctx, buffered)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(keys, func(key []byte) bool { return FingerprintOf(key) == in.header.Key })
	if i < 0 {
		return nil, fmt.Errorf("%w: its fingerprint is %s: use hadir restore --key-file with that key",
			ErrBackupKey, in.header.Key)
	}
	identity, err := age.NewScryptIdentity(hex.EncodeToString(keys[i]))
	if err != nil {
		return nil, err
	}
	identity.SetMaxWorkFactor(workFactor)
	plain, err := age.Decrypt(in, identity)
	if err != nil {
		return nil, damaged("cannot decrypt the content", err)
	}
	return plain, nil
}
