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

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/input"
)

// minPassword is the minimum length of a new password in characters.
const minPassword = 8

// Check returns an invalid.Field unless a text can be a new password. names are those of its person and of the
// school, which are the first that a stranger tries.
func Check(text string, names ...string) error {
	switch {
	case utf8.RuneCountInString(text) < minPassword:
		return invalid.New("password", invalid.TooShort, minPassword)
	case len(text) > MaxLen:
		return invalid.New("password", invalid.TooLong, MaxLen)
	case isCommon(strings.ToLower(text)):
		return invalid.New("password", invalid.Common)
	case len(names) > 0 && isMadeOf(strings.ToLower(text), slices.Concat(localWords, wordsOf(names))):
		return invalid.New("password", invalid.OwnName)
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
var localWords = strings.Fields(`
	absen absensi admin administrator alhamdulillah allahuakbar assalamualaikum bismillah bismilah dapodik garuda guru
	hadir indonesia katasandi kelas kepsek login madrasah merdeka mts mtsn murid negeri operator pancasila passwd
	password pendidikan piket presensi qwerty rahasia root sandi sayang sdn sekolah siswa sma sman smk smkn smp smpn
	user walikelas welcome`)

// appended matches what people add to a word most often: a count or a year, and signs around it.
var appended = regexp.MustCompile(`[!@#$*._?-]*(1|12|123|1234|12345|123456|19\d\d|20\d\d)?[!@#$*._?-]*$`)

// isCommon reports whether a text is a common password, word or name, also with 123 or a year after it, or a run along
// the keyboard, or a few characters that repeat, or made of localWords.
func isCommon(text string) bool {
	if isListed(text) || isListed(text[:appended.FindStringIndex(text)[0]]) {
		return true
	}
	const runs = "01234567890 09876543210 abcdefghijklmnopqrstuvwxyz qwertyuiop asdfghjkl"
	period := 1 + strings.Index((text + text)[1:], text)
	return period <= minPassword/2 || strings.Contains(runs, text) || isMadeOf(text, localWords)
}

// wordsOf returns the words of names in lower case, without initials.
func wordsOf(names []string) []string {
	all := strings.ToLower(strings.Join(names, " "))
	words := strings.FieldsFunc(all, func(c rune) bool { return !unicode.IsLetter(c) })
	return slices.DeleteFunc(words, func(word string) bool { return len(word) < 2 })
}

// maxFillers is the number of digits and signs that are still easy to guess: a date of birth and two more.
const maxFillers = 10

// isMadeOf reports whether a text has one or more of the words, and besides only a few digits and signs.
func isMadeOf(text string, words []string) bool {
	if !strings.ContainsFunc(text, unicode.IsLetter) {
		return false
	}
	// fillers has the fewest digits and signs with which the text up to each byte can be composed.
	fillers := slices.Repeat([]int{maxFillers + 1}, len(text)+1)
	fillers[0] = 0
	for i, c := range text {
		if fillers[i] > maxFillers {
			continue
		}
		if c < utf8.RuneSelf && !unicode.IsLetter(c) {
			fillers[i+1] = min(fillers[i+1], fillers[i]+1)
		}
		for _, word := range words {
			if startsLike(text[i:], word) {
				fillers[i+len(word)] = min(fillers[i+len(word)], fillers[i])
			}
		}
	}
	return fillers[len(text)] <= maxFillers
}

// lookAlikes has the letters that people write as a digit or a sign.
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

// NamesOf returns the names that the password of a user must not be made of.
func NamesOf(u attendance.User, school string) []string {
	mailbox, _, _ := strings.Cut(u.Email, "@")
	return []string{u.Name, u.Login, mailbox, school}
}

// ReadNew reads the field password, which can be a new password.
func ReadNew(in *input.Body) (text string, ok bool) {
	text, ok = in.Text("password", MaxLen)
	if ok {
		in.Check(Check(text))
	}
	return text, ok
}
