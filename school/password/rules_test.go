package password

import (
	"errors"
	"testing"

	"hadir/attendance/invalid"
)

func TestShortAndCommonPasswordsAreRefused(t *testing.T) {
	for want, texts := range map[invalid.Code][]string{
		"":               {"k7mq2xw9", "kopi susu dingin"},
		invalid.TooShort: {"", "k7mq2xw", "éèêë"},
		invalid.Common:   {"12345678", "23456789", "xxxxxxxx", "19191919", "Password123", "BISMILLAH", "indonesia", "rahasia123", "guru1234"},
	} {
		for _, text := range texts {
			if got, _ := errors.AsType[invalid.Field](Check(text)); got.Code != want {
				t.Errorf("%q: %q, want %q", text, got.Code, want)
			}
		}
	}
}
