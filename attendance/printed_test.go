package attendance

import (
	"bytes"
	"errors"
	"io"
	"testing"
)

func printedCard(t *testing.T, seed byte) Identifier {
	t.Helper()
	card, err := NewPrintedCard(bytes.NewReader(append(make([]byte, 31), seed)))
	if err != nil {
		t.Fatal(err)
	}
	return card
}

func TestPrintedCodeIsNoNumberOfAnotherCard(t *testing.T) {
	card := printedCard(t, 7)
	if card.Value != "900000000000000000000000007" || card.check() != nil {
		t.Fatalf("code %q: %v", card.Value, card.check())
	}
	for _, format := range append(CardFormats(), UntestedFormat) {
		if other, err := format.Parse(card.Value); err == nil {
			t.Errorf("%s reads it as %v", format, other)
		}
	}
	if _, err := NewPrintedCard(bytes.NewReader(nil)); !errors.Is(err, io.EOF) {
		t.Errorf("without random bytes: %v", err)
	}
}

func TestPrintedCardStaysUntilItIsRemoved(t *testing.T) {
	first, second := printedCard(t, 1), printedCard(t, 2)
	var u User
	for _, step := range []struct {
		set  Identifier
		want string
	}{{first, first.Value}, {second, first.Value}, {Identifier{Kind: PrintedCard}, ""}, {second, second.Value}} {
		if u = (PutUser{Identifiers: []Identifier{step.set}}).Apply(u); u.PrintedCard != step.want {
			t.Errorf("after %q the code is %q, want %q", step.set.Value, u.PrintedCard, step.want)
		}
	}
}

func TestScannedBadgesCannotBeEntered(t *testing.T) {
	for _, id := range []Identifier{printedCard(t, 1), {Barcode, "21.045"}, {Ambiguous, "21045"}} {
		enrol := PutUser{UserID: 1, Identifiers: []Identifier{id}}
		if isValid := enrol.check() == nil; isValid != (id.Kind == PrintedCard) {
			t.Errorf("%v for a user: %v", id, enrol.check())
		}
		if _, known := ParseIdentifierKind(id.Kind.String()); known {
			t.Errorf("the API knows %s", id.Kind)
		}
	}
}

// Absence messages wait for a failed gate only in classes whose pupils have badges.
func TestPrintedCardIsABadge(t *testing.T) {
	if !(User{PrintedCard: "code"}).HasBadge() {
		t.Error("a pupil with a printed card has no badge")
	}
	if (User{NIS: "1001"}).HasBadge() {
		t.Error("a pupil with only a number has a badge")
	}
}
