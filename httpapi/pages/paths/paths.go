// Package paths declares the URL paths of the pages, so that a page can link to another. A comment explains each path
// whose name does not describe its page.
package paths

import (
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/httpapi/auth"
)

// These are the paths of the menus and the general pages.
const (
	Account  = "/account"
	Audit    = "/admin/audit"
	Journal  = "/admin/journal" // refused requests
	Me       = "/me"
	Admin    = "/admin"
	Data     = "/admin/data"
	Settings = "/admin/settings"
	Undo     = "/undo/{id}" // the id is the sequence number of an event
)

// These are the paths of the pages for the school day.
const (
	// First is the start page. The icon on a phone's home screen also opens it.
	First = "/"

	Batches    = "/note-batches" // leave for many people at once
	Batch      = Batches + "/{id}"
	ClassBatch = "/groups/{id}/notes"
	Doubts     = "/doubts" // today's signs of cheating
	Desk       = "/desk"   // the front desk, which receives late pupils
	DeskHours  = Desk + "/hours"
	History    = "/history"
	CheckIn    = "/check-in"
	Notices    = Desk + "/messages" // automatic messages to guardians
	Online     = "/online"

	// These are the routes of a club's meetings.
	NewMeeting = "/meetings/new"
	Meeting    = "/meetings/{id}"
	Meetings   = "/groups/{id}/meetings"

	// Day is the route of a person's day.
	Day = "/people/{id}/days/{date}"

	Records    = "/records" // the list of check-ins
	Reviews    = "/reviews" // check-ins that wait for a person's decision
	SickReport = History + "/sick"
	Teaching   = "/teaching"
	Untaken    = "/admin/not-taken" // days on which attendance was not taken
)

// These are the paths of the reports.
const (
	MonthEnd        = "/month-end"
	Recap           = "/recap" // the attendance report of a month or a semester
	Absentees       = "/recap/absentees"
	Summary         = "/recap/summary"
	ClassNotes      = "/recap/notes"
	PupilSheet      = "/people/{id}/semester"
	EarlierTotals   = "/recap/{id}/earlier-totals"
	AtRisk          = "/at-risk"
	Weeks           = "/weeks"
	Pupils          = "/pupils"
	Limits          = "/admin/limits"        // the absences from which a pupil is at risk
	Summons         = "/people/{id}/summons" // a letter that invites the guardians to school
	TeachingJournal = "/teaching/journal"
	Timesheets      = "/timesheets"
)

// These are the paths of the pages that manage the servers.
const (
	Servers      = "/admin/servers"
	AddServer    = Servers + "/add"
	RemoveServer = Servers + "/{server}/remove"
	Address      = "/admin/address"
	Authority    = Address + "/authority" // the certificate authority
	Backups      = "/admin/backups"
	Sheet        = Backups + "/sheet" // the printed recovery sheet

	// Certificate is also served over plain HTTP, because its readers do not trust the school's CA yet.
	Certificate = "/certificate"

	Clock   = "/admin/clock"
	Cluster = "/cluster"
	Export  = "/admin/export"

	// FindServers is the page for servers that have got new addresses. It needs no quorum.
	FindServers = Servers + "/find"

	FromHome = "/admin/home" // access from outside the school's network
	Queue    = "/admin/queue"
	Replicas = "/admin/replicas"
	Restored = "/admin/restored"
)

// These are the paths of the pages for devices and cards.
const (
	Cards        = "/admin/cards"
	Reader       = "/reader" // below Cards and auth.KioskPath
	MachineFiles = "/admin/machine-files/"
	Machines     = "/admin/machines" // fingerprint and face terminals
	Machine      = Machines + "/{id}"
	AllCards     = Cards + "/print"
	Print        = Cards + "/{id}/print"
	Barcodes     = "/admin/barcodes"

	// Reissue is the route on which a pupil gets a new card.
	Reissue = "/people/{id}/card"

	Tokens = "/admin/tokens"
)

// These are the paths of the pages for guardians, and about them.
const (
	Child = auth.FamilyPath + "/{id}"

	// DemoGateway is where the load balancer of a demo serves the demo's gateway.
	DemoGateway = "/demo/gateway"

	Gateway = "/admin/gateway"

	// Guardians is the route of a pupil's guardians.
	Guardians = "/people/{id}/guardians"

	Report        = Child + "/report"        // a guardian requests leave
	AskKey        = auth.FamilyPath + "/ask" // a guardian requests a one-time key
	Links         = "/groups/{id}/links"     // the guardians' secret links
	AllLinks      = "/admin/links"
	FamilySignOut = auth.FamilyPath + "/sign-out"
)

// These are the paths of the pages that set up the school.
const (
	Bells          = "/admin/bells" // the times of the lesson periods
	Calendar       = "/admin/calendar"
	CalendarEntry  = Calendar + "/entries/{id}"
	CalendarImport = Calendar + "/import"
	Checklist      = "/admin/checklist"
	Duties         = "/admin/duties"
	Groups         = "/admin/groups"
	Import         = "/admin/people/import"
	Imports        = "/admin/imports/"
	Letterhead     = "/admin/letterhead"
	Hours          = "/admin/hours"
	OwnHours       = Hours + "/own"
	Params         = "/admin/params"
	FirstDay       = "/admin/first-day"
	People         = "/admin/people"
	PeopleFile     = People + "/export"
	Selection      = People + "/selection"
	Move           = People + "/move"
	Returns        = People + "/returns"
	Leavers        = People + "/leavers"
	Removal        = People + "/removal"
	Places         = "/admin/places"
	Access         = "/admin/access"
	Promotion      = "/admin/promotion" // moving pupils up at the end of the school year
	Schedule       = "/admin/schedule"
	Time           = "/admin/time"
)

// Class returns the path of a group's class page.
func Class(group uint64) string { return fmt.Sprint("/groups/", group) }

// WithID returns a route with an id in place of its variable.
func WithID(route string, id uint64) string { return strings.Replace(route, "{id}", fmt.Sprint(id), 1) }
