package ui

import (
	"html/template"
	"io/fs"
	"regexp"
	"strings"
)

// blockElements are the elements that a browser does not put into a line of text, so white space beside their tags is
// invisible.
const blockElements = `html|head|body|title|meta|link|header|footer|main|nav|section|article|div|p|h[1-4]|pre|` +
	`figure|figcaption|dialog|details|summary|form|fieldset|legend|option|ul|ol|li|dl|dt|dd|` +
	`table|thead|tbody|tfoot|tr|th|td`

var (
	// blockTag matches a text that begins with the start or end tag of a block element.
	blockTag = regexp.MustCompile(`^</?(` + blockElements + `)\b`)

	// controlLine matches a line of actions that write nothing: control structures, assignments and comments.
	controlLine = regexp.MustCompile(
		`^(\{\{(- )?((if|else|end|range|with|define|break|continue)\b|\$\w+ :?= |/\*)[^}]*\}\})+$`)

	// actionStart matches an action other than a comment, up to the first character of its content.
	actionStart = regexp.MustCompile(`\{\{(- )?[^-/]`)
)

// templateFile is a file that defines templates.
type templateFile struct{ name, source string }

// readTemplates returns the files of the shared templates, and those in the folders.
func readTemplates(folders []fs.FS) (all []templateFile, _ error) {
	shared, err := fs.Sub(files, "templates")
	if err != nil {
		return nil, err
	}

	for _, folder := range append([]fs.FS{shared}, folders...) {
		names, err := fs.Glob(folder, "*.html")
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			source, err := fs.ReadFile(folder, name)
			if err != nil {
				return nil, err
			}
			all = append(all, templateFile{name, string(source)})
		}
	}
	return all, nil
}

// parseTemplates adds the templates of the files to t, without their layout.
func parseTemplates(t *template.Template, sources []templateFile) (*template.Template, error) {
	for _, file := range sources {
		if _, err := t.New(file.name).Parse(stripLayout(file.source)); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// stripLayout removes the white space that only makes a template readable:
//
//   - the tabs that indent a line;
//   - the line break after a line that contains only control actions, such as {{if .Rows}} or {{end}};
//   - a line break before or after the tag of a block element.
//
// Any other line break becomes a space, which is how a browser shows it. The content of pre and textarea gets no
// exception, so it must be on one line.
//
// The next action gets the line breaks, where they have no effect. The line numbers in errors therefore match the
// file.
func stripLayout(source string) string {
	lines := strings.Split(source, "\n")
	for i, line := range lines {
		lines[i] = strings.TrimLeft(line, "\t")
	}

	var out strings.Builder
	var lastTag string // begins at the last "<" so far, because a tag can span lines
	var breaks int     // the line breaks that have not moved into an action yet
	for i, line := range lines {
		if start := strings.LastIndex(line, "<"); start >= 0 {
			lastTag = line[start:]
		}
		// Decide whether the line break after this line is only layout, or separates words.
		endsWithBlock := strings.HasSuffix(line, ">") && blockTag.MatchString(lastTag)
		isLast := i == len(lines)-1
		isLayout := isLast || endsWithBlock || blockTag.MatchString(lines[i+1]) || controlLine.MatchString(line)

		// Move the pending line breaks into this line's first action, just before its content.
		if at := actionStart.FindStringIndex(line); at != nil {
			line = line[:at[1]-1] + strings.Repeat("\n", breaks) + line[at[1]-1:]
			breaks = 0
		}
		out.WriteString(line)
		if !isLayout {
			out.WriteByte(' ')
		}
		breaks++
	}
	return out.String()
}
