package classlist

import "github.com/hadir-school/hadir/store"

// Drafted returns the person's days in each group after the changes.
func (p *Person) Drafted() map[store.Part]daysByGroup { return p.after }
