// Package machinetest simulates an attendance machine for tests. Its behavior follows the vendor's protocols and
// captured traffic:
//
//   - It resends check-ins until a response acknowledges them in the format that its [Firmware] expects.
//   - It sets its clock from the Date header and the TimeZone option. A power cut resets the clock to 1970.
//   - It polls for commands, executes the commands that it supports, and reports the results.
//   - It sends an empty Content-Type, and opens a new connection for each request.
//   - It often reports the wrong direction (in or out).
package machinetest

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Firmware selects the protocol behavior of a simulated machine.
type Firmware int

// The firmwares.
const (
	// Stamped resumes after the position (stamp) that the handshake returns in ATTLOGStamp. It sends its whole memory
	// if that is not exactly one of its own stamps.
	Stamped Firmware = iota
	// Old is like Stamped, but reads the option Stamp, and names no table.
	Old
	// Current keeps its own position, always sends the stamp 9999, and goes back only for the stamp 0. It needs the
	// option ServerVer.
	Current
	// AccessControl registers, and sends its check-ins among other events of its door.
	AccessControl
)

// batch is the number of lines in a request of Current, and in an answer to a query.
const batch = 128

// Machine is a simulated machine. It is not safe for concurrent use.
type Machine struct {
	URL, Serial string
	Firmware    Firmware
	// Wall is the machine's local time, stored as if it were UTC. It does not advance by itself.
	Wall time.Time
	// Header is added to each request, as a proxy would.
	Header http.Header

	memory []record
	sent   int // records that need no upload
}

// record is one line in the machine's memory. status is 0 for an arrival and 1 for a departure. event is the code of a
// door event, and 0 for a check-in.
type record struct {
	pin           string
	at            time.Time
	status, event int
}

// Touch stores a check-in of the person with a PIN, at the time m.Wall. Every third check-in has the status of a
// departure.
func (m *Machine) Touch(pin string) {
	m.memory = append(m.memory, record{pin: pin, at: m.Wall, status: len(m.memory) % 3 / 2})
}

// Event stores another door event of an AccessControl machine, such as 23 for a person without permission to pass.
func (m *Machine) Event(code int, pin string) {
	m.memory = append(m.memory, record{pin: pin, at: m.Wall, event: code})
}

// PowerCut resets the clock.
func (m *Machine) PowerCut() { m.Wall = time.Unix(0, 0).UTC() }

// Rewind makes the machine send its whole memory again, as a firmware does that ignores stamps.
func (m *Machine) Rewind() { m.sent = 0 }

// Forget marks all lines as delivered, as if another server had confirmed them.
func (m *Machine) Forget() { m.sent = len(m.memory) }

// Unsent returns the number of lines that Upload would send.
func (m *Machine) Unsent() int { return len(m.memory) - m.sent }

// stamp returns the stamp for the position after the given number of lines. Its leading zeros expose a server that
// parses it as a number.
func stamp(lines int) string { return fmt.Sprintf("%010d", lines) }

// Handshake reads the options, as after a start.
func (m *Machine) Handshake(ctx context.Context) error {
	if m.Firmware == AccessControl {
		return m.register(ctx)
	}
	text, header, err := m.Request(ctx, http.MethodGet, "cdata?options=all&pushver=2.4.1", "")
	if err != nil {
		return err
	}
	options := make(map[string]string)
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		options[name] = value
	}
	told, hasStamp := options["ATTLOGStamp"]
	if m.Firmware == Old {
		told, hasStamp = options["Stamp"]
	}
	now, errDate := http.ParseTime(header.Get("Date"))
	hours, errZone := strconv.Atoi(options["TimeZone"])
	isComplete := hasStamp && (m.Firmware != Current || options["ServerVer"] != "")
	if errDate != nil || errZone != nil || !isComplete || !strings.HasPrefix(text, "GET OPTION FROM: "+m.Serial+"\n") {
		return fmt.Errorf("malformed options: %q", text)
	}

	// Set the clock, and resume after the server's stamp. Current ignores every stamp but 0. An unknown stamp makes the
	// other firmwares send everything again.
	m.Wall = now.Add(time.Duration(hours) * time.Hour)
	switch n, err := strconv.Atoi(told); {
	case m.Firmware == Current && told != "0":
	case err == nil && told == stamp(n):
		m.sent = min(n, len(m.memory))
	default:
		m.sent = 0
	}
	return nil
}

// register performs the three requests with which an AccessControl machine starts.
func (m *Machine) register(ctx context.Context) error {
	for _, step := range []struct{ method, target, body, want string }{
		{http.MethodGet, "cdata?options=all&pushver=3.1.2&DeviceType=acc", "", ""},
		{http.MethodPost, "registry?", "DeviceType=acc,~DeviceName=Test,MachineType=101", "RegistryCode="},
		{http.MethodPost, "push?", "", "SessionID="},
	} {
		text, _, err := m.Request(ctx, step.method, step.target, step.body)
		if err != nil {
			return err
		}
		if !strings.Contains(text, step.want) {
			return fmt.Errorf("response to %s lacks %s: %q", step.target, step.want, text)
		}
	}
	return nil
}

// Poll asks for a command, and carries it out. It returns the command, or "".
func (m *Machine) Poll(ctx context.Context) (command string, err error) {
	text, _, err := m.Request(ctx, http.MethodGet, "getrequest?", "")
	if err != nil || text == "OK" {
		return "", err
	}
	id, command, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(text), "C:"), ":")
	result := 0
	switch {
	case m.Firmware != AccessControl && command == "CHECK":
		err = m.Handshake(ctx)
	case m.Firmware == AccessControl && strings.HasPrefix(command, "DATA QUERY tablename=transaction,"):
		result, err = len(m.memory), m.answerQuery(ctx, id)
	default:
		result = -629 // A negative result means that the command has failed.
	}
	if err != nil {
		return command, err
	}
	return command, m.post(ctx, "devicecmd?", fmt.Sprintf("ID=%s&Return=%d&CMD=%s\n", id, result, command), "OK")
}

// answerQuery uploads the whole memory in response to the command id. Its times are in ZKTeco's packed form: seconds
// since 2000, with 31 days in each month, and so 372 days in a year.
func (m *Machine) answerQuery(ctx context.Context, id string) error {
	for records := range slices.Chunk(m.memory, batch) {
		var body strings.Builder
		for _, r := range records {
			days := (r.at.Year()-2000)*372 + int(r.at.Month()-1)*31 + r.at.Day() - 1
			fmt.Fprintf(&body,
				"transaction cardno=0\tpin=%s\tverified=15\teventtype=%d\tinoutstate=%d\ttime_second=%d\r\n",
				r.pin, r.event, r.status, days*86400+int(r.at.Unix()%86400))
		}
		target := fmt.Sprintf("querydata?type=tabledata&cmdid=%s&tablename=transaction&count=%d", id, len(records))
		if err := m.post(ctx, target, body.String(), fmt.Sprint("transaction=", len(records))); err != nil {
			return err
		}
	}
	return nil
}

// Upload sends the unsent lines. Without a confirmation they stay unsent.
func (m *Machine) Upload(ctx context.Context) error {
	if m.Firmware != Current {
		return m.send(ctx, m.Unsent())
	}
	for m.Unsent() > 0 {
		if err := m.send(ctx, min(batch, m.Unsent())); err != nil {
			return err
		}
	}
	return nil
}

// send uploads the next lines in one request.
func (m *Machine) send(ctx context.Context, lines int) error {
	target, want := "cdata?table=ATTLOG&Stamp="+stamp(m.sent+lines), fmt.Sprint("OK: ", lines)
	format := "%[1]s\t%[2]s\t%[3]d\t1\t0\t0\t%[4]d\n"
	switch m.Firmware {
	case Stamped:
	case Old:
		target = "cdata?Stamp=" + stamp(m.sent+lines)
	case Current:
		target = "cdata?table=ATTLOG&Stamp=9999"
	case AccessControl:
		target, want = "cdata?table=rtlog", "OK"
		format = "time=%[2]s\tpin=%[1]s\tcardno=0\teventaddr=1\tevent=%[4]d\tinoutstatus=%[3]d\tverifytype=15\r\n"
	}
	var body strings.Builder
	for _, r := range m.memory[m.sent : m.sent+lines] {
		fmt.Fprintf(&body, format, r.pin, r.at.Format(time.DateTime), r.status, r.event)
	}
	if err := m.post(ctx, target, body.String(), want); err != nil {
		return err
	}
	m.sent += lines
	return nil
}

func (m *Machine) post(ctx context.Context, target, body, want string) error {
	text, _, err := m.Request(ctx, http.MethodPost, target, body)
	if err == nil && text != want {
		err = fmt.Errorf("response to %s is %q, want %q", target, text, want)
	}
	return err
}

// Attlog returns the file 1_attlog.dat that the machine writes to a USB stick. Its third column is the number of the
// machine, and the status follows.
func (m *Machine) Attlog() string {
	var file strings.Builder
	for _, r := range m.memory {
		fmt.Fprintf(&file, "%9s\t%s\t1\t%d\t1\t0\r\n", r.pin, r.at.Format(time.DateTime), r.status)
	}
	return file.String()
}

// AGL returns the file AGL_001.TXT that other machines write. Its PINs have eight digits.
func (m *Machine) AGL() string {
	var file strings.Builder
	file.WriteString("No\tTMNo\tEnNo\tName\tGMNo\tMode\tDateTime\r\n")
	for i, r := range m.memory {
		fmt.Fprintf(&file, "%d\t1\t%08s\t\t1\t1\t%s\r\n", i+1, r.pin, r.at.Format("2006/01/02  15:04:05"))
	}
	return file.String()
}

// Request sends one request; target is its path below /iclock/ with a query. Any status but 200 is an error.
func (m *Machine) Request(ctx context.Context, method, target, body string) (text string, header http.Header, err error) {
	r, err := http.NewRequestWithContext(ctx, method, m.URL+"/iclock/"+target+"&SN="+m.Serial, strings.NewReader(body))
	if err != nil {
		return "", nil, err
	}
	r.Close = true
	maps.Copy(r.Header, m.Header)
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
