package texts

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// MistakePrefix begins the keys that translate the mistakes in an imported file. A language may lack them, because
// each mistake has the English text of the API.
const MistakePrefix = "mistake."

// catalogue contains the texts of one language, by key. {0}, {1} and so on stand for values, in templates and in
// JavaScript.
type catalogue map[string]string

// fileName matches the file of a language, such as en.txt. The name has no region, as in en-GB, because the region that
// a browser asks for is ignored.
var fileName = regexp.MustCompile(`^[a-z]{2,3}\.txt$`)

// Read returns the languages of a folder in the order of All. It returns an error unless each has the keys and the
// placeholders of the default.
func Read(folder fs.FS) ([]Language, error) {
	names, err := fs.Glob(folder, "*.txt")
	if err != nil {
		return nil, err
	}
	standard, err := readLanguage(folder, Default+".txt")
	if err != nil {
		return nil, err
	}

	all := []Language{standard}
	var faults []string
	for _, name := range names {
		if name == standard.file() {
			continue
		}
		l, err := readLanguage(folder, name)
		if err != nil {
			return nil, err
		}
		all = append(all, l)
		faults = append(faults, l.differences(standard)...)
	}
	if len(faults) > 0 {
		slices.Sort(faults)
		return nil, errors.New(strings.Join(slices.Compact(faults), "\n"))
	}
	return all, nil
}

func readLanguage(folder fs.FS, name string) (Language, error) {
	if !fileName.MatchString(name) {
		return Language{}, fmt.Errorf("%s: name the file by the two or three small letters of its language", name)
	}
	content, err := fs.ReadFile(folder, name)
	if err != nil {
		return Language{}, err
	}
	texts, err := parseCatalogue(name, string(content))
	if err != nil {
		return Language{}, err
	}
	return Language{Tag: strings.TrimSuffix(name, ".txt"), texts: texts}, nil
}

func (l Language) file() string { return l.Tag + ".txt" }

// differences describes each key that only one of the two languages has, or whose placeholders differ between them.
func (l Language) differences(standard Language) (faults []string) {
	for key, text := range standard.texts {
		other, translated := l.texts[key]
		switch {
		case !translated && !strings.HasPrefix(key, MistakePrefix):
			faults = append(faults, key+" is missing in "+l.file())
		case translated && !slices.Equal(placeholders(text), placeholders(other)):
			faults = append(faults, fmt.Sprintf("%s has the placeholders %v in %s, and %v in %s",
				key, placeholders(text), standard.file(), placeholders(other), l.file()))
		}
	}
	for key := range l.texts {
		if standard.texts[key] == "" {
			faults = append(faults, key+" is missing in "+standard.file())
		}
	}
	return faults
}

// parseCatalogue reads lines of the form "key = text". It accepts the byte order mark and the line ends of Windows.
func parseCatalogue(name, file string) (catalogue, error) {
	c := make(catalogue)
	for i, line := range strings.Split(strings.TrimPrefix(file, "\ufeff"), "\n") {
		if err := c.add(strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
	}
	return c, nil
}

// add adds the text of a line, unless the line is empty or a comment.
func (c catalogue) add(line string) error {
	if line == "" || line[0] == '#' {
		return nil
	}

	key, text, hasText := strings.Cut(line, "=")
	key = strings.TrimSpace(key)
	text = strings.ReplaceAll(strings.TrimSpace(text), `\n`, "\n")
	switch {
	case !utf8.ValidString(line):
		return errors.New("the line is not UTF-8: save the file as UTF-8")
	case !hasText || !isKey(key):
		return errors.New(`the line is neither "key = text" nor a comment: keep each text on one line`)
	case text == "":
		return fmt.Errorf("%s has no text", key)
	case c[key] != "":
		return fmt.Errorf("%s is in the file twice", key)
	}
	c[key] = text
	return nil
}

func isKey(s string) bool {
	return s != "" && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789_.") == ""
}

// placeholders returns what a text has in braces, such as {0} or {name}, sorted and without repeats.
func placeholders(text string) []string {
	var all []string
	for {
		_, after, found := strings.Cut(text, "{")
		if !found {
			slices.Sort(all)
			return slices.Compact(all)
		}
		if name, _, closed := strings.Cut(after, "}"); closed && isKey(name) {
			all = append(all, "{"+name+"}")
		}
		text = after
	}
}
