package webdriver

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/ports"
)

//go:embed webkit.py
var window string

// python is that of Debian, which has the bindings of WebKitGTK.
const python = "/usr/bin/python3"

// StartWebKit starts WebKitGTK on a display of its own, with its files in dir. It returns ErrNotInstalled without the
// packages webkit2gtk-driver, gir1.2-webkit2-4.1, python3-gi and xvfb.
func StartWebKit(dir string) (*Browser, error) {
	_, noDriver := exec.LookPath("WebKitWebDriver")
	_, noDisplay := exec.LookPath("Xvfb")
	noBindings := exec.Command(python, "-c", `import gi; gi.require_version("WebKit2", "4.1")`).Run()
	if err := cmp.Or(noDriver, noDisplay, noBindings); err != nil {
		return nil, fmt.Errorf("%w: WebKitWebDriver, Xvfb or the bindings for Python: %w", ErrNotInstalled, err)
	}

	b := &Browser{fault: regexp.MustCompile(`.*CONSOLE (JS|SECURITY) ERROR.*`)}
	if err := b.connectWebKit(dir); err != nil {
		return nil, b.fail(err)
	}
	return b, nil
}

func (b *Browser) connectWebKit(dir string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	screen, err := b.start(dir, "Xvfb", []string{"-displayfd", "1", "-nolisten", "tcp", "-nolisten", "unix"})
	if err != nil {
		return err
	}
	display, err := screen.Stdout.Await(ctx, regexp.MustCompile(`(\d+)\n`))
	if err != nil {
		return err
	}
	port, err := ports.Free(1)
	if err != nil {
		return err
	}
	_, err = b.start(dir, "WebKitWebDriver", []string{fmt.Sprint("--port=", port), "--host=127.0.0.1"},
		"DISPLAY=:"+display[1], "GDK_BACKEND=x11", "LC_ALL=C.UTF-8", "GTK_PRINT_BACKENDS=file",
		"GIO_USE_NETWORK_MONITOR=base", "GIO_USE_PROXY_RESOLVER=dummy")
	if err != nil {
		return err
	}

	w := &webKit{url: "http://" + ports.Loopback(port), printed: filepath.Join(dir, "printed.pdf")}
	b.session = w
	if err := api.Await(ctx, func() error { return w.request(http.MethodGet, "/status", nil, nil) }); err != nil {
		return err
	}
	args := []string{"-c", window, w.printed, fmt.Sprint(width), fmt.Sprint(height)}
	wanted := object{"webkitgtk:browserOptions": object{"binary": python, "args": args}}
	var created newSession
	err = w.request(http.MethodPost, "/session", object{"capabilities": object{"alwaysMatch": wanted}}, &created)
	if err != nil {
		return err
	}
	w.url += "/session/" + created.SessionID
	b.Version = created.Capabilities.BrowserVersion
	return nil
}

// webKit is a session of WebKitWebDriver.
type webKit struct {
	url     string
	printed string // the file into which the window prints
}

func (w *webKit) request(method, path string, params object, out any) error {
	body, err := json.Marshal(params)
	if err != nil {
		return err
	}
	req, err := http.NewRequest(method, w.url+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	resp, err := (&http.Client{Timeout: timeout}).Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	result, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", path, result)
	}
	return decodeValue(result, out)
}

func (w *webKit) send(c command, params object, out any) error {
	return w.request(http.MethodPost, c.path, params, out)
}

func (w *webKit) pdf() (pdf []byte, err error) {
	const script = `webkit.messageHandlers.print.postMessage("")`
	if err := w.send(executeScript, object{"script": script, "args": []any{}}, nil); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	err = api.Await(ctx, func() (err error) {
		pdf, err = os.ReadFile(w.printed)
		return err
	})
	return pdf, errors.Join(err, os.Remove(w.printed))
}
