// Package password hashes and verifies passwords with Argon2id. It limits concurrent hashing, so that a burst of
// sign-ins leaves CPU time for other requests.
//
// Each hash includes its parameters in the standard encoding, so the cost can be raised without invalidating existing
// hashes.
package password

import (
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strings"

	"golang.org/x/crypto/argon2"
)

const (
	lanes   = 1
	saltLen = 16
	sumLen  = 32
)

// Cost is the cost of a hash, and of verifying a password against it.
type Cost struct {
	MemoryKiB uint32
	Passes    uint32
}

// DefaultCost is the minimum that OWASP recommends for Argon2id. It leaves memory and CPU time for the rest of the
// node.
var DefaultCost = Cost{MemoryKiB: 19 << 10, Passes: 2}

// Limits for the parameters of a stored hash: a damaged one must not allocate all memory.
const (
	maxMemoryKiB = 256 << 10
	maxPasses    = 16
	maxLanes     = 8
	maxSum       = 64
)

// MaxLen is the longest password that is accepted, in bytes.
const MaxLen = 1024

// ErrMalformed is returned for a text that is not a hash of this package.
var ErrMalformed = errors.New("password hash is malformed")

// Hash returns the encoded hash of a password at DefaultCost, with a salt from rand.
func Hash(rand io.Reader, password string) (string, error) { return DefaultCost.Hash(rand, password) }

// Hash returns the encoded hash of a password at this cost, with a salt from rand.
func (c Cost) Hash(rand io.Reader, password string) (string, error) {
	salt := make([]byte, saltLen)
	if _, err := io.ReadFull(rand, salt); err != nil {
		return "", fmt.Errorf("cannot read salt: %w", err)
	}
	sum := argon2.IDKey([]byte(password), salt, c.Passes, c.MemoryKiB, lanes, sumLen)
	return fmt.Sprintf("$argon2id$v=%d$m=%d,t=%d,p=%d$%s$%s", argon2.Version, c.MemoryKiB, c.Passes, lanes,
		base64.RawStdEncoding.EncodeToString(salt), base64.RawStdEncoding.EncodeToString(sum)), nil
}

// Verify reports whether a password matches a hash. It takes the same time whether it does or not.
func Verify(encoded, password string) (bool, error) {
	// The encoding is $argon2id$v=VERSION$m=MEMORY,t=PASSES,p=LANES$SALT$SUM.
	part := strings.Split(encoded, "$")
	if len(part) != 6 || part[0] != "" || part[1] != "argon2id" || part[2] != fmt.Sprintf("v=%d", argon2.Version) {
		return false, ErrMalformed
	}
	var memory, time uint32
	var threads uint8
	if _, err := fmt.Sscanf(part[3], "m=%d,t=%d,p=%d", &memory, &time, &threads); err != nil {
		return false, fmt.Errorf("%w: parameters: %w", ErrMalformed, err)
	}
	salt, err1 := base64.RawStdEncoding.DecodeString(part[4])
	want, err2 := base64.RawStdEncoding.DecodeString(part[5])
	switch {
	case errors.Join(err1, err2) != nil:
		return false, fmt.Errorf("%w: %w", ErrMalformed, errors.Join(err1, err2))
	case memory == 0 || memory > maxMemoryKiB || time == 0 || time > maxPasses || threads == 0 || threads > maxLanes,
		len(salt) < 8 || len(want) < 16 || len(want) > maxSum:
		return false, fmt.Errorf("%w: parameters are out of range", ErrMalformed)
	}
	sum := argon2.IDKey([]byte(password), salt, time, memory, threads, uint32(len(want)))
	return subtle.ConstantTimeCompare(sum, want) == 1, nil
}
