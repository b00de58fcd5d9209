package password

import (
	"errors"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
)

func TestEasyPasswordsAreRefused(t *testing.T) {
	for want, texts := range map[invalid.Code][]string{
		"": {
			"k7mq2xw9", "kopi susu dingin", "budi suka kopi", "admin tidur siang", "0051234567", "guru83749201938",
			"surel2718", "ééèêëééèa", "\xff\xfeadmin123",
			"siswa17081945", "siswa0051234567", "Santoso#77", "rahasia-sekolah-1", // as API clients set them with 0.2.0
		},
		invalid.TooShort: {"", "k7mq2xw", "éèêë"},
		invalid.Common: {
			"12345678", "23456789", "xxxxxxxx", "19191919", "Password123", "BISMILLAH", "indonesia", "rahasia123",
			"guru1234", "admin123", "Admin123!", "admin@123", "123admin", "adminadmin", "4dm1n123", "P@ssw0rd!",
			"sekolah123", "Sekolah2027", "adminsekolah", "Bismillah99", "Dragon2026!", "sekolah123456",
		},
	} {
		for _, text := range texts {
			if got, _ := errors.AsType[invalid.Field](Check(text)); got.Code != want {
				t.Errorf("%q: %q, want %q", text, got.Code, want)
			}
		}
	}
}
