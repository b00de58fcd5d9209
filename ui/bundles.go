package ui

import (
	"context"
	"embed"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hadir-school/hadir/ui/bundles"
)

//go:generate npm ci
//go:generate node build.mjs

// sources contains all that build.mjs needs, so that a binary without bundles can build them.
//
//go:embed .npmrc package.json package-lock.json tsconfig.json build.mjs build css src
var sources embed.FS

// MissingScripts is the warning of a binary for which [CheckScripts] fails.
const MissingScripts = "the JavaScript is not built, so locations, live pages, the kiosk, the gate screen and " +
	"working offline are missing: install Node, run hadir build-ui as this user, and restart hadir"

// HasScripts reports whether the pages have their JavaScript.
func HasScripts() bool { return CheckScripts() == nil }

// CheckScripts returns nil if the pages have their JavaScript, and otherwise the cause.
func CheckScripts() error {
	_, err := openBundles()
	return err
}

// BuildScripts builds the bundles into the user's cache, and writes its progress to out. It needs Node, and usually a
// network. Only pages that are created afterwards use the result.
func BuildScripts(ctx context.Context, out io.Writer) error {
	cache, err := userCache()
	if err != nil {
		return fmt.Errorf("cannot build the JavaScript: %w", err)
	}
	if err := cache.Build(ctx, out); err != nil {
		return fmt.Errorf("cannot build the JavaScript: %w", err)
	}
	return nil
}

// availableBundles returns the built JavaScript and CSS, or nil. It drops the error, because the pages work without the
// bundles, and a node logs the result of [CheckScripts].
func availableBundles() fs.FS {
	built, err := openBundles()
	if err != nil {
		return nil
	}
	return built
}

// openBundles returns the output of build.mjs, from the binary if that contains it, and otherwise from the cache.
func openBundles() (fs.FS, error) {
	if _, err := fs.Stat(files, "dist/"+mainScript); err == nil {
		return fs.Sub(files, "dist")
	}
	cache, err := userCache()
	if err != nil {
		return nil, err
	}
	return cache.Open()
}

// userCache returns the cache of the user who runs this process.
func userCache() (bundles.Cache, error) {
	dir, err := os.UserCacheDir()
	if err != nil {
		return bundles.Cache{}, fmt.Errorf("no cache directory: %w", err)
	}
	return bundles.Cache{Dir: filepath.Join(dir, "hadir", "ui"), Sources: sources}, nil
}
