package pages

import (
	"net/http"
	"slices"
	"time"

	"hadir/attendance"
	"hadir/cluster"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/ui"
)

// wall shows the counts to a paired display, and the pairing form to all others. Users get the form,
// too, so that no session is left open in a corridor.
func (s *Site) wall(r *auth.Request) error {
	keepLang(r)
	if r.Kind() != access.Display {
		return s.pairingForm(r, http.StatusOK, "")
	}
	d, err := s.readWall(r, cluster.Read{})
	if err != nil {
		return err
	}
	return s.screen(r, http.StatusOK, "", d)
}

// maxWallStale keeps a node that is cut off from replacing newer counts with its own.
const maxWallStale = 2 * time.Second

func (s *Site) wallPart(r *auth.Request) error {
	d, err := s.readWall(r, cluster.Read{MaxStale: maxWallStale})
	if err != nil {
		return err
	}
	return s.part(r, "counts", d)
}

func (s *Site) readWall(r *auth.Request, how cluster.Read) (d ui.Wall, err error) {
	r.KeepPaired()
	err = s.readToday(r, how, &d.Live, func(tx *access.Scope, day attendance.Day) error {
		classes, others, err := readClasses(tx, day)
		if err != nil {
			return err
		}
		if !tx.Everyone() { // the groups were selected for this display
			classes = append(classes, others...)
		}
		d.School = tx.Params().School
		d.Count = countOf(classes...)
		for _, card := range cardsOf(r, classes) {
			if card.People == 0 {
				continue
			}
			// The cells must reveal neither who is away nor why.
			card.Missing = card.People - card.Arrived
			card.Cells = slices.Concat(
				slices.Repeat([]ui.Code{ui.Present}, card.Arrived), slices.Repeat([]ui.Code{ui.NotYet}, card.Missing))
			d.Classes = append(d.Classes, card)
		}
		site, err := tx.SiteFacts(day.Only())
		if _, minute := tx.Params().Zone.Day(tx.Now()); site.Version(day) != nil {
			d.Banner = bannerOf(site.Sessions(day), attendance.Minute(minute), d.Count)
		}
		return err
	})
	return d, err
}

// From how many minutes before them the wall shows the start and the end of a session.
const announceStart, announceEnd attendance.Minute = 90, 15

// bannerOf returns what the wall shows about the sessions of a day at a minute.
func bannerOf(sessions []attendance.Hours, now attendance.Minute, c ui.Count) ui.Banner {
	if len(sessions) == 0 {
		return ui.Banner{Kind: "off"}
	}
	for _, h := range sessions {
		switch {
		case now < h.Start-announceStart || now > h.End:
		case now < h.Start:
			return ui.Banner{Kind: "starts", At: wallTime(h.Start), Number: int(h.Start - now)}
		case now >= h.End-announceEnd:
			return ui.Banner{Kind: "ends", At: wallTime(h.End)}
		case now < h.AbsentFrom:
			return ui.Banner{Kind: "started", At: wallTime(h.Start)}
		default:
			return ui.Banner{Kind: "share", Number: 100 * c.Arrived / max(1, c.People)}
		}
	}
	return ui.Banner{}
}
