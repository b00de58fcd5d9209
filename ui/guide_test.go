package ui

import (
	"regexp"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/ui/guide"
	"github.com/hadir-school/hadir/ui/texts"
)

func TestEveryPageLinksToASectionOfTheGuide(t *testing.T) {
	p, err := New(pageFolders(t)...)
	if err != nil {
		t.Fatal(err)
	}
	templates, err := p.templates[English]()
	if err != nil {
		t.Fatal(err)
	}
	top := regexp.MustCompile(`{{template "(server)?top"`)
	for _, page := range templates.Templates() {
		hasFrame := page.Tree != nil && page.Name() != "servertop" && top.MatchString(page.Tree.Root.String())
		if hasFrame && helpFor(page.Name()) == "" {
			t.Errorf("the page %s has no section of the guide: add it to sections in guide.go", page.Name())
		}
	}

	for template, section := range sections {
		if templates.Lookup(template) == nil {
			t.Errorf("sections has %s, which is no template", template)
		}
		name, anchor, _ := strings.Cut(section, "#")
		for _, l := range texts.All {
			lang := Lang(l.Tag).Guide()
			page, err := guide.Open(lang, name)
			if err != nil || anchor != "" && !strings.Contains(string(page.Body), ` id="`+anchor+`"`) {
				t.Errorf("%s links to %s, which the guide lacks in %q (error: %v)", template, section, lang, err)
			}
		}
	}
}
