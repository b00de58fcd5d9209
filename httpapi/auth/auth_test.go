package auth

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"strings"
	"testing"

	"hadir/attendance/invalid"
	"hadir/store"
)

func TestJournalName(t *testing.T) {
	for in, want := range map[string]string{
		"Ani@Sekolah.test": "ani@sekolah.test", "hunter2": "(not shown)", "": "(not shown)", "a@\xff": "a@?",
		strings.Repeat("é", 60) + "@x": strings.Repeat("é", 32) + "…", strings.Repeat("a", 63) + "é@x": strings.Repeat("a", 63) + "…",
	} {
		if got := journalName(in, false); got != want {
			t.Errorf("%q is kept as %q, want %q", in, got, want)
		}
	}
}

func TestIdentitiesAreBounded(t *testing.T) {
	var known identities
	who := identity{principals: &store.Principals{}}
	for i := range uint64(3 * maxIdentities) {
		hash := sha256.Sum256(binary.BigEndian.AppendUint64(nil, i))
		known.add(hash, who)
		if _, ok := known.find(who.principals, hash); !ok {
			t.Fatalf("identity %d is not found", i)
		}
	}
	if n := len(known.byHash); n > maxIdentities {
		t.Errorf("%d identities", n)
	}
}

func TestShortAndCommonPasswordsAreRefused(t *testing.T) {
	for want, texts := range map[invalid.Code][]string{
		"":               {"k7mq2xw9", "kopi susu dingin"},
		invalid.TooShort: {"", "k7mq2xw", "éèêë"},
		invalid.Common:   {"12345678", "23456789", "xxxxxxxx", "19191919", "Password123", "BISMILLAH", "indonesia", "rahasia123", "guru1234"},
	} {
		for _, text := range texts {
			if got, _ := errors.AsType[invalid.Field](CheckPassword(text)); got.Code != want {
				t.Errorf("%q: %q, want %q", text, got.Code, want)
			}
		}
	}
}
