package items

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// An item is a small named value that all nodes share. This file encrypts (seals) the secret items, such as an API key,
// so that they cannot be read from the Raft log or from state.db without the cluster key.

// ErrSealed means that none of this node's keys opens a secret, as after the restore of another cluster's backup.
var ErrSealed = errors.New("sealed with another cluster key: add that key as the second line of the key file")

// Keys are the encryption keys of secret items, from transport.Keys.ItemKeys. The first key encrypts, and any key
// decrypts. They are independent of the cluster's id, which a restore changes.
type Keys [][]byte

// nonceSize is the nonce size of AES-GCM, in bytes.
const nonceSize = 12

// derive returns the cipher of one item, and the key of its nonces.
func derive(key []byte, name string) (aead cipher.AEAD, nonceKey []byte, err error) {
	both, err := hkdf.Expand(sha256.New, key, name, 2*sha256.Size)
	if err != nil {
		return nil, nil, err
	}
	block, err := aes.NewCipher(both[:sha256.Size])
	if err != nil {
		return nil, nil, err
	}
	aead, err = cipher.NewGCM(block)
	return aead, both[sha256.Size:], err
}

// seal encrypts a value with the first key. It derives the nonce from the value, so that a repeated request yields the
// same command, as its idempotency key requires.
func (k Keys) seal(name string, plain []byte) ([]byte, error) {
	if len(k) == 0 {
		return nil, fmt.Errorf("cannot seal item %s: no key", name)
	}
	aead, nonceKey, err := derive(k[0], name)
	if err != nil {
		return nil, err
	}
	mac := hmac.New(sha256.New, nonceKey)
	mac.Write(plain)
	nonce := mac.Sum(nil)[:nonceSize:nonceSize]
	return aead.Seal(nonce, nonce, plain, nil), nil
}

// open returns the value of a secret, and the position of the key that opens it.
func (k Keys) open(item attendance.Item) (plain []byte, position int, err error) {
	for i, key := range k {
		aead, _, err := derive(key, item.Name)
		if err != nil {
			return nil, 0, err
		}
		if len(item.Value) < nonceSize {
			break
		}
		if plain, err := aead.Open(nil, item.Value[:nonceSize], item.Value[nonceSize:], nil); err == nil {
			return plain, i, nil
		}
	}
	return nil, 0, fmt.Errorf("item %s is %w", item.Name, ErrSealed)
}

// Reseal encrypts with the first key every secret that is encrypted with another of the keys. A node calls it only
// after its start and after a restore. While the cluster key changes, nodes have different first keys, and would undo
// each other's work if they called it repeatedly.
func (s *System) Reseal(ctx context.Context) error {
	var puts []attendance.PutItem
	err := s.View(ctx, func(tx *store.ReadTx) error {
		for _, name := range tx.ItemNames(attendance.SecretPrefix) {
			item, err := tx.Item(name)
			if err != nil {
				return err
			}
			plain, position, err := s.Keys.open(item)
			// Skip a secret that already uses the first key, or that no key opens. Its reader reports the latter.
			if errors.Is(err, ErrSealed) || err == nil && position == 0 {
				continue
			} else if err != nil {
				return err
			}
			sealed, err := s.Keys.seal(name, plain)
			if err != nil {
				return err
			}
			puts = append(puts, attendance.PutItem{Name: name, Value: sealed}.IfVersion(item.Version))
		}
		return nil
	})
	for _, put := range puts {
		if err == nil {
			_, err = s.Write(ctx, put)
		}
	}
	return err
}
