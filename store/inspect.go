package store

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"

	"go.etcd.io/bbolt"

	"github.com/hadir-school/hadir/attendance"
)

// This file reads the data files of a stopped node without changing them, for command-line tools. state.db is the
// replicated state, and node.db is the node's own data.

// InspectState opens the state.db at path read-only, and runs f on it. It returns ErrLocked while the node is running.
// It can also return the errors of OpenState, of f, and of the operating system.
func InspectState(path string, f func(*ReadTx) error) error {
	return inspectChecked(path, func(tx *bbolt.Tx) error {
		read, err := load(path, tx)
		if err != nil {
			return err
		}
		return f(read)
	})
}

// InspectConfiguration returns the encoded Raft configuration of the state at path, which it does not change. It is
// much faster than [InspectState], which decodes every event whose idempotency key is still valid.
func InspectConfiguration(path string) (configuration []byte, _ error) {
	err := inspectChecked(path, func(tx *bbolt.Tx) error {
		read, err := newReadTx(tx)
		if err != nil {
			return corrupt(path, err)
		}
		configuration = read.Configuration()
		return nil
	})
	return configuration, err
}

// inspectChecked is like inspect, but first validates that the file is a state that this binary can read.
func inspectChecked(path string, f func(*bbolt.Tx) error) error {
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
		return f(tx)
	})
}

// InspectSnapshot opens the state at path without changing it, and calls f with a snapshot of the file as it is, which
// f must not release. The file may have an older schema, so the snapshot is written without a check: f must check the
// result with Receive.
func InspectSnapshot(path string, f func(*ReadTx, *Snapshot) error) error {
	return InspectState(path, func(r *ReadTx) error {
		// The value of checked marks all checks as done.
		s := &Snapshot{
			Header: headerOf(r), path: path,
			tx: &transaction{Tx: r.tx.Tx, file: &file{}}, checked: progress{check: len(rowChecks)},
		}
		s.Header.Schema = r.Schema()
		return f(r, s)
	})
}

// Schema returns the schema version of the file. It can be older than the constant Schema only in [InspectState],
// because OpenState upgrades the file.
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

// HasEnd reports whether a backup of the given size ends with an empty chunk and a digest. It detects a truncated file
// without reading all of it.
func HasEnd(backup io.ReaderAt, size int64) bool {
	var length [4]byte
	_, err := backup.ReadAt(length[:], size-sha256.Size-int64(len(length)))
	return err == nil && length == [4]byte{}
}

// NodeInfo is the content of a node.db, without its journal of refused requests and its queue of check-ins.
type NodeInfo struct {
	Schema      uint64
	Incarnation string // random id of the file, which tells a new disk from the old disk
	Generation  uint64 // number of times the file was opened
	Cluster     attendance.ClusterID
	Epoch       uint64            // membership epoch; see [Node.Epoch]
	Member      bool              // the node has had a Raft log, and may have voted
	Seen        map[string]uint64 // highest known generation of other servers, by server id
}

// InspectNode reads the node.db at path without incrementing its generation. It returns the same errors as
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

// InspectAddresses returns the addresses of the nodes, by id, from the node.db at path, which it does not change.
func InspectAddresses(path string) (map[string]string, error) {
	byID := make(map[string]string)
	return byID, inspect(path, func(tx *bbolt.Tx) error {
		identity := tx.Bucket(bucketIdentity)
		if identity == nil {
			return corrupt(path, "not a hadir node file")
		}
		return readByServer(identity, rowAddresses, byID)
	})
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
