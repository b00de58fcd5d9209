package password

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/trustelem/zxcvbn/frequency"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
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

// commonWords returns sorted lists of common passwords, words and names. They allow a binary search, because an import
// checks up to 50 000 passwords in one request. They are sorted in place: a copy needs 1.5 MB, and a map 9 MB.
var commonWords = sync.OnceValue(func() [][]string {
	lists := slices.Collect(maps.Values(frequency.FrequencyLists))
	for _, list := range lists {
		slices.Sort(list)
	}
	return lists
})

// isListed reports whether a text is in one of the commonWords lists.
func isListed(text string) bool {
	return slices.ContainsFunc(commonWords(), func(list []string) bool {
		_, found := slices.BinarySearch(list, text)
		return found
	})
}

// localWords are what people at an Indonesian school think of first.
var localWords = strings.Fields(`
	absen absensi admin administrator adminsekolah alhamdulillah allahuakbar assalamualaikum bismillah bismilah dapodik
	garuda guru hadir indonesia katasandi kelas kepsek login madrasah merdeka mts mtsn murid negeri operator pancasila
	passwd password pendidikan piket presensi qwerty rahasia root sandi sayang sdn sekolah siswa sma sman smk smkn smp
	smpn user walikelas welcome`)

// appended matches what people add to a word most often: a count or a year, and signs around it.
var appended = regexp.MustCompile(`[!@#$*._?-]*(1|12|123|1234|12345|123456|19\d\d|20\d\d)?[!@#$*._?-]*$`)

// isCommon reports whether a text is among an attacker's first guesses. These are a common password, word or name, also
// with 123 or a year after it; a run along the keyboard; a few characters that repeat; and one of localWords.
func isCommon(text string) bool {
	word := text[:appended.FindStringIndex(text)[0]]
	if isListed(text) || isListed(word) || slices.Contains(localWords, word) {
		return true
	}
	const runs = "01234567890 09876543210 abcdefghijklmnopqrstuvwxyz qwertyuiop asdfghjkl"
	// period is the length of the shortest unit that the text repeats: 3 for "abcabcabc", and the whole length for a
	// text without repetition. It is the first offset at which the text occurs again in its own doubling.
	period := 1 + strings.Index((text + text)[1:], text)
	return period <= minPassword/2 || strings.Contains(runs, text) || isLocal(text[:period])
}

// maxFillers is the greatest number of digits and signs around one of localWords that is still easy to guess. More are
// allowed, because a school's API client may give each pupil a password that is a word with a longer number.
const maxFillers = 4

// isLocal reports whether a text is one of localWords, with a few digits and signs around it.
func isLocal(text string) bool {
	return slices.ContainsFunc(localWords, func(word string) bool {
		// Try each position of the word. All characters before and after it must be digits or signs.
		fillers := len(text) - len(word)
		for i := 0; i <= fillers && fillers <= maxFillers; i++ {
			if startsLike(text[i:], word) && !strings.ContainsFunc(text[:i]+text[i+len(word):], unicode.IsLetter) {
				return true
			}
		}
		return false
	})
}

// lookAlikes maps a digit or a sign to the letters for which people write it.
var lookAlikes = [256]string{'0': "o", '1': "il", '3': "e", '4': "a", '5': "s", '7': "t", '@': "a", '$': "s", '!': "i"}

// startsLike reports whether a text begins with a word, also when it is written as p@ssw0rd.
func startsLike(text, word string) bool {
	if len(text) < len(word) {
		return false
	}
	for i := range len(word) {
		if text[i] != word[i] && strings.IndexByte(lookAlikes[text[i]], word[i]) < 0 {
			return false
		}
	}
	return true
}

// ReadNew reads the field password, and records an error in the body unless [Check] accepts it.
func ReadNew(in *input.Body) (text string, ok bool) {
	text, ok = in.Text("password", MaxLen)
	if ok {
		in.Check(Check(text))
	}
	return text, ok
}
