package roster

import (
	"fmt"
	"maps"
	"testing"
)

// recheck previews a file, and previews it again after each change. A change is a pair of the JSON for sheets and for
// columns.
func recheck(t *testing.T, file []byte, changes ...[2]string) *parser {
	t.Helper()
	shown := Result{File: file}
	p, err := shown.parseWith(Mapping{})
	must(t, err)
	for _, change := range changes {
		shown.Sheets = p.sheets
		next := mappingOf(t, `{}`, `{}`).Mapping
		next.Undecided = shown.Mapping.Undecided
		for _, m := range []Mapping{shown.Mapping, mappingOf(t, change[0], change[1]).Mapping} {
			maps.Copy(next.Sheets, m.Sheets)
			maps.Copy(next.Columns, m.Columns)
		}
		shown.Mapping, err = revise(shown, next)
		must(t, err)
		p, err = shown.parseWith(shown.Mapping)
		must(t, err)
	}
	return p
}

func TestOnlyTheUserChangesTicksAndColumns(t *testing.T) {
	trial := workbook(t,
		[][]any{{"id", "nama"}, {901, "Coba"}},
		[][]any{{"id", "nama", "kelas"}, {101, "Ani", "7A"}},
		[][]any{{"nama", "kelas"}, {"Budi", "7B"}},
	)
	unknown := workbook(t, [][]any{{"Anak", "Kode"}, {"Ani", 101}}, [][]any{{"Anak", "Kode"}, {"Budi", 102}})
	const person, header = `{"":{"no_header":true}}`, `{"":{}}`
	for name, c := range map[string]struct {
		file            []byte
		changes         [][2]string
		people, ignored string
	}{
		"a stated column": {trial, [][2]string{{`{}`, `{"id":"nis"}`}}, "Ani nis=101 7A; Budi 7B", "[Sheet1]"},
		"checked twice": {
			trial, [][2]string{{`{}`, `{"id":"nis"}`}, {`{}`, `{}`}}, "Ani nis=101 7A; Budi 7B", "[Sheet1]",
		},
		"ticked and unticked": {
			trial, [][2]string{{`{"Sheet1":{"read":true}}`, `{}`}, {`{"Sheet1":{"read":false}}`, `{}`}},
			"Ani 7A; Budi 7B", "[]",
		},
		"sheets with one unknown header": {
			unknown, [][2]string{{`{}`, `{"Anak":"name","Kode":"nis"}`}}, "Ani nis=101; Budi nis=102", "[]",
		},
		"an ignored column has no successor": {
			[]byte("Nama,NIS,Induk,NIM\nAni,101,202,303"), [][2]string{{`{}`, `{"NIS":"ignore"}`}}, "Ani", "[]",
		},
		"a chosen column replaces the guess": {
			[]byte("Nama,NIS,Induk\nAni,101,202"), [][2]string{{`{}`, `{"Induk":"nis"}`}}, "Ani nis=202", "[]",
		},
		"roles beside unknown names": {
			[]byte("Anak,Login,Level\nAni,ani,guru"), [][2]string{{`{}`, `{"Anak":"name"}`}},
			"Ani teacher login=ani", "[]",
		},
		"columns with the first person": {
			[]byte("5601;Ani\n5602;Budi"), [][2]string{{person, `{"5601":"nis","Ani":"name"}`}},
			"Ani nis=5601; Budi nis=5602", "[]",
		},
		"columns with the header again": {
			[]byte("Kode;Anak\n5602;Budi"), [][2]string{{person, `{"Kode":"nis","Anak":"name"}`}, {header, `{}`}},
			"Budi nis=5602", "[]",
		},
	} {
		p := recheck(t, c.file, c.changes...)
		if people, ignored := describe(p), fmt.Sprint(p.ignoredSheets); people != c.people || ignored != c.ignored {
			t.Errorf("%s: %q without %s, want %q without %s", name, people, ignored, c.people, c.ignored)
		}
	}
}

func TestUnchangedMappingKeepsItsTicksWithoutParsing(t *testing.T) {
	const sheets = `{"7A":{"class":"VII A"}}`
	var shown Result // It has no file, so parsing fails.
	shown.Sheets, shown.Mapping = []Sheet{{Name: "7A", Read: true}, {Name: "Nilai"}}, mappingOf(t, sheets, `{}`).Mapping
	shown.Mapping.Columns = nil

	next, err := revise(shown, mappingOf(t, sheets, `{}`).Mapping)
	must(t, err)
	if !next.Sheets["7A"].isRequired() || !next.Sheets["Nilai"].isSkipped() || !next.Undecided["Nilai"] {
		t.Errorf("the next mapping is %+v", next)
	}
	if _, err := revise(shown, mappingOf(t, `{"7A":{"class":"VII B"}}`, `{}`).Mapping); err == nil {
		t.Error("the file was not parsed for another class")
	}
}
