package roster

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/input"
)

// Mapping contains what the user has stated about how to read an imported list of people, such as "the column 'Siswa'
// is the name" or "leave out the sheet 2025". It takes precedence over every guess. With the zero value, the file's
// titles determine everything.
type Mapping struct {
	// Columns maps the title of a column, as Column.Title reports it, to a field or Ignore. Other columns keep their
	// guessed meaning.
	Columns map[string]string `json:",omitempty"`
	// Sheets contains choices by the name of a sheet, or by AllSheets. The name "" stands for the only sheet of a file.
	Sheets map[string]SheetChoice `json:",omitempty"`
	// Undecided contains the sheets that a preview has left out by itself, and that Sheets merely keeps unticked. The
	// user has not said that their people are gone, so a complete list deactivates nobody.
	Undecided map[string]bool `json:",omitempty"`
	// Role is the role of new people whose line has none: student or teacher.
	Role attendance.Role `json:",omitempty"`
	// IgnoreHeadings takes nothing from the names of sheets, or from the lines above a header.
	IgnoreHeadings bool `json:",omitempty"`
	// PhoneOwner is one of PhoneOwners. It states whose numbers are in a column with a title such as "HP" (mobile
	// phone). If it is empty, that column is not read.
	PhoneOwner string `json:",omitempty"`
}

// AllSheets is the key of the choices that apply to each sheet without its own. Excel forbids it as a name.
const AllSheets = "*"

// SheetChoice contains what the user has stated about a sheet. A nil field leaves the decision to the import.
type SheetChoice struct {
	// Read is false to leave the sheet out. It is true to read a sheet that lacks the identifiers of the other sheets.
	Read *bool `json:"read,omitempty"`
	// Class is the class of all pupils on the sheet. "" only discards the class of the headings.
	Class *string `json:"class,omitempty"`
	// NoHeader states that the first line is a person. The columns then have the titles "#1", "#2" and so on.
	NoHeader bool `json:"no_header,omitempty"`
}

func (c SheetChoice) isSkipped() bool { return c.Read != nil && !*c.Read }

func (c SheetChoice) isRequired() bool { return c.Read != nil && *c.Read }

// choiceFor returns the choices that apply to a sheet.
func (m Mapping) choiceFor(sheet string) SheetChoice {
	own, only := m.Sheets[sheet], m.Sheets[""]
	all := m.Sheets[AllSheets]
	return SheetChoice{
		Read: cmp.Or(own.Read, only.Read, all.Read), Class: cmp.Or(own.Class, only.Class, all.Class),
		NoHeader: own.NoHeader || only.NoHeader || all.NoHeader,
	}
}

// ReadMapping reads the parameters columns, sheets, role, ignore_headings and phone_owner.
func ReadMapping(q *input.Query) Mapping {
	m := Mapping{IgnoreHeadings: q.Flag("ignore_headings"), PhoneOwner: q.Text("phone_owner")}
	if q.Has("columns") && json.Unmarshal([]byte(q.LongText("columns")), &m.Columns) != nil {
		q.Wrong("columns", invalid.NotObject)
	}
	if q.Has("sheets") && !decodeStrictly(q.LongText("sheets"), &m.Sheets) {
		q.Wrong("sheets", invalid.NotSheetChoice)
	}
	if role, known := attendance.ParseRole(q.Text("role")); known {
		m.Role = role
	} else if q.Text("role") != "" {
		q.Wrong("role", invalid.Choice, "student, teacher")
	}
	return m
}

// decodeStrictly decodes JSON, and reports whether it is valid and has only known fields. A misspelled choice would
// otherwise have no effect.
func decodeStrictly(text string, into any) bool {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()
	return json.Valid([]byte(text)) && decoder.Decode(into) == nil
}

// Limits of a Mapping, which a job stores.
const (
	maxStated       = 200   // entries in Columns
	maxStatedSheets = 1_000 // entries in Sheets
)

// check returns an invalid.Field that is named after a parameter of the API, or nil.
func (m Mapping) check() error {
	if m.Role != 0 && m.Role != attendance.Student && m.Role != attendance.Teacher {
		return invalid.New("role", invalid.Choice, "student, teacher")
	}
	if m.PhoneOwner != "" && !slices.Contains(PhoneOwners(), m.PhoneOwner) {
		return invalid.New("phone_owner", invalid.Choice, strings.Join(PhoneOwners(), ", "))
	}
	return cmp.Or(m.checkColumns(), m.checkSheets())
}

func (m Mapping) checkColumns() error {
	if len(m.Columns) > maxStated {
		return invalid.New("columns", invalid.TooMany, maxStated)
	}
	choices, seen := append(Fields(), Ignore), make(map[string]bool)
	for _, title := range slices.Sorted(maps.Keys(m.Columns)) {
		if !slices.Contains(choices, m.Columns[title]) {
			return invalid.New("columns", invalid.Choice, strings.Join(choices, ", "))
		}
		if seen[titleKey(title)] {
			return invalid.New("columns", invalid.Repeated)
		}
		seen[titleKey(title)] = true
	}
	return nil
}

func (m Mapping) checkSheets() error {
	if len(m.Sheets) > maxStatedSheets {
		return invalid.New("sheets", invalid.TooMany, maxStatedSheets)
	}
	for _, name := range slices.Sorted(maps.Keys(m.Sheets)) {
		class := m.Sheets[name].Class
		if class == nil || clean(*class) == "" {
			continue
		}
		if err := attendance.CheckText("sheets", clean(*class), attendance.MaxName); err != nil {
			return err
		}
	}
	return nil
}
