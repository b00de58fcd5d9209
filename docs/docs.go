// Package docs embeds the part of the manual that the binary serves.
package docs

import "embed"

// School has the folder school: the guide in English, with a folder for each translation, such as school/id.
//
//go:embed school
var School embed.FS
