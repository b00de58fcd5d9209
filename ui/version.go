package ui

import (
	"crypto/sha256"
	"fmt"
	"maps"

	"github.com/hadir-school/hadir/ui/texts"
)

// hashAssets returns a hash of everything from which a browser's offline pages are made: assets, templates and texts.
func (p *Pages) hashAssets(templates []templateFile) string {
	hash := sha256.New()
	hash.Write(fmt.Append(nil, p.urls)) // Package fmt sorts maps, and each URL contains the hash of its asset.
	for _, language := range texts.All {
		hash.Write(fmt.Append(nil, maps.Collect(language.Texts())))
	}
	for _, file := range templates {
		hash.Write([]byte(file.source))
	}
	return fmt.Sprintf("%.8x", hash.Sum(nil))
}

// AssetsVersion returns a string that changes whenever an asset, a template or a text changes.
func (p *Pages) AssetsVersion() string { return p.version }

// ServiceWorker returns the code of the service worker, or nil if the JavaScript was not built. The code contains
// [Pages.AssetsVersion] and the origins of the other servers, because a browser installs a worker again only if its
// bytes have changed. Until then, the worker and its cached pages may connect only to the earlier origins.
func (p *Pages) ServiceWorker(origins []string) []byte {
	worker, ok := p.assets["sw.js"]
	if !ok {
		return nil
	}
	return fmt.Appendf(nil, "const assetsVersion=%q;%s// %q\n", p.version, worker.Content, origins)
}
