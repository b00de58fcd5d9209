package attendance

import "testing"

// A node of an earlier level would drop the field, so no leader may propose it there.
func TestNonTeachingNeedsItsLevel(t *testing.T) {
	t.Parallel()
	for _, nonTeaching := range []bool{true, false} {
		b := PutUser{UserID: 7, NonTeaching: &nonTeaching, Identifiers: []Identifier{{Kind: PrintedCard}}}
		if got := (Command{Body: b}).Level(); got != NonTeachingLevel {
			t.Errorf("non-teaching %t has level %d, want %d", nonTeaching, got, NonTeachingLevel)
		}
	}
}
