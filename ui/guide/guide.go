// Package guide renders the Markdown files in docs/school as the pages under /guide.
//
// The files must also be readable in the repository, so their links use file names and GitHub-style heading anchors.
// On the rendered pages, headings use their English anchors in every language: the nth heading of a translation gets
// the anchor of the nth English heading. A URL therefore points to the same section for every reader.
package guide

import (
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"path"
	"sync"

	"github.com/hadir-school/hadir/docs"
)

// Path is the address of the first page. The others lie below it.
const Path = "/guide"

// ErrNotFound means that the guide has no such page or picture.
var ErrNotFound = errors.New("guide: not found")

// The language that the others are translated from, and its folder below docs.
const (
	original       = "en"
	originalFolder = "school"
)

// folders returns the folder of each language: school for the original, and school/TAG for a translation.
func folders(files fs.FS) (map[string]string, error) {
	indexes, err := fs.Glob(files, originalFolder+"/*/README.md")
	if err != nil {
		return nil, err
	}
	all := map[string]string{original: originalFolder}
	for _, index := range indexes {
		all[path.Base(path.Dir(index))] = path.Dir(index)
	}
	return all, nil
}

// Page is a rendered page. Callers must not change it.
type Page struct {
	Name     string // "" for the first page
	Title    string
	Sections []Section     // the headings of the second level
	Body     template.HTML // all but the title
}

// Section is a heading with its anchor.
type Section struct{ ID, Title string }

type key struct{ lang, name string }

// rendered has all pages. They take no memory until one is opened.
var rendered = sync.OnceValues(func() (map[key]Page, error) { return render(docs.School) })

// Open returns a page in one of the languages of the guide. The first page has the name "".
func Open(lang, name string) (Page, error) {
	pages, err := rendered()
	if err != nil {
		return Page{}, fmt.Errorf("guide: %w", err)
	}
	page, ok := pages[key{lang, name}]
	if !ok {
		return Page{}, ErrNotFound
	}
	return page, nil
}

// Picture returns a PNG file that a page shows.
func Picture(lang, name string) ([]byte, error) {
	all, err := folders(docs.School)
	if err != nil {
		return nil, err
	}
	folder, ok := all[lang]
	if !ok || path.Ext(name) != ".png" {
		return nil, ErrNotFound
	}
	content, err := docs.School.ReadFile(folder + "/images/" + name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNotFound
	}
	return content, err
}
