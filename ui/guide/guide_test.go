package guide

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"github.com/yuin/goldmark/v2/ast"
	tables "github.com/yuin/goldmark/v2/extension/ast"

	"github.com/hadir-school/hadir/docs"
)

func TestPageLinksToTheURLsThatTheBinaryServes(t *testing.T) {
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 3, 2))); err != nil {
		t.Fatal(err)
	}
	pages, err := render(fstest.MapFS{
		"school/README.md":    {Data: []byte("# Guide\n")},
		"school/id/README.md": {Data: []byte("# Panduan\n")},
		"school/a.md":         {Data: []byte("# A\n## A pupil's day\n")},
		"school/id/a.md": {Data: []byte("# Satu\n## Hari *siswa*\n" +
			"[1](#hari-siswa) [2](README.md) [3](../a.md#a-pupils-day) [**4**](a.md)\n" +
			"[5](https://example.org) [6](javascript:alert) <script>x</script> ![7](images/p.png)\n\n" +
			"| a |\n|--:|\n")},
		"school/id/images/p.png": {Data: picture.Bytes()},
	})
	if err != nil {
		t.Fatal(err)
	}

	want := Page{Name: "a", Title: "Satu", Sections: []Section{{"a-pupils-day", "Hari siswa"}}, Body: `` +
		`<h2 id="a-pupils-day">Hari <em>siswa</em></h2>` + "\n" +
		`<p><a href="/guide/a#a-pupils-day">1</a> <a href="/guide">2</a> ` +
		`<a href="/guide/a?lang=en#a-pupils-day">3</a> <a href="/guide/a"><strong>4</strong></a>` + "\n" +
		`<a href="https://example.org">5</a> <a href="">6</a> <!-- raw HTML omitted -->x<!-- raw HTML omitted --> ` +
		`<a href="/guide/images/id/p.png"><img src="/guide/images/id/p.png" alt="7" width="3" height="2"></a></p>` +
		"\n<table tabindex=\"0\">\n<thead>\n<tr>\n<th align=\"right\">a</th>\n</tr>\n</thead>\n</table>\n"}
	if diff := cmp.Diff(want, pages[key{"id", "a"}]); diff != "" {
		t.Errorf("page (-want +got):\n%s", diff)
	}
}

func TestLinkThatWouldNotOpenIsAnError(t *testing.T) {
	for _, link := range []string{"../operate/b.md", "lost.md", "#lost", "README.md#lost"} {
		_, err := render(fstest.MapFS{
			"operate/b.md":     {Data: []byte("# B\n")},
			"school/README.md": {Data: []byte("# Guide\n[a](" + link + ")\n")},
		})
		if err == nil || !strings.Contains(err.Error(), link) {
			t.Errorf("link to %s: error is %v", link, err)
		}
	}
}

// The index and the list of troubles have another shape. TestLanguagesAreInStep extends this to the translations.
func TestPagesHavePurposeStepsAndRemedies(t *testing.T) {
	pages, err := rendered()
	if err != nil {
		t.Fatal(err)
	}
	index := string(pages[key{original, ""}].Body)
	for k, page := range pages {
		if k.lang != original || k.name == "" {
			continue
		}
		if !strings.Contains(index, `href="`+path.Join(Path, k.name)+`"`) {
			t.Errorf("the index lacks %s", k.name)
		}

		body := string(page.Body)
		if !strings.HasPrefix(body, "<p>") || !strings.Contains(body, "<ol>") {
			t.Errorf("%s needs an opening paragraph with its purpose, and numbered steps", k.name)
		}
		last := len(page.Sections) - 1
		if k.name != "trouble" && (last < 0 || page.Sections[last].ID != "if-it-goes-wrong") {
			t.Errorf(`%s does not end with the section "If it goes wrong"`, k.name)
		}
	}
}

func TestOnlyPagesAndPicturesAreFound(t *testing.T) {
	for _, k := range []key{{"en", "README"}, {"en", "cards.md"}, {"en", "id/cards"}, {"de", "cards"}} {
		if _, err := Open(k.lang, k.name); !errors.Is(err, ErrNotFound) {
			t.Errorf("page %v: %v", k, err)
		}
	}
	for _, k := range []key{{"en", "no.png"}, {"de", "recap.png"}, {"en", "../cards.md"}, {"en", "../id/kiosk.png"}} {
		if _, err := Picture(k.lang, k.name); !errors.Is(err, ErrNotFound) {
			t.Errorf("picture %v: %v", k, err)
		}
	}
}

func servedFolders(t *testing.T) map[string]string {
	t.Helper()
	all, err := folders(docs.School)
	if err != nil || len(all) < 2 {
		t.Fatalf("the folders are %v: %v", all, err)
	}
	return all
}

var (
	address           = regexp.MustCompile(`(?:href|src)="([^"]*)"`)
	languageOfAddress = regexp.MustCompile(`^/guide/images/\w+|\?lang=\w+`)
)

// outline returns what a translation shares with its original: headings, lists, tables, code, links and pictures.
func outline(d *document, page Page) (parts []string) {
	for _, n := range d.nodes {
		switch n := n.(type) {
		case *ast.Heading:
			parts = append(parts, fmt.Sprint("heading of level ", n.Level))
		case *ast.List, *tables.Table:
			parts = append(parts, fmt.Sprintf("%s of %d", n.Kind(), n.ChildCount()))
		case *ast.CodeBlock:
			parts = append(parts, n.Value.Str(d.source))
		}
	}
	var links []string
	for _, m := range address.FindAllStringSubmatch(string(page.Body), -1) {
		links = append(links, languageOfAddress.ReplaceAllString(m[1], ""))
	}
	slices.Sort(links) // A translated sentence may have another order.
	return append(parts, links...)
}

func TestLanguagesAreInStep(t *testing.T) {
	b, err := parse(docs.School)
	if err != nil {
		t.Fatal(err)
	}
	outlines := make(map[string]map[string][]string)
	for lang := range servedFolders(t) {
		outlines[lang] = make(map[string][]string)
	}
	for _, d := range b.documents {
		page, err := Open(d.lang, d.name)
		if err != nil {
			t.Fatal(err)
		}
		outlines[d.lang][path.Base(d.file)] = outline(d, page)

		if anchors := slices.Sorted(slices.Values(d.anchors)); len(slices.Compact(anchors)) < len(d.anchors) {
			t.Errorf("docs/%s has a heading twice", d.file)
		}
		if strings.Contains(string(page.Body), "raw HTML omitted") {
			t.Errorf("docs/%s has HTML, which the program leaves out", d.file)
		}
	}
	for lang, translated := range outlines {
		if diff := cmp.Diff(outlines[original], translated); diff != "" || len(translated) == 0 {
			t.Errorf("make the same change in docs/school (-) and in docs/school/%s (+):\n%s", lang, diff)
		}
	}
}

// maxPictureBytes bounds all pictures together, because every binary and every clone contains them.
const maxPictureBytes = 1500 << 10

func TestPicturesAreShownAndSmall(t *testing.T) {
	pages, err := rendered()
	if err != nil {
		t.Fatal(err)
	}
	total := 0
	for lang, folder := range servedFolders(t) {
		files, err := fs.ReadDir(docs.School, folder+"/images")
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			content, err := Picture(lang, f.Name())
			if err != nil {
				t.Errorf("docs/%s/images/%s: %v", folder, f.Name(), err)
			}
			total += len(content)
			shows := func(p Page) bool { return strings.Contains(string(p.Body), lang+"/"+f.Name()) }
			if !slices.ContainsFunc(slices.Collect(maps.Values(pages)), shows) {
				t.Errorf("no page shows docs/%s/images/%s", folder, f.Name())
			}
		}
	}
	if total > maxPictureBytes {
		t.Errorf("the pictures have %d bytes, want at most %d", total, maxPictureBytes)
	}
}
