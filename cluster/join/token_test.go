package join

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/cluster/transport"
)

var sample = Token{
	Pin: transport.Pin{1, 2, 3}, Secret: Secret{4, 5, 6},
	Addrs: []string{"192.168.1.10:7400", "[fd00::1]:7401", "n3.example:7400"},
}

func reveal(t testing.TB, token Token) string {
	t.Helper()
	text, err := token.Reveal()
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestTokenSurvivesAMessenger(t *testing.T) {
	text := reveal(t, sample)
	for name, pasted := range map[string]string{
		"unchanged":       text,
		"line breaks":     " " + text[:20] + "\r\n" + text[20:41] + " \n\t" + text[41:] + "\n",
		"lower case":      strings.ToLower(text),
		"invisible marks": "\u200e" + strings.ReplaceAll(text, "-", "\u2011\u200b"),
		"markup":          "```" + text + "```",
		"a whole message": "[09.18, 27/12] Bu Ani: token hadir 1: " + text + " berlaku sampai 09.48 ya",
		"typed digits":    prefix + strings.NewReplacer("O", "0", "I", "1", "B", "8").Replace(text[len(prefix):]),
	} {
		if got, err := Parse(pasted); err != nil || !reflect.DeepEqual(got, sample) {
			t.Errorf("%s: addresses %v, error %v", name, got.Addrs, err)
		}
	}
}

func TestDamagedTokenIsMangled(t *testing.T) {
	text := reveal(t, sample)
	damaged := []string{"", "password", text[len(prefix):], reveal(t, Token{})}
	for i := range len(text) - 1 { // the last character has spare bits
		if text[i] != '-' {
			other := map[bool]string{true: "Y", false: "X"}[text[i] == 'X']
			damaged = append(damaged, text[:i], text[:i]+text[i+1:], text[:i]+other+text[i+1:])
		}
	}
	for _, pasted := range damaged {
		if _, err := Parse(pasted); !errors.Is(err, ErrMangled) {
			t.Errorf("%q: %v", pasted, err)
		}
	}
}

func TestTokenPrintsAsAPlaceholder(t *testing.T) {
	var log bytes.Buffer
	slog.New(slog.NewJSONHandler(&log, nil)).Info("", "token", sample)
	printed := fmt.Sprintf("%v %+v %#v %x", sample, &sample, sample, sample) + log.String()
	if strings.Count(printed, redacted) != 5 {
		t.Error(printed)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(reveal(f, sample))
	f.Fuzz(func(t *testing.T, text string) {
		token, err := Parse(text)
		if err != nil {
			return
		}
		if again, err := Parse(reveal(t, token)); err != nil || again.Secret != token.Secret {
			t.Errorf("the token does not survive: %v", err)
		}
	})
}
