package transport

import (
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
)

// This file handles the cluster key, the one secret that all nodes share. Each purpose, such as gossip or backups, gets
// its own key, which is derived from the cluster key. During a key rotation, a node has several cluster keys.

const (
	keySize = 32
	// maxKeys limits the accepted keys. A rotation needs two.
	maxKeys = 8

	redacted = "[cluster key]"
)

// Labels that separate the derived secrets. They are part of the wire format: a node with another
// label cannot connect to the others.
const (
	infoGossipKey = "hadir/v1 gossip key"
	infoMirrorKey = "hadir/v1 mirror key"
	infoBackupKey = "hadir/v1 backup key"
	infoItemKey   = "hadir/v1 item key"
	infoCASeed    = "hadir/v1 ca seed"
	infoCASerial  = "hadir/v1 ca serial"
)

var (
	// ErrBadKey is wrapped by every error of ParseKeys about an invalid line. The text has the
	// number of the line, never its content.
	ErrBadKey = errors.New("transport: bad cluster key")
	// ErrNoKey means that a key file has no key.
	ErrNoKey = errors.New("transport: no cluster key in the key file")
	// ErrKeyRequired means that an address other than loopback needs a cluster key.
	ErrKeyRequired = errors.New("transport: a cluster key is required for addresses other than loopback")
)

// secret is one cluster key. It is a function because a function prints as an address: fmt ignores
// the Format method of a value in an unexported field, and follows even pointers when the verb is
// wrong.
type secret func() [keySize]byte

// GenerateKey returns the text form (base64) of a new key, which ParseKeys reads. rand must be a
// cryptographic source. The text is the secret itself: write it to a key file, never to a log.
func GenerateKey(rand io.Reader) (string, error) {
	key := make([]byte, keySize)
	if _, err := io.ReadFull(rand, key); err != nil {
		return "", fmt.Errorf("transport: generate cluster key: %w", err)
	}
	return base64.StdEncoding.EncodeToString(key), nil
}

func (s secret) derive(info string, size int) ([]byte, error) {
	key := s()
	out, err := hkdf.Key(sha256.New, key[:], nil, info, size)
	if err != nil {
		return nil, fmt.Errorf("transport: derive %s: %w", info, err)
	}
	return out, nil
}

// Keys holds a node's cluster keys. The first key signs and encrypts, and all keys are accepted from peers. Keys are
// redacted when they are printed or logged. The zero value is not usable.
type Keys struct {
	keys     []secret
	insecure bool
}

// ParseKeys parses a key file, which contains up to eight base64-encoded keys of 32 bytes, one per line. It skips empty
// lines, lines that start with #, and duplicate keys. The first key is the active key. Errors are a single line, match
// ErrBadKey or ErrNoKey, and never quote the input.
func ParseKeys(text string) (Keys, error) {
	var ks Keys
	known := make(map[[keySize]byte]bool)
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		raw, err := base64.StdEncoding.Strict().DecodeString(line)
		if err != nil {
			// The base64 error is dropped: its offsets reveal something about the secret.
			return Keys{}, fmt.Errorf("%w: line %d is not base64", ErrBadKey, i+1)
		}
		if len(raw) != keySize {
			return Keys{}, fmt.Errorf("%w: line %d has %d bytes, want %d", ErrBadKey, i+1, len(raw), keySize)
		}
		key := [keySize]byte(raw)
		if key == developmentKey() || key == [keySize]byte{} {
			return Keys{}, fmt.Errorf("%w: line %d is a publicly known key: create one with hadir keygen", ErrBadKey, i+1)
		}
		if !known[key] {
			known[key] = true
			ks.keys = append(ks.keys, func() [keySize]byte { return key })
		}
	}
	switch {
	case len(ks.keys) == 0:
		return Keys{}, ErrNoKey
	case len(ks.keys) > maxKeys:
		return Keys{}, fmt.Errorf("%w: more than %d keys", ErrBadKey, maxKeys)
	}
	return ks, nil
}

// DevelopmentKeys returns the publicly known key for development on one machine. It protects
// nothing, so a node with it refuses every address other than loopback.
func DevelopmentKeys() Keys {
	return Keys{keys: []secret{developmentKey}, insecure: true}
}

func developmentKey() [keySize]byte {
	return sha256.Sum256([]byte("hadir insecure development key, publicly known"))
}

// Insecure reports whether these are the DevelopmentKeys.
func (ks Keys) Insecure() bool { return ks.insecure }

// GossipKeys returns the AES-256 keys for gossip, each of 32 bytes. The first one encrypts. They
// are secrets.
func (ks Keys) GossipKeys() ([][]byte, error) {
	return ks.derive(infoGossipKey)
}

// MirrorKeys returns the keys that authenticate the copies of queued check-ins that a node keeps outside the cluster,
// in Redis. Each key has 32 bytes and is secret. The first key signs.
func (ks Keys) MirrorKeys() ([][]byte, error) { return ks.derive(infoMirrorKey) }

// ItemKeys returns the 32-byte keys that encrypt secret values in items, the general-purpose entries of the replicated
// state. The first key encrypts new values. The keys are secret.
func (ks Keys) ItemKeys() ([][]byte, error) { return ks.derive(infoItemKey) }

// BackupKeys returns the 32-byte keys for backups. The first key encrypts new backups. The last key is derived from
// [DevelopmentKeys], so that any cluster can restore a backup made without a cluster key. The other keys are secret.
func (ks Keys) BackupKeys() ([][]byte, error) {
	return Keys{keys: slices.Concat(ks.keys, DevelopmentKeys().keys)}.derive(infoBackupKey)
}

// derive returns one key for the purpose info from each cluster key, in the same order.
func (ks Keys) derive(info string) ([][]byte, error) {
	out := make([][]byte, 0, len(ks.keys))
	for _, k := range ks.keys {
		derived, err := k.derive(info, keySize)
		if err != nil {
			return nil, err
		}
		out = append(out, derived)
	}
	return out, nil
}

// Format prints the placeholder for every verb.
func (ks Keys) Format(f fmt.State, _ rune) { io.WriteString(f, redacted) } //nolint:errcheck // fmt.State has no use for the error

// LogValue keeps the keys out of structured logs.
func (ks Keys) LogValue() slog.Value { return slog.StringValue(redacted) }
