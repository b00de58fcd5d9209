package guide

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"html/template"
	"image/png"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	tables "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/renderer/html"
	"github.com/yuin/goldmark/v2/text"
)

// document is a parsed file.
type document struct {
	key
	file     string // the path, relative to the folder docs
	source   []byte
	root     ast.Node
	nodes    []ast.Node // all, in the order of the text
	headings []*ast.Heading
	anchors  []string // the anchor of each heading, as the links in the Markdown files spell it
}

// book contains the guide's files in all languages.
type book struct {
	files     fs.FS
	renderer  html.Renderer
	documents map[string]*document // by file
}

// render returns the pages of all languages. Raw HTML is left out.
func render(files fs.FS) (map[key]Page, error) {
	b, err := parse(files)
	if err != nil {
		return nil, err
	}

	pages := make(map[key]Page)
	for _, d := range b.documents {
		if pages[d.key], err = b.page(d); err != nil {
			return nil, fmt.Errorf("%s: %w", d.file, err)
		}
	}
	return pages, nil
}

// parse reads and parses the Markdown files of all languages.
func parse(files fs.FS) (*book, error) {
	// The content policy forbids the style attribute, which would align cells by default.
	table := extension.NewTableHTMLRenderer(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))
	b := &book{files, html.New(html.WithExtensions(table)), make(map[string]*document)}
	markdown := parser.New(parser.WithExtensions(extension.NewTableParser()))
	all, err := folders(files)
	if err != nil {
		return nil, err
	}
	for lang, folder := range all {
		names, err := fs.Glob(files, folder+"/*.md")
		if err != nil {
			return nil, err
		}
		for _, file := range names {
			d := &document{key: key{lang, pageName(file)}, file: file}
			if d.source, err = fs.ReadFile(files, file); err != nil {
				return nil, err
			}
			d.root = markdown.Parse(d.source)
			d.index()
			b.documents[file] = d
		}
	}
	return b, nil
}

// pageName returns the name of a file's page in its URL. README.md is the first page, and has the name "".
func pageName(file string) string {
	if path.Base(file) == "README.md" {
		return ""
	}
	return strings.TrimSuffix(path.Base(file), ".md")
}

// descendants returns the nodes below a node, in the order of the text.
func descendants(n ast.Node) (all []ast.Node) {
	for child := n.FirstChild(); child != nil; child = child.NextSibling() {
		all = append(append(all, child), descendants(child)...)
	}
	return all
}

// index lists the nodes and the headings.
func (d *document) index() {
	d.nodes = descendants(d.root)
	for _, n := range d.nodes {
		if h, ok := n.(*ast.Heading); ok {
			d.headings = append(d.headings, h)
			d.anchors = append(d.anchors, anchor(d.text(h)))
		}
	}
}

// text returns the words of a node without their markup.
func (d *document) text(n ast.Node) string {
	var words strings.Builder
	for _, n := range descendants(n) {
		switch n := n.(type) {
		case *ast.Text:
			words.WriteString(n.Value.Value(d.source))
		case *ast.CodeSpan:
			words.WriteString(n.Value.Value(d.source))
		}
	}
	return words.String()
}

// anchor returns the anchor of a heading by GitHub's rule, except that it does not number repeated headings.
func anchor(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.IsLetter(r), unicode.IsNumber(r):
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
}

// ids returns the anchors that the headings get on the page. They are the anchors of the English original, so that a
// URL works in every language. A translation with a different number of headings keeps its own anchors.
func (b *book) ids(d *document) []string {
	o, ok := b.documents[path.Join(originalFolder, path.Base(d.file))]
	if !ok || len(o.anchors) != len(d.anchors) {
		return d.anchors
	}
	return o.anchors
}

// page renders a document. It changes the document's tree.
func (b *book) page(d *document) (Page, error) {
	if len(d.headings) == 0 || d.root.FirstChild() != d.headings[0] {
		return Page{}, errors.New("the first line is no heading")
	}
	page := Page{Name: d.name, Title: d.text(d.headings[0])}
	d.root.RemoveChild(d.headings[0])

	for i, id := range b.ids(d) {
		h := d.headings[i]
		setAttribute(h, "id", id)
		if h.Level == 2 {
			page.Sections = append(page.Sections, Section{id, d.text(h)})
		}
	}

	for _, n := range d.nodes {
		var err error
		switch n := n.(type) {
		case *ast.Link:
			err = b.relink(d, n)
		case *ast.Image:
			err = b.place(d, n)
		case *tables.Table:
			setAttribute(n, "tabindex", "0") // A wide table scrolls, also by the keyboard.
		}
		if err != nil {
			return Page{}, err
		}
	}

	var body bytes.Buffer
	err := b.renderer.Render(&body, d.source, d.root)
	page.Body = template.HTML(body.String())
	return page, err
}

// relink rewrites a link to the URL at which the binary serves its target. It returns an error for a link to a file or
// a heading that the guide lacks, such as one into the rest of the manual.
func (b *book) relink(d *document, link *ast.Link) error {
	from, err := url.Parse(link.Destination.Value(d.source))
	if err != nil || from.IsAbs() {
		return err
	}
	file := path.Join(path.Dir(d.file), cmp.Or(from.Path, path.Base(d.file)))
	target, ok := b.documents[file]
	if !ok {
		return fmt.Errorf("the link to %s leaves the guide: name that file as code instead", from)
	}

	to := url.URL{Path: path.Join(Path, target.name)}
	if target.lang != d.lang {
		to.RawQuery = url.Values{"lang": {target.lang}}.Encode()
	}
	i := slices.Index(target.anchors, from.Fragment)
	if i < 0 && from.Fragment != "" {
		return fmt.Errorf("the link to %s names no heading", from)
	}
	// Heading 0 is the title, so a link to it needs no fragment.
	if i > 0 {
		to.Fragment = b.ids(target)[i]
	}
	link.Destination = destination(to.String())
	return nil
}

// place sets the address and the size of a picture, so that a section stays in view while pictures above it load.
func (b *book) place(d *document, picture *ast.Image) error {
	file := path.Join(path.Dir(d.file), picture.Destination.Value(d.source))
	content, err := fs.ReadFile(b.files, file)
	if err != nil {
		return err
	}
	size, err := png.DecodeConfig(bytes.NewReader(content))
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}

	picture.Destination = destination(path.Join(Path, "images", d.lang, path.Base(file)))
	setAttribute(picture, "width", strconv.Itoa(size.Width))
	setAttribute(picture, "height", strconv.Itoa(size.Height))

	// On a phone, the link opens the picture at its full size.
	link := ast.NewLink(picture.Destination)
	picture.Parent().ReplaceChild(picture, link)
	link.AppendChild(picture)
	return nil
}

func destination(address string) text.SingleLineValue {
	return text.NewSingleLineValue(address, text.IdentityDecoder)
}

func setAttribute(n ast.Node, name, value string) {
	n.SetAttribute(name, text.NewMultiLineValue(value, text.IdentityDecoder))
}
