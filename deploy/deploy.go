// Package deploy embeds the deployment files that the binary writes out.
package deploy

import "embed"

// DemoNginx contains the nginx configuration of an installation, and the files that adapt it to the Compose demo.
//
//go:embed nginx/*.conf demo
var DemoNginx embed.FS
