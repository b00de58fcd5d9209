package password

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/trustelem/zxcvbn/frequency"

	"hadir/attendance/invalid"
	"hadir/school/input"
)

// minPassword is the minimum length of a new password in characters.
const minPassword = 8

// Check returns an invalid.Field unless a text can be a new password.
func Check(text string) error {
	switch {
	case utf8.RuneCountInString(text) < minPassword:
		return invalid.New("password", invalid.TooShort, minPassword)
	case len(text) > MaxLen:
		return invalid.New("password", invalid.TooLong, MaxLen)
	case isCommon(strings.ToLower(text)):
		return invalid.New("password", invalid.Common)
	}
	return nil
}

// commonWords is sorted, because an import checks up to 50 000 passwords in one request. A map needs 9 MB.
var commonWords = sync.OnceValue(func() []string {
	words := slices.Concat(slices.Collect(maps.Values(frequency.FrequencyLists))...)
	slices.Sort(words)
	return words
})

func isListed(text string) bool {
	_, found := slices.BinarySearch(commonWords(), text)
	return found
}

// localWords are what people at an Indonesian school think of first.
var localWords = []string{"guru", "hadir", "katasandi", "sandi", "sekolah", "siswa"}

// counting matches the digits that people append most often.
var counting = regexp.MustCompile(`(1|12|123|1234|12345|123456)$`)

// isCommon reports whether a text is a common password, word or name, also with 123 after it, or a run along the
// keyboard, or a few characters that repeat.
func isCommon(text string) bool {
	word := counting.ReplaceAllString(text, "")
	if isListed(text) || isListed(word) {
		return true
	}
	const runs = "01234567890 09876543210 abcdefghijklmnopqrstuvwxyz qwertyuiop asdfghjkl"
	period := 1 + strings.Index((text + text)[1:], text)
	return period <= minPassword/2 || strings.Contains(runs, text) || slices.Contains(localWords, word)
}

// ReadNew reads the field password, which can be a new password.
func ReadNew(in *input.Body) (text string, ok bool) {
	text, ok = in.Text("password", MaxLen)
	if ok {
		in.Check(Check(text))
	}
	return text, ok
}
