package ui

import (
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestLayoutOfATemplateDoesNotReachThePage(t *testing.T) {
	cases := []struct{ name, source, want string }{
		{"blocks", "<ul>\n\t<li>\n\t\ta\n\t</li>\n\t<li>b</li>\n</ul>\n", "<ul><li>a</li><li>b</li></ul>"},
		{"inline elements", "<p>\n\t<b>a</b>\n\t<a>b</a>\n\tc\n</p>", "<p><b>a</b> <a>b</a> c</p>"},
		{"element whose name begins like a block's", "a\n<progress></progress>\nb", "a <progress></progress> b"},
		{"tag on two lines", "<div id=\"a\"\n\t\thidden>\n\ta\n</div>", "<div id=\"a\" hidden>a</div>"},
		{"inline tag on two lines", "<p><a id=\"a\"\n\thidden>\n\ta</a></p>", "<p><a id=\"a\" hidden> a</a></p>"},
		{"control lines", "a\n{{if false}}\n\tb\n{{else}}\n\t{{$x := 1}}\n\t{{$x}}\n{{end}}\nc", "a 1 c"},
		{"comment", "a\n{{/* why */}}\nb", "a b"},
		{"control actions beside text", "{{if true}}a{{end}}\nb", "a b"},
		{"trim markers", "{{if true}}\n\ta\n{{- end}}\n{{1 -}}\nb", "a1b"},
		{"empty element", "<ul>\n\t{{range 0}}\n\t\t<li>a</li>\n\t{{end}}\n</ul>", "<ul></ul>"},
		{"explicit space", "<li>a</li>{{\" \"}}\n<li>b</li>", "<li>a</li> <li>b</li>"},
	}
	for _, c := range cases {
		var page strings.Builder
		if err := template.Must(template.New("").Parse(stripLayout(c.source))).Execute(&page, nil); err != nil {
			t.Fatal(err)
		}
		if page.String() != c.want {
			t.Errorf("%s: got %q, want %q", c.name, page.String(), c.want)
		}
	}
}

func TestTemplateErrorNamesTheLineInTheFile(t *testing.T) {
	const source = "<ul>\n\t{{/* why */}}\n\t{{if true}}\n\t\t<li>\n\t\t\t{{- missing}}\n\t\t</li>\n\t{{end}}\n</ul>\n"
	_, err := template.New("a.html").Parse(stripLayout(source))
	if err == nil || !strings.Contains(err.Error(), "a.html:5:") {
		t.Errorf("got %v, want an error in line 5", err)
	}
}

func TestTemplatesAreIndented(t *testing.T) {
	eachTemplate(t, func(name, source string) {
		for _, finding := range checkLayout(source) {
			t.Errorf("%s:%s", name, finding)
		}
	})
}

// Hidden text is out of the flow. A space after it becomes another item of a flex container, and the gap before that
// item widens the button.
func TestNoSpaceFollowsHiddenTextInAButton(t *testing.T) {
	trailingSpace := regexp.MustCompile(`<span class="unseen">[^<]*</span> </(a|button)>`)
	eachTemplate(t, func(name, source string) {
		for _, found := range trailingSpace.FindAllString(stripLayout(source), -1) {
			t.Errorf("%s: put both end tags on one line: %s", name, found)
		}
	})
}

func TestBadLayoutIsFound(t *testing.T) {
	cases := []struct{ source, want string }{
		{"{{if .}}\na\n{{end}}", "2: indent the content of line 1"},
		{"{{if .}}\n\ta\n{{else}}\nb\n{{end}}", "4: indent the content of line 1"},
		{"<ul>\n\t<li>\n\ta\n\t</li>\n</ul>", "3: indent the content of line 2"},
		{"<ul>\n\t<li>a</li>\n\t</ul>", "3: align the end with line 1"},
		{"<p>\n\t a\n</p>", "2: use only tabs to indent, and end the line without white space"},
		{"<div><p>a</p></div>", "1: put each block element on its own line"},
		{"<pre>a\n\tb</pre>", "1: keep the content of pre and textarea on one line"},
		{"\t" + strings.Repeat("a", 157), "1: the line has 161 columns, want at most 160"},
	}
	for _, c := range cases {
		if got := checkLayout(c.source); !slices.Equal(got, []string{c.want}) {
			t.Errorf("%q: got %q, want %q", c.source, got, c.want)
		}
	}
}

// maxColumns limits the lines of a template. A tab counts 4.
const maxColumns = 160

var (
	blockStart = regexp.MustCompile(`<(` + blockElements + `)\b`)
	verbatim   = regexp.MustCompile(`(?s)<(?:pre|textarea)\b[^>]*>(.*?)</(?:pre|textarea)>`)

	// nesting matches what begins or ends a nested part. Its groups are the keyword of an action, the slash of an end
	// tag, and the name of an element.
	nesting  = regexp.MustCompile(`\{\{(?:- )?(define|if|with|range|end)\b|<(/?)(` + blockElements + `)\b`)
	elseLine = regexp.MustCompile(`^\t*\{\{(- )?else\b`)
)

// checkLayout returns the violations of the layout rules in a file of templates, each after its line number.
func checkLayout(source string) (findings []string) {
	report := func(index int, format string, args ...any) {
		findings = append(findings, fmt.Sprintf("%d: ", index+1)+fmt.Sprintf(format, args...))
	}

	lines := strings.Split(source, "\n")
	for i, line := range lines {
		if columns := utf8.RuneCountInString(strings.ReplaceAll(line, "\t", "    ")); columns > maxColumns {
			report(i, "the line has %d columns, want at most %d", columns, maxColumns)
		}
		if strings.TrimLeft(line, "\t") != strings.TrimSpace(line) {
			report(i, "use only tabs to indent, and end the line without white space")
		}
		if len(blockStart.FindAllString(line, 2)) > 1 {
			report(i, "put each block element on its own line")
		}
	}

	for _, at := range verbatim.FindAllStringSubmatchIndex(source, -1) {
		if strings.Contains(source[at[2]:at[3]], "\n") {
			report(strings.Count(source[:at[2]], "\n"), "keep the content of pre and textarea on one line")
		}
	}

	for _, part := range nestedParts(lines) {
		depth := depthOf(lines[part.first])
		for i := part.first + 1; i < part.last; i++ {
			if lines[i] != "" && depthOf(lines[i]) <= depth && !elseLine.MatchString(lines[i]) {
				report(i, "indent the content of line %d", part.first+1)
			}
		}
		if part.endBeginsLine && depthOf(lines[part.last]) != depth {
			report(part.last, "align the end with line %d", part.first+1)
		}
	}
	return findings
}

func depthOf(line string) int { return len(line) - len(strings.TrimLeft(line, "\t")) }

// nestedPart is a control structure or a block element.
type nestedPart struct {
	element       string // "" for a control structure
	first, last   int    // indexes of lines
	endBeginsLine bool
}

// nestedParts returns the parts that begin and end in lines. It omits an element that ends in another control
// structure than it begins in, such as the body, which the template "header" begins and "bottom" ends.
func nestedParts(lines []string) (parts []nestedPart) {
	var open []nestedPart
	for i, line := range lines {
		for _, match := range nesting.FindAllStringSubmatch(line, -1) {
			keyword, element := match[1], match[3]
			if keyword != "end" && match[2] != "/" {
				open = append(open, nestedPart{element: element, first: i})
				continue
			}

			top := len(open) - 1
			for top >= 0 && open[top].element != element && open[top].element != "" {
				top--
			}
			if top < 0 || open[top].element != element {
				continue
			}
			part := open[top]
			part.last = i
			part.endBeginsLine = strings.HasPrefix(strings.TrimLeft(line, "\t"), match[0])
			parts, open = append(parts, part), open[:top]
		}
	}
	return parts
}

func TestTemplatesHaveNoTextOfTheirOwn(t *testing.T) {
	markup := regexp.MustCompile(`\{\{[^}]*\}\}|<[^>]*>`)
	allowed := regexp.MustCompile(`^[^\pL]*$`)
	eachTemplate(t, func(name, source string) {
		for word := range strings.FieldsSeq(markup.ReplaceAllString(source, "")) {
			if !allowed.MatchString(word) {
				t.Errorf("%s has the text %q, which belongs in ui/texts", name, word)
			}
		}
	})
}

// A second definition would silently replace the first.
func TestEachTemplateIsDefinedOnce(t *testing.T) {
	definition := regexp.MustCompile(`\{\{define "(\w+)"`)
	fileOf := make(map[string]string)
	eachTemplate(t, func(name, source string) {
		for _, m := range definition.FindAllStringSubmatch(source, -1) {
			if earlier := fileOf[m[1]]; earlier != "" {
				t.Errorf("%s and %s both define %s", earlier, name, m[1])
			}
			fileOf[m[1]] = name
		}
	})
}
