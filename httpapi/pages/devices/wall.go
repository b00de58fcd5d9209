package devices

import (
	"math"
	"slices"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/ui"
)

// This file contains the wall display: a public screen that shows today's attendance by class, without names. A banner
// announces the start and the end of a session.

func (s *Pages) wallRoutes() []auth.Route {
	p, browsers := page.New(s.Site, "", s.readWall), access.Browsers.And(access.Display)
	return []auth.Route{
		page.Get(auth.DisplayPath, browsers.About(access.Self), s.ifPaired(access.Display, p.Show)),
		page.Post(auth.DisplayPath, browsers, s.pairingPage().Form(s.pair)),
		page.Part(auth.DisplayPath+"/counts", access.Displays.About(access.People), p.Part("counts")),
		s.stateRoute(auth.DisplayPath, access.Display, wallState),
	}
}

// wallState adds nothing to the common state, because the counts come with a part of the page.
func wallState(_ *auth.Request, _ *access.Scope, common pairedJSON) (any, error) { return common, nil }

// maxWallStale limits how stale a refresh may be. Without it, a node that has lost contact with the leader could
// replace the display's counts with older ones.
const maxWallStale = 2 * time.Second

func (s *Pages) readWall(r *page.Request, d *Wall) error {
	var how cluster.Read
	if r.Route.Part {
		how.MaxStale = maxWallStale
	}
	r.KeepPaired()
	return page.ReadToday(r.Request, how, &d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, others, err := schoolday.ReadClasses(tx, s.Rolls)
		if err != nil {
			return err
		}
		if !tx.Everyone() { // the groups were selected for this display
			classes = append(classes, others...)
		}
		d.School = tx.Params().School
		d.Summary = schoolday.SummaryOf(classes)
		// While some roll calls are missing, the attendance rate would be misleading.
		if d.Rolls != nil && d.Rolls.IsOpen() {
			d.Share = schoolday.Share{}
		}
		for _, card := range schoolday.CardsOf(r, classes) {
			if card.People == 0 {
				continue
			}
			// The cells must reveal neither who is away nor why.
			card.Cells = slices.Concat(
				slices.Repeat([]ui.Code{ui.Present}, card.Arrived()), slices.Repeat([]ui.Code{ui.NotYet}, card.Away()),
				slices.Repeat([]ui.Code{ui.Later}, card.Later),
				slices.Repeat([]ui.Code{ui.NoSchool}, card.Free()))
			d.Classes = append(d.Classes, card)
		}
		site, err := tx.SiteFacts(day.Only().Widen(1))
		if err != nil {
			return err
		}
		session := wallSession(classes, site, tx.Now())
		// Without a session, announce a day off only if the school has a schedule and already counts attendance.
		if session.Number != 0 || (site.Version(day) != nil && site.Counts(day)) {
			d.Banner = bannerOf(site.Zone, session, tx.Now(), d.Share)
		}
		return nil
	})
}

// The wall announces the start and the end of a session this many minutes in advance.
const announceStart, announceEnd attendance.Minute = 90, 15

// wallSession returns the session that the wall announces. Among the groups' sessions for which isAnnounced holds, it
// chooses the one with the most members. If there is none, it returns any session of the groups, or else the school's.
func wallSession(rolls []register.Roll, site attendance.EvalInput, now attendance.Millis) attendance.DatedSession {
	best := site.Running(now)
	pupils := make(map[attendance.DatedSession]int)
	for _, roll := range rolls {
		s := roll.Session()
		if isAnnounced(site.Zone, s, now) {
			pupils[s] += len(roll.Members)
		}
		if pupils[s] > pupils[best] || (pupils[best] == 0 && s.Number != 0) {
			best = s
		}
	}
	return best
}

// isAnnounced reports whether the banner shows a session: from announceStart before its start through its last minute.
func isAnnounced(zone attendance.Zone, s attendance.DatedSession, now attendance.Millis) bool {
	return s.Number != 0 && zone.At(s.Day, s.Start-announceStart) <= now && now < zone.At(s.Day, s.End+1)
}

// bannerOf returns what the wall shows about a session at a time.
func bannerOf(zone attendance.Zone, s attendance.DatedSession, now attendance.Millis, share schoolday.Share) Banner {
	switch start := zone.At(s.Day, s.Start); {
	case s.Number == 0:
		return Banner{Kind: "off"}
	case !isAnnounced(zone, s, now):
		return Banner{}
	case now < start:
		minutes := math.Ceil((start - now).Duration().Minutes())
		return Banner{Kind: "starts", At: page.WallTime(s.Start), Number: int(minutes)}
	case now >= zone.At(s.Day, s.End-announceEnd):
		return Banner{Kind: "ends", At: page.WallTime(s.End)}
	// Show the attendance rate only from the time at which missing pupils count as absent.
	case now < zone.At(s.Day, s.AbsentFrom), share.Percent == 0:
		return Banner{Kind: "started", At: page.WallTime(s.Start)}
	}
	return Banner{Kind: "share", Number: share.Percent}
}
