package ui

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// pageFolders returns the folders with the templates of the pages.
func pageFolders(t *testing.T) (folders []fs.FS) {
	t.Helper()
	const top = "../httpapi/pages"
	entries, err := os.ReadDir(top)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		if entry.IsDir() {
			folders = append(folders, os.DirFS(path.Join(top, entry.Name())))
		}
	}
	return append(folders, os.DirFS(top))
}

// eachTemplate calls do with the name and the source of each file of templates, including those of the pages.
func eachTemplate(t *testing.T, do func(name, source string)) {
	t.Helper()
	all, err := readTemplates(pageFolders(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range all {
		do(file.name, file.source)
	}
}

func mustLoad(t *testing.T, isBundled bool) *Pages {
	t.Helper()
	var built fs.FS
	if isBundled {
		built = availableBundles()
	}
	return mustLoadWith(t, built)
}

// mustLoadWith returns all pages, with built as the output of build.mjs.
func mustLoadWith(t *testing.T, built fs.FS) *Pages {
	t.Helper()
	p, err := newPages(built, false, pageFolders(t))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestEveryAssetOfATemplateIsServed(t *testing.T) {
	reference := regexp.MustCompile(`\basset "([^"]+)"`)
	for _, isBundled := range []bool{false, HasScripts()} {
		p := mustLoad(t, isBundled)
		eachTemplate(t, func(template, source string) {
			for _, m := range reference.FindAllStringSubmatch(source, -1) {
				name := m[1]
				needsNode := path.Ext(name) == ".js" || path.Ext(name) == ".wasm"
				a, exact, _ := p.Asset(path.Base(p.AssetURL(name)))
				if isServed := exact && len(a.Content) > 0; isServed != (isBundled || !needsNode) {
					t.Errorf("%s: %s is served: %v, with the bundles: %v", template, name, isServed, isBundled)
				}
				if path.Ext(name) == ".css" && strings.Contains(string(a.Content), "@import") {
					t.Errorf("%s imports a sheet, which has no address", name)
				}
			}
		})
	}
}

func TestMissingStyleSheetIsLinkedByName(t *testing.T) {
	p := mustLoad(t, false)
	delete(p.urls, "app.css") // An outdated ui/dist may lack a sheet.
	page, err := p.Render("Components", Frame{Lang: English}, NewComponents())
	if err != nil {
		t.Fatal(err)
	}

	if want := `<link rel="stylesheet" href="/assets/app.css">`; !strings.Contains(string(page), want) {
		t.Errorf("the page lacks %s:\n%s", want, page)
	}
}

func TestTemplatesLinkOnlyWhatTheBinaryHas(t *testing.T) {
	guarded := regexp.MustCompile(`\{\{(- )?with asset "\w+\.js"\}\}<script type="module" src="\{\{\.\}\}">|` +
		`<link rel="stylesheet" href="\{\{asset "\w+\.css"\}\}">|` +
		`\{\{if scripted\}\}<button[^>]* data-print>`)
	lineBreakBeforeTag := regexp.MustCompile(`\}\}\n\t*<`)
	needsGuard := regexp.MustCompile(`.*(<script|stylesheet|data-print).*`)
	eachTemplate(t, func(template, source string) {
		source = lineBreakBeforeTag.ReplaceAllString(source, "}}<")
		for _, line := range needsGuard.FindAllString(guarded.ReplaceAllString(source, ""), -1) {
			t.Errorf("%s: a program without scripts may lack what this line needs: %s", template, line)
		}
	})
}
