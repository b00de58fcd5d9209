package roster

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance/invalid"
)

func TestRespellingIsToldFromAnotherName(t *testing.T) {
	for want, pairs := range map[bool][]string{
		true: {
			"Dedi|Dedy", "Budi Santoso|Bdui Santosa", "Ani|Ani Lestari", "Dewi S|Dewi Sartika", "Nur Aini|Nuraeni",
			"M. Rizky|Muhammad Rizki Pratama", "Moch. Fajar|Muhammad Fajar", "Lestari, Ani|Ani Lestari",
			"Soekarno|Sukarno", "Dra. Siti Rahayu|Siti Rahayu Wijaya, M.Pd.",
		},
		false: {
			"Ani Lestari|Rudi Pendatang", "Ani Siregar|Rudi Siregar", "Muhammad Rizki|Muhammad Fajar", "A. S.|Ani Sari",
			"Siswa 10|Siswa 11", "Ani Putri|Anisa Putri", "Ani|", "Siti Rahayu|Siti Wijaya",
		},
	} {
		for _, pair := range pairs {
			a, b, _ := strings.Cut(pair, "|")
			if isRespelled(a, b) != want || isRespelled(b, a) != want {
				t.Errorf("%q and %q: want %t", a, b, want)
			}
		}
	}
}

func TestHashIsNoPassword(t *testing.T) {
	text, hex := strings.Repeat("aB3./", 11), strings.Repeat("0a1B", 32)
	for isHash, cells := range map[bool][]string{
		true: {
			"$2y$10$" + text, "$2b$12$" + text, "$argon2id$v=19$m=65536,t=3,p=4$c2FsdA$" + text, "$1$salt$" + text,
			"$6$rounds=5000$salt$" + text, "$y$j9T$salt$" + text, "$P$B" + text[:30], "$H$9" + text[:30],
			"$wp$2y$10$" + text, "pbkdf2_sha256$600000$salt$" + text, "bcrypt_sha256$$2b$12$" + text,
			"argon2$argon2id$v=19$" + text, "sha1$salt$" + hex[:40], "scrypt:32768:8:1$salt$" + hex, "{SSHA}" + text,
			hex[:32], "'" + hex[:32], hex[:40], "*" + hex[:40], hex[:64], hex, hex[:32] + ":salt", hex[:43] + "=",
		},
		false: {"kata-sandi", "$aya$uka$ate", "sha:rahasia", "198501012010011001", "0a1b2c3d4e5f", "{kurung}kurawal"},
	} {
		for _, cell := range cells {
			e := readEntry(cellsWithPassword(cell))
			isLeftOut := e.password == "" && len(e.warnings) == 1 && e.warnings[0].Code == invalid.Hash
			if e.wrong != nil || isLeftOut != isHash || isHash && e.warnings[0].leftOut != "" {
				t.Errorf("%s: password %q, warnings %v, error %v", cell, e.password, e.warnings, e.wrong)
			}
		}
	}
}

func cellsWithPassword(text string) cells {
	return cells{nameField: {Text: "Ani"}, "nis": {Text: "101"}, passwordField: {Text: text}}
}
