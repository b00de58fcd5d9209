package ui

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// Asset is a file that pages refer to.
type Asset struct {
	// Type is the media type, such as image/svg+xml.
	Type    string
	Content []byte
	Brotli  []byte // the content compressed with Brotli; nil if there is none
	Gzip    []byte // the content compressed with gzip; nil if there is none
	hash    string // start of the SHA-256 of Content, in hex
}

var assetTypes = map[string]string{
	".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".svg": "image/svg+xml",
	".wasm": "application/wasm",
}

// mainScript is a JavaScript bundle that every build contains. Its presence shows that the JavaScript is built.
const mainScript = "app.js"

// loadAssets reads the assets. If built is nil, it reads the sources of all style sheets instead of the bundles.
func (p *Pages) loadAssets(built fs.FS) error {
	if err := p.loadFolder(files, "assets"); err != nil {
		return err
	}
	if built != nil {
		return p.loadFolder(built, ".")
	}

	sheets, err := files.ReadDir("css")
	if err != nil {
		return err
	}
	for _, sheet := range sheets {
		css, err := plainCSS(sheet.Name())
		if err != nil {
			return err
		}
		p.add(sheet.Name(), Asset{Type: assetTypes[".css"], Content: css})
	}
	return nil
}

// loadFolder reads the files of a folder as they are.
func (p *Pages) loadFolder(from fs.FS, dir string) error {
	entries, err := fs.ReadDir(from, dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name := path.Join(dir, e.Name())
		contentType, known := assetTypes[path.Ext(name)]
		if !known {
			continue // compressed forms are read with their asset
		}
		a := Asset{Type: contentType}
		if a.Content, err = fs.ReadFile(from, name); err != nil {
			return err
		}
		for suffix, form := range map[string]*[]byte{".br": &a.Brotli, ".gz": &a.Gzip} {
			if *form, err = fs.ReadFile(from, name+suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
		p.add(e.Name(), a)
	}
	return nil
}

// add registers an asset under its plain name, such as app.css. Its URL contains a hash of its content.
func (p *Pages) add(name string, a Asset) {
	ext := path.Ext(name)
	a.hash = fmt.Sprintf("%x", sha256.Sum256(a.Content))[:10]
	p.assets[name] = a
	p.urls[name] = "/assets/" + strings.TrimSuffix(name, ext) + "." + a.hash + ext
}

// plainCSS returns a style sheet with its imports replaced by the imported files.
func plainCSS(sheet string) ([]byte, error) {
	main, err := files.ReadFile("css/" + sheet)
	if err != nil {
		return nil, err
	}
	var out []byte
	for line := range strings.Lines(string(main)) {
		if name, ok := strings.CutPrefix(line, `@import "./`); ok {
			part, err := files.ReadFile("css/" + strings.TrimSuffix(strings.TrimSpace(name), `";`))
			if err != nil {
				return nil, err
			}
			out = append(out, part...)
			continue
		}
		out = append(out, line...)
	}
	return out, nil
}

// AssetURL returns the URL of an asset by its plain name, or "" if it was not built.
func (p *Pages) AssetURL(name string) string { return p.urls[name] }

// isScripted reports whether the pages have their JavaScript.
func (p *Pages) isScripted() bool { return p.AssetURL(mainScript) != "" }

// assetLink is AssetURL for templates. They omit a missing JavaScript file, but always link a style sheet, which an
// outdated ui/dist may lack. An empty href would refer to the page itself, so a missing sheet gets a URL without a
// hash. The resulting 404 names the file.
func (p *Pages) assetLink(name string) string {
	url := p.AssetURL(name)
	if url == "" && path.Ext(name) == ".css" {
		return "/assets/" + name
	}
	return url
}

// Asset returns the asset with a hashed name, if it exists. exact reports whether the hash is that
// of the content, so that browsers may cache it.
func (p *Pages) Asset(name string) (a Asset, exact, exists bool) {
	ext := path.Ext(name)
	base, hash, hashed := strings.Cut(strings.TrimSuffix(name, ext), ".")
	a, exists = p.assets[base+ext]
	return a, a.hash == hash, hashed && exists
}
