package texts

import (
	"maps"
	"strings"
	"testing"
	"testing/fstest"
)

func readTwo(id, en string) ([]Language, error) {
	return Read(fstest.MapFS{"id.txt": {Data: []byte(id)}, "en.txt": {Data: []byte(en)}})
}

func TestEachLanguageHasANameOfItsOwn(t *testing.T) {
	tags := make(map[string]string)
	for _, l := range All {
		if other, ok := tags[l.Name()]; ok {
			t.Errorf("%s and %s have the same language.name, %s", other, l.Tag, l.Name())
		}
		tags[l.Name()] = l.Tag
	}
}

func TestErrorInAThirdFileIsNamed(t *testing.T) {
	file := &fstest.MapFile{Data: []byte("a = one")}
	for name, want := range map[string]string{
		"jv.txt":    "a is missing in jv.txt",
		"pt-BR.txt": "pt-BR.txt: name the file by",
	} {
		_, err := Read(fstest.MapFS{"id.txt": file, "en.txt": file, name: {}})
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}
}

func TestCatalogueIsReadAsEditorsSaveIt(t *testing.T) {
	file := "\ufeff# A comment = no text\r\n\r\na.b = x = {0} # y \r\n  c=one\\ntwo"
	got, err := parseCatalogue("id.txt", file)
	if want := (catalogue{"a.b": "x = {0} # y", "c": "one\ntwo"}); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestErrorInATranslationIsNamed(t *testing.T) {
	const malformed = `: the line is neither "key = text" nor a comment: keep each text on one line`
	for _, c := range []struct{ id, en, want string }{
		{"a = satu\ndua", "a = one", "id.txt:2" + malformed},
		{"a = satu", "a = one\nand so 1 = 1", "en.txt:2" + malformed},
		{"= satu", "", "id.txt:1" + malformed},
		{"a = ", "a = one", "id.txt:1: a has no text"},
		{"a = satu\n\na = dua", "a = one", "id.txt:3: a is in the file twice"},
		{"a = \x93satu\x94", "a = one", "id.txt:1: the line is not UTF-8: save the file as UTF-8"},
		{"a = satu", "b = two", "a is missing in en.txt\nb is missing in id.txt"},
		{"a = {0} {1}", "a = {0} {1", "a has the placeholders [{0} {1}] in id.txt, and [{0}] in en.txt"},
		{"a = {nama}", "a = {name}", "a has the placeholders [{nama}] in id.txt, and [{name}] in en.txt"},
	} {
		if _, err := readTwo(c.id, c.en); err == nil || err.Error() != c.want {
			t.Errorf("%q and %q: got %v, want %s", c.id, c.en, err, c.want)
		}
	}

	if _, err := readTwo("a = {1} {0} {1}\nmistake.b = dua", "a = {0} {1}"); err != nil {
		t.Errorf("another order of values, and a mistake without English: %v", err)
	}
}

func TestFillDoesNotDoubleAFullStop(t *testing.T) {
	for name, want := range map[string]string{"Sri": "By Sri. Thanks.", "Sri, M.Pd.": "By Sri, M.Pd. Thanks."} {
		if got := Fill("By {0}. Thanks.", []any{name}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
