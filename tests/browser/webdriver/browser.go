// Package webdriver drives Debian's Firefox and WebKitGTK, each with one window and an empty profile.
//
// Both browsers accept W3C WebDriver commands. WebKitWebDriver receives them over HTTP. Debian does not ship
// geckodriver, so Firefox receives them over its native protocol, Marionette.
package webdriver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"syscall"
	"time"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/tests/system/harness"
)

// ErrNotInstalled means that a browser, or a program that it needs, is not installed.
var ErrNotInstalled = errors.New("the browser is not installed")

// timeout bounds the start of a browser, and one command.
const timeout = 2 * time.Minute

// The size of the window, in pixels. Firefox allows none that is narrower.
const width, height = 500, 900

type object = map[string]any

// command has the two names of a command: that of Marionette, and the path below a session of WebDriver.
type command struct{ name, path string }

var (
	navigate       = command{"WebDriver:Navigate", "/url"}
	executeScript  = command{"WebDriver:ExecuteScript", "/execute/sync"}
	performActions = command{"WebDriver:PerformActions", "/actions"}
)

// newSession is the result of the command that creates a session.
type newSession struct {
	SessionID    string
	Capabilities struct{ BrowserVersion string }
}

// session is what differs between the browsers.
type session interface {
	// send runs a command, and decodes its value into out unless that is nil.
	send(c command, params object, out any) error
	pdf() ([]byte, error)
}

// Browser is a running browser. It must be used by one goroutine.
type Browser struct {
	Version string

	session session
	procs   []*harness.Proc
	fault   *regexp.Regexp // matches an error of a page in the output of the processes
}

// start starts a process that ends with the browser. Its home is dir.
func (b *Browser) start(dir, program string, args []string, env ...string) (*harness.Proc, error) {
	env = append(env, "HOME="+dir, "XDG_RUNTIME_DIR="+dir, "DBUS_SESSION_BUS_ADDRESS=disabled:", "NO_AT_BRIDGE=1")
	p, err := harness.Start(program, program, args, env)
	if err != nil {
		return nil, err
	}
	b.procs = append(b.procs, p)
	return p, nil
}

// fail closes a browser that has not started, and adds its output to the error.
func (b *Browser) fail(err error) error {
	b.Close()
	return fmt.Errorf("cannot start the browser: %w\n%s", err, b.output())
}

func (b *Browser) output() (all string) {
	for _, p := range b.procs {
		all += p.Stdout.String() + p.Stderr.String()
	}
	return all
}

// Close ends the browser with all its processes.
func (b *Browser) Close() {
	for _, p := range slices.Backward(b.procs) {
		syscall.Kill(-p.PID(), syscall.SIGKILL) //nolint:errcheck // the group may have ended
		p.Kill()
	}
}

// Faults returns the exceptions and policy violations of all pages so far.
func (b *Browser) Faults() []string { return b.fault.FindAllString(b.output(), -1) }

// Open navigates to an address, and waits until the page is loaded.
func (b *Browser) Open(address string) error {
	return b.session.send(navigate, object{"url": address}, nil)
}

// Eval decodes the value of a JavaScript expression into out, unless that is nil.
func (b *Browser) Eval(expression string, out any) error {
	return b.session.send(executeScript, object{"script": "return (" + expression + ")", "args": []any{}}, out)
}

// centre scrolls to an element and returns its centre, unless it is disabled or covered by another element.
const centre = `(() => {
	const el = document.querySelector(%q);
	if (!el || el.disabled) return [];
	el.scrollIntoView({ block: "center", behavior: "instant" });
	const box = el.getBoundingClientRect();
	const at = [box.x + box.width / 2, box.y + box.height / 2].map(Math.round);
	return el.contains(document.elementFromPoint(...at)) ? at : [];
})()`

// Click waits until an element can be clicked and stands still, and clicks it with the mouse.
func (b *Browser) Click(selector string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var at []int
	err := api.Await(ctx, func() error {
		before := slices.Clone(at)
		if err := b.Eval(fmt.Sprintf(centre, selector), &at); err != nil {
			return err
		}
		if len(at) != 2 || !slices.Equal(at, before) {
			return errors.New("it is missing, disabled, covered or moving")
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("click %s: %w", selector, err)
	}

	return b.perform("pointer", []object{
		{"type": "pointerMove", "x": at[0], "y": at[1]},
		{"type": "pointerDown", "button": 0},
		{"type": "pointerUp", "button": 0},
	})
}

// Type clicks a field, and types text into it.
func (b *Browser) Type(selector, text string) error {
	if err := b.Click(selector); err != nil {
		return err
	}
	var keys []object
	for _, key := range text {
		keys = append(keys, object{"type": "keyDown", "value": string(key)})
		keys = append(keys, object{"type": "keyUp", "value": string(key)})
	}
	return b.perform("key", keys)
}

func (b *Browser) perform(device string, actions []object) error {
	source := object{"type": device, "id": device, "actions": actions}
	return b.session.send(performActions, object{"actions": []object{source}}, nil)
}

// PDF returns the page as it is printed when the dialog offers upright A4.
func (b *Browser) PDF() ([]byte, error) { return b.session.pdf() }

// decodeValue decodes the field "value" of a result into out, unless that is nil.
func decodeValue(result []byte, out any) error {
	if out == nil {
		return nil
	}
	return json.Unmarshal(result, &struct{ Value any }{out})
}
