package attendance

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestEveryKindOfFactHasADescriptor(t *testing.T) {
	described, names := make(map[string]bool), make(map[string]bool)
	for _, k := range FactKinds() {
		d := k.describe()
		if d.empty == nil || d.empty.Kind() != k {
			t.Fatalf("row %d of descriptors is missing, or has the type of another kind: %T", k, d.empty)
		}
		if d.name == "" || names[d.name] {
			t.Errorf("%T needs a name of its own, not %q", d.empty, d.name)
		}
		described[reflect.TypeOf(d.empty).Name()], names[d.name] = true, true
	}

	types := contentTypes(t)
	if len(types) < len(described) {
		t.Fatalf("the source has the types %v, fewer than descriptors has rows", types)
	}
	for _, name := range types {
		if !described[name] {
			t.Errorf("%s has no row in descriptors", name)
		}
	}
}

// contentTypes returns the names of the types in the source that implement Content.
func contentTypes(t *testing.T) (names []string) {
	t.Helper()
	method := regexp.MustCompile(`(?m)^func \((?:\w+ )?([A-Z]\w*)\) Kind\(\) FactKind`)
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range method.FindAllSubmatch(source, -1) {
			names = append(names, string(m[1]))
		}
	}
	return names
}

// undescribed is a valid content of a kind without a row.
type undescribed struct{ Duty }

func (undescribed) Kind() FactKind { return 255 }

func TestFactWithoutADescriptorCannotBeProposed(t *testing.T) {
	duty := Duty{UserID: 7, Post: FrontDeskDuty, Dates: Dates{20647, 20647}}
	if err := (PutFact{Content: duty}).check(); err != nil {
		t.Fatal(err)
	}
	if (PutFact{Content: undescribed{duty}}).check() == nil {
		t.Error("the command is valid")
	}
}

func TestDutyMayLastMoreThanAYear(t *testing.T) {
	for _, last := range []Day{20647 + 366, NoEnd} {
		put := PutFact{Content: Duty{UserID: 7, Post: PrincipalDuty, Dates: Dates{20647, last}}}
		if err := put.check(); err != nil {
			t.Errorf("a duty until %s: %v", last, err)
		}
	}
}

func TestEveryKindOfFactHasAnExample(t *testing.T) {
	examples := rapid.Custom(validContents).Example(1)
	for _, k := range FactKinds() {
		if !slices.ContainsFunc(examples, func(c Content) bool { return c.Kind() == k }) {
			t.Errorf("validContents has no %s", k)
		}
	}
}

// An erasure deletes the personal part of events, and stores the result of Fact.Erase. Both must lose the same fields.
func TestErasedFactEqualsThatOfItsErasedEvent(t *testing.T) {
	for _, c := range rapid.Custom(validContents).Example(1) {
		f := Fact{ID: 1, Seq: 2, Content: c}
		event := Event{Seq: 2, Type: FactCreated, Detail: f}
		if _, personal := new(eventSplitter).split(event); len(personal) > 0 {
			if c.Subject() == 0 {
				t.Errorf("a %s has personal fields and no subject, by whom an erasure finds them", c.Kind())
			}
			var err error
			if event, err = DecodeEvent(event.Erased(event.Encode())); err != nil {
				t.Fatal(err)
			}
		}
		if got := f.Erase(); !reflect.DeepEqual(got, event.Detail) {
			t.Errorf("erase of a %s returns %+v, and its event keeps %+v", c.Kind(), got, event.Detail)
		}
	}
}
