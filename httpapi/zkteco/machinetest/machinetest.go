// Package machinetest simulates an attendance machine with the habits of real ones:
//
//   - After a handshake it sends its whole memory again, unless the response has one of its own stamps unchanged.
//   - It repeats lines until the response is OK with their number.
//   - It sets its clock by the header Date and the option TimeZone. After a power cut the clock shows 1970.
//   - It sends an empty Content-Type, and opens a connection for each request.
//   - Its in and out buttons are often wrong.
package machinetest

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Machine is a simulated machine. It is not safe for concurrent use.
type Machine struct {
	URL, Serial string
	// Wall is its clock, read as UTC. It stands still.
	Wall time.Time

	memory []string
	sent   int // lines that need no upload
}

// Touch stores a line with the present time. Every third one has the status of a departure.
func (m *Machine) Touch(pin string) {
	status := len(m.memory) % 3 / 2
	m.memory = append(m.memory, fmt.Sprintf("%s\t%s\t%d\t1\t0\t0\t0\n", pin, m.Wall.Format(time.DateTime), status))
}

// PowerCut resets the clock.
func (m *Machine) PowerCut() { m.Wall = time.Unix(0, 0).UTC() }

// Rewind makes the machine send its whole memory again, as a firmware does that ignores stamps.
func (m *Machine) Rewind() { m.sent = 0 }

// Unsent returns the number of lines that Upload would send.
func (m *Machine) Unsent() int { return len(m.memory) - m.sent }

// stamp returns the stamp after some lines. Its zeros catch a server that treats it as a number.
func stamp(lines int) string { return fmt.Sprintf("%010d", lines) }

// Handshake reads the options, as after a start.
func (m *Machine) Handshake(ctx context.Context) error {
	text, header, err := m.Request(ctx, http.MethodGet, "cdata?options=all&pushver=2.4.1", "")
	if err != nil {
		return err
	}
	options := make(map[string]string)
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		options[name] = value
	}
	now, errDate := http.ParseTime(header.Get("Date"))
	hours, errZone := strconv.Atoi(options["TimeZone"])
	if errDate != nil || errZone != nil || !strings.HasPrefix(text, "GET OPTION FROM: "+m.Serial+"\n") {
		return fmt.Errorf("malformed options: %q", text)
	}
	m.Wall, m.sent = now.Add(time.Duration(hours)*time.Hour), 0
	if n, err := strconv.Atoi(options["ATTLOGStamp"]); err == nil && options["ATTLOGStamp"] == stamp(n) {
		m.sent = min(n, len(m.memory))
	}
	return nil
}

// Upload sends the unsent lines in one request. Without OK they stay unsent.
func (m *Machine) Upload(ctx context.Context) error {
	target := "cdata?table=ATTLOG&Stamp=" + stamp(len(m.memory))
	text, _, err := m.Request(ctx, http.MethodPost, target, strings.Join(m.memory[m.sent:], ""))
	if err != nil {
		return err
	}
	if text != fmt.Sprint("OK: ", m.Unsent()) {
		return fmt.Errorf("response to %d lines: %q", m.Unsent(), text)
	}
	m.sent = len(m.memory)
	return nil
}

// Request sends one request; target is its path below /iclock/ with a query. Any status but 200 is an error.
func (m *Machine) Request(ctx context.Context, method, target, body string) (text string, header http.Header, err error) {
	r, err := http.NewRequestWithContext(ctx, method, m.URL+"/iclock/"+target+"&SN="+m.Serial, strings.NewReader(body))
	if err != nil {
		return "", nil, err
	}
	r.Close = true
	r.Header.Set("Content-Type", "")
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", nil, err
	}
	defer response.Body.Close()
	b, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		err = fmt.Errorf("status %d: %s", response.StatusCode, b)
	}
	return string(b), response.Header, err
}
