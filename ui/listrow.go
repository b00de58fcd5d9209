package ui

import (
	"hash/crc32"
	"strings"
	"unicode"
)

// ListRow is a row of a list: a person or a thing, with one line about it.
type ListRow struct {
	Href        string // "" if the row is no link
	Title, Note string
	// Avatar is the icon of a person. It is zero for a thing.
	Avatar Avatar
	// Tile is the icon of a thing. It is zero for a person.
	Tile  Tile
	Chips []Chip
}

// Avatar is the icon of a person: initials on a coloured background.
type Avatar struct {
	Initials string
	// Hue is the number of the background colour. The colours have no meaning.
	Hue int
}

// Tile is the icon of a row that is not a person.
type Tile struct{ Icon, Tone string }

// Chip is a small coloured label in a row. Its tone selects the colour: good, warn, info, bad, plain or an attendance
// [Code].
type Chip struct{ Text, Tone string }

// search is a field that sends the parameter q.
type search struct{ Label, Query string }

// hues is the number of the avatars' colours in tokens.css.
const hues = 5

// AvatarOf returns the avatar for a name: the initials of its first two words. Titles, as in "Dra. Sri Rahayu, M.Pd.",
// do not count, unless the name has nothing else.
func AvatarOf(name string) Avatar {
	bare, _, _ := strings.Cut(name, ",")
	var initials, abbreviated []rune
	for word := range strings.FieldsSeq(bare) {
		letters := []rune(strings.TrimLeftFunc(word, func(r rune) bool { return !unicode.IsLetter(r) }))
		switch {
		case len(letters) == 0:
		case strings.HasSuffix(word, "."):
			abbreviated = append(abbreviated, letters[0])
		default:
			initials = append(initials, letters[0])
		}
	}
	if len(initials) == 0 {
		initials = abbreviated
	}

	return Avatar{
		Initials: strings.ToUpper(string(initials[:min(2, len(initials))])),
		Hue:      int(crc32.ChecksumIEEE([]byte(name)) % hues),
	}
}

// partFuncs build the data of parts in a template, as in: person .Name .Login | to .Href.
var partFuncs = map[string]any{
	"avatar": AvatarOf,
	"search": func(label, query string) search { return search{label, query} },
	"link":   func(href, name string) Link { return Link{Name: name, Href: href} },
	"tile":   func(icon, tone string) Tile { return Tile{Icon: icon, Tone: tone} },
	"chip":   func(tone, text string) Chip { return Chip{Text: text, Tone: tone} },
	"person": func(name, note string) ListRow { return ListRow{Title: name, Note: note, Avatar: AvatarOf(name)} },
	"thing":  func(tile Tile, title, note string) ListRow { return ListRow{Title: title, Note: note, Tile: tile} },
	"to": func(href string, r ListRow) ListRow {
		r.Href = href
		return r
	},
	"chipped": func(tone, text string, r ListRow) ListRow {
		r.Chips = append(r.Chips, Chip{Text: text, Tone: tone})
		return r
	},
	"unfolded": rowsAboveFold,
}

// rowsAboveFold returns how many rows of a list are visible before the user unfolds the rest. The link that unfolds
// them takes a row itself, so it never hides a single row: a list of six is shown in full, and a list of seven shows
// five.
func rowsAboveFold(rows int) int {
	const shown = 5
	if rows <= shown+1 {
		return rows
	}
	return shown
}
