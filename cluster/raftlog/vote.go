package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/hashicorp/raft"
)

// ErrCorrupt means that raft.db or a segment is damaged.
var ErrCorrupt = errors.New("raftlog: the raft log is damaged")

const (
	voteVersion = 1
	voteHeader  = 1 + 8 // version and term
	voteTrailer = 4     // checksum
)

// vote is the last vote of this node. Both fields are written together. raft itself writes the term
// first and the candidate in a second transaction. A crash in between would leave a vote in the new
// term for the old candidate, which raft would later confirm as a "duplicate" without checking that
// candidate's log.
type vote struct {
	term      uint64
	candidate []byte
}

// encode returns version u8 | term u64 big endian | candidate | crc32c of all before. raft-boltdb
// has no checksum on values, and a damaged vote could elect two leaders.
func (v vote) encode() []byte {
	b := make([]byte, 0, voteHeader+len(v.candidate)+voteTrailer)
	b = append(b, voteVersion)
	b = binary.BigEndian.AppendUint64(b, v.term)
	b = append(b, v.candidate...)
	return binary.BigEndian.AppendUint32(b, checksum(b))
}

func decodeVote(b []byte) (vote, error) {
	if len(b) < voteHeader+voteTrailer {
		return vote{}, fmt.Errorf("%w: vote of %d bytes", ErrCorrupt, len(b))
	}
	body, sum := b[:len(b)-voteTrailer], binary.BigEndian.Uint32(b[len(b)-voteTrailer:])
	if checksum(body) != sum {
		return vote{}, fmt.Errorf("%w: checksum of the vote", ErrCorrupt)
	}
	if body[0] != voteVersion {
		return vote{}, fmt.Errorf("%w: vote version %d", ErrCorrupt, body[0])
	}
	return vote{
		term:      binary.BigEndian.Uint64(body[1:voteHeader]),
		candidate: bytes.Clone(body[voteHeader:]),
	}, nil
}

// ReadVote returns the last vote in a store that is not open as a LogStore; the term is 0 when the
// server has never voted.
func ReadVote(from raft.StableStore) (term uint64, candidate string, err error) {
	raw, err := from.Get([]byte(keyVote))
	if err != nil {
		if IsNotFound(err) {
			err = nil
		}
		return 0, "", err
	}
	v, err := decodeVote(raw)
	if err != nil {
		return 0, "", err
	}
	return v.term, string(v.candidate), nil
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func checksum(b []byte) uint32 { return crc32.Checksum(b, castagnoli) }

func encodeUint64(v uint64) []byte { return binary.BigEndian.AppendUint64(nil, v) }

// decodeUint64 returns an error for short values, on which raft-boltdb panics.
func decodeUint64(b []byte) (uint64, error) {
	if len(b) != 8 {
		return 0, fmt.Errorf("%w: number of %d bytes", ErrCorrupt, len(b))
	}
	return binary.BigEndian.Uint64(b), nil
}
