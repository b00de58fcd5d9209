package join

import (
	"encoding/base32"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"log/slog"
	"net/netip"
	"strings"

	"golang.org/x/crypto/cryptobyte"

	"github.com/hadir-school/hadir/cluster/transport"
)

// Secret is the random part of a token.
type Secret [16]byte

// Token authorizes one server to join a cluster. It is redacted when it is printed or logged.
type Token struct {
	Pin    transport.Pin // fingerprint of the cluster's CA, by which the new server verifies a member
	Secret Secret
	Addrs  []string // peer addresses of members, in the order in which they are tried
}

// The text of a token is the prefix, and these bytes in base32, which has no character that a chat app takes for
// markup:
//
//	pin | secret | length u16 | addresses | CRC-32 of all before
//	address: kind u8 | length u8 | netip.AddrPort in binary, or host:port as text
const (
	prefix    = "HADIR1"
	groupSize = 6 // characters between two dashes

	binaryAddr = 0
	textAddr   = 1

	redacted = "[join token]"
)

var alphabet = base32.StdEncoding.WithPadding(base32.NoPadding)

// Reveal returns the token as text for an operator to copy. The text contains the secret, and must not be logged.
func (t Token) Reveal() (string, error) {
	var b cryptobyte.Builder
	b.AddBytes(t.Pin[:])
	b.AddBytes(t.Secret[:])
	b.AddUint16LengthPrefixed(func(b *cryptobyte.Builder) {
		for _, addr := range t.Addrs {
			addAddr(b, addr)
		}
	})
	raw, err := b.Bytes()
	if err != nil {
		return "", fmt.Errorf("cannot encode token: %w", err)
	}

	text := alphabet.EncodeToString(binary.BigEndian.AppendUint32(raw, crc32.ChecksumIEEE(raw)))
	groups := []string{prefix}
	for i := 0; i < len(text); i += groupSize {
		groups = append(groups, text[i:min(i+groupSize, len(text))])
	}
	return strings.Join(groups, "-"), nil
}

func addAddr(b *cryptobyte.Builder, addr string) {
	kind, raw := uint8(textAddr), []byte(addr)
	if ip, err := netip.ParseAddrPort(addr); err == nil {
		kind = binaryAddr
		raw, _ = ip.MarshalBinary() // it has no errors
	}
	b.AddUint8(kind)
	b.AddUint8LengthPrefixed(func(b *cryptobyte.Builder) { b.AddBytes(raw) })
}

// Parse extracts a token from text, ignoring case, white space, punctuation and surrounding words. It returns
// [ErrMangled] if text contains no intact token.
func Parse(text string) (Token, error) {
	text = strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' {
			return r
		}
		return -1
	}, strings.ToUpper(text))

	// Base32 has no 0, 1 or 8, so read them as the letters that they resemble. A 9 can only be part of the text after
	// the token, and any valid letter may replace it.
	digits := strings.NewReplacer("0", "O", "1", "I", "8", "B", "9", "A")
	for _, part := range strings.Split(text, prefix)[1:] {
		const block = 8 // characters that decode to whole bytes
		raw, err := alphabet.DecodeString(digits.Replace(part) + strings.Repeat("A", (block-len(part)%block)%block))
		if err != nil {
			continue
		}
		if t, ok := decodeToken(raw); ok {
			return t, nil
		}
	}
	return Token{}, ErrMangled
}

// decodeToken parses the binary form of a token and verifies its checksum. It ignores the bytes after the token.
func decodeToken(raw []byte) (t Token, ok bool) {
	var addrs cryptobyte.String
	var sum uint32
	rest := cryptobyte.String(raw)
	if !rest.CopyBytes(t.Pin[:]) || !rest.CopyBytes(t.Secret[:]) || !rest.ReadUint16LengthPrefixed(&addrs) {
		return Token{}, false
	}
	summed := raw[:len(raw)-len(rest)]
	if !rest.ReadUint32(&sum) || sum != crc32.ChecksumIEEE(summed) {
		return Token{}, false
	}

	for !addrs.Empty() {
		var kind uint8
		var addr cryptobyte.String
		var ip netip.AddrPort
		switch {
		case !addrs.ReadUint8(&kind) || !addrs.ReadUint8LengthPrefixed(&addr):
			return Token{}, false
		case kind == textAddr:
			t.Addrs = append(t.Addrs, string(addr))
		case kind == binaryAddr && ip.UnmarshalBinary(addr) == nil:
			t.Addrs = append(t.Addrs, ip.String())
		default:
			return Token{}, false
		}
	}
	return t, len(t.Addrs) > 0
}

// Format prints the placeholder for every verb.
func (Token) Format(f fmt.State, _ rune) {
	fmt.Fprint(f, redacted) //nolint:errcheck // fmt.State has no use for the error
}

// LogValue keeps the token out of structured logs.
func (Token) LogValue() slog.Value { return slog.StringValue(redacted) }
