package roster

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// leftoverBook has a class, an old list of that class, a list without a header, and a list without numbers.
func leftoverBook(t *testing.T) []byte {
	t.Helper()
	return workbook(t,
		[][]any{{"Kelas 7A"}, {"Nama", "NIS"}, {"Ani", 101}, {"Budi", 102}},
		[][]any{{"Kelas VII A"}, {"Nama", "NIS"}, {"Lama", 901}},
		[][]any{{"Kelas 7B"}, {1, 103, "Citra"}, {2, 104, "Dewi"}, {nil, "Jumlah", 2}},
		[][]any{{"Nama", "Kelas"}, {"Eka", "7C"}},
	)
}

func mappingOf(t *testing.T, sheets, columns string) Options {
	t.Helper()
	var o Options
	must(t, json.Unmarshal([]byte(sheets), &o.Mapping.Sheets))
	must(t, json.Unmarshal([]byte(columns), &o.Mapping.Columns))
	return o
}

func TestChoicesForSheetsOverruleTheGuesses(t *testing.T) {
	const current, old = "Ani nis=101 7A; Budi nis=102 7A", "Lama nis=901 VII A"
	for name, c := range map[string]struct{ sheets, columns, people, ignored, warnings string }{
		"no choice": {`{}`, `{}`, current + "; " + old, "Sheet3 Sheet4", "filled_twice"},
		"left out":  {`{"Sheet2":{"read":false},"Sheet4":{"read":false}}`, `{}`, current, "Sheet3", ""},
		"only the old sheet": {
			`{"*":{"read":false},"Sheet2":{"read":true}}`, `{}`, old, "", "",
		},
		"other class": {
			`{"Sheet2":{"class":"8A"}}`, `{}`, current + "; Lama nis=901 8A", "Sheet3 Sheet4", "",
		},
		"no class": {`{"Sheet2":{"class":""}}`, `{}`, current + "; Lama nis=901", "Sheet3 Sheet4", ""},
		"no header": {
			`{"Sheet2":{"read":false},"Sheet3":{"no_header":true}}`, `{"#2":"nis","#3":"name"}`,
			current + "; Citra nis=103 7B; Dewi nis=104 7B", "Sheet4", "",
		},
		"no numbers": {`{"*":{"read":false},"Sheet4":{"read":true}}`, `{}`, "Eka 7C", "", ""},
		"class replaces a column": {
			`{"*":{"read":false},"Sheet4":{"read":true,"class":"7D"}}`, `{}`, "Eka 7D", "", "unread_column",
		},
	} {
		p, err := parse(leftoverBook(t), mappingOf(t, c.sheets, c.columns))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var codes []string
		for _, w := range p.warnings {
			codes = append(codes, string(w.Code))
		}
		got := []string{describe(p), strings.Join(p.ignoredSheets, " "), strings.Join(codes, " ")}
		if want := []string{c.people, c.ignored, c.warnings}; fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
			t.Errorf("%s:\n got %q\nwant %q", name, got, want)
		}
	}
}

func TestSheetThatIsLeftOutIsStillDescribed(t *testing.T) {
	p, err := parse(leftoverBook(t), mappingOf(t, `{"Sheet2":{"read":false}}`, `{}`))
	must(t, err)
	got, err := json.Marshal(p.sheets[1:])
	must(t, err)

	const want = `[{"name":"Sheet2","read":false,"left_out":"choice","rows":1,"first_person":"Lama","class":"VII A",` +
		`"classes":["VII A"],"filled_twice":["VII A"]},` +
		`{"name":"Sheet3","read":false,"left_out":"no_header","rows":0,"unknown_header":"Kelas 7B"},` +
		`{"name":"Sheet4","read":false,"left_out":"no_identifier","rows":1,"first_person":"Eka","classes":["7C"]}]`
	if string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestSheetOfBareNamesSaysWhyItIsLeftOut(t *testing.T) {
	p, err := parse(workbook(t, [][]any{{"Nama", "Kelas"}, {"Ani", "7A"}}, [][]any{{"Nama"}, {"Budi"}}), Options{})
	must(t, err)
	if s := p.sheets[1]; describe(p) != "Ani 7A" || s.Read || s.LeftOut != OnlyNames || s.FirstPerson != "Budi" {
		t.Errorf("%s, without %+v", describe(p), s)
	}
}

func TestActivePersonUnderAHeadingForLeaversIsRefused(t *testing.T) {
	p, err := parse([]byte("Daftar Alumni\nNama,NIS,Status\nAni,101,Lulus\nBudi,102,Aktif\nEka,103,\n"), Options{})
	must(t, err)
	const want = "Ani nis=101 left; Budi nis=102 !among_leavers; Eka nis=103 left"
	if got := describe(p); got != want || p.sheets[0].Leavers != 2 {
		t.Errorf("%s, with %d leavers; want %s", got, p.sheets[0].Leavers, want)
	}
}

func TestChoiceThatCannotBeFollowedIsAnError(t *testing.T) {
	for sheets, want := range map[string]string{
		`{"Sheet9":{"read":false}}`:     `has no visible sheet "Sheet9"`,
		`{"":{"class":"7A"}}`:           `has no visible sheet ""`,
		`{"Sheet3":{"read":true}}`:      "needs the column name",
		`{"Sheet3":{"no_header":true}}`: "needs the column name",
	} {
		_, err := parse(leftoverBook(t), mappingOf(t, sheets, `{}`))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", sheets, err, want)
		}
	}
}

func TestFirstPersonIsNeverSilentlyTheHeader(t *testing.T) {
	const file = "5601;Ani;P\n5602;Budi;L\n"
	p, err := parse([]byte(file), mappingOf(t, `{}`, `{"5601":"nis","Ani":"name"}`))
	must(t, err)
	if len(p.warnings) != 1 || p.warnings[0].Code != "unknown_header" {
		t.Errorf("the people %s come with the warnings %v", describe(p), p.warnings)
	}

	p, err = parse([]byte(file), mappingOf(t, `{"*":{"no_header":true}}`, `{"#1":"nis","#2":"name","#3":"sex"}`))
	must(t, err)
	if got := describe(p); got != "Ani nis=5601 P; Budi nis=5602 L" || len(p.warnings) > 0 {
		t.Errorf("%s, with the warnings %v", got, p.warnings)
	}
}

func TestOnlyAStatedYearCompletesEveryClass(t *testing.T) {
	const file = "Nama,Tingkat,Kelas\nAni,X,Teknik Mesin\nBudi,11,Teknik Mesin\nCitra,XII,XII TKJ\nDewi,,Boga\n"
	p, err := parse([]byte(file), mappingOf(t, `{}`, `{"Tingkat":"year"}`))
	must(t, err)
	if got := describe(p); got != "Ani X Teknik Mesin; Budi 11 Teknik Mesin; Citra XII TKJ; Dewi Boga ?missing" {
		t.Errorf("with a stated year: %s", got)
	}

	p, err = parse([]byte(file), Options{})
	must(t, err)
	if got := describe(p); got != "Ani Teknik Mesin; Budi Teknik Mesin; Citra XII TKJ; Dewi Boga" {
		t.Errorf("with a guessed year: %s", got)
	}
	if p.columns[1].Field != Ignore || len(p.warnings) != 1 || p.warnings[0].Code != "unread_column" {
		t.Errorf("the unused year is reported as %v, with the warnings %v", p.columns[1], p.warnings)
	}
}
