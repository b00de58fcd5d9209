// Package texts provides the translated texts of hadir's pages, reports and messages to guardians.
//
// Each language is one file in this directory, named after its language tag, such as en.txt. A comment at the top of
// each file explains the format to translators. The package imports no other hadir package, so the pages, the API and
// the packages under school can all use it.
package texts

import (
	"embed"
	"fmt"
	"iter"
	"maps"
	"strconv"
	"strings"
	"time"
)

//go:embed *.txt
var files embed.FS

// Default is the tag of the language for a reader who has chosen none.
const Default = "id"

// All has the languages: the default, then the others by tag. Only a test may replace it.
var All = mustRead()

// mustRead panics for a malformed file, so that such a build can neither serve a page nor send an empty message.
func mustRead() []Language {
	all, err := Read(files)
	if err != nil {
		panic("ui/texts: " + err.Error())
	}
	return all
}

// Language contains the texts of one language file.
type Language struct {
	Tag   string // such as "en"
	texts catalogue
}

// Find returns the language with a tag, and reports whether there is one. Otherwise it returns the default.
func Find(tag string) (Language, bool) {
	for _, l := range All {
		if l.Tag == tag {
			return l, true
		}
	}
	return All[0], false
}

// Of returns the language with a tag, or the default.
func Of(tag string) Language {
	l, _ := Find(tag)
	return l
}

// Tags returns the tags of all languages as a list, such as "id, en".
func Tags() string {
	var tags []string
	for _, l := range All {
		tags = append(tags, l.Tag)
	}
	return strings.Join(tags, ", ")
}

// Name returns what the language calls itself.
func (l Language) Name() string { return l.Text("language.name") }

// Text returns the text with a key, filled with values; "" for an unknown key.
func (l Language) Text(key string, values ...any) string { return Fill(l.texts[key], values) }

// Texts returns each key with its text, in no order.
func (l Language) Texts() iter.Seq2[string, string] { return maps.All(l.texts) }

// Month returns a month with its year.
func (l Language) Month(t time.Time) string { return l.Text("format.month", l.monthName(t), t.Year()) }

// Date returns a date for lists, such as 23 Nov 2026.
func (l Language) Date(t time.Time) string {
	return l.Text("format.date", t.Day(), l.shortMonth(t), t.Year())
}

// LongDate returns a date with its weekday, such as Monday, 23 November 2026.
func (l Language) LongDate(t time.Time) string {
	return l.Text("format.long_date", l.Weekday(t), t.Day(), l.monthName(t), t.Year())
}

// Day returns a date without its year, such as 23 November.
func (l Language) Day(t time.Time) string { return l.Text("format.day", t.Day(), l.monthName(t)) }

// ShortDay returns a short date without its year, such as 23 Nov.
func (l Language) ShortDay(t time.Time) string { return l.Text("format.day", t.Day(), l.shortMonth(t)) }

// Weekday returns the name of the day of the week.
func (l Language) Weekday(t time.Time) string {
	fromMonday := (int(t.Weekday()) + 6) % 7
	return l.Text("weekday." + strconv.Itoa(fromMonday))
}

func (l Language) monthName(t time.Time) string {
	return l.Text("monthname." + strconv.Itoa(int(t.Month())))
}

func (l Language) shortMonth(t time.Time) string { return fmt.Sprintf("%.3s", l.monthName(t)) }

// Decimal returns a number with as many decimals as it needs.
func (l Language) Decimal(n float64) string {
	return strings.Replace(strconv.FormatFloat(n, 'f', -1, 64), ".", l.Text("separator.decimal"), 1)
}

// Fill replaces {0}, {1} and so on in a text by the values. It leaves other placeholders, such as {name}.
// A value that ends in a full stop, such as "Sri, M.Pd.", absorbs a full stop that follows it.
func Fill(text string, values []any) string {
	if len(values) == 0 {
		return text
	}
	var b strings.Builder
	for {
		before, after, found := strings.Cut(text, "{")
		b.WriteString(before)
		if !found {
			return b.String()
		}
		digits, rest, _ := strings.Cut(after, "}")
		if i, err := strconv.ParseUint(digits, 10, 8); err == nil && int(i) < len(values) {
			fmt.Fprint(&b, values[i])
			text = rest
			if strings.HasSuffix(b.String(), ".") {
				text = strings.TrimPrefix(rest, ".")
			}
		} else {
			b.WriteByte('{')
			text = after
		}
	}
}
