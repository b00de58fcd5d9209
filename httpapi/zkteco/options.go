package zkteco

import (
	"cmp"
	"fmt"
	"iter"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
)

// This file contains the texts with which hadir configures and commands a ZKTeco attendance machine. After a start, the
// machine requests its options in a handshake. It runs in one of two modes, each with its own protocol: attendance, or
// access control, in which it also opens a door.

// isAccessControl reports whether a handshake comes from a machine in access-control mode. Door controllers send no
// DeviceType, and are recognised by their protocol version.
func isAccessControl(query url.Values) bool {
	if query.Has("DeviceType") {
		return strings.EqualFold(query.Get("DeviceType"), "acc")
	}
	return strings.HasPrefix(query.Get("pushver"), "3.")
}

// options returns the response to a handshake in attendance mode. offset is the UTC offset of the school's time zone.
//
// A stamp is the machine's position in its log: it sends the lines after that position, or all lines for the stamp 0.
// New firmware keeps its own position, and obeys only the stamp 0. Old firmware reads the options Stamp and OpStamp.
func options(serial, stamp string, offset time.Duration) string {
	zone := offset / time.Hour
	if offset%time.Hour != 0 {
		zone = offset / time.Minute // machines read large numbers as minutes
	}
	return fmt.Sprintf(`GET OPTION FROM: %s
ATTLOGStamp=%s
Stamp=%[2]s
OPERLOGStamp=9999
OpStamp=9999
ErrorDelay=30
Delay=10
TransTimes=00:00;14:05
TransInterval=1
Realtime=1
TransFlag=TransData AttLog
TimeZone=%d
Encrypt=None
ServerVer=2.4.1
PushProtVer=2.4.1
`, serial, cmp.Or(stamp, "0"), zone)
}

// registryCode returns the line that ends a registration. The code is no secret: any client that knows the serial
// number gets it. All nodes return the same code.
func registryCode(machine uint64) string { return fmt.Sprintf("RegistryCode=%010d", machine) }

// accessOptions returns the options in the mode for access control. It sends the protocol version under two names,
// because firmwares differ in which one they read.
func accessOptions(machine uint64) string {
	return fmt.Sprintf(`ServerVersion=3.0.1
ServerName=hadir
PushProtVer=3.0.1
PushVersion=3.0.1
ErrorDelay=30
RequestDelay=10
TransTimes=00:00;14:05
TransInterval=1
TransTables=Transaction
Realtime=1
SessionID=%032d
TimeoutSec=10
`, machine)
}

// command returns the response to a machine that polls for commands. The only command that hadir sends makes the
// machine upload its whole log (its memory) again. request.Request is the id of that command, or 0 if none is due.
func command(request attendance.Memory) string {
	switch {
	case request.Request == 0:
		return "OK"
	case request.AccessControl:
		return fmt.Sprintf("C:%d:DATA QUERY tablename=transaction,fielddesc=*,filter=*\n", request.Request)
	}
	return fmt.Sprintf("C:%d:CHECK\n", request.Request)
}

// results yields the id of each command in "ID=1&Return=0&CMD=CHECK", and whether it has succeeded.
func results(body string) iter.Seq2[uint64, bool] {
	return func(yield func(uint64, bool) bool) {
		for _, text := range linesOf(body) {
			fields := fieldsOf(strings.Split(text, "&"))
			id, errID := strconv.ParseUint(fields["id"], 10, 64)
			code, errCode := strconv.Atoi(fields["return"])
			if errID == nil && errCode == nil && !yield(id, code >= 0) {
				return
			}
		}
	}
}

// clockText returns the response to a machine that asks for the time.
func clockText(now time.Time, offset time.Duration) string {
	zone := time.FixedZone("", int(offset/time.Second))
	return fmt.Sprintf("DateTime=%d,ServerTZ=%s", pack(now), now.In(zone).Format("-0700"))
}

// usableStamp returns stamp, or "" if it is a time in the future. Old firmware uses times as stamps, either packed
// local times or Unix times. With a future stamp, it would withhold all check-ins until that time.
func usableStamp(stamp string, now time.Time, offset time.Duration) string {
	const slack, maxAge = 10 * time.Minute, 90 * 24 * time.Hour
	if strings.Trim(stamp, "0123456789") != "" { // A stamp that is not a number is not a time either.
		return stamp
	}
	n, err := strconv.ParseInt(stamp, 10, 64)
	if err != nil {
		return ""
	}
	// A packed time counts from 2000, so a current Unix time would look like a packed time in the future. A number in
	// the range of the last 90 days' Unix times is therefore accepted too.
	isPacked := n <= pack(now.Add(offset+slack))
	isUnix := now.Add(-maxAge).Unix() <= n && n <= now.Add(offset+slack).Unix()
	if !isPacked && !isUnix {
		return ""
	}
	return stamp
}

const daySeconds = 24 * 60 * 60

// pack returns a time in ZKTeco's form: seconds since 2000, with 31 days in each month.
func pack(t time.Time) int64 {
	days := ((t.Year()-2000)*12+int(t.Month())-1)*31 + t.Day() - 1
	return int64(days)*daySeconds + int64(t.Hour()*3600+t.Minute()*60+t.Second())
}

// unpack is the inverse of pack. ok is false for a day that does not exist.
func unpack(n uint32) (t time.Time, ok bool) {
	days, seconds := int(n/daySeconds), int(n%daySeconds)
	t = time.Date(2000+days/31/12, time.Month(days/31%12+1), days%31+1, 0, 0, seconds, 0, time.UTC)
	return t, pack(t) == int64(n)
}
