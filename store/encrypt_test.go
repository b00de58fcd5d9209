package store

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
)

var oldKey, newKey = bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)

func encryptedBackup(t *testing.T, s *State) []byte {
	t.Helper()
	return snapshotBytes(t, s, func(snap *Snapshot, w io.Writer) error { return snap.WriteEncrypted(t.Context(), w, oldKey) })
}

func verifyDecrypted(t *testing.T, b []byte, keys ...[]byte) (Header, error) {
	t.Helper()
	plain, err := Decrypt(t.Context(), bytes.NewReader(b), keys)
	if err != nil {
		return Header{}, err
	}
	h, _, err := Verify(t.Context(), plain)
	return h, err
}

func TestEncryptedBackupNeedsItsKey(t *testing.T) {
	s := newState(t)
	fill(t, s, 500, 50)
	b := encryptedBackup(t, s)
	if h, _, err := Verify(t.Context(), bytes.NewReader(b)); err != nil || h.Seq != 500 || h.Key != FingerprintOf(oldKey) {
		t.Errorf("without a key: %+v, %v", h, err)
	}
	_, err := verifyDecrypted(t, b, newKey)
	if !errors.Is(err, ErrBackupKey) || !strings.Contains(err.Error(), FingerprintOf(oldKey).String()) {
		t.Errorf("with another key: %v", err)
	}
	for name, b := range map[string][]byte{"encrypted": b, "plain": backup(t, s)} {
		if h, err := verifyDecrypted(t, b, newKey, oldKey); err != nil || h.Seq != 500 || h.Encrypted() {
			t.Errorf("%s: %+v, %v", name, h, err)
		}
	}
}

func TestDamagedEncryptedBackupIsRefused(t *testing.T) {
	good := encryptedBackup(t, newState(t))
	all := [][]byte{append(bytes.Clone(good), 0)}
	for i := 0; i < len(good); i += 7 {
		flipped := bytes.Clone(good)
		flipped[i] ^= 1
		all = append(all, flipped, good[:i])
	}
	for i, bad := range all {
		if _, _, err := Verify(t.Context(), bytes.NewReader(bad)); err == nil {
			t.Errorf("case %d passes without the key", i)
		}
		if _, err := verifyDecrypted(t, bad, oldKey); err == nil {
			t.Errorf("case %d passes with the key", i)
		}
	}
}
