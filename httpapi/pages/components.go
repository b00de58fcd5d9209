package pages

import "github.com/hadir-school/hadir/ui"

// readComponents fills the page that shows every UI component in every state, with sample data.
func readComponents(_ *request, d *ui.Components) error {
	*d = ui.NewComponents()
	return nil
}
