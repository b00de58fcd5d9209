package pages

import "github.com/hadir-school/hadir/ui"

// Me is the menu with a user's personal pages, and with the pages that no other tab lists.
type Me struct{ Groups []ui.MenuGroup }
