package gossip

import (
	"encoding/binary"
	"errors"
	"fmt"
	"unicode"
	"unicode/utf8"

	"github.com/hashicorp/memberlist"
)

var (
	// ErrMetaTooLarge means that an encoded Meta has more than 512 bytes, or a field more than 255.
	ErrMetaTooLarge = errors.New("gossip: node description is too large")
	// ErrBadMeta means that a Meta cannot be sent, or that received bytes are not a valid Meta.
	ErrBadMeta = errors.New("gossip: invalid node description")
)

// Meta is the metadata that a node publishes about itself. The sender is known to have the cluster key, but the values
// are otherwise unverified.
type Meta struct {
	// ID is the raft server id and the gossip name. It is constant while a Gossip runs. Required.
	ID string
	// Name is the configured name of the node.
	Name string
	// Incarnation is the random number that identifies the node's data directory.
	Incarnation uint64
	// Generation counts the starts on that data directory.
	Generation uint64
	// HTTPURL is the URL of the node for browsers.
	HTTPURL string
	// PeerAddr is the host:port for Raft and the node RPC.
	PeerAddr string
	// Version is the version of the binary.
	Version string
	// CommandLevel is the highest version of the Raft log's commands that the node supports.
	CommandLevel uint32
	// ClusterID is empty before bootstrap or join.
	ClusterID string
	// BootstrapHash is the hash of the server ids with which the node proposes to bootstrap a cluster, or zero.
	BootstrapHash [32]byte
	// NonVoter reports whether the node is configured as a permanent non-voter.
	NonVoter bool
}

// Layout, version 1, numbers big endian, strings with one length byte:
//
//	version u8 | flags u8 | command level u32 | incarnation u64 |
//	generation u64 | id | name | cluster id | http url | peer address |
//	program version | bootstrap hash, 32 bytes, if flagHash
//
// A later version may append fields and define flags but must keep this prefix: in a rolling
// upgrade an old node must be able to read the cluster id of a newer one. Trailing bytes and
// unknown flags are therefore skipped in later versions, and are errors in version 1.
const (
	metaVersion = 1

	flagNonVoter = 1 << 0
	flagHash     = 1 << 1
	knownFlags   = flagNonVoter | flagHash

	maxMetaString = 255
)

// strings returns the text fields in the order in which they are encoded.
func (m *Meta) strings() []*string {
	return []*string{&m.ID, &m.Name, &m.ClusterID, &m.HTTPURL, &m.PeerAddr, &m.Version}
}

func (m Meta) encode() ([]byte, error) {
	var flags byte
	if m.NonVoter {
		flags |= flagNonVoter
	}
	if m.BootstrapHash != [32]byte{} {
		flags |= flagHash
	}
	b := make([]byte, 0, memberlist.MetaMaxSize)
	b = append(b, metaVersion, flags)
	b = binary.BigEndian.AppendUint32(b, m.CommandLevel)
	b = binary.BigEndian.AppendUint64(b, m.Incarnation)
	b = binary.BigEndian.AppendUint64(b, m.Generation)
	for _, s := range m.strings() {
		if len(*s) > maxMetaString {
			return nil, fmt.Errorf("%w: field has %d bytes, the limit is %d", ErrMetaTooLarge, len(*s), maxMetaString)
		}
		b = append(b, byte(len(*s)))
		b = append(b, *s...)
	}
	if flags&flagHash != 0 {
		b = append(b, m.BootstrapHash[:]...)
	}
	if err := m.check(); err != nil {
		return nil, err
	}
	if len(b) > memberlist.MetaMaxSize {
		return nil, fmt.Errorf("%w: %d bytes, the limit is %d", ErrMetaTooLarge, len(b), memberlist.MetaMaxSize)
	}
	return b, nil
}

// check rejects text that would be misleading in a log or a terminal.
func (m *Meta) check() error {
	if m.ID == "" {
		return fmt.Errorf("%w: no server id", ErrBadMeta)
	}
	for _, s := range m.strings() {
		if !utf8.ValidString(*s) {
			return fmt.Errorf("%w: text is not UTF-8", ErrBadMeta)
		}
		for _, r := range *s {
			if !unicode.IsPrint(r) {
				return fmt.Errorf("%w: unprintable character", ErrBadMeta)
			}
		}
	}
	return nil
}

// metaOf returns the metadata of a node. It returns errName if the metadata describes another node.
func metaOf(n *memberlist.Node) (Meta, error) {
	meta, err := decodeMeta(n.Meta)
	if err != nil {
		return Meta{}, err
	}
	if meta.ID != n.Name {
		return Meta{}, errName
	}
	return meta, nil
}

// decodeMeta parses the layout that is described at metaVersion. For version 1 it is strict, and accepts only what
// encode produces.
func decodeMeta(b []byte) (Meta, error) {
	const fixed = 2 + 4 + 8 + 8 // version and flags, command level, incarnation, generation
	if len(b) < fixed || len(b) > memberlist.MetaMaxSize {
		return Meta{}, fmt.Errorf("%w: %d bytes", ErrBadMeta, len(b))
	}
	version, flags := b[0], b[1]
	if version < metaVersion {
		return Meta{}, fmt.Errorf("%w: version %d", ErrBadMeta, version)
	}
	m := Meta{
		NonVoter:     flags&flagNonVoter != 0,
		CommandLevel: binary.BigEndian.Uint32(b[2:]),
		Incarnation:  binary.BigEndian.Uint64(b[6:]),
		Generation:   binary.BigEndian.Uint64(b[14:]),
	}
	rest := b[fixed:]
	for _, s := range m.strings() {
		if len(rest) == 0 || len(rest) < 1+int(rest[0]) {
			return Meta{}, fmt.Errorf("%w: truncated", ErrBadMeta)
		}
		n := 1 + int(rest[0])
		*s, rest = string(rest[1:n]), rest[n:]
	}
	if flags&flagHash != 0 {
		if len(rest) < len(m.BootstrapHash) {
			return Meta{}, fmt.Errorf("%w: truncated", ErrBadMeta)
		}
		rest = rest[copy(m.BootstrapHash[:], rest):]
	}
	if version == metaVersion {
		switch {
		case len(rest) != 0:
			return Meta{}, fmt.Errorf("%w: %d bytes too many", ErrBadMeta, len(rest))
		case flags&^knownFlags != 0:
			return Meta{}, fmt.Errorf("%w: flags %#x", ErrBadMeta, flags)
		case flags&flagHash != 0 && m.BootstrapHash == [32]byte{}:
			return Meta{}, fmt.Errorf("%w: empty bootstrap hash", ErrBadMeta)
		}
	}
	return m, m.check()
}
