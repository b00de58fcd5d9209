// Package docs holds the part of the manual that the program serves.
package docs

import "embed"

// School has the folder school: the guide in English, with a folder for each translation, such as school/id.
//
//go:embed school
var School embed.FS
