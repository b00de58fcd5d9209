// Command screenshots captures every page of hadir for review.
//
//	go run ./tests/browser/screenshots [-dir screenshots] [-lang en,id] [-manual]
//
// It runs a local demo with a simulated school morning. The clocks of the demo and the browser always show about
// 07:20 on a school day.
//
// Every linked page is captured at widths of 390 px and 1440 px, in Indonesian and English, and in the light and dark
// themes. Pages are captured at full height unless they are very long; the subdirectory "seen" contains the part that
// is visible without scrolling. The command also captures check-in receipts, and the cluster page while nodes are
// down. It fails if a page scrolls horizontally or reports an error.
//
// With -manual, it captures only the images for the manual and the README, into their folders under docs.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/tests/browser/chromium"
	"github.com/hadir-school/hadir/tests/browser/tour"
	"github.com/hadir-school/hadir/tests/system/harness"
	"github.com/hadir-school/hadir/tests/timeshift"
)

func main() {
	dir := flag.String("dir", "screenshots", "directory for the images")
	langs := flag.String("lang", "en,id", "languages of the pages")
	manual := flag.Bool("manual", false, "capture only the pictures of the manual")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, *dir, strings.Split(*langs, ","), *manual)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "screenshots:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, dir string, langs []string, manual bool) (err error) {
	tmp, err := os.MkdirTemp("", "hadir-screenshots-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	bin, err := buildWithShiftedClock(ctx, tmp)
	if err != nil {
		return err
	}
	// A new school has a certificate from its own CA.
	browser, err := chromium.Start(chromedp.IgnoreCertErrors)
	if err != nil {
		return err
	}
	defer browser.Close()
	school, err := sample.New(0)
	if err != nil {
		return err
	}
	s := &camera{ctx: ctx, dir: dir, browser: browser, accounts: school.Accounts}
	if manual {
		for _, lang := range langs {
			if err := s.install(bin, lang); err != nil {
				return fmt.Errorf("setup: %w", err)
			}
		}
	}
	// The Servers page shows the whole system only with a database.
	mysql, err := harness.StartMySQL(ctx, tmp)
	if err != nil {
		return err
	}
	defer mysql.Close()
	exportURL, err := mysql.Account(ctx, "hadir", "screenshots")
	if err != nil {
		return err
	}
	s.shift = time.Until(nextMorning(time.Now()))
	demo, err := harness.StartDemo(ctx, harness.DemoOptions{
		Bin: bin, Nodes: 3, History: 30, Full: true, MySQL: exportURL, Info: filepath.Join(tmp, "info.json"),
		Env: []string{timeshift.Env(s.shift)},
	})
	if err != nil {
		if demo != nil { // Its processes may run.
			demo.Close()
		}
		return err
	}
	defer demo.Close()
	s.demo = demo
	if s.admin, err = demo.SignIn(ctx, "admin"); err != nil {
		return err
	}
	if manual {
		return inOrder(func() error { return s.conflicts(langs) }, s.failover, func() error { return s.guide(langs) })
	}
	for _, lang := range langs {
		if err := inOrder(
			func() error { return s.startMorning(minRows) },
			func() error { return s.pages(lang) },
			func() error { return s.checkIns(lang) },
		); err != nil {
			return err
		}
	}
	fmt.Printf("%d images in %s\n", s.files, dir)
	return s.faults
}

// camera captures the pages of a demo.
type camera struct {
	ctx     context.Context
	dir     string
	demo    *harness.Demo
	admin   api.Client
	browser *chromium.Browser
	files   int
	faults  error // of the pages

	accounts []admin.Account // those on the demo's sign-in page
	shift    time.Duration   // of the demo's clock
}

// minRows is how many check-ins there are before the first image.
const minRows = 30

// startMorning starts the simulated school morning and waits until there are so many check-ins today.
func (s *camera) startMorning(rows int) error {
	if err := s.demo.Control(s.ctx, s.admin, "school", "start"); err != nil {
		return err
	}
	return s.awaitRows(rows)
}

// awaitRows waits until there are so many check-ins today.
func (s *camera) awaitRows(rows int) error {
	ctx, cancel := context.WithTimeout(s.ctx, 4*time.Minute)
	defer cancel()
	return api.Await(ctx, func() error {
		var today struct{ In int }
		err := s.admin.Get(ctx, "/api/v1/stats/today", &today)
		if err == nil && today.In < rows {
			err = fmt.Errorf("%d of %d rows", today.In, rows)
		}
		return err
	})
}

var (
	sizes   = []chromium.Spec{chromium.Phone, chromium.Desktop}
	schemes = map[bool]string{false: "light", true: "dark"}
)

// maxHeight bounds the height of an image, in CSS pixels.
const maxHeight = 2600

// capture captures the open page in each size and colour scheme. It calls reload after each change.
func (s *camera) capture(p *chromium.Page, lang, name string, reload func() error) error {
	for _, size := range sizes {
		for _, dark := range []bool{false, true} {
			size.Dark = dark
			if err := errors.Join(p.SetDisplay(size), reload(), s.awaitLoaded(p)); err != nil {
				return err
			}
			file := fmt.Sprintf("%s-%s-%s-%d.png", name, lang, schemes[dark], size.Width)
			excess, err := chromium.Eval[int](p, "document.documentElement.scrollWidth - document.documentElement.clientWidth")
			if err != nil {
				return err
			}
			if excess > 0 {
				s.faults = errors.Join(s.faults, fmt.Errorf("%s scrolls sideways by %d px", file, excess))
			}
			full, err := p.FullScreenshot(size, maxHeight)
			if err != nil {
				return err
			}
			visible, err := p.Screenshot()
			if err := errors.Join(err, s.save(file, full), s.save(filepath.Join("seen", file), visible)); err != nil {
				return err
			}
		}
	}
	for _, fault := range p.Faults() {
		s.faults = errors.Join(s.faults, fmt.Errorf("%s: %s", name, fault))
	}
	return nil
}

// awaitLoaded waits until the page's JavaScript has started and its data is loaded.
func (s *camera) awaitLoaded(p *chromium.Page) error {
	ctx, cancel := context.WithTimeout(s.ctx, 20*time.Second)
	defer cancel()
	return p.Await(ctx, `document.readyState === "complete" && !document.querySelector("[x-cloak]") &&
		(!document.querySelector(".stage") || document.querySelector(".stage").dataset.verdict) &&
		![...document.querySelectorAll("[data-poll]:not(.pulse, .sheet *)")].some((part) => part.children.length === 0)`)
}

func (s *camera) save(file string, content []byte) error {
	path := filepath.Join(s.dir, file)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	s.files++
	return os.WriteFile(path, content, 0o644)
}

// saveImage saves the visible part of a page among the images of the manual.
func (s *camera) saveImage(p *chromium.Page, name string) error {
	shot, err := p.Screenshot()
	if err != nil {
		return err
	}
	picture, err := compose(shot)
	if err != nil {
		return err
	}
	return s.save(filepath.Join("images", name), picture)
}

// openAsAdmin is openPage for the administrator.
func (s *camera) openAsAdmin(lang string) (*chromium.Page, func(), error) {
	email, password, err := s.account("admin")
	if err != nil {
		return nil, nil, err
	}
	return s.openPage(lang, email, password)
}

// openPage opens the first page on a new phone with a location, and signs in unless email is "".
// The returned function closes the phone.
func (s *camera) openPage(lang, email, password string) (*chromium.Page, func(), error) {
	d, err := s.browser.Device(chromium.Phone)
	if err != nil {
		return nil, nil, err
	}
	p, err := d.Page()
	if err != nil {
		return nil, nil, err
	}
	err = errors.Join(
		d.AllowLocation(true), p.SetLocation(-6.2004, 106.7997, 14), p.SetTimeZone(zoneName), p.ShiftClock(s.shift),
	)
	if err == nil {
		_, err = p.Open(s.demo.Client.Base + "/?lang=" + lang)
	}
	if err == nil && email != "" {
		ctx, cancel := context.WithTimeout(s.ctx, 20*time.Second)
		defer cancel()
		err = errors.Join(p.Type("#login", email), p.Type("#password", password), p.Click("button.main"),
			p.Await(ctx, "document.querySelector('nav.rail')"))
	}
	return p, d.Close, err
}

// account returns the account with a duty, or the first one that has a role and no duty.
func (s *camera) account(roleOrDuty string) (email, password string, err error) {
	for _, a := range s.accounts {
		if cmp.Or(a.Duty, a.Role) == roleOrDuty {
			return a.Email, a.Password, nil
		}
	}
	return "", "", fmt.Errorf("the demo has no account of a %s", roleOrDuty)
}

// pages captures every page of every role.
func (s *camera) pages(lang string) error {
	for _, role := range []string{"", "student", "teacher", "admin"} {
		email, password := "", ""
		var err error
		if role != "" {
			if email, password, err = s.account(role); err != nil {
				return err
			}
		}
		p, closeDevice, err := s.openPage(lang, email, password)
		if err != nil {
			return err
		}
		start := []tour.Page{tour.Home()}
		if role == "" {
			start = append(start, tour.Public()...)
		}
		err = tour.Walk(p, s.demo.Client.Base, func(page tour.Page) error {
			reload := func() error {
				_, err := p.Open(s.demo.Client.Base + page.Path)
				return err
			}
			return s.capture(p, lang, strings.TrimPrefix(role+"-"+page.Name, "-"), reload)
		}, start...)
		closeDevice()
		if err != nil {
			return fmt.Errorf("as %q: %w", role, err)
		}
	}
	return nil
}

const receipt = "document.querySelector('#receipt').dataset.look"

// checkIn clicks the first button without a receipt and waits for a state of the receipt.
func (s *camera) checkIn(p *chromium.Page, state string) error {
	ctx, cancel := context.WithTimeout(s.ctx, 30*time.Second)
	defer cancel()
	return inOrder(
		func() error { return p.Await(ctx, "document.querySelector('.clock small')?.innerText") },
		func() error { return p.Click(".taps form:not([style*=none]) button") },
		func() error { return p.Await(ctx, receipt+" === '"+state+"'") },
	)
}

// keepPage is for pages that are captured without a reload.
func keepPage() error { return nil }

// inOrder runs steps until one fails.
func inOrder(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// studentOnLeave returns the account of a student who has no check-in today, and takes no part in the morning.
func (s *camera) studentOnLeave() (email, password string, err error) {
	away, errAway := s.admin.OnLeave(s.ctx)
	info, err := s.demo.Info()
	if err := errors.Join(errAway, err); err != nil {
		return "", "", err
	}
	for i, a := range info.Accounts {
		if away[uint64(i+1)] {
			return a.Email, a.Password, nil
		}
	}
	return "", "", errors.New("no student is on leave")
}

// checkIns captures the receipts of check-ins: accepted, duplicate, stored on the phone, and, with
// two nodes down, queued.
func (s *camera) checkIns(lang string) error {
	email, password, err := s.studentOnLeave()
	if err != nil {
		return err
	}
	p, closeDevice, err := s.openPage(lang, email, password)
	if err != nil {
		return err
	}
	defer closeDevice()
	capture := func(name string) func() error {
		return func() error { return s.capture(p, lang, "receipt-"+name, keepPage) }
	}
	checkIn := func(state string) func() error { return func() error { return s.checkIn(p, state) } }
	offline := func(offline bool) func() error {
		return func() error {
			ctx, cancel := context.WithTimeout(s.ctx, 10*time.Second)
			defer cancel()
			return errors.Join(p.SetOffline(offline), p.Await(ctx, fmt.Sprintf("navigator.onLine === %t", !offline)))
		}
	}
	if err := inOrder(
		checkIn("accepted"), s.awaitSpread(p), capture("accepted"),
		func() error { _, err := p.Open(s.demo.Client.Base); return err }, checkIn("duplicate"), capture("duplicate"),
		offline(true), checkIn("waiting"), capture("waiting"), offline(false),
	); err != nil {
		return err
	}
	return s.failures(p, lang)
}

// awaitSpread waits until the receipt shows that every node has the record.
func (s *camera) awaitSpread(p *chromium.Page) func() error {
	return func() error {
		ctx, cancel := context.WithTimeout(s.ctx, 20*time.Second)
		defer cancel()
		return p.Await(ctx, "document.querySelectorAll('.path [data-done=true]').length === 4")
	}
}
