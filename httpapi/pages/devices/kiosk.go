package devices

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/resend"
)

// A kiosk is a browser at the gate at which people scan their cards. This file serves its state, and records its scans.
// A kiosk queues scans while it is offline. It also keeps each decided scan with a receipt, so that it can send the
// scan again if restoring a backup has lost it. An epoch identifies the event history between two restores.

func (s *Pages) kioskRoutes() []auth.Route {
	cards := auth.Route{
		Method: http.MethodPost, Path: auth.KioskPath + "/cards", Access: access.Kiosks, Do: s.checkInCard,
	}
	return append(s.pairedRoutes[Kiosk](auth.KioskPath, access.Kiosk, s.kioskState), cards.ForCheckIn())
}

// kioskStateJSON is what a kiosk needs to work without a connection.
type kioskStateJSON struct {
	pairedJSON
	// Format is the reader's format, from the kiosk's cookie. Another server than the kiosk's own omits it.
	Format     attendance.CardFormat  `json:"format,omitempty"`
	Departures [][2]attendance.Millis `json:"departures,omitempty"`
	// BySchedule is always true. An open kiosk page of the previous release needs it to leave a scan's direction (in
	// or out) to the holder's schedule.
	BySchedule bool `json:"by_schedule,omitempty"`
	Barcodes   bool `json:"barcodes,omitempty"` // a pupil's number (NIS or NISN) counts as a card

	// A kiosk compares its receipts with these. FormerEpochs has the last surviving event of each earlier epoch.
	School       string            `json:"school"`
	Epoch        string            `json:"epoch"`
	FormerEpochs map[string]uint64 `json:"former_epochs,omitempty"`
	RestoredAt   attendance.Millis `json:"restored_at,omitempty"` // the age of kept scans counts from the restore
}

// kioskDays is the number of days for which a kiosk gets Departures in advance.
const kioskDays = 14

// noteBacklog records a kiosk's report of the cards that it has yet to send. Messages to guardians wait for them, and
// the page after a restore shows them.
func (s *Pages) noteBacklog(r *auth.Request, tx *access.Scope) {
	query := r.HTTP.URL.Query()
	if unsent := query.Get("unsent"); unsent != "" && unsent != "0" {
		s.Devices.NoteBacklog(r.Device.ID, tx.Now())
	}

	unsent, errUnsent := strconv.ParseUint(query.Get("unsent"), 10, 31)
	refused, errRefused := strconv.ParseUint(query.Get("refused"), 10, 31)
	history := tx.Meta().History()
	// Counts from another epoch say nothing about the scans that the last restore has lost.
	if errUnsent == nil && errRefused == nil && query.Get("epoch") == history {
		report := activity.Backlog{History: history, Unsent: int(unsent), Refused: int(refused), At: tx.Now()}
		s.Devices.Backlogs.Note(r.Device.ID, report)
	}
}

// noteUptime records a kiosk's report of the seconds for which it has been able to read cards. That shows whether a
// silent kiosk was merely offline.
func (s *Pages) noteUptime(r *auth.Request, now attendance.Millis) {
	if seconds, err := strconv.ParseUint(r.HTTP.URL.Query().Get("uptime"), 10, 31); err == nil {
		s.Devices.NoteStart(r.Device.ID, now-attendance.Millis(seconds)*1000, now)
	}
}

func (s *Pages) kioskState(r *auth.Request, tx *access.Scope, common pairedJSON) (any, error) {
	s.noteBacklog(r, tx)
	s.noteUptime(r, tx.Now())
	days := attendance.DayRange{Since: tx.Today() - 1, Until: tx.Today() + kioskDays}
	// Read the schedules, from which Departures is computed. days includes yesterday, whose night shift may be running.
	f, err := tx.SiteFacts(days)
	if err != nil {
		return nil, err
	}
	f.Groups = make(map[uint64]attendance.DaySet)
	for _, group := range tx.OwnGroups() { // the kiosk of a group follows its schedule
		f.Groups[group] = attendance.DaySet{days}
	}
	barcodes, err := people.AdmitsBarcodes(tx)
	if err != nil {
		return nil, err
	}
	classes, err := classesWithHours(tx, f)
	if err != nil {
		return nil, err
	}
	// Read what restores have lost, so that the kiosk can find the scans to send again.
	lost, err := tx.LostIntervals()
	if err != nil {
		return nil, err
	}
	losses, err := tx.Losses()
	if err != nil {
		return nil, err
	}

	former := make(map[string]uint64)
	for _, loss := range losses {
		former[loss.History] = loss.Seq
	}
	var format attendance.CardFormat
	if !r.IsFailover() {
		format = keepReader(r)
	}
	return kioskStateJSON{
		pairedJSON: common, Format: format, Departures: f.Departures(days, classes...),
		BySchedule: true, Barcodes: barcodes,
		School: resend.SchoolOf(tx), Epoch: tx.Meta().History(), FormerEpochs: former,
		RestoredAt: lost.RestoredAt(attendance.Span{Until: tx.Now()}),
	}, nil
}

// classesWithHours returns the classes of a kiosk that have pupils and a schedule of their own.
func classesWithHours(tx *access.Scope, site attendance.EvalInput) (classes []uint64, err error) {
	assigned := make(map[uint64]bool)
	for _, fact := range site.Entered {
		if a, ok := fact.Content.(attendance.Assignment); ok {
			assigned[a.GroupID] = true
		}
	}
	groups, err := tx.VisibleGroups()
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		if assigned[g.ID] && g.Kind == attendance.Class && g.Members > 0 {
			classes = append(classes, g.ID)
		}
	}
	return classes, nil
}

// cardResultJSON is what a kiosk shows for a card.
type cardResultJSON struct {
	Look   string            `json:"look"`           // in, out, late, again, stored, unknown, or desk (ask the staff)
	Type   string            `json:"type,omitempty"` // the recorded direction: in or out
	At     attendance.Millis `json:"at,omitempty"`
	Late   attendance.Minute `json:"late,omitempty"`
	Person string            `json:"person,omitempty"`

	// Replaced marks an unknown printed card. Such a card has a holder from the start, so it was replaced, unless it is
	// from another school or its holder was erased.
	Replaced bool `json:"replaced,omitempty"`

	Receipt *cardReceiptJSON `json:"receipt,omitempty"`
}

// cardReceiptJSON identifies the event that has recorded a scan; see [checkin.Receipt].
type cardReceiptJSON struct {
	School string            `json:"school"`
	Epoch  string            `json:"epoch"`
	Seq    uint64            `json:"seq"`
	At     attendance.Millis `json:"at"`
	Type   string            `json:"type,omitempty"`
	Holder uint64            `json:"holder_id,omitempty"`
}

// checkInCard responds with 201 for every decision, and with 202 for a check-in that waits on this node.
func (s *Pages) checkInCard(r *auth.Request) error {
	req, err := checkin.ReadKioskCard(r.ReadJSON())
	if err != nil {
		return err
	}
	req.Received = s.Clock.Now()
	key, err := r.IdempotencyKey()
	if err != nil {
		return err
	}
	req.Key = key
	answer, err := s.CheckIns.CheckIn(r.Context(), r.Caller, req)
	if err != nil {
		return err
	}
	if answer.Queued != nil {
		return r.SendJSON(http.StatusAccepted, cardResultJSON{Look: "stored"})
	}

	// After an error the kiosk sends the card again, and gets the same decision.
	var result cardResultJSON
	_, err = r.Read(cluster.Read{MinIndex: answer.Result.Index}, func(tx *access.Scope) (err error) {
		if result, err = cardResultOf(tx, answer.Result.Outcome); err != nil {
			return err
		}
		result.Replaced = result.Look == "unknown" && req.Body.Badge.Kind == attendance.PrintedCard
		result.Receipt, err = readCardReceipt(tx, answer.Result.Outcome)
		return err
	})
	if errors.Is(err, cluster.ErrBehind) { // The card is decided, and a retry on this node would time out again.
		return r.SendJSON(http.StatusAccepted, cardResultJSON{Look: "stored"})
	}
	if err != nil {
		return err
	}
	return r.SendJSON(http.StatusCreated, result)
}

// readCardReceipt returns the receipt for a decision, or nil if the kiosk must not keep the card.
func readCardReceipt(tx *access.Scope, out attendance.Outcome) (body *cardReceiptJSON, _ error) {
	receipt, ok, err := checkin.ReadReceipt(tx, out)
	if err != nil || !ok {
		return nil, err
	}
	body = &cardReceiptJSON{Epoch: receipt.History, Seq: receipt.Seq, At: receipt.At, Holder: receipt.Holder}
	body.School = resend.SchoolOf(tx)
	if receipt.Kind != 0 {
		body.Type = receipt.Kind.String()
	}
	return body, nil
}

// cardResultOf returns what a kiosk shows for a decision. Tapping the card again never makes a late arrival look on
// time.
func cardResultOf(tx *access.Scope, out attendance.Outcome) (result cardResultJSON, err error) {
	if out.Reason == attendance.UnknownCard {
		return cardResultJSON{Look: "unknown", At: out.At}, nil
	}
	record := out.Record
	if record == nil {
		return cardResultJSON{Look: "desk", At: out.At}, nil
	}

	p, err := register.ReadAttendee(tx, record.UserID, record.At)
	if err != nil {
		return result, err
	}
	classes, err := schoolday.ClassesOf(tx, p.User.ID)
	if err != nil {
		return result, err
	}
	result = cardResultJSON{Look: record.Kind.String(), Type: record.Kind.String(), At: record.FirstSeenAt}
	if tx.Sees(p.User.ID) {
		result.Person = strings.Join(append([]string{shortName(p.User.Name)}, classes...), " · ")
	}
	// mark is the person's attendance code and times. Its ArrivedAt is the arrival that counts.
	mark := p.Mark()
	arrives := record.Kind == attendance.In
	switch {
	// This scan is the arrival that counts, or a repetition of it, and it is late.
	case arrives && mark.ArrivedAt == record.FirstSeenAt && mark.Code == attendance.Late:
		result.Look, result.Late = "late", mark.Late
	// The scan takes back a check-in in the other direction, so it counts at its own time.
	case out.Reason == attendance.Reversal:
		result.At = out.At
	case arrives && mark.ArrivedAt != 0 && mayEndStay(p.User, mark, out):
		result.Look = "stored"
	// The person has arrived earlier, so the kiosk shows that time.
	case arrives && mark.ArrivedAt != 0 && mark.ArrivedAt < record.FirstSeenAt:
		result.Look, result.At = "again", mark.ArrivedAt
	case out.Status == attendance.DuplicateStatus:
		result.Look = "again"
	}
	return result, nil
}

// mayEndStay reports whether a staff member's timesheet may count this second arrival as the departure. For example, a
// teacher arrives at 06:55 and scans again at 13:40. The kiosk then shows "Saved 13:40", because "Already recorded
// 06:55" would suggest that the scan does not count.
func mayEndStay(u attendance.User, m attendance.Mark, out attendance.Outcome) bool {
	since := out.Record.FirstSeenAt.Time().Sub(m.ArrivedAt.Time())
	return u.Role != attendance.Student && out.Status != attendance.DuplicateStatus &&
		since >= time.Duration(attendance.MinStay)*time.Minute
}
