// Package schoolday converts the data of a school day to views: the members of a class, their figures, their notes and
// their months. The areas that show attendance share these views and their templates. The package has no routes.
package schoolday

import "embed"

// Templates contains the templates of this package.
//
//go:embed *.html
var Templates embed.FS
