package store

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
)

// Node is node.db, the data of this node alone. It is neither replicated nor part of a backup. All
// methods may be called concurrently.
type Node struct {
	path        string
	db          *bbolt.DB
	incarnation string
	generation  uint64

	opening sync.Mutex // guards outbox
	outbox  *Outbox
}

// NodeSchema is the version of the node.db layout that this binary reads and writes.
const NodeSchema = 1

var (
	bucketIdentity = []byte("identity")
	bucketCursors  = []byte("cursors") // empty; older binaries require it
	bucketSeen     = []byte("seen")

	rowIncarnation = []byte("incarnation")
	rowGeneration  = []byte("generation")
	rowCluster     = []byte("cluster")
	rowFounding    = []byte("founding")
	rowMember      = []byte("member")
	rowEpoch       = []byte("epoch")
	rowPurged      = []byte("purged")
	rowAddresses   = []byte("addresses")
	rowURLs        = []byte("urls")
)

const incarnationBytes = 8

// OpenNode opens or creates node.db. A new file gets a random incarnation, which distinguishes this disk from any other
// disk with the same node name. Each call durably increments the generation, which distinguishes this process from one
// that runs on an old copy of the file. It returns the same errors as OpenState.
func OpenNode(path string, rand io.Reader) (*Node, error) {
	n := &Node{path: path}
	var err error
	n.db, err = openFile(path, &bbolt.Options{}, func(db *bbolt.DB) error {
		return db.Update(func(tx *bbolt.Tx) error { return n.load(tx, rand) })
	})
	if err != nil {
		return nil, err
	}
	return n, nil
}

// load initializes an empty file, validates the file's identity, and increments its generation.
func (n *Node) load(tx *bbolt.Tx, rand io.Reader) error {
	identity := tx.Bucket(bucketIdentity)
	if identity == nil {
		if k, _ := tx.Cursor().First(); k != nil {
			return corrupt(n.path, "not a hadir node file")
		}
		var err error
		if identity, err = n.create(tx, rand); err != nil {
			return err
		}
	}
	schema := uvarint(identity.Get(rowSchema))
	if err := checkSchema(n.path, schema, NodeSchema); err != nil {
		return err
	}
	if schema == 0 || tx.Bucket(bucketCursors) == nil || tx.Bucket(bucketSeen) == nil {
		return corrupt(n.path, "schema is missing")
	}
	raw := identity.Get(rowIncarnation)
	if len(raw) != incarnationBytes {
		return corrupt(n.path, "incarnation is missing")
	}
	n.incarnation = hex.EncodeToString(raw)
	n.generation = uvarint(identity.Get(rowGeneration)) + 1
	return identity.Put(rowGeneration, binary.AppendUvarint(nil, n.generation))
}

// create adds the buckets and a random incarnation to an empty file, and returns the bucket identity.
func (n *Node) create(tx *bbolt.Tx, rand io.Reader) (*bbolt.Bucket, error) {
	identity, err := tx.CreateBucket(bucketIdentity)
	if err != nil {
		return nil, err
	}
	for _, name := range [][]byte{bucketCursors, bucketSeen} {
		if _, err := tx.CreateBucket(name); err != nil {
			return nil, err
		}
	}
	incarnation := make([]byte, incarnationBytes)
	if _, err := io.ReadFull(rand, incarnation); err != nil {
		return nil, fmt.Errorf("cannot create an incarnation: %w", err)
	}
	return identity, errors.Join(
		identity.Put(rowSchema, binary.AppendUvarint(nil, NodeSchema)),
		identity.Put(rowIncarnation, incarnation),
	)
}

func uvarint(b []byte) uint64 {
	v, _ := binary.Uvarint(b) // 0 after an error
	return v
}

// integers returns the rows of a bucket that maps names to integers.
func integers(b *bbolt.Bucket) map[string]uint64 {
	rows := make(map[string]uint64)
	c := b.Cursor()
	for k, v := c.First(); k != nil; k, v = c.Next() {
		rows[string(k)] = uvarint(v)
	}
	return rows
}

// Incarnation returns the random id of this disk, 16 hexadecimal digits.
func (n *Node) Incarnation() string { return n.incarnation }

// Generation returns how many times this file was opened.
func (n *Node) Generation() uint64 { return n.generation }

// get returns a copy of a row of the identity, or nil.
func (n *Node) get(row []byte) (v []byte, err error) {
	err = n.db.View(func(tx *bbolt.Tx) error {
		v = bytes.Clone(tx.Bucket(bucketIdentity).Get(row))
		return nil
	})
	return v, err
}

// put stores a row of the identity, synced.
func (n *Node) put(row, v []byte) error {
	return n.db.Update(func(tx *bbolt.Tx) error { return tx.Bucket(bucketIdentity).Put(row, v) })
}

// Cluster returns the cluster that this node is a member of; zero if none.
func (n *Node) Cluster() (attendance.ClusterID, error) {
	id, err := n.get(rowCluster)
	if err != nil {
		return attendance.ClusterID{}, err
	}
	return clusterID(id), nil
}

func clusterID(row []byte) attendance.ClusterID {
	if len(row) != attendance.ClusterIDBytes {
		return attendance.ClusterID{}
	}
	return attendance.ClusterID(row)
}

// SetCluster durably stores the cluster that this node is a member of.
func (n *Node) SetCluster(id attendance.ClusterID) error {
	return n.put(rowCluster, id[:])
}

// Epoch returns the membership epoch under which this node was admitted, 1 by default. A recovery raises it, to
// separate the new members from the old members. It differs from [Meta.Epoch], which identifies the history, and which
// a restore raises without changing the members.
func (n *Node) Epoch() (uint64, error) {
	epoch, err := n.get(rowEpoch)
	if err != nil {
		return 0, err
	}
	return max(1, uvarint(epoch)), nil
}

// SetEpoch durably stores this node's membership epoch.
func (n *Node) SetEpoch(epoch uint64) error {
	return n.put(rowEpoch, binary.AppendUvarint(nil, epoch))
}

// Purged returns the last Retention.PurgeIndex for which this node has purged deleted personal data from its Raft log
// and snapshots, or 0.
func (n *Node) Purged() (uint64, error) {
	index, err := n.get(rowPurged)
	if err != nil {
		return 0, err
	}
	return uvarint(index), nil
}

// SetPurged durably stores the index that Purged returns.
func (n *Node) SetPurged(index uint64) error {
	return n.put(rowPurged, binary.AppendUvarint(nil, index))
}

// Founding returns the founders (the first members of a new cluster) that this node last agreed to, as passed to
// SetFounding, or nil.
func (n *Node) Founding() ([]byte, error) { return n.get(rowFounding) }

// SetFounding durably stores the founders that this node is about to agree to. The caller chooses the encoding.
func (n *Node) SetFounding(set []byte) error { return n.put(rowFounding, set) }

// Member reports whether this node has ever had a Raft log, and so may have voted. It is never reset, because such a
// node loses the record of its votes if it loses its log.
func (n *Node) Member() (bool, error) {
	member, err := n.get(rowMember)
	return len(member) > 0, err
}

// SetMember durably records that this node has a Raft log, and may vote from now on.
func (n *Node) SetMember() error { return n.put(rowMember, []byte{1}) }

// Seen returns the highest known generation of each other server, by server id.
func (n *Node) Seen() (seen map[string]uint64, err error) {
	err = n.db.View(func(tx *bbolt.Tx) error {
		seen = integers(tx.Bucket(bucketSeen))
		return nil
	})
	return seen, err
}

// SetSeen durably stores another server's generation, unless a higher generation is already stored.
func (n *Node) SetSeen(server string, generation uint64) error {
	return n.db.Update(func(tx *bbolt.Tx) error {
		seen := tx.Bucket(bucketSeen)
		if uvarint(seen.Get([]byte(server))) >= generation {
			return nil
		}
		return seen.Put([]byte(server), binary.AppendUvarint(nil, generation))
	})
}

// Addresses returns where each other server was last seen, by server id. The map is never nil.
func (n *Node) Addresses() (map[string]string, error) { return n.getByServer(rowAddresses) }

// SetAddresses durably stores the addresses of the other servers, by server id.
func (n *Node) SetAddresses(byID map[string]string) error { return n.putByServer(rowAddresses, byID) }

// URLs returns the URL that each other server last advertised to browsers, by server id. The map is never nil.
func (n *Node) URLs() (map[string]string, error) { return n.getByServer(rowURLs) }

// SetURLs durably stores the URLs of the other servers, by server id.
func (n *Node) SetURLs(byID map[string]string) error { return n.putByServer(rowURLs, byID) }

func (n *Node) getByServer(row []byte) (map[string]string, error) {
	byID := make(map[string]string)
	return byID, n.db.View(func(tx *bbolt.Tx) error { return readByServer(tx.Bucket(bucketIdentity), row, byID) })
}

func readByServer(identity *bbolt.Bucket, row []byte, byID map[string]string) error {
	raw := identity.Get(row)
	if raw == nil {
		return nil
	}
	return json.Unmarshal(raw, &byID)
}

func (n *Node) putByServer(row []byte, byID map[string]string) error {
	raw, err := json.Marshal(byID)
	if err != nil {
		return err
	}
	return n.put(row, raw)
}

// Close closes the file.
func (n *Node) Close() error { return n.db.Close() }
