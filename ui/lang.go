package ui

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Lang is a language of the pages.
type Lang string

// The languages; Indonesian is the default.
const (
	Indonesian Lang = "id"
	English    Lang = "en"
)

// ParseLang returns the language of a tag such as "en" or "en-GB", and whether the pages have it.
func ParseLang(tag string) (Lang, bool) {
	tag, _, _ = strings.Cut(strings.ToLower(strings.TrimSpace(tag)), "-")
	switch Lang(tag) {
	case Indonesian, "in": // the tag that Java has used for Indonesian
		return Indonesian, true
	case English:
		return English, true
	}
	return Indonesian, false
}

// PreferredLang returns the language to use for an Accept-Language header.
func PreferredLang(header string) Lang {
	best, quality := Indonesian, 0.0
	for part := range strings.SplitSeq(header, ",") {
		tag, params, _ := strings.Cut(part, ";")
		lang, known := ParseLang(tag)
		q := 1.0
		if v, ok := strings.CutPrefix(strings.TrimSpace(params), "q="); ok {
			q, _ = strconv.ParseFloat(v, 64) // 0 if it is not a number
		}
		if known && q > quality && q <= 1 {
			best, quality = lang, q
		}
	}
	return best
}

// Text returns the text with a key, filled with values; "" for an unknown key.
func (l Lang) Text(key string, values ...any) string { return fill(l.catalogue()[key], values) }

// Letter returns the letter of a code.
func (Lang) Letter(code string) string { return Code(code).Letter() }

// Month returns a month with its year.
func (l Lang) Month(t time.Time) string { return l.monthName(t) + " " + strconv.Itoa(t.Year()) }

// Date returns a date for lists, such as 23 Nov 2026.
func (l Lang) Date(t time.Time) string {
	return fmt.Sprintf("%d %s %d", t.Day(), l.shortMonth(t), t.Year())
}

// LongDate returns a date with its weekday, such as Monday, 23 November 2026.
func (l Lang) LongDate(t time.Time) string {
	return fmt.Sprintf("%s, %d %s", l.weekday(t), t.Day(), l.Month(t))
}

func (l Lang) weekday(t time.Time) string {
	fromMonday := (int(t.Weekday()) + 6) % 7
	return l.Text("weekday." + strconv.Itoa(fromMonday))
}

func (l Lang) monthName(t time.Time) string {
	return l.Text("monthname." + strconv.Itoa(int(t.Month())))
}

func (l Lang) shortMonth(t time.Time) string { return fmt.Sprintf("%.3s", l.monthName(t)) }

// Decimal returns a number with as many decimals as it needs.
func (l Lang) Decimal(n float64) string {
	return strings.Replace(strconv.FormatFloat(n, 'f', -1, 64), ".", l.decimalPoint(), 1)
}

func (l Lang) decimalPoint() string { return l.Text("separator.decimal") }
