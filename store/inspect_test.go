package store

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/tests/scratch"
)

func TestVerifyDetectsDamage(t *testing.T) {
	s := newState(t)
	fill(t, s, 50, 10)
	good := backup(t, s)
	h, sum, err := Verify(context.Background(), bytes.NewReader(good))
	if err != nil || h.Seq != 50 || sum != attendance.Hash(good[len(good)-32:]) {
		t.Errorf("%+v, %s, %v", h, sum, err)
	}
	decoded, err := DecodeHeader(h.Encode())
	if err != nil || decoded != h {
		t.Errorf("header: %+v, %v", decoded, err)
	}
	for at := 0; at < len(good); at += 97 {
		bad := bytes.Clone(good)
		bad[at] ^= 1
		if _, _, err := Verify(context.Background(), bytes.NewReader(bad)); err == nil {
			t.Fatalf("backup with a flipped bit in byte %d was accepted", at)
		}
		if _, _, err := Verify(context.Background(), bytes.NewReader(good[:at])); !errors.Is(err, ErrBackup) {
			t.Fatalf("truncated to %d bytes: %v", at, err)
		}
	}
}

func TestInspectionLeavesFilesUnchanged(t *testing.T) {
	dir := scratch.Dir(t)
	path := filepath.Join(dir, "node.db")
	n, err := OpenNode(path, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := InspectNode(path); !errors.Is(err, ErrLocked) {
		t.Errorf("running node: %v, want ErrLocked", err)
	}
	if err := errors.Join(n.SetCluster(attendance.ClusterID{7}), n.SetEpoch(9), n.SetMember(), n.SetSeen("n2-bb", 4)); err != nil {
		t.Fatal(err)
	}
	if epoch, err := n.Epoch(); err != nil || epoch != 9 {
		t.Errorf("epoch %d, %v", epoch, err)
	}
	incarnation := n.Incarnation()
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	before, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	info, err := InspectNode(path)
	if err != nil || info.Incarnation != incarnation || info.Generation != 1 || info.Cluster != (attendance.ClusterID{7}) || info.Epoch != 9 ||
		!info.Member || info.Seen["n2-bb"] != 4 {
		t.Errorf("%+v, %v", info, err)
	}
	release, err := LockNode(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := OpenNode(path, rand.Reader); !errors.Is(err, ErrLocked) {
		t.Errorf("open of a locked file: %v, want ErrLocked", err)
	}
	if _, err := InspectNode(path); err != nil {
		t.Errorf("inspect a locked file: %v", err)
	}
	if err := release(); err != nil {
		t.Fatal(err)
	}
	if after, err := os.ReadFile(path); err != nil || !bytes.Equal(before, after) {
		t.Errorf("the file has changed: %v", err)
	}

	s := newState(t)
	fill(t, s, 20, 5)
	if err := InspectState(s.Path(), nil); !errors.Is(err, ErrLocked) {
		t.Errorf("state in use: %v, want ErrLocked", err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := InspectState(s.Path(), func(tx *ReadTx) error {
		if tx.Meta().Seq != 20 {
			t.Errorf("%+v", tx.Meta())
		}
		return nil
	}); err != nil {
		t.Error(err)
	}
	if err := InspectState(filepath.Join(dir, "none"), nil); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
	damaged := filepath.Join(dir, "damaged")
	if err := os.WriteFile(damaged, before[:len(before)/2], 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := InspectNode(damaged); err == nil {
		t.Error("truncated file was accepted")
	}
	if err := InspectState(path, nil); !errors.Is(err, ErrCorrupt) {
		t.Errorf("node.db as a state: %v", err)
	}
}
