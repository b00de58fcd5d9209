package docs_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/httpapi/stream"
)

const (
	root       = "../.."
	streamPage = "docs/integrate/stream.md"
)

func TestStreamPageListsExactlyTheEventTypes(t *testing.T) {
	var want []string
	for _, typ := range attendance.EventTypes() {
		want = append(want, typ.String())
	}
	wantListed(t, "type", want)
}

func TestStreamPageListsExactlyTheFrameTypes(t *testing.T) {
	wantListed(t, "t", slices.Concat(topicFrames(), positionFrames(t)))
}

// topicFrames returns the types of the frames that are named after their topic.
func topicFrames() []string {
	var names []string
	for topic := stream.Topic(0); ; topic++ {
		if _, known := stream.ParseTopic(topic.String()); !known {
			return names
		}
		if topic != stream.Attendance {
			names = append(names, topic.String())
		}
	}
}

// frameLiteral matches the ways in which the source names the type of a frame: as the first argument of numbered or
// topicFrame, as the field T, and in a constant with the beginning of its JSON.
var frameLiteral = regexp.MustCompile("(?:\\b(?:numbered|topicFrame)\\(|\\bT: +|= `\\{\"t\":)\"([a-z_]+)\"")

// positionFrames returns the types of all other frames. The code has no list of them, so they are read from the source
// of the two packages that write frames.
func positionFrames(t *testing.T) []string {
	t.Helper()
	var names []string
	for _, dir := range []string{"httpapi/stream", "httpapi/live"} {
		entries, err := os.ReadDir(filepath.Join(root, dir))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			if !strings.HasSuffix(e.Name(), ".go") || strings.HasSuffix(e.Name(), "_test.go") {
				continue
			}
			for _, m := range frameLiteral.FindAllStringSubmatch(read(t, filepath.Join(dir, e.Name())), -1) {
				names = append(names, m[1])
			}
		}
	}
	return names
}

// wantListed checks that the tables of the stream's page with a column have exactly the wanted names in it.
func wantListed(t *testing.T, column string, want []string) {
	t.Helper()
	got := firstColumn(read(t, streamPage), column)
	for _, name := range want {
		if !slices.Contains(got, name) {
			t.Errorf("%s lacks %s in the column %s", streamPage, name, column)
		}
	}
	for _, name := range got {
		if !slices.Contains(want, name) {
			t.Errorf("%s has %s in the column %s, which the program does not send", streamPage, name, column)
		}
	}
}

// firstColumn returns the names in the first column of all tables in which it has a title.
func firstColumn(page, title string) []string {
	var names []string
	for block := range strings.SplitSeq(page, "\n\n") {
		if !strings.HasPrefix(block, "| `"+title+"` |") {
			continue
		}
		for _, row := range strings.Split(strings.TrimSpace(block), "\n")[2:] {
			for name := range strings.SplitSeq(strings.Split(row, "|")[1], ",") {
				names = append(names, strings.Trim(name, " `"))
			}
		}
	}
	return names
}

// read returns a file of the repository.
func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
