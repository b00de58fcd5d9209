package password

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/attendance/names"
)

// Names are the names and numbers of a person and of the school, as they were entered. An attacker may know them all,
// so a password that consists of them is refused.
type Names []string

// Check returns an invalid.Field if a text is guessable.
func (n Names) Check(text string) error {
	if n.Guess(text) {
		return invalid.New("password", invalid.Common)
	}
	return nil
}

// Guess reports whether a text is guessable: it is made of the names, with a few other characters at most. Case,
// accents, spaces and signs do not matter, and neither do common additions such as guru (teacher) or 123.
//
// For Siti Aminah with the staff number (NIP) 198503122010012015, "Siti.Aminah123", "bu siti 1985" and "12-03-1985" are
// guessable. "siti suka kopi tubruk" is not.
func (n Names) Guess(text string) bool {
	if len(text) > maxGuessLen {
		return false
	}

	// own contains the pieces of the names. free contains the additions that make a password no stronger.
	var own []string
	free := slices.Clone(usualPieces)
	for _, name := range n {
		own = append(own, piecesOf(name)...)
		free = append(free, shortWordsOf(name)...)
	}
	return isMadeOf(bare(text), own, free) || isMadeOf(bare(signsAsLetters.Replace(text)), own, free)
}

// maxGuessLen is the longest text that Guess examines. It bounds the running time, which could otherwise reveal that a
// login exists. A longer password is never among an attacker's first guesses.
const maxGuessLen = 100

var signsAsLetters = strings.NewReplacer("@", "a", "$", "s", "!", "i")

// bare returns the letters and digits of a text, in lower case and without accents.
func bare(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, names.Key(text))
}

// The shortest pieces that count, in bytes. Shorter ones occur in any text.
const (
	minWord   = 3 // for a word
	minDigits = 6 // for a part of a longer number
)

var wordPattern = regexp.MustCompile(`\pL+|[0-9]+`)

// piecesOf returns the pieces of a name that a person may use in a password: the whole name, its words, and the parts
// of a number. The domain of an email address is not split into words.
func piecesOf(name string) []string {
	local, _, _ := strings.Cut(name, "@")
	pieces := append(wordPattern.FindAllString(names.Key(local), -1), bare(local), bare(name))

	// For a number, add every run of at least minDigits digits.
	if number := bare(name); strings.Trim(number, "0123456789") == "" {
		for from := range len(number) {
			for until := from + minDigits; until <= len(number); until++ {
				pieces = append(pieces, number[from:until])
			}
		}
		pieces = append(pieces, birthDates(number)...)
	}
	return slices.DeleteFunc(pieces, func(piece string) bool { return len(piece) < minWord })
}

// shortWordsOf returns the words of a name that are too short for piecesOf, such as SD and 12 in "SD Negeri 12".
func shortWordsOf(name string) []string {
	words := wordPattern.FindAllString(names.Key(name), -1)
	return slices.DeleteFunc(words, func(word string) bool { return len(word) >= minWord })
}

// birthDates returns the spellings of the date of birth with which a NIP (a civil servant's number) begins, or nil for
// another number.
func birthDates(number string) (all []string) {
	const nipLen, layout = 18, "20060102"
	if len(number) != nipLen {
		return nil
	}
	born, err := time.Parse(layout, number[:len(layout)])
	if err != nil {
		return nil
	}

	for _, spelling := range []string{"02012006", "020106", "01022006", "0201", "2006"} {
		all = append(all, born.Format(spelling))
	}
	month := monthNames[born.Month()-1]
	for _, day := range []string{born.Format("2"), born.Format("02")} {
		all = append(all, day+born.Format("12006"), day+month, day+month[:3], day+bare(born.Format("January")))
	}
	return all
}

var monthNames = strings.Fields(
	"januari februari maret april mei juni juli agustus september oktober november desember")

// usualPieces are words and numbers that people add to a name, and that make it no harder to guess.
var usualPieces = slices.Concat(localWords,
	strings.Fields("123 1234 12345 123456 12345678 bapak ibu pak nip nis nisn npsn"))

// Each character outside the known pieces has a cost, which estimates the attacker's effort. maxCost allows three
// letters, or four digits such as a year.
const (
	letterCost = 4
	digitCost  = 3
	maxCost    = 12
)

// isMadeOf reports whether a text is a sequence of pieces from own and free, with at least one piece from own. Other
// characters may occur, up to a total cost of maxCost.
func isMadeOf(text string, own, free []string) bool {
	// This is dynamic programming over the prefixes of text. before[i] is the least cost of the first i bytes without a
	// piece from own, and after[i] is the least cost with such a piece.
	before := slices.Repeat([]int{maxCost + 1}, len(text)+1)
	after := slices.Clone(before)
	before[0] = 0

	for i := range len(text) {
		if min(before[i], after[i]) > maxCost {
			continue
		}
		skip := func(n, cost int) {
			before[i+n] = min(before[i+n], before[i]+cost)
			after[i+n] = min(after[i+n], after[i]+cost)
		}

		if unicode.IsDigit(rune(text[i])) {
			skip(1, digitCost)
		}
		skip(1, letterCost)
		for _, piece := range free {
			if startsLike(text[i:], piece) {
				skip(len(piece), 0)
			}
		}
		for _, piece := range own {
			if startsLike(text[i:], piece) {
				after[i+len(piece)] = min(after[i+len(piece)], before[i], after[i])
			}
		}
	}
	return after[len(text)] <= maxCost
}
