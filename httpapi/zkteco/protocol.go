package zkteco

import (
	"fmt"
	"hash/crc32"
	"net/url"
	"strings"
	"time"

	"hadir/attendance"
)

// options returns the response to a handshake. offset is that of the site's time zone.
func options(serial, stamp string, offset time.Duration) string {
	if stamp == "" {
		stamp = "None"
	}
	zone := offset / time.Hour
	if offset%time.Hour != 0 {
		zone = offset / time.Minute // machines read large numbers as minutes
	}
	return fmt.Sprintf(
		"GET OPTION FROM: %s\nATTLOGStamp=%s\nDelay=10\nRealtime=1\nTransFlag=TransData AttLog\nTimeZone=%d\nEncrypt=None\n",
		serial, stamp, zone)
}

// hasAttendance reports whether a POST uploads lines. Old firmware names no table.
func hasAttendance(query url.Values) bool {
	table := query.Get("table")
	return strings.EqualFold(table, "ATTLOG") || table == "" && query.Has("Stamp")
}

// buttons are the statuses of a line: arrival and departure, start and end of a break, and of overtime.
var buttons = map[string]attendance.Kind{
	"0": attendance.In, "1": attendance.Out, "2": attendance.Out, "3": attendance.In, "4": attendance.In, "5": attendance.Out,
}

// parse returns the lines of an upload, without the empty ones.
func parse(body string) []attendance.MachineLine {
	lines := make([]attendance.MachineLine, 0, strings.Count(body, "\n")+1)
	for text := range strings.Lines(body) {
		if text = strings.Trim(text, "\x00\r\n\t "); text != "" {
			lines = append(lines, parseLine(text))
		}
	}
	return lines
}

// parseLine reads "PIN⇥time⇥status⇥…". A refusal would block the machine for good, so a malformed line is kept, too:
// with the time 0, and its beginning and a hash of the whole as the PIN.
func parseLine(text string) attendance.MachineLine {
	pin, rest, _ := strings.Cut(text, "\t")
	when, rest, _ := strings.Cut(rest, "\t")
	status, _, _ := strings.Cut(rest, "\t")
	wall, err := time.Parse(time.DateTime, strings.TrimSpace(when))
	line := attendance.MachineLine{PIN: strings.TrimSpace(pin), Wall: attendance.MillisOf(wall), Kind: buttons[status]}
	if err == nil && line.Check() == nil {
		return line
	}
	hash := fmt.Sprintf("~%08x", crc32.ChecksumIEEE([]byte(text)))
	beginning := []byte(text[:min(len(text), attendance.MaxPIN-len(hash))])
	for i, c := range beginning {
		if c <= ' ' || c > '~' {
			beginning[i] = '_'
		}
	}
	return attendance.MachineLine{PIN: string(beginning) + hash}
}
