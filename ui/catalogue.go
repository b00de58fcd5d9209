package ui

import (
	_ "embed" // for the files of the texts
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// The head of each file explains its format to the translator.
var (
	//go:embed texts/id.txt
	indonesianFile string
	//go:embed texts/en.txt
	englishFile string
)

// catalogues has the texts of each language. New returns errCatalogues, so a faulty file serves no page.
var catalogues, errCatalogues = readCatalogues(indonesianFile, englishFile)

// mistakePrefix begins the keys that translate a Reason. English has none, because a Reason has its English text.
const mistakePrefix = "mistake."

// hostedPrefix begins the keys of the texts that replace others at a hosted school.
const hostedPrefix = "hosted."

// catalogue has the texts of one language by key. {0}, {1} and so on stand for values, in templates and in scripts.
type catalogue map[string]string

// catalogue returns the texts of the language. An unknown language has the Indonesian ones.
func (l Lang) catalogue() catalogue {
	if l == English {
		return catalogues[English]
	}
	return catalogues[Indonesian]
}

// readCatalogues parses both files, and checks that they have the same keys with the same placeholders.
func readCatalogues(indonesian, english string) (map[Lang]catalogue, error) {
	id, err := parseCatalogue("id.txt", indonesian)
	if err != nil {
		return nil, err
	}
	en, err := parseCatalogue("en.txt", english)
	if err != nil {
		return nil, err
	}

	var faults []string
	for key, text := range id {
		other, translated := en[key]
		switch {
		case !translated && !strings.HasPrefix(key, mistakePrefix):
			faults = append(faults, key+" is missing in en.txt")
		case translated && !slices.Equal(placeholders(text), placeholders(other)):
			faults = append(faults, fmt.Sprintf("%s has the placeholders %v in id.txt, and %v in en.txt",
				key, placeholders(text), placeholders(other)))
		}
	}
	for key := range en {
		if id[key] == "" {
			faults = append(faults, key+" is missing in id.txt")
		}
	}
	if len(faults) > 0 {
		slices.Sort(faults)
		return nil, errors.New(strings.Join(faults, "\n"))
	}
	return map[Lang]catalogue{Indonesian: id, English: en}, nil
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
