// Package proof verifies the gate code and the signature that a phone sends with its user's check-in. A gate code is a
// short-lived code that the phone scans from a screen at the school's gate, and so proves the place. The signature
// identifies the phone. Both are created by ui/src/lib/proof.ts. All functions are pure.
//
// # Invariants
//
//   - A gate code expires by the receiving node's clock. An old photo of a code is useless, whatever time the phone
//     claims.
//   - A screen's key reveals no other key and no cluster secret.
//   - A signature covers the idempotency key and the gate code, so a check-in with a code cannot be signed in
//     advance. It omits the user, so that a page left open by the previous user still identifies the phone.
//   - An invalid proof is treated as missing. It never causes a check-in to be rejected.
package proof

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"github.com/hadir-school/hadir/attendance"
)

// These headers carry the proofs of a check-in.
const (
	GateCodeHeader  = "Hadir-Gate-Code"
	SignatureHeader = "Hadir-Device-Signature"
)

// stepTime is how long a screen shows one code.
const stepTime attendance.Millis = 15_000

const macBytes = 12

var encoding = base64.RawURLEncoding

// ScreenKey returns the key of a gate screen. It depends on the hash of the screen's token rather than on its id,
// because an id may be reused after a restore.
func ScreenKey(secret []byte, screen attendance.Token) []byte {
	return mac(secret, "hadir-gate-1"+string(screen.Hash[:]))
}

// GateCode returns the code that a screen at the gate shows at a time, for phones to scan. Its form is SCREEN.STEP.MAC,
// where STEP counts the intervals of stepTime.
func GateCode(key []byte, screen uint64, at attendance.Millis) string {
	text := fmt.Sprintf("%d.%d", screen, at/stepTime)
	return text + "." + encoding.EncodeToString(mac(key, text)[:macBytes])
}

// ScreenOf returns the screen that a code names, or 0.
func ScreenOf(code string) uint64 {
	text, _, _ := strings.Cut(code, ".")
	if id, err := strconv.ParseUint(text, 10, 64); err == nil {
		return id
	}
	return 0
}

// IsFresh reports whether the screen with a key began to show a code less than 30 s before a time. It also accepts
// the next code, because the clock of a screen drifts without a connection.
func IsFresh(code string, key []byte, at attendance.Millis) bool {
	for shown := at - stepTime; shown <= at+stepTime; shown += stepTime {
		if hmac.Equal([]byte(code), []byte(GateCode(key, ScreenOf(code), shown))) {
			return true
		}
	}
	return false
}

func mac(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}

// Sizes in the forms of WebCrypto, for ECDSA on P-256.
const (
	publicKeyBytes = 65
	scalarBytes    = 32
)

// Signer returns the phone that has signed a check-in, or 0. signature is the public key, r and s in base64url.
func Signer(signature, idempotencyKey, gateCode string) attendance.PhoneID {
	b, err := encoding.DecodeString(signature)
	if err != nil || len(b) != publicKeyBytes+2*scalarBytes {
		return 0
	}
	public, r, s := b[:publicKeyBytes], b[publicKeyBytes:][:scalarBytes], b[publicKeyBytes+scalarBytes:]
	key, err := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), public)
	signed := sha256.Sum256([]byte("hadir-check-in-1 " + idempotencyKey + " " + gateCode))
	if err != nil || !ecdsa.Verify(key, signed[:], new(big.Int).SetBytes(r), new(big.Int).SetBytes(s)) {
		return 0
	}
	id := sha256.Sum256(public)
	return attendance.PhoneID(binary.BigEndian.Uint64(id[:]))
}
