package ui

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/ui/texts"
)

// Lang is the tag of a language in package texts. An unknown tag selects the default language.
type Lang string

// The languages that the binary itself chooses.
const (
	Indonesian Lang = texts.Default
	// English is for the provider who runs the servers of a hosted school.
	English Lang = "en"
)

// formerTags maps an obsolete language tag to the present one. Java, and therefore some phones, still send "in" for
// Indonesian instead of "id".
var formerTags = map[string]string{"in": "id"}

// ParseLang returns the language of a tag such as "en" or "en-GB", and reports whether the pages have it. Otherwise
// it returns the default.
func ParseLang(tag string) (Lang, bool) {
	tag, _, _ = strings.Cut(strings.ToLower(strings.TrimSpace(tag)), "-")
	l, ok := texts.Find(cmp.Or(formerTags[tag], tag))
	return Lang(l.Tag), ok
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

// Language returns the language of package texts that l names.
func (l Lang) Language() texts.Language { return texts.Of(string(l)) }

// others returns all other languages, which the page's language links offer.
func (l Lang) others() []texts.Language {
	return slices.DeleteFunc(slices.Clone(texts.All), func(o texts.Language) bool { return o.Tag == string(l) })
}

// Guide returns the tag of the guide that the readers of the language get.
func (l Lang) Guide() string { return l.Text("language.guide") }

// Text returns the text with a key, filled with values; "" for an unknown key.
func (l Lang) Text(key string, values ...any) string { return l.Language().Text(key, values...) }

// Letter returns the one-letter abbreviation of an attendance code.
func (Lang) Letter(code string) string { return Code(code).Letter() }

// Month returns a month with its year.
func (l Lang) Month(t time.Time) string { return l.Language().Month(t) }

// Date returns a date for lists, such as 23 Nov 2026.
func (l Lang) Date(t time.Time) string { return l.Language().Date(t) }

// Time returns the hour and the minute.
func (l Lang) Time(t time.Time) string {
	return strings.ReplaceAll(t.Format("15:04"), ":", l.Text("separator.clock"))
}

// LongDate returns a date with its weekday, such as Monday, 23 November 2026.
func (l Lang) LongDate(t time.Time) string { return l.Language().LongDate(t) }

// Decimal returns a number with as many decimals as it needs.
func (l Lang) Decimal(n float64) string { return l.Language().Decimal(n) }

// PaperLang is the language of a report that is shown or printed. Some of its words differ from those in CSV and XLSX
// files, which cannot change because other software reads them.
type PaperLang struct{ Lang }

// paperKeys maps the key of a text in files to its replacement on pages.
var paperKeys = map[string]string{
	"code.absent":               "paper.absent",
	"sheet.staff.column.letter": "day.letter",
}

// OnPaper returns the language for a report that is shown or printed.
func (l Lang) OnPaper() PaperLang { return PaperLang{l} }

// Text is like [Lang.Text], but prefers the wording for pages.
func (l PaperLang) Text(key string, values ...any) string {
	return l.Lang.Text(cmp.Or(paperKeys[key], key), values...)
}

// Count returns the text with a key, filled with n, or "" if n is 0. For 1 it prefers the key with the suffix ".one".
func (l Lang) Count(key string, n int) string {
	if n == 0 {
		return ""
	}
	if n == 1 && l.Text(key+".one") != "" {
		key += ".one"
	}
	return l.Text(key, grouped(strconv.Itoa(n), l.Text("separator.thousands")))
}

// When returns a past time as seen from now, such as "yesterday at 02:00".
func (l Lang) When(t, now time.Time) string {
	clock := strings.ReplaceAll(t.Format("15:04"), ":", l.Text("separator.clock"))
	switch t.Format(time.DateOnly) {
	case now.Format(time.DateOnly):
		return l.Text("pc.today", clock)
	case now.AddDate(0, 0, -1).Format(time.DateOnly):
		return l.Text("stand.yesterday", clock)
	}
	return l.Text("pc.on", l.Date(t), clock)
}
