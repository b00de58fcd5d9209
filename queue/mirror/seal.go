package mirror

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/store"
)

// ErrForeign means that a copy was not made by this cluster, or was changed.
var ErrForeign = errors.New("copy was not made by this cluster")

// Other Redis clients must not be able to forge a check-in, so each copy is authenticated. Its payload consists of a
// version byte, an orphan byte, an HMAC, and the encoded entry. The orphan byte is 1 if the node could not write the
// check-in to its outbox (its on-disk queue), so that Redis holds the only copy. The HMAC covers the other three parts
// and the cluster's id.
const (
	payloadVersion = 1
	payloadHead    = 2 + sha256.Size
)

func computeMAC(key []byte, cluster attendance.ClusterID, head, entry []byte) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte("hadir-mirror-1"))
	h.Write(cluster[:])
	h.Write(head)
	h.Write(entry)
	return h.Sum(nil)
}

// Seal encodes an entry and authenticates it with an HMAC that also covers the cluster id. The result is deterministic,
// and is not encrypted. orphan marks an entry that could not be written to its node's outbox.
func Seal(key []byte, cluster attendance.ClusterID, e store.OutboxEntry, orphan bool) ([]byte, error) {
	entry, err := e.Encode()
	if err != nil {
		return nil, err
	}
	head := []byte{payloadVersion, 0}
	if orphan {
		head[1] = 1
	}
	return slices.Concat(head, computeMAC(key, cluster, head, entry), entry), nil
}

// Open verifies and decodes a payload from [Seal]. It returns [ErrForeign] unless the payload was sealed with one of
// the keys for one of the clusters.
func Open(keys [][]byte, clusters []attendance.ClusterID, payload []byte) (e store.OutboxEntry, orphan bool, err error) {
	if len(payload) < payloadHead || payload[0] != payloadVersion || payload[1] > 1 {
		return e, false, fmt.Errorf("%w: unknown format", ErrForeign)
	}
	head, mac, entry := payload[:2], payload[2:payloadHead], payload[payloadHead:]
	for _, cluster := range clusters {
		for _, key := range keys {
			if hmac.Equal(mac, computeMAC(key, cluster, head, entry)) {
				e, err = store.DecodeOutboxEntry(entry)
				return e, head[1] == 1, err
			}
		}
	}
	return e, false, fmt.Errorf("%w: wrong authentication code", ErrForeign)
}

// taskID returns the id of the asynq task for a check-in that the node origin has received. It includes the hash of the
// request, because two partitioned nodes may each have queued a different request under the same idempotency key. It
// includes the origin, because the earliest receipt counts, so each node's receipt needs its own task.
func taskID(c attendance.Command, origin string) string {
	principal := binary.BigEndian.AppendUint64([]byte{byte(c.Principal.Kind)}, c.Principal.ID)
	body := c.BodyHash()
	name := sha256.Sum256(slices.Concat(principal, body[:], attendance.EncodeRow(&origin, &c.Key)))
	return hex.EncodeToString(name[:])
}
