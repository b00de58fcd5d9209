package textfile

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"
)

func write(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func wide(order binary.AppendByteOrder, text string) string {
	var file []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		file = order.AppendUint16(file, unit)
	}
	return string(file)
}

// saved returns a text in each encoding and with each line end.
func saved(text string) (files []string) {
	for _, end := range []string{"\n", "\r\n", "\r"} {
		text := strings.ReplaceAll(text, "\n", end)
		files = append(files, text, "\ufeff"+text, wide(binary.LittleEndian, text), wide(binary.BigEndian, text),
			wide(binary.LittleEndian, "\ufeff"+text), wide(binary.BigEndian, "\ufeff"+text))
	}
	return files
}

func TestValuesAreTheSameHoweverTheyAreSaved(t *testing.T) {
	for _, file := range saved("# keys\n  first= \t\n\nsecond#part  # until May\n") {
		if got, err := ReadValues(write(t, file)); got != "\nfirst=\n\nsecond#part\n" || err != nil {
			t.Errorf("%q: %q, %v", file, got, err)
		}
	}
	if got, err := Read(write(t, "\ufeffa\r\n\ufeffb \xe9\r\n")); got != "a\nb \xe9\n" || err != nil {
		t.Errorf("joined files with a byte of Windows-1252: %q, %v", got, err)
	}
	for file, want := range map[string]error{"# a\n token # b\n": nil, "# a\n": ErrEmpty, "token\nother": ErrLines} {
		if got, err := ReadValue(write(t, file)); !errors.Is(err, want) || want == nil && got != "token" {
			t.Errorf("%q: %q, %v", file, got, err)
		}
	}
}

func TestFileWithTwoEncodingsIsRefused(t *testing.T) {
	const line = "kapal-biru-dan-merah\r\n"
	for _, file := range []string{line + wide(binary.LittleEndian, line), line + wide(binary.LittleEndian, line+line)} {
		if got, err := Read(write(t, file)); !errors.Is(err, ErrEncoding) {
			t.Errorf("%q: %q, %v", file, got, err)
		}
	}
}

func TestNewPasswordIsWhatTheFileShows(t *testing.T) {
	const password = "kapal #1 biré"
	for _, file := range append(saved(password+"\n \n"), password, "\n"+password, "kapal #1 bir\xe9\r\n") {
		if got, err := ReadNewPassword(write(t, file)); got != password || err != nil {
			t.Errorf("%q: %q, %v", file, got, err)
		}
	}
	for text, want := range map[string]error{
		"\n": ErrEmpty, "kapal-biru \n": ErrSpace, "\tkapal-biru": ErrSpace, "kapal-biru\u00a0": ErrSpace,
		"# admin\nkapal-biru\n": ErrLines, "kapal\u00adbiru": ErrInvisible, "kapal\u00a0biru": ErrInvisible,
	} {
		for _, file := range saved(text) {
			_, err := ReadNewPassword(write(t, file))
			if !errors.Is(err, want) || strings.Contains(err.Error(), "kapal") {
				t.Errorf("%q: %v, want %v", file, err, want)
			}
		}
	}
}

func TestPasswordsIncludeTheBytesOfTheFile(t *testing.T) {
	for file, want := range map[string][]string{
		"kapal\r\n":        {"kapal"},
		"kapal \r\n":       {"kapal ", "kapal"},
		"\ufeffkapal\r\n":  {"kapal", "\ufeffkapal"},
		"kapal\r\nbiru\n":  {"kapal\nbiru", "kapal\r\nbiru"},
		"\ufeffkapal \r\n": {"kapal ", "kapal", "\ufeffkapal "},
	} {
		if got, err := ReadPasswords(write(t, file)); !slices.Equal(got, want) || err != nil {
			t.Errorf("%q: %q, %v", file, got, err)
		}
	}
	if _, err := ReadPasswords(write(t, "\r\n")); !errors.Is(err, ErrEmpty) {
		t.Errorf("an empty file: %v", err)
	}
}
