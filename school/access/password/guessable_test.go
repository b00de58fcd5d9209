package password_test

import (
	"crypto/rand"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/school/access/password"
)

var siti = password.Names{
	"Dra. Siti Aminah, M.Pd.", "s.aminah85@sekolah.sch.id", "waka.kur", "19850312 201001 2 015", "0091234567", "2417",
	"SMA Negeri 12 Cimahi", "20224113", "",
}

func TestPasswordOfOwnNamesIsGuessable(t *testing.T) {
	for _, text := range []string{
		"198503122010012015", "19850312 201001 2 015", "nip198503122010012015!", "2010012015", "0091234567", "91234567",
		"24172417", "siswa2417", "19850312", "12031985", "12-03-1985", "12 Maret 1985", "1231985!", "siti120385",
		"SitiAminah", "siti.aminah123", "Aminah Siti", "bu siti 1985", "sitiaminah2026", "S1t1@m1nah", "Sítí Amínah",
		"aminah123456", "sitisitisiti", "ibusiti01", "wakakur1", "Waka.Kur#99", "s.aminah85@sekolah.sch.id",
		"SMA Negeri 12 Cimahi", "sman12cimahi", "smanegeri12cimahi2026", "gurucimahi", "20224113", "npsn20224113",
		"sman12cimahi2026", "SitiAminahMPd2026",
	} {
		if !siti.Guess(text) || siti.Check(text) == nil {
			t.Errorf("%q passes", text)
		}
	}
}

func TestShortWordsOfASchoolsNameHideNothing(t *testing.T) {
	for school, text := range map[string]string{
		"SD Negeri 12 Cimahi": "SDNegeri12", "SD Al Azhar 15": "alazhar15", "SMA Negeri 1 Bandung": "sman1bandung2025",
	} {
		if !(password.Names{school}).Guess(text) {
			t.Errorf("%q passes at %s", text, school)
		}
	}
}

func TestPasswordThatOnlyContainsANamePasses(t *testing.T) {
	for _, text := range []string{
		"siti suka kopi tubruk", "aminah-jendela-biru", "kopi tubruk pagi", "cimahi hujan deras", "siti8407193",
		"73920461", "k7mq2xw9ab", "hadir-demo-guru", "rahasia", "", "!!!", strings.Repeat("sit", 300) + " and more",
	} {
		if siti.Guess(text) || siti.Check(text) != nil {
			t.Errorf("%q is guessable", text)
		}
	}
	if (password.Names{"admin@hadir.example"}).Guess("hadir-demo-admin") {
		t.Error("the password of the demo is guessable")
	}
}

func TestGeneratedPasswordsPass(t *testing.T) {
	random, guessed := make([]byte, password.SlipLen), 0
	for range 2_000 {
		if _, err := rand.Read(random); err != nil {
			t.Fatal(err)
		}
		if siti.Guess(password.ForSlip(random)) {
			guessed++
		}
	}
	if guessed > 1 {
		t.Errorf("%d of 2,000 are guessable", guessed)
	}
}
