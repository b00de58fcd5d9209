// Package docs holds the part of the manual that the program serves.
package docs

import "embed"

// School has the folder school: the guide in English, with its translation in school/id.
//
//go:embed school
var School embed.FS
