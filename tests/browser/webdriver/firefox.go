package webdriver

import (
	"bufio"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"
)

//go:embed firefox.js
var preferences []byte

// StartFirefox starts a headless Firefox, whose files are in dir. It returns ErrNotInstalled without firefox-esr.
func StartFirefox(dir string) (*Browser, error) {
	program, err := exec.LookPath("firefox-esr")
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotInstalled, err)
	}
	if err := os.WriteFile(filepath.Join(dir, "user.js"), preferences, 0o600); err != nil {
		return nil, err
	}

	b := &Browser{fault: regexp.MustCompile(`JavaScript error: http://.*`)}
	if err := b.connectFirefox(program, dir); err != nil {
		return nil, b.fail(err)
	}
	return b, nil
}

func (b *Browser) connectFirefox(program, dir string) error {
	args := []string{"--headless", "--marionette", "--no-remote", "--profile", dir}
	p, err := b.start(dir, program, args, "MOZ_CRASHREPORTER_DISABLE=1", "MOZ_DISABLE_NONLOCAL_CONNECTIONS=1")
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	port, err := p.Stdout.Await(ctx, regexp.MustCompile(`Listening on port (\d+)\n`))
	if err != nil {
		return err
	}
	conn, err := net.Dial("tcp", "127.0.0.1:"+port[1])
	if err != nil {
		return err
	}

	m := &marionette{conn: conn, in: bufio.NewReader(conn)}
	b.session = m
	if _, err := m.read(); err != nil { // Marionette greets first.
		return err
	}
	result, err := m.call("WebDriver:NewSession", object{})
	if err != nil {
		return err
	}
	var created newSession
	if err := json.Unmarshal(result, &created); err != nil {
		return err
	}
	b.Version = created.Capabilities.BrowserVersion
	_, err = m.call("WebDriver:SetWindowRect", object{"width": width, "height": height})
	return err
}

// marionette is a connection to Firefox. Each message is its length, a colon, and JSON.
type marionette struct {
	conn net.Conn
	in   *bufio.Reader
}

func (m *marionette) read() ([]byte, error) {
	if err := m.conn.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return nil, err
	}
	var length int
	if _, err := fmt.Fscanf(m.in, "%d:", &length); err != nil {
		return nil, err
	}
	message := make([]byte, length)
	_, err := io.ReadFull(m.in, message)
	return message, err
}

// call sends [0, id, name, parameters], and reads [1, id, error, result]. One call runs at a time, so the id is fixed.
func (m *marionette) call(name string, params object) (json.RawMessage, error) {
	request, err := json.Marshal([]any{0, 1, name, params})
	if err != nil {
		return nil, err
	}
	if _, err := fmt.Fprintf(m.conn, "%d:%s", len(request), request); err != nil {
		return nil, err
	}
	message, err := m.read()
	if err != nil {
		m.conn.Close() //nolint:errcheck // a late response must not pass for that of the next call
		return nil, fmt.Errorf("%s: %w", name, err)
	}

	var response [4]json.RawMessage
	if err := json.Unmarshal(message, &response); err != nil {
		return nil, err
	}
	if string(response[2]) != "null" {
		return nil, fmt.Errorf("%s: %s", name, response[2])
	}
	return response[3], nil
}

func (m *marionette) send(c command, params object, out any) error {
	result, err := m.call(c.name, params)
	if err != nil {
		return err
	}
	return decodeValue(result, out)
}

func (m *marionette) pdf() (pdf []byte, err error) {
	a4 := object{"width": 21, "height": 29.7}
	err = m.send(command{name: "WebDriver:Print"}, object{"page": a4}, &pdf)
	return pdf, err
}
