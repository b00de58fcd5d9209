package docs_test

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestLinksOfTheManualResolve(t *testing.T) {
	repository := os.DirFS(root)
	for _, page := range allPages(t) {
		for _, link := range links(read(t, page)) {
			if err := resolve(repository, page, link); err != nil {
				t.Errorf("%s: link to %s: %v", page, link, err)
			}
		}
	}
}

// The module's path names a place where hadir is not published.
func TestNoPageSendsAReaderToThePathOfTheModule(t *testing.T) {
	// The one exception is the address that git is told to replace.
	address := regexp.MustCompile(`(\S*)(://|@)github\.com[/:]hadir-school`)
	for _, page := range allPages(t) {
		for _, m := range address.FindAllStringSubmatch(read(t, page), -1) {
			if !strings.HasSuffix(m[1], ".insteadOf=https") {
				t.Errorf("%s has the address %s", page, m[0])
			}
		}
	}
}

// allPages returns the Markdown files of the top folder and of the manual, and the index of the tests.
func allPages(t *testing.T) []string {
	t.Helper()
	top, err := fs.Glob(os.DirFS(root), "*.md")
	if err != nil {
		t.Fatal(err)
	}
	return slices.Concat(top, manualPages(t), []string{testIndex})
}

// manualPages returns the Markdown files below docs.
func manualPages(t *testing.T) (pages []string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(root), "docs", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) == ".md" {
			pages = append(pages, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

func TestOnlyBrokenLinksAreReported(t *testing.T) {
	const page = "# Top\n" +
		"[a](b.md) [a](b.md#the---flag-030) [a](b.md#twice-1) [a](#top) [a](..) [a](https://example.org/no)\n" +
		"`[code](no.md)`\n```\n[code](no.md)\n```\n" +
		"[two\nlines](lost.md) ![picture](lost.png \"title\") [`a`](b.md#comment) [a](#lost) [a](b.md#twice-2)\n" +
		"[a](../../outside.md) [a](/docs/b.md) <img src=\"lost.svg\">\n\n[name]: unnamed.md\n"
	const other = "## The `--flag` ([0.3.0](a.md))\n# Twice\n# Twice\n```sh\n# comment\n```\n"
	files := fstest.MapFS{"docs/a.md": {Data: []byte(page)}, "docs/b.md": {Data: []byte(other)}}

	got := slices.DeleteFunc(links(page), func(link string) bool { return resolve(files, "docs/a.md", link) == nil })
	want := []string{
		"lost.md", "lost.png", "b.md#comment", "#lost", "b.md#twice-2", "../../outside.md", "/docs/b.md", "lost.svg",
		"unnamed.md",
	}
	if !slices.Equal(got, want) {
		t.Errorf("broken links are %q, want %q", got, want)
	}
}

var (
	codeBlock  = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	inlineCode = regexp.MustCompile("`[^`]*`")
	// target matches that of an inline link, of a link definition and of an HTML element.
	target      = regexp.MustCompile(`(?m)(?:\]\(|^\[[^\]]+\]: +|\b(?:href|src)=")([^\s")]+)`)
	heading     = regexp.MustCompile(`(?m)^#+ +(.*?) *$`)
	notInAnchor = regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)
)

// links returns the targets of the links and pictures of a page.
func links(text string) []string {
	prose := inlineCode.ReplaceAllString(codeBlock.ReplaceAllString(text, ""), "")
	var targets []string
	for _, m := range target.FindAllStringSubmatch(prose, -1) {
		targets = append(targets, m[1])
	}
	return targets
}

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(text string) []string {
	var all []string
	for _, m := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		first := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-")
		anchor := first
		for n := 1; slices.Contains(all, anchor); n++ {
			anchor = fmt.Sprintf("%s-%d", first, n)
		}
		all = append(all, anchor)
	}
	return all
}

// resolve returns an error unless a link of a page leads to another site, to a file, or to a heading in a file.
func resolve(files fs.FS, page, link string) error {
	u, err := url.Parse(link)
	if err != nil || u.IsAbs() {
		return err
	}
	name := page
	if u.Path != "" {
		name = path.Join(path.Dir(page), u.Path)
	}
	if u.Fragment == "" {
		_, err := fs.Stat(files, name)
		return err
	}

	text, err := fs.ReadFile(files, name)
	if err != nil {
		return err
	}
	if !slices.Contains(anchors(string(text)), u.Fragment) {
		return fmt.Errorf("%s has no such heading", name)
	}
	return nil
}
