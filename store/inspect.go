package store

import (
	"encoding/hex"
	"errors"
	"os"

	"go.etcd.io/bbolt"

	"hadir/attendance"
)

// InspectState runs f on the state.db at path, which it opens for reading only. The error is
// ErrLocked while the node runs; others are those of OpenState, of f, or the system's.
func InspectState(path string, f func(*ReadTx) error) error {
	return inspect(path, func(tx *bbolt.Tx) error {
		if err := checkLength(path, tx); err != nil {
			return err
		}
		if k, _ := tx.Cursor().First(); k == nil {
			return corrupt(path, "file is empty")
		}
		if _, err := check(path, tx); err != nil {
			return err
		}
		read, err := load(path, tx)
		if err != nil {
			return err
		}
		return f(read)
	})
}

// Schema returns the schema of the file. Only InspectState shows an older one.
func (r *ReadTx) Schema() uint64 {
	return attendance.NewReader(r.tx.Bucket(bucketMeta).Get(rowSchema)).Uint()
}

// ReadFileHeader reads the header of the backup or snapshot at path.
func ReadFileHeader(path string) (Header, error) {
	f, err := os.Open(path)
	if err != nil {
		return Header{}, err
	}
	h, err := ReadHeader(f)
	return h, errors.Join(err, f.Close())
}

// NodeInfo is the content of a node.db, without its journal and outbox.
type NodeInfo struct {
	Schema      uint64
	Incarnation string
	Generation  uint64 // number of times the file was opened
	Cluster     attendance.ClusterID
	Epoch       uint64            // of the membership
	Member      bool              // has had a log and may have voted
	Seen        map[string]uint64 // highest known generation of other servers, by server id
}

// InspectNode reads the node.db at path without raising its generation. Errors are those of
// InspectState.
func InspectNode(path string) (info NodeInfo, err error) {
	err = inspect(path, func(tx *bbolt.Tx) error {
		if err := checkLength(path, tx); err != nil {
			return err
		}
		identity, cursors, seen := tx.Bucket(bucketIdentity), tx.Bucket(bucketCursors), tx.Bucket(bucketSeen)
		if identity == nil || cursors == nil || seen == nil {
			return corrupt(path, "not a hadir node file")
		}
		info = NodeInfo{
			Schema: uvarint(identity.Get(rowSchema)), Incarnation: hex.EncodeToString(identity.Get(rowIncarnation)),
			Generation: uvarint(identity.Get(rowGeneration)), Epoch: max(1, uvarint(identity.Get(rowEpoch))),
			Member: len(identity.Get(rowMember)) > 0, Cluster: clusterID(identity.Get(rowCluster)), Seen: integers(seen),
		}
		return checkSchema(path, info.Schema, NodeSchema)
	})
	return info, err
}

// inspect runs f in a read transaction of a file that is opened for reading only.
func inspect(path string, f func(*bbolt.Tx) error) error {
	return guard(path, func() error {
		db, err := openReadOnly(path)
		if err != nil {
			return err
		}
		defer db.Close()
		return db.View(f)
	})
}

func openReadOnly(path string) (*bbolt.DB, error) {
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: lockTimeout, PageSize: pageSize})
	if err != nil {
		return nil, openError(path, err)
	}
	return db, nil
}

// LockNode keeps other processes from opening the node.db at path until release is called. The
// error is ErrLocked when the file is open already.
func LockNode(path string) (release func() error, err error) {
	db, err := openReadOnly(path) // a shared lock: InspectNode still works
	if err != nil {
		return nil, err
	}
	return db.Close, nil
}
