package bundles

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	// minNode is the oldest supported major version of Node, as in package.json.
	minNode = 26
	// workPrefix begins the name of a build's directory in the cache.
	workPrefix = "build-"
	// abandonedAfter is the age at which such a directory is taken to belong to a build that was killed.
	abandonedAfter = 24 * time.Hour
	// pipeDelay bounds the wait for a child of npm or Node that keeps their output open.
	pipeDelay = 5 * time.Second
)

// Build downloads the packages in the lock file with npm, builds the bundles with Node, and stores them. It replaces
// earlier bundles of the same sources. Its progress and the errors of these programs go to out.
func (c Cache) Build(ctx context.Context, out io.Writer) (err error) {
	if err := checkNode(ctx); err != nil {
		return err
	}
	path, err := c.path()
	if err != nil {
		return err
	}
	work, err := c.newWorkDir()
	if err != nil {
		return fmt.Errorf("cannot use the cache directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	if err := c.removeAbandoned(work); err != nil {
		return fmt.Errorf("cannot clean the cache directory: %w", err)
	}

	_, err = fmt.Fprintf(out, "Building the JavaScript with Node, once for this version of hadir.\n"+
		"npm downloads the libraries and tools for that. The result goes to %s.\n", c.Dir)
	if err != nil {
		return err
	}
	if err := c.bundle(ctx, work, out); err != nil {
		return err
	}

	archive := filepath.Join(work, "dist.zip")
	if err := writeZIP(archive, os.DirFS(filepath.Join(work, "dist"))); err != nil {
		return fmt.Errorf("cannot store the bundles: %w", err)
	}
	return os.Rename(archive, path)
}

// checkNode returns an error unless npm and a supported Node are installed.
func checkNode(ctx context.Context) error {
	for _, program := range []string{"node", "npm"} {
		if _, err := exec.LookPath(program); err != nil {
			return fmt.Errorf("%s is not on the PATH: install Node %d or newer, with npm", program, minNode)
		}
	}
	out, err := exec.CommandContext(ctx, "node", "--version").Output()
	if err != nil {
		return fmt.Errorf("node --version: %w: install Node %d or newer", err, minNode)
	}

	version := strings.TrimSpace(string(out))
	var major int
	if _, err := fmt.Sscanf(version, "v%d.", &major); err != nil || major < minNode {
		return fmt.Errorf("node has the version %q: install Node %d or newer", version, minNode)
	}
	return nil
}

// newWorkDir creates the directory of one build. It is in the cache, because a rename needs one file system, and /tmp
// may forbid running esbuild.
func (c Cache) newWorkDir() (string, error) {
	if err := os.MkdirAll(c.Dir, 0o700); err != nil {
		return "", err
	}
	return os.MkdirTemp(c.Dir, workPrefix)
}

// removeAbandoned removes the directories of killed builds. It measures their age against the new directory work,
// because the clock of a network file system can differ from this machine's.
func (c Cache) removeAbandoned(work string) error {
	own, err := os.Stat(work)
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(c.Dir)
	if err != nil {
		return err
	}

	for _, entry := range entries {
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			continue // Another build has just removed it.
		}
		if err != nil {
			return err
		}
		if !strings.HasPrefix(entry.Name(), workPrefix) || own.ModTime().Sub(info.ModTime()) < abandonedAfter {
			continue
		}
		if err := os.RemoveAll(filepath.Join(c.Dir, entry.Name())); err != nil {
			return err
		}
	}
	return nil
}

// bundle copies the sources into work, and builds work/dist.
func (c Cache) bundle(ctx context.Context, work string, out io.Writer) error {
	if err := os.CopyFS(work, c.Sources); err != nil {
		return fmt.Errorf("cannot copy the sources: %w", err)
	}
	if err := os.Mkdir(filepath.Join(work, "dist"), 0o700); err != nil {
		return err
	}

	// npm reads its settings from the file .npmrc among the sources.
	err := run(ctx, work, out, "npm", "ci")
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("npm ci: %w: check the network and npm's settings, and try again", err)
	}

	err = run(ctx, work, out, "node", "build.mjs")
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("node build.mjs: %w: see its output above", err)
	}
	return nil
}

// run runs a program in dir, and copies its standard error to out.
func run(ctx context.Context, dir string, out io.Writer, program string, args ...string) error {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = dir
	cmd.Stderr = out
	cmd.WaitDelay = pipeDelay
	return cmd.Run()
}

// writeZIP writes files into a new ZIP file, and flushes that to disk.
func writeZIP(path string, files fs.FS) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	archive := zip.NewWriter(f)
	return errors.Join(archive.AddFS(files), archive.Close(), f.Sync(), f.Close())
}
