package compat_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/pb"
	"github.com/hadir-school/hadir/internal/release"
)

// wireFormat returns one line for each protobuf field of a log entry, each kind of fact, and each value of a stored
// type, such as an operation.
func wireFormat(t *testing.T) (lines []string) {
	t.Helper()
	for kind, values := range storedConstants(t) {
		for _, v := range values {
			lines = append(lines, fmt.Sprint(kind, " ", v))
		}
	}
	for _, kind := range attendance.FactKinds() {
		lines = append(lines, fmt.Sprintf("FactKind %d %s", kind, kind))
	}
	lines = append(lines, fieldLines((&pb.Entry{}).ProtoReflect().Descriptor().ParentFile().Messages())...)
	slices.Sort(lines)
	return lines
}

// fieldLines returns one line for each field of the messages, and of the messages that are nested in them.
func fieldLines(messages protoreflect.MessageDescriptors) (lines []string) {
	for i := range messages.Len() {
		m := messages.Get(i)
		for j := range m.Fields().Len() {
			f := m.Fields().Get(j)
			line := fmt.Sprintf("field %s.%s %d %s %s", m.Name(), f.Name(), f.Number(), f.Cardinality(), f.Kind())
			lines = append(lines, line)
		}
		lines = append(lines, fieldLines(m.Messages())...)
	}
	return lines
}

// wire.golden contains the wire format of the newest release. Stored data needs each of its lines, and a node of that
// release would misread anything else.
func TestWireFormatOfReleasesIsFrozen(t *testing.T) {
	content, err := os.ReadFile("wire.golden")
	if err != nil {
		t.Fatal(err)
	}
	released := strings.Split(strings.TrimSuffix(string(content), "\n"), "\n")
	current := wireFormat(t)

	for _, line := range released {
		if !slices.Contains(current, line) {
			t.Errorf("%q is released, and stored data needs it: restore it", line)
		}
	}
	added := slices.DeleteFunc(current, func(line string) bool { return slices.Contains(released, line) })
	if len(added) > 0 && attendance.Level <= release.Newest().Level {
		t.Errorf("level %d is released: raise attendance.Level for the following. "+
			"Only a release commit adds its own lines to wire.golden.\n%s", attendance.Level, strings.Join(added, "\n"))
	}
}
