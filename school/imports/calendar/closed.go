package calendar

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hadir-school/hadir/school/input"
)

// This file decides from an entry's text whether the school is closed. A school calendar mixes days off, such as "Libur
// semester" (semester holiday), with school days, such as "Ujian" (exam). An entry without a clear sign of closure is
// left for a person to select, because a wrong day off hides every absence of that day.

// anyOf returns the pattern that matches one of the alternatives.
func anyOf(alternatives ...string) *regexp.Regexp {
	return regexp.MustCompile(strings.Join(alternatives, "|"))
}

// These patterns match one clause of a text, in lower case and without punctuation; see plain. Common words are "libur"
// (holiday), "cuti bersama" (collective leave), "masuk" (attend) and "KBM" (lessons).
var (
	// closed matches a clause whose subject is the day off. It matches "libur semester" (semester holiday), but not
	// "masuk setelah libur" (back after the holiday).
	closed = anyOf(
		`^((hari|perkiraan|prakiraan|awal|mulai|masa|sekolah|madrasah|siswa|santri|kbm) )*`+
			`((di)?libur(an|kan)?|cuti bersama|tanggal merah)\b`,
		`^((sekolah|madrasah) (di)?tutup|tidak ada (kbm|sekolah)|kbm ditiadakan)\b`,
		`^(no (school|classes)|school (is )?closed|days? off|(joint|collective) leave)\b`,
		`^(\w+ ){0,4}(holidays?|break|vacation)( \d+)*$`,
		`^((national|public|joint|school) )holidays? (for|in|of)\b`,
	)
	// notClosed matches a clause that overrides any sign of closure, such as "tidak libur" (no holiday).
	notClosed = anyOf(
		`\b(tidak|tdk|bukan|tanpa|non|belum)( (ada|hari|jadi|termasuk))* (di)?libur`,
		`\b(not|no|non|after|before|from)( \w+){0,3} (holidays?|break|vacation|day off)\b`,
		`\btetap (masuk|sekolah|belajar|kbm)\b`,
		`\b(libur|cuti)\b.* (ditiadakan|ditunda|dicabut|usai|selesai|berakhir)$`,
		`\b(batal|dibatalkan|cancell?ed)\b`,
		`^(masuk( sekolah)?|(hari )?efektif|kbm|school day)$`,
	)
	// someClasses matches a day off that is for a part of the school.
	someClasses = regexp.MustCompile(`\b(kelas|kls|grades?) (\d\d?|[ivx]+)\b`)
	// observance matches the categories that Google and schools have for a day on which school takes place.
	observance = regexp.MustCompile(`^(observances?|perayaan|(hari )?peringatan|season)( nasional)?$`)

	// listOfDaysOff matches a table or column title that announces days off. mixedList matches a title that also
	// announces other days.
	listOfDaysOff = regexp.MustCompile(`^((daftar|jadwal|kalender|data|nama|tanggal|tgl|hari|list|of|school|public|` +
		`national) )*(libur(an)?|cuti bersama|holidays?)\b`)
	mixedList = regexp.MustCompile(`\b(kegiatan|agenda|peringatan|besar|penting|efektif|pendidikan|akademik|ujian|` +
		`events?|activities|observances?|academic)\b`)
)

// publicHoliday matches the core of the name of an Indonesian public holiday, such as "natal" (Christmas).
// holidayFiller matches a word that may surround it, such as "hari" and "raya" in "Hari Raya Natal".
var (
	publicHoliday = regexp.MustCompile(`\b(` + strings.Join([]string{
		`tahun baru|new years?|imlek|nyepi|day of silence`,
		`isra ?(dan |and )?mi ?[kq]?raj|maulid|maulud|mawlid|1 muharr?am|^muharram$`,
		`(prophets?|muhammads|buddhas) (birthday|ascension)|birth(day)? of (the )?prophet`,
		`ie?dh?ul ?(fitri|adha)|eid( [au]l)? ?(fitr|adha)|lebaran|hari raya (haji|[kq]urban)`,
		`(wafat(nya)?|kenaikan|kebangkitan|kelahiran) (isa|yesus|tuhan)|jumat agung|paskah|natal`,
		`good friday|easter|ascension|christmas`,
		`waisak|vesak|wesak|buruh|labou?r day|workers day|may day`,
		`(lahir(nya)?|kelahiran) pancasila|pancasila day`,
		`kemerdekaan|proklamasi|independence|(hut|ulang tahun) (ke \d+ )?(ri|republik)`,
	}, "|") + `)\b`)
	holidayFiller = regexp.MustCompile(`^(\d+(h|m|be|st|nd|th)?|h|m|be|ke|dan|hari|raya|suci|besar|tahun|hut|ulang|` +
		`nasional|internasional|sedunia|masehi|islam|hijri\w*|saka|caka|kongzili?|cina|tri|syawal|pertama|kedua|` +
		`nabi|muhammad|saw|s|a|w|yesus|kristus|isa|al|masih|almasih|ri|r|i|republik|indonesian?|` +
		`cuti|bersama|libur|perkiraan|tentatif|belum|pasti|` +
		`day|of|the|and|second|sunday|international|chinese|lunar|islamic|hindu|balis?|balinese|prophets?|jesus|` +
		`christ|buddhas|anniversary|tentative|estimated|observed)$`)
)

var (
	clauseEnd   = regexp.MustCompile(`[,;:()\[\]/|]| [-–—] `)
	apostrophes = strings.NewReplacer("'", "", "’", "", "‘", "", "`", "", "ʼ", "")
)

// plain returns the words of a text in lower case, without punctuation.
func plain(text string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return strings.Join(strings.FieldsFunc(strings.ToLower(apostrophes.Replace(text)), isSeparator), " ")
}

// says returns a function that reports whether a clause of a text matches a pattern.
func says(pattern *regexp.Regexp) func(text string) bool {
	matches := func(clause string) bool { return pattern.MatchString(plain(clause)) }
	return func(text string) bool { return slices.ContainsFunc(clauseEnd.Split(text, -1), matches) }
}

// isPublicHoliday reports whether a name is that of a public holiday, and nothing else. "Malam Natal" (Christmas
// Eve) and "Lomba Hari Kemerdekaan" (Independence Day contest) are other days.
func isPublicHoliday(name string) bool {
	name = plain(name)
	rest := strings.Fields(publicHoliday.ReplaceAllString(name, " "))
	isOther := func(word string) bool { return !holidayFiller.MatchString(word) }
	return publicHoliday.MatchString(name) && !slices.ContainsFunc(rest, isOther)
}

// listsDaysOff reports whether the titles of a table and of its columns announce days off, and no other days.
func listsDaysOff(titles []string) bool {
	return slices.ContainsFunc(titles, says(listOfDaysOff)) && !slices.ContainsFunc(titles, says(mixedList))
}

// closureDoubt returns the zero value if an entry's name, or the first line of a remark, shows that the whole school is
// closed. Otherwise it returns the doubt. isListed means that a title or a yes/no column marks the entry as a day off.
func closureDoubt(name string, remarks []string, isListed bool) Diagnostic {
	texts := []string{input.Shorten(name, maxText)}
	for _, remark := range remarks {
		first, _, _ := strings.Cut(remark, "\n")
		texts = append(texts, input.Shorten(strings.TrimSpace(first), maxText))
	}

	if i := slices.IndexFunc(texts, says(notClosed)); i >= 0 {
		return diagnostic(SchoolDay, texts[i])
	}
	if slices.ContainsFunc(texts, says(someClasses)) {
		return diagnostic(NoSign)
	}
	if says(closed)(texts[0]) {
		return Diagnostic{}
	}

	// Some feeds file every event under "Holidays", and state its real kind in the description.
	if i := slices.IndexFunc(texts[1:], says(observance)); i >= 0 {
		return diagnostic(Observance, texts[1+i])
	}
	if isListed || isPublicHoliday(texts[0]) || slices.ContainsFunc(texts[1:], says(closed)) {
		return Diagnostic{}
	}
	return diagnostic(NoSign)
}
