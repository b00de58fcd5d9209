package page

import (
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/undo"
	"github.com/hadir-school/hadir/ui"
)

// UndoButton returns the button that undoes the press that has stored the event seq, or the zero value if the caller
// may not undo it. label is the key of its text; see [ui.Undo].
func UndoButton(tx *access.Scope, seq uint64, label string) (ui.Undo, error) {
	isOffered, err := undo.Offered(tx, undo.Press(seq))
	if err != nil || !isOffered {
		return ui.Undo{}, err
	}
	return ui.Undo{Seq: seq, Label: label}, nil
}
