package table

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file recognizes the lines that are not rows by their Indonesian or English words: headings ("Kelas VII A"),
// signatures ("Mengetahui, Kepala Sekolah"), notes ("Catatan:") and totals ("Jumlah siswa: 36").
//
// Words alone can mislead, so the methods of body also compare a line with the rows above it. A key is a value that
// tells rows apart, such as a pupil's number. A long key has at least five digits, or is an email address.

// phrase returns a pattern for the start of a text, in any case.
func phrase(alternatives ...string) *regexp.Regexp {
	return regexp.MustCompile(`(?is)^(` + strings.Join(alternatives, "|") + `)`)
}

var (
	// heading matches the start of a title such as "Kelas VII A" (class) or "Daftar Siswa" (list of pupils).
	heading = phrase(
		`(kelas|kls|rombel|rombongan belajar|tingkat|jurusan|daftar|semester|class|grade|list of)[\s:.]`,
		`data (siswa|guru|peserta)`, `tahun (pelajaran|ajaran)`, `wali kelas\s*:`,
	)
	// className matches "VII B", "8A" and "X TKJ 1", and no name of a person, such as "I Made" or "Via".
	className = regexp.MustCompile(`^((VII|VIII|IX|[1-9]|1[0-2])[ .-]?[A-Z]|[IVX]{1,4}[ .-]([A-Z]|\d\d?)|` +
		`(XI{0,2}|1[0-2])[ .-][A-Z]{2,5}([ .-]?\d\d?| [A-Z])?)$`)
	// approval matches the words that open a signature, such as "Mengetahui," (acknowledged by).
	approval = phrase(
		`(mengetahui|menyetujui|mengesahkan|tanda tangan|ttd)\s*([,:;./\n]|$|kepala)`,
		`(diketahui|disetujui|disahkan|dibuat|diperiksa|ditetapkan)\s*([,:]|$|oleh|di\b)`,
		`(approved|prepared|signed|acknowledged) by`,
	)
	signature = phrase(
		// A job title, such as "Kepala Sekolah". If a colon follows, the line is a label instead.
		`(pl[th]\.? |a\.n\.? )?(kepala|wakil kepala|waka|kepsek|wali ?kelas|guru (kelas|mapel|mata|bk|piket))\b[^:]*$`,
		`(operator|ketua|pengawas|tata usaha|principal|head ?(master|teacher)|(homeroom|class) teacher)\b[^:]*$`,
		// The employee number below the signer's name, or a dotted line in place of the name.
		`(nip|nuptk|niy|nbm|nrp|nik|nipy|nipppk)[\s.:\d…_-]*$`, `[(\s]*([._-]{4,}|…)[\s._…)-]*$`,
		// A place and a date.
		`[\pL .…]+,[\s.…_]*(\d{1,2}[\s/-]+)?(\pL+|\d{1,2})?[\s.…_/-]+(19|20)[\d.…]{2,}(\n|$)`,
	)
	// weekday matches the start of "Senin, 3 Mei 2032", which would otherwise pass for a place and a date.
	weekday = phrase(`(senin|selasa|rabu|kamis|jum.?at|sabtu|minggu|ahad|\pL+day)\b`)
	// note matches a remark ("Catatan:"), a footnote, a print date or a page number.
	note = phrase(
		`(catatan|keterangan|ket|nb|n\.b|notes?|petunjuk|sumber|source)\.?\s*(:|$)`, `\*+\)?\s*\pL+ \pL+ \pL+`,
		`(dicetak|diunduh|tanggal (cetak|unduh)|printed|exported|generated)\b`, `(halaman|page) \d`,
	)
)

// maxPhrases bounds the cells of a line of signatures or notes.
const maxPhrases = 6

// texts returns the first maxQuote bytes of each cell with its own content. It stops after maxPhrases+1 cells.
func texts(l Line) (all []string) {
	for _, c := range l.Cells {
		if isOwn(c) && len(all) <= maxPhrases {
			all = append(all, c.Text[:min(len(c.Text), maxQuote)])
		}
	}
	return all
}

// isSignature reports whether all cells of a line are parts of a signature.
func isSignature(l Line) bool {
	all := texts(l)
	return len(all) <= maxPhrases && !slices.ContainsFunc(all, func(text string) bool {
		return !signature.MatchString(text) || weekday.MatchString(text)
	})
}

func isApproval(l Line) bool { return slices.ContainsFunc(texts(l), approval.MatchString) }

func isNote(l Line) bool { return note.MatchString(texts(l)[0]) }

// These words make up the label of a total. sumWords mean "total", partWords mean "male" or "female", and fillWords may
// accompany either.
var (
	sumWords  = strings.Fields("jumlah jml jmlh total totals subtotal rekap rekapitulasi")
	partWords = strings.Fields("laki lakilaki perempuan pria wanita putra putri l p lk pr male female boys girls")
	fillWords = strings.Fields("siswa siswi murid peserta didik santri guru pegawai ptk orang anak seluruh " +
		"seluruhnya keseluruhan semua akhir grand sub dan per jenis kelamin kelas rombel data baris hari libur " +
		"efektif students pupils teachers people days rows records of all")
)

// words returns the words of a short text in lower case.
func words(text string) []string {
	if len(text) > maxQuote {
		return nil
	}
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) })
}

// isLabel reports whether a text names a total or a part of one: "Jumlah siswa: 36", "Laki-laki".
func isLabel(text string) bool {
	all := words(text)
	isMain := func(word string) bool { return slices.Contains(sumWords, word) || slices.Contains(partWords, word) }
	isOther := func(word string) bool { return !isMain(word) && !slices.Contains(fillWords, word) }
	if len(all) > 1 && slices.Contains(sumWords, all[0]) && (!isOther(all[1]) || isGrade(all[1])) {
		return true // "Jumlah siswa kelas VII A" may continue with any words.
	}
	return slices.ContainsFunc(all, isMain) && !slices.ContainsFunc(all, isOther)
}

// isGrade reports whether a word is a Roman numeral such as "vii".
func isGrade(word string) bool { return strings.Trim(word, "ivx") == "" }

// isSum reports whether a text labels an overall total, such as "Jumlah siswa", rather than the count of one sex.
func isSum(text string) bool {
	return slices.ContainsFunc(words(text), func(word string) bool { return slices.Contains(sumWords, word) }) &&
		isLabel(text)
}

func hasLetter(c Cell) bool { return !c.Merged && strings.ContainsFunc(c.Text, unicode.IsLetter) }

// isTotal reports whether a line is a total. A name can look like a label: "Putri" means "girls", and is also a common
// name. A person's line differs in that it has a key, or a running number and no count.
func (b *body) isTotal(l Line) bool {
	first := slices.IndexFunc(l.Cells, hasLetter)
	// The first text must be a label. A line with several values directly below the header is a row.
	if first < 0 || b.rows == 0 && b.values(l) > 1 || !isLabel(l.Cells[first].Text) || b.hasOwnKey(l) {
		return false
	}
	label := l.Cells[first].Text
	hasCount := b.hasCount(l) || strings.ContainsFunc(label, isDigit)
	// The other texts must be numbers, or words that can follow "jumlah" (total), such as "orang" (people).
	onlyLabels := !slices.ContainsFunc(l.Cells[first+1:], func(c Cell) bool {
		return hasLetter(c) && amount(c.Text) == 0 && !isLabel("jumlah "+c.Text)
	})
	switch {
	case b.hasKey(l, long):
		// A long number is never a count, but may be the sum of a column.
		return isSum(label) && onlyLabels
	case isSum(label):
		return hasCount || b.runningNumber(l) == 0 || onlyLabels && !b.resembles(l)
	}
	// The label names one sex. Putra and Putri are common names, so their number must be possible as a count.
	isName := strings.HasPrefix(strings.ToLower(label), "putr") &&
		slices.ContainsFunc(b.within(l), func(p profile) bool {
			return amount(l.Cells[p.index].Text) > float64(b.rows)
		})
	return hasCount && onlyLabels && !isName && !b.resembles(Line{Cells: l.Cells[:first]})
}

// isHeading reports whether a line is a title for the rows below it.
func (b *body) isHeading(l Line) bool {
	first := slices.IndexFunc(l.Cells, isOwn)
	c := l.Cells[first]
	if len(c.Text) > maxTitle {
		return false
	}
	if count(l.Cells, isOwn) == 1 {
		// A single cell is a heading if it is merged across columns, has a heading's words, or is a text to the left of
		// the columns that are read.
		return b.covers(first, c) || heading.MatchString(c.Text) || className.MatchString(c.Text) ||
			b.isMargin(first) && hasLetter(c)
	}
	// Several cells are a heading if they are a label with its value, as in "Kelas | : | VII A".
	hasColon := strings.HasSuffix(c.Text, ":") || slices.ContainsFunc(l.Cells, isColon)
	return hasColon && hasLetter(c) || b.isMargin(first) && heading.MatchString(c.Text+" ")
}

// isNumbering reports whether a line numbers the columns: 1 2 3, (1) (2) (3), or a b c. Deleted columns leave gaps.
// Copied columns repeat a number, so a long line may have one irregular number for every four regular ones.
func isNumbering(l Line) bool {
	var last, regular, irregular int
	for _, c := range l.Cells {
		if !isOwn(c) {
			continue
		}
		text := strings.Trim(c.Text, "()[].-") // Excel turns (1) into -1.
		n, _ := index(text)
		if len(text) == 1 && hasLetter(c) {
			n = int(text[0]|0x20-'a') + 1 // a and A count as 1
		}
		// A regular number skips at most two deleted columns.
		if n > last && n <= last+3 {
			regular++
		} else {
			irregular++
		}
		if n == 0 || n > len(l.Cells)+3*regular || 4*irregular > regular {
			return false
		}
		last = n
	}
	return regular > 2 || regular == 2 && last == 2
}
