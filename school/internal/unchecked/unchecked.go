// Package unchecked gives the packages of school the whole state behind a scope. They check the caller's permissions
// themselves. Because the package is internal, a page cannot read anything but the structure of the school without
// going through one of them.
package unchecked

import (
	"github.com/hadir-school/hadir/school/structure"
	"github.com/hadir-school/hadir/store"
)

// reader is a name for an embedded field that other packages cannot select.
type reader = structure.Reader

// View is a transaction that offers only the methods of [structure.Reader].
type View struct{ reader }

// ViewOf returns the view of a transaction.
func ViewOf(tx *store.ReadTx) View { return View{tx} }

func (v View) unwrap() structure.Reader { return v.reader }

// Tx returns the transaction behind r, which is either that transaction, or a type that embeds its [View].
func Tx(r structure.Reader) *store.ReadTx {
	if v, ok := r.(interface{ unwrap() structure.Reader }); ok {
		r = v.unwrap()
	}
	return r.(*store.ReadTx)
}
