package pages

import "github.com/hadir-school/hadir/ui"

func readComponents(_ *request, d *ui.Components) error {
	*d = ui.NewComponents()
	return nil
}
