package transport

import (
	"encoding/binary"
	"fmt"
	"io"

	"golang.org/x/crypto/cryptobyte"
)

// A preamble is the first message that each node sends after the TLS handshake. It identifies the sender, so that a
// node of another cluster is refused before any RPC. [Peer] describes the fields. A preamble consists of a fixed header
// of 8 bytes and a body.
//
//	header: "HADR" | version u8 | code u8 | body length u16
//	body:   cluster id | epoch u64 | from id | incarnation u64 |
//	        generation u64 | run u64 | to id
//
// Numbers are big endian, strings are a length byte and that many bytes. The header is the same in
// all versions, so that a node understands a refusal by another version. The dialler sends a
// preamble with code 0, and the acceptor responds with one of the same form.
const (
	preambleMagic   = "HADR"
	preambleVersion = 1
	preambleHeader  = 8
	preambleMaxBody = 1024
	maxClusterID    = 64
)

type preamble struct {
	code Code   // why the acceptor refuses the connection, or CodeOK
	from Peer   // the sender, without Addr, Protocol and Outbound, which the receiver knows itself
	to   string // server id of the receiver; empty if the dialler accepts any server
}

func (p preamble) encode() []byte {
	b := make([]byte, 0, preambleHeader+preambleMaxBody)
	b = append(b, preambleMagic...)
	b = append(b, preambleVersion, byte(p.code), 0, 0) // The body length is filled in last.
	b = appendString(b, p.from.ClusterID)
	b = binary.BigEndian.AppendUint64(b, p.from.Epoch)
	b = appendString(b, p.from.ID)
	b = binary.BigEndian.AppendUint64(b, p.from.Incarnation)
	b = binary.BigEndian.AppendUint64(b, p.from.Generation)
	b = binary.BigEndian.AppendUint64(b, p.from.Run)
	b = appendString(b, p.to)
	binary.BigEndian.PutUint16(b[6:8], uint16(len(b)-preambleHeader))
	return b
}

func appendString(b []byte, s string) []byte {
	b = append(b, byte(len(s)))
	return append(b, s...)
}

// readPreamble reads exactly one preamble, because the next byte belongs to raft or node RPC. With
// ErrVersion it also returns the code.
func readPreamble(r io.Reader) (preamble, error) {
	var head [preambleHeader]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return preamble{}, err
	}
	if string(head[:4]) != preambleMagic {
		return preamble{}, fmt.Errorf("%w: no magic", ErrBadPreamble)
	}
	size := binary.BigEndian.Uint16(head[6:8])
	if size > preambleMaxBody {
		return preamble{}, fmt.Errorf("%w: %d bytes", ErrBadPreamble, size)
	}
	body := make([]byte, size)
	if _, err := io.ReadFull(r, body); err != nil {
		return preamble{}, err
	}
	p := preamble{code: Code(head[5])}
	if head[4] != preambleVersion {
		return p, fmt.Errorf("%w (preamble version %d)", ErrVersion, head[4])
	}
	// Only a body that encodes to the same bytes again is accepted.
	var cluster, from, to cryptobyte.String
	rest := cryptobyte.String(body)
	complete := rest.ReadUint8LengthPrefixed(&cluster) && rest.ReadUint64(&p.from.Epoch) &&
		rest.ReadUint8LengthPrefixed(&from) && rest.ReadUint64(&p.from.Incarnation) &&
		rest.ReadUint64(&p.from.Generation) && rest.ReadUint64(&p.from.Run) &&
		rest.ReadUint8LengthPrefixed(&to) && rest.Empty()
	if !complete {
		return p, fmt.Errorf("%w: body", ErrBadPreamble)
	}
	p.from.ClusterID, p.from.ID, p.to = string(cluster), string(from), string(to)
	if CheckServerID(p.from.ID) != nil || (p.to != "" && CheckServerID(p.to) != nil) || !checkClusterID(p.from.ClusterID) {
		return p, fmt.Errorf("%w: ids", ErrBadPreamble)
	}
	return p, nil
}

// checkClusterID allows an empty id and the alphabet of server ids.
func checkClusterID(id string) bool {
	return id == "" || (len(id) <= maxClusterID && CheckServerID(id) == nil)
}
