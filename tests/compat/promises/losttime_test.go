package promises_test

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"time"

	"github.com/hadir-school/hadir/client/api"
)

// stalledSchool is a school of one node whose clock has stood still overnight. Its second day's roll call is stored
// under the evening of the first day. The comments call the two days Monday and Tuesday.
type stalledSchool struct {
	*school
	monday, tuesday, wednesday string // dates, 20 days ago
	pupils                     []int  // four, in the order of their names
}

// correctedCodes are the attendance codes of Monday and Tuesday after the time correction. On Tuesday, the first pupil
// is in both lists of the roll call, and the second has an absent mark that the later save left unchanged. The
// third was marked present before the later save found her away.
const correctedCodes = "HHHH HAHH"

// followLostTime upgrades two copies of a school with a misdated roll call. In the first, the release has corrected
// the time. The second is a backup from before that correction, which the release restores 19 days later.
func (g *guard) followLostTime(sv services) {
	s := g.misdateRollCall(sv)
	backup := filepath.Join(g.t.TempDir(), "backup")
	_, err := s.command(g.old, "backup", backup)
	s.check(err)

	s.correctTime(s.tuesday + "T07:05")
	s.expect("attendance codes after a time correction", s.codes(), correctedCodes)
	g.upgradeNode("upgrade after a time correction", s)
	s.stop()

	s.site = s.replacement(g.old)
	s.start(g.old, 0)
	_, err = s.command(g.old, "restore", backup)
	s.check(err)
	s.signIn()
	s.expect("decisions after a lost interval", s.resendScans(s.pupils[0]), decisionsOfRecentScans)

	const when = "upgrade after a restore"
	g.upgradeNode(when, s)
	if got := s.resendScans(s.pupils[1]); got != decisionsOfRecentScans {
		g.add(storage, "%s: the lost time counts towards age limits: %s, want %s", when, got, decisionsOfRecentScans)
	}
	s.correctTime(s.tuesday + "T07:05")
	if got := s.codes(); got != correctedCodes {
		g.add(storage, "%s: a time correction gives the attendance codes %s, want %s", when, got, correctedCodes)
	}
	s.stop()
}

// misdateRollCall lets the release store both roll calls, and propose the time correction on Tuesday afternoon.
func (g *guard) misdateRollCall(sv services) *stalledSchool {
	site := sv.siteOf(g.t, g.old, 1)
	s := &stalledSchool{school: newSchool(site, g.old, g.release, func(own *document) *document { return own })}
	s.monday, s.tuesday = s.date(-20), s.date(-19)
	s.wednesday = s.date(-18)

	// On Monday all pupils scan their cards, and the first is not in class.
	s.restartAt(s.monday + "T07:05")
	s.readDocument()
	s.do("count from a day", "PATCH /settings", object{"counts_from": s.monday})
	s.device = text(s.do("create a device", "POST /tokens", object{"name": "Gate"}).body, "token")
	s.class, s.pupils = s.createClass("Dahlia", 4)
	for _, id := range s.pupils {
		s.checkIn(fmt.Sprint("scan of ", id), s.device, object{"user_id": id})
	}
	s.do("roll call", "POST /roll-calls", object{"group_id": s.class, "date": s.monday, "missing": s.pupils[:1]})

	// After hours, the form shows everyone who has scanned a card as present.
	s.restartAt(s.monday + "T15:00")
	s.markAway(s.pupils[1])
	s.markAway(s.pupils[2])

	s.restartAt(s.tuesday + "T15:00")
	s.proposeCorrection(s.monday+"T15:00", s.monday+"T16:00")
	s.expect("attendance codes before a time correction", s.codes(), "HHHH ????")
	return s
}

// restartAt starts the release with its clock at a moment.
func (s *stalledSchool) restartAt(moment string) {
	at, err := time.ParseInLocation(momentLayout, moment, s.zone)
	must(s.t, err)
	s.stop()
	s.start(s.program, time.Until(at)+time.Second) // A shift has whole seconds.
}

// markAway saves Monday's roll call from a form that shows all pupils as present, and unticks one of them.
func (s *stalledSchool) markAway(away int) {
	form := url.Values{"key": {api.NewKey()}, "date": {s.monday}, "session": {"1"}, "anyway": {"on"}}
	for _, id := range s.pupils {
		form.Set(fmt.Sprint("was.", id), "present")
		form.Set(fmt.Sprint("evidence_", id), "on_time")
		form.Set(fmt.Sprint("pick.", id), "on")
	}
	form.Del(fmt.Sprint("pick.", away))
	form.Set(fmt.Sprint("why.", away), "away")
	s.submit(fmt.Sprintf("/groups/%d/roll-call", s.class), s.adminBrowser(), form)
}

// codes returns the attendance codes of Monday and Tuesday.
func (s *stalledSchool) codes() string {
	return s.codesOf(s.class, s.monday) + " " + s.codesOf(s.class, s.tuesday)
}

// decisionsOfRecentScans is the result of resendScans if the lost time does not count. Otherwise the scans would be
// older than the limits of 8 days for a key, and 7 days for a check-in without a review.
const decisionsOfRecentScans = "key replayed true, lost scan accepted true"

// resendScans repeats a scan of Monday, which the backup contains, and delivers a pupil's lost scan of Wednesday.
func (s *stalledSchool) resendScans(user int) string {
	first := s.checkIns[0]
	isReplayed := number(s.call(first.request).body, "seq") == number(first.response.body, "seq")

	at, err := time.ParseInLocation(momentLayout, s.wednesday+"T06:50", s.zone)
	must(s.t, err)
	scan := object{"type": "in", "user_id": user, "offline": true, "client_time": at.Format(time.RFC3339)}
	lost := s.call(newRequest("POST /checkins", scan, as(s.device)))
	return fmt.Sprintf("key replayed %t, lost scan accepted %t", isReplayed, lost.status == http.StatusCreated)
}

// readDays returns the roll calls and each pupil's days, from Monday to Wednesday.
func (s *stalledSchool) readDays() object {
	period := fmt.Sprintf("?from=%s&to=%s", s.monday, s.wednesday)
	paths := map[string]string{"roll calls": "/roll-calls" + period}
	for n, id := range s.pupils {
		paths[fmt.Sprint("days of pupil ", n)] = fmt.Sprint("/days", period, "&user_id=", id)
	}

	all := object{"codes": s.codes()}
	for name, path := range paths {
		content := s.read(nil, path)
		if len(list(content, "items")) == 0 {
			s.t.Fatalf("GET %s has no items: %v", path, content)
		}
		all[name] = list(content, "items")
	}
	return all
}

// upgradeNode starts the current binary on the school's data, and compares the events, the roll calls and the days.
func (g *guard) upgradeNode(when string, s *stalledSchool) {
	was, events := inCurrentNotation(g.t, s.readDays()), s.events()
	s.stop()
	s.start(g.current, s.shift)
	awaitUpkeep(s.site)
	g.addAll(storage, when, changed(was, s.readDays(), "", everything))
	kept := s.events()
	g.addAll(storage, when+": events", changed(events, kept[:min(len(kept), len(events))], "", everything))
}
