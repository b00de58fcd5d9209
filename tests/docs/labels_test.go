package docs_test

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	bold = regexp.MustCompile(`(?s)\*\*(.+?)\*\*`)
	// value matches a placeholder of a text, or the number that an example has in its place.
	value = regexp.MustCompile(`\{\w+\}|\d+`)
)

// In the guide, bold is a label on the screen, unless it ends like a sentence or a clause.
func TestLabelsOfTheGuideAreOnTheScreen(t *testing.T) {
	screens := make(map[string][]string)
	for _, page := range manualPages(t) {
		folder, isGuide := strings.CutPrefix(path.Dir(page), "docs/school")
		if !isGuide {
			continue
		}
		lang := "en"
		if folder != "" {
			lang = path.Base(folder)
		}
		if screens[lang] == nil {
			screens[lang] = screenTexts(read(t, "ui/texts/"+lang+".txt"))
		}

		for _, label := range unknownLabels(read(t, page), screens[lang]) {
			t.Errorf("%s has the label %q, with which no text of ui/texts/%s.txt begins", page, label, lang)
		}
	}
}

func TestLabelsOfThePresentersPageAreOnTheScreen(t *testing.T) {
	for lang, page := range map[string]string{"en": "presenting.md", "id": "presenting.id.md"} {
		texts := screenTexts(read(t, "ui/texts/"+lang+".txt"))
		for _, label := range unknownLabels(read(t, "docs/operate/"+page), texts) {
			t.Errorf("%s has the label %q, with which no text of ui/texts/%s.txt begins", page, label, lang)
		}
	}
}

func TestOnlyUnknownLabelsAreReported(t *testing.T) {
	texts := screenTexts("# c = Comment\na = Settings\nb = {0} old check-ins\nc = Use the disk {0}\n")
	const page = "**Settings → Use the\ndisk**, **3 old check-ins**, **old check-ins**. **Never do it.** **Lost:**\n" +
		"**Settings → Comment**, **Setting**, **the disk**"
	want := []string{"Comment", "Setting", "the disk"}
	if got := unknownLabels(page, texts); !slices.Equal(got, want) {
		t.Errorf("unknown labels are %q, want %q", got, want)
	}
}

// screenTexts returns the texts of a file of ui/texts, without their values.
func screenTexts(file string) (texts []string) {
	for line := range strings.Lines(file) {
		if _, text, ok := strings.Cut(line, " = "); ok && !strings.HasPrefix(line, "#") {
			texts = append(texts, withoutValues(text))
		}
	}
	return texts
}

func withoutValues(text string) string {
	return strings.Join(strings.Fields(value.ReplaceAllString(text, "")), " ")
}

// unknownLabels returns the labels of a page that are neither one of the texts nor its first words.
func unknownLabels(page string, texts []string) (unknown []string) {
	for _, m := range bold.FindAllStringSubmatch(page, -1) {
		if strings.ContainsAny(m[1][len(m[1])-1:], ".,:") {
			continue
		}
		for label := range strings.SplitSeq(m[1], "→") {
			label = withoutValues(label)
			begins := func(text string) bool {
				rest, ok := strings.CutPrefix(text, label)
				return ok && (rest == "" || strings.ContainsAny(rest[:1], " .,:"))
			}
			if !slices.ContainsFunc(texts, begins) {
				unknown = append(unknown, label)
			}
		}
	}
	return unknown
}
