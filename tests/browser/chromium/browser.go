package chromium

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/chromedp"
)

// ErrNotInstalled means that Chromium is not installed.
var ErrNotInstalled = errors.New("no Chromium is installed")

// Find returns the path of Chromium, or ErrNotInstalled. It prefers the headless shell, with which
// the tests take half the time.
func Find() (string, error) {
	for _, name := range []string{"chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "google-chrome-stable"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", ErrNotInstalled
}

// Browser is a running Chromium. It is safe for concurrent use.
type Browser struct {
	ctx     context.Context
	end     []context.CancelFunc
	profile string
}

// Start starts a headless Chromium with an empty profile and additional options. It runs until
// Close is called or this process ends.
func Start(more ...chromedp.ExecAllocatorOption) (*Browser, error) {
	path, err := Find()
	if err != nil {
		return nil, err
	}
	b := &Browser{}
	if b.profile, err = os.MkdirTemp("", "hadir-chromium-"); err != nil {
		return nil, err
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path), chromedp.UserDataDir(b.profile), chromedp.DisableGPU, chromedp.NoSandbox,
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
	)
	options = append(options, more...)
	allocator, end := chromedp.NewExecAllocator(context.Background(), options...)
	b.end = append(b.end, end)
	b.ctx, end = chromedp.NewContext(allocator)
	b.end = append(b.end, end)
	if err := chromedp.Do(b.ctx); err != nil { // starts the process
		b.Close()
		return nil, fmt.Errorf("start %s: %w", path, err)
	}
	return b, nil
}

// Close ends the browser with all its devices.
func (b *Browser) Close() {
	if len(b.end) > 1 {
		chromedp.Cancel(b.ctx) //nolint:errcheck // the process is killed next
	}
	for i := len(b.end) - 1; i >= 0; i-- {
		b.end[i]()
	}
	os.RemoveAll(b.profile) //nolint:errcheck // the system cleans its temporary directory
}

// Device is a phone or a computer with its own cookies, storage and permissions.
type Device struct {
	first *Page
	id    cdp.BrowserContextID
	spec  Spec
	used  bool
}

// Spec describes the display of a device. The zero value is a phone with light colours.
type Spec struct {
	Width, Height int64 // CSS pixels; 390 × 844 when 0
	Scale         float64
	Dark          bool
	Media         string // "print", or "" for a screen
}

// Phone and Desktop are the usual displays.
var (
	Phone   = Spec{Width: 390, Height: 844}
	Desktop = Spec{Width: 1440, Height: 900}
)

// Device creates a device whose storage is in memory.
func (b *Browser) Device(spec Spec) (*Device, error) {
	return b.device(spec, chromedp.WithNewBrowserContext())
}

func (b *Browser) device(spec Spec, options ...chromedp.ContextOption) (*Device, error) {
	if spec.Width == 0 {
		spec.Width, spec.Height = Phone.Width, Phone.Height
	}
	if spec.Scale == 0 {
		spec.Scale = 1
	}
	d := &Device{spec: spec}
	ctx, end := chromedp.NewContext(b.ctx, options...)
	var err error
	if d.first, err = newPage(ctx, end, spec); err != nil {
		end()
		return nil, err
	}
	d.id = chromedp.FromContext(ctx).BrowserContextID
	return d, nil
}

// Page opens another page of the device.
func (d *Device) Page() (*Page, error) {
	if !d.used {
		d.used = true
		return d.first, nil
	}
	ctx, end := chromedp.NewContext(d.first.ctx, chromedp.WithExistingBrowserContext(d.id), chromedp.WithNewWindow(true))
	p, err := newPage(ctx, end, d.spec)
	if err != nil {
		end()
	}
	return p, err
}

// Close removes the device with its storage.
func (d *Device) Close() { d.first.end() }

// AllowLocation grants or denies pages the location of the device. By default they must ask.
func (d *Device) AllowLocation(allow bool) error {
	setting := browser.PermissionSettingDenied
	if allow {
		setting = browser.PermissionSettingGranted
	}
	_, err := chromedp.CallBrowser(d.first.ctx, browser.SetPermission, browser.SetPermissionParams{
		Permission: &browser.PermissionDescriptor{Name: "geolocation"}, Setting: setting, BrowserContextID: d.id,
	})
	return err
}
