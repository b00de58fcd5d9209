package pages

import (
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/ui"
)

// readComponents fills the page that shows every UI component in every state, with sample data.
func readComponents(_ *page.Request, d *ui.Components) error {
	*d = ui.NewComponents()
	return nil
}
