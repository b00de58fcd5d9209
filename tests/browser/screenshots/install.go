package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/ports"
	"github.com/hadir-school/hadir/tests/system/harness"
)

var setupLink = regexp.MustCompile(`(http://\S+)/setup\?key=\w+`)

// install captures the picture of a new school, on a node of its own.
func (s *camera) install(bin, lang string) (err error) {
	dir, err := os.MkdirTemp("", "hadir-screenshots-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	port, err := ports.Free(1)
	if err != nil {
		return err
	}
	args := []string{"serve", "--data-dir", filepath.Join(dir, "data"), "--http-addr", ports.Loopback(port)}
	node, err := harness.Start("node", bin, args, nil)
	if err != nil {
		return err
	}
	defer node.Kill()

	ctx, cancel := context.WithTimeout(s.ctx, 3*time.Minute)
	defer cancel()
	var link []string
	if err := api.Await(ctx, func() error {
		if link = setupLink.FindStringSubmatch(node.Stdout.String() + node.Stderr.String()); link == nil {
			return fmt.Errorf("the node has printed no link:\n%s", node.Stderr)
		}
		return nil
	}); err != nil {
		return err
	}

	device, err := s.browser.Device(guidePhone)
	if err != nil {
		return err
	}
	defer device.Close()
	p, err := device.Page()
	if err != nil {
		return err
	}
	if _, err := p.Open(link[0]); err != nil {
		return err
	}
	return s.setUp(ctx, p, lang, link[1])
}

// setUp creates a school, and captures the pages up to its checklist.
func (s *camera) setUp(ctx context.Context, p *chromium.Page, lang, base string) error {
	var ways, form, checklist []byte
	secure := strings.Replace(base, "http:", "https:", 1)
	const password = "tiga layang-layang biru"
	return inOrder(
		func() (err error) { ways, err = s.shoot(p, base+"/setup?lang="+lang, guidePhone); return err },
		func() error { _, err := p.Open(base + "/setup/new"); return err },
		func() error { return errors.Join(p.Type("#school", "SMAN 1 Contoh"), p.Type("#name", "Sri Wahyuni")) },
		func() error { return p.Click("#gate [value=yes]") },
		func() (err error) { form, err = p.Screenshot(); return err },
		func() error { return p.Click("#staff_attendance [value=yes]") },
		func() error { return p.Type("#email", "sri@sekolah.example") },
		func() error { return errors.Join(p.Type("#password", password), p.Type("#again", password)) },
		func() error { return p.Click("button.main") },
		func() error { return p.Await(ctx, "document.querySelector('a[href$=enter]')") },
		func() error { return p.Click("a[href$=enter]") },
		func() error { return p.Await(ctx, "document.querySelector('nav.rail')") },
		func() (err error) { checklist, err = s.shoot(p, secure+"/admin/checklist", guidePhone); return err },
		func() error { return s.savePicture(lang, "setup", ways, form, checklist) },
	)
}
