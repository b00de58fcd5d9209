// Package sealed encrypts and authenticates the data that a cluster stores in Redis. It uses AES-256-GCM with keys
// derived from the cluster key, and binds the data to one cluster and one purpose.
package sealed

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"

	"github.com/hadir-school/hadir/attendance"
)

// ErrForeign means that data was not sealed by this cluster for this purpose.
var ErrForeign = errors.New("not made by this cluster, or changed")

// Sealer seals and opens data. Its methods may be called concurrently.
type Sealer struct {
	ciphers []cipher.AEAD // one for each key; the first encrypts, and all are tried for decryption
	rand    io.Reader
}

// New returns a Sealer whose keys are derived from the cluster's keys, its id, and use, such as "jobs" or "cache". The
// first key encrypts, and all keys decrypt. rand must be cryptographically secure.
func New(keys [][]byte, cluster attendance.ClusterID, use string, rand io.Reader) (*Sealer, error) {
	if len(keys) == 0 {
		return nil, errors.New("sealed: a key is required")
	}
	s := &Sealer{rand: rand}
	for _, key := range keys {
		h := hmac.New(sha256.New, key)
		h.Write([]byte("hadir-" + use + "-1"))
		h.Write(cluster[:])
		block, err := aes.NewCipher(h.Sum(nil))
		if err != nil {
			return nil, err
		}
		aead, err := cipher.NewGCM(block)
		if err != nil {
			return nil, err
		}
		s.ciphers = append(s.ciphers, aead)
	}
	return s, nil
}

// Seal encrypts and authenticates data. purpose identifies the value, as in "result 42". Open succeeds only with the
// same purpose, so one value cannot be substituted for another.
func (s *Sealer) Seal(purpose string, plain []byte) ([]byte, error) {
	nonce := make([]byte, s.ciphers[0].NonceSize(), s.ciphers[0].NonceSize()+len(plain)+s.ciphers[0].Overhead())
	if _, err := io.ReadFull(s.rand, nonce); err != nil {
		return nil, fmt.Errorf("draw a nonce: %w", err)
	}
	return s.ciphers[0].Seal(nonce, nonce, plain, []byte(purpose)), nil
}

// Open verifies and decrypts the result of Seal. It returns ErrForeign unless one of the keys and the purpose match.
func (s *Sealer) Open(purpose string, sealed []byte) ([]byte, error) {
	for _, c := range s.ciphers {
		if len(sealed) < c.NonceSize() {
			break
		}
		if plain, err := c.Open(nil, sealed[:c.NonceSize()], sealed[c.NonceSize():], []byte(purpose)); err == nil {
			return plain, nil
		}
	}
	return nil, ErrForeign
}
