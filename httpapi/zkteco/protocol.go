package zkteco

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file parses the uploads of ZKTeco attendance machines. An upload contains lines of one named table. Machines in
// attendance mode send check-ins in the table ATTLOG. Machines in access-control mode send them among the events of
// their door. A PIN is a person's number in the machine, and is not a secret.

// content is the kind of rows that an uploaded table contains.
type content uint8

const (
	unknown content = iota
	other           // users, fingerprints, photos, states and logs
	punches         // check-ins
	events          // door events, some of which are check-ins
)

// tables has the tables of both protocols, in lower case.
var tables = map[string]content{
	"attlog": punches, "rtlog": events, "transaction": events,

	"operlog": other, "attphoto": other, "errorlog": other, "idcard": other, "options": other, "rtstate": other,
	"user": other, "userinfo": other, "userpic": other, "userauthorize": other, "extuser": other, "identitycard": other,
	"biodata": other, "biophoto": other, "fingertmp": other, "face": other, "templatev10": other, "workcode": other,
}

// anyTime matches a timestamp. An unknown table that contains one may contain check-ins.
var anyTime = regexp.MustCompile(`(?i)\d{4}[-/]\d\d[-/]\d\d[ T]\d\d:\d\d|time_second=`)

// table describes the table that an upload belongs to.
type table struct {
	name    string
	content content
	isNamed bool // the name came in the parameter tablename, which needs another receipt
}

// tableOf returns the table that a POST uploads. Old firmware sends no table name, so the name of its stamp parameter
// identifies the table.
func tableOf(query url.Values) table {
	t := table{name: cmp.Or(query.Get("tablename"), query.Get("table")), isNamed: query.Get("tablename") != ""}
	switch {
	case t.name != "":
	case query.Has("Stamp"):
		t.name = "ATTLOG"
	case query.Has("OpStamp"):
		t.name = "OPERLOG"
	case query.Has("PhotoStamp"):
		t.name = "ATTPHOTO"
	}
	t.content = tables[strings.ToLower(t.name)]
	if strings.EqualFold(query.Get("type"), "count") { // its body has only the number of rows
		t.content = other
	}
	return t
}

// receipt returns the response that confirms an upload. Without exactly this text, the machine sends the body again.
func (t table) receipt(body string) string {
	switch name := strings.ToLower(t.name); {
	case t.isNamed:
		return fmt.Sprintf("%s=%d", t.name, len(linesOf(body)))
	case slices.Contains([]string{"attlog", "operlog", "biodata", "idcard"}, name):
		return fmt.Sprint("OK: ", len(linesOf(body)))
	}
	return "OK"
}

// linesOf returns the lines of a body, without the empty ones.
func linesOf(body string) (lines []string) {
	for text := range strings.Lines(body) {
		if text = strings.Trim(text, "\x00\r\n\t "); text != "" {
			lines = append(lines, text)
		}
	}
	return lines
}

// parse returns the lines of the table ATTLOG: "PIN⇥time⇥status⇥…".
func parse(body string) (lines []attendance.MachineLine) {
	for _, text := range linesOf(body) {
		pin, rest, _ := strings.Cut(text, "\t")
		when, rest, _ := strings.Cut(rest, "\t")
		status, _, _ := strings.Cut(rest, "\t")
		wall, err := time.Parse(time.DateTime, strings.TrimSpace(when))
		lines = append(lines, newLine(text, strings.TrimSpace(pin), wall, err == nil, attendance.ButtonOf(status)))
	}
	return lines
}

// newLine returns the check-in for one line of an upload. It keeps a malformed line as an unreadable line, because a
// machine would repeat a refused upload forever, and send nothing newer.
func newLine(text, pin string, wall time.Time, hasTime bool, kind attendance.Kind) attendance.MachineLine {
	line := attendance.MachineLine{PIN: pin, Wall: attendance.MillisOf(wall), Kind: kind}
	if !hasTime || line.Check() != nil {
		return attendance.UnreadableLine(text)
	}
	return line
}

// verified contains the codes of the events in which a door has identified a person and let them pass. The codes differ
// by method, such as card or fingerprint, and by circumstance, such as duress. They are from appendix 2 of the Security
// PUSH protocol.
var verified = []int{0, 1, 2, 3, 14, 15, 16, 17, 18, 19, 101, 103, 203, 207, 208, 215, 216, 218, 222, 232}

// denials are the events in which a door has identified a person, and its settings keep them out.
var denials = []int{21, 22, 23, 24, 29, 33, 35, 49, 53, 67}

// isExtended reports whether an event code is in the range that newer firmware may use for more kinds of normal events.
func isExtended(event int) bool { return 4000 <= event && event < 5000 }

// directions maps the direction in a door event to an arrival or a departure.
var directions = map[string]attendance.Kind{"0": attendance.In, "1": attendance.Out}

// parseEvents returns the lines of the tables rtlog and transaction: "time=…⇥pin=…⇥event=…". An event that may be a
// check-in and cannot be understood is an unreadable line. denied is the code of the last event in which the door kept
// a person out, or "" if a successful check-in follows it.
func parseEvents(body string) (lines []attendance.MachineLine, denied string) {
	for _, text := range linesOf(body) {
		f := fieldsOf(strings.Split(strings.TrimPrefix(text, "transaction "), "\t"))
		code := cmp.Or(f["event"], f["eventtype"])
		event, err := strconv.Atoi(code)
		if err != nil {
			lines = append(lines, attendance.UnreadableLine(gist(f)+text))
			continue
		}
		hasPIN, hasCard := strings.Trim(f["pin"], "0") != "", strings.Trim(f["cardno"], "0") != ""

		switch isVerified := slices.Contains(verified, event); {
		case isVerified && !hasPIN && hasCard, isExtended(event) && hasPIN:
			// This may be a check-in, but either the person or the meaning of the event is unknown.
			lines = append(lines, attendance.UnreadableLine(gist(f)+text))
		case isVerified && hasPIN:
			wall, ok := timeOf(f)
			kind := directions[cmp.Or(f["inoutstatus"], f["inoutstate"])]
			lines = append(lines, newLine(gist(f)+text, f["pin"], wall, ok, kind))
			denied = ""
		case slices.Contains(denials, event) && hasPIN:
			denied = strconv.Itoa(event)
		}
	}
	return lines, denied
}

// gist returns the person and the time of an event as a short prefix for its text. An unreadable line keeps only the
// beginning of its text, and these two must survive.
func gist(fields map[string]string) string {
	who, when := fields["pin"], cmp.Or(fields["time"], fields["time_second"])
	if strings.Trim(who, "0") == "" && strings.Trim(fields["cardno"], "0") != "" {
		who = "#" + fields["cardno"]
	}
	if t, ok := timeOf(fields); ok {
		when = t.Format("15:04 01-02")
	}
	return strings.TrimLeft(who+" "+when+" ", " ")
}

// fieldsOf returns the values of pairs "name=value" by their names in lower case.
func fieldsOf(pairs []string) map[string]string {
	fields := make(map[string]string)
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		fields[strings.ToLower(strings.TrimSpace(name))] = strings.TrimSpace(value)
	}
	return fields
}

// timeOf returns the time of an event, which is written out or packed.
func timeOf(fields map[string]string) (time.Time, bool) {
	text := cmp.Or(fields["time"], fields["time_second"])
	if n, err := strconv.ParseUint(text, 10, 32); err == nil {
		return unpack(uint32(n))
	}
	t, err := time.Parse(time.DateTime, text)
	return t, err == nil
}
