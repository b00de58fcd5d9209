package pages

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/httpapi/auth"
)

// This file declares the URL paths of the pages, so that a page can link to another. A comment explains each path whose
// name does not describe its page.

// These are the paths of the menus and the general pages.
const (
	accountPath  = "/account"
	auditPath    = "/admin/audit"
	journalPath  = "/admin/journal" // refused requests
	mePath       = "/me"
	adminPath    = "/admin"
	dataPath     = "/admin/data"
	settingsPath = "/admin/settings"
	undoPath     = "/undo/{id}" // the id is the sequence number of an event
)

// These are the paths of the pages for the school day.
const (

	// firstPath is the start page. The icon on a phone's home screen also opens it.
	firstPath = "/"

	batchesPath    = "/note-batches" // leave for many people at once
	batchPath      = batchesPath + "/{id}"
	classBatchPath = "/groups/{id}/notes"
	doubtsPath     = "/doubts" // today's signs of cheating
	deskPath       = "/desk"   // the front desk, which receives late pupils
	deskHoursPath  = deskPath + "/hours"
	historyPath    = "/history"
	checkInPath    = "/check-in"
	noticesPath    = deskPath + "/messages" // automatic messages to guardians
	onlinePath     = "/online"

	// dayPath is the route of a person's day.
	dayPath = "/people/{id}/days/{date}"

	recordsPath    = "/records" // the list of check-ins
	reviewsPath    = "/reviews" // check-ins that wait for a person's decision
	sickReportPath = historyPath + "/sick"
	teachingPath   = "/teaching"
	untakenPath    = "/admin/not-taken" // days on which attendance was not taken
)

// These are the paths of the reports.
const (
	monthEndPath        = "/month-end"
	recapPath           = "/recap" // the attendance report of a month or a semester
	absenteesPath       = "/recap/absentees"
	summaryPath         = "/recap/summary"
	classNotesPath      = "/recap/notes"
	pupilSheetPath      = "/people/{id}/semester"
	earlierTotalsPath   = "/recap/{id}/earlier-totals"
	atRiskPath          = "/at-risk"
	weeksPath           = "/weeks"
	pupilsPath          = "/pupils"
	limitsPath          = "/admin/limits"        // the absences from which a pupil is at risk
	summonsPath         = "/people/{id}/summons" // a letter that invites the guardians to school
	teachingJournalPath = "/teaching/journal"
	timesheetsPath      = "/timesheets"
)

// These are the paths of the pages that manage the servers.
const (
	serversPath      = "/admin/servers"
	addServerPath    = serversPath + "/add"
	removeServerPath = serversPath + "/{server}/remove"
	addressPath      = "/admin/address"
	authorityPath    = addressPath + "/authority" // the certificate authority
	backupsPath      = "/admin/backups"
	sheetPath        = backupsPath + "/sheet" // the printed recovery sheet

	// certificatePath is also served over plain HTTP, because its readers do not trust the school's CA yet.
	certificatePath = "/certificate"

	clockPath   = "/admin/clock"
	clusterPath = "/cluster"
	exportPath  = "/admin/export"

	// findServersPath is the page for servers that have got new addresses. It needs no quorum.
	findServersPath = serversPath + "/find"

	fromHomePath = "/admin/home" // access from outside the school's network
	queuePath    = "/admin/queue"
	replicasPath = "/admin/replicas"
	restoredPath = "/admin/restored"
)

// These are the paths of the pages for devices and cards.
const (
	cardsPath        = "/admin/cards"
	readerPath       = "/reader" // below cardsPath and auth.KioskPath
	machineFilesPath = "/admin/machine-files/"
	machinesPath     = "/admin/machines" // fingerprint and face terminals
	machinePath      = machinesPath + "/{id}"
	allCardsPath     = cardsPath + "/print"
	printPath        = cardsPath + "/{id}/print"
	barcodesPath     = "/admin/barcodes"

	// reissuePath is the route on which a pupil gets a new card.
	reissuePath = "/people/{id}/card"

	tokensPath = "/admin/tokens"
)

// These are the paths of the pages for guardians, and about them.
const (
	childPath = auth.FamilyPath + "/{id}"

	// demoGatewayPath is where the load balancer of a demo serves the demo's gateway.
	demoGatewayPath = "/demo/gateway"

	gatewayPath = "/admin/gateway"

	// guardiansPath is the route of a pupil's guardians.
	guardiansPath = "/people/{id}/guardians"

	reportPath        = childPath + "/report"    // a guardian requests leave
	askKeyPath        = auth.FamilyPath + "/ask" // a guardian requests a one-time key
	linksPath         = "/groups/{id}/links"     // the guardians' secret links
	allLinksPath      = "/admin/links"
	familySignOutPath = auth.FamilyPath + "/sign-out"
)

// These are the paths of the pages that set up the school.
const (
	bellsPath          = "/admin/bells" // the times of the lesson periods
	calendarPath       = "/admin/calendar"
	calendarEntryPath  = calendarPath + "/entries/{id}"
	calendarImportPath = calendarPath + "/import"
	checklistPath      = "/admin/checklist"
	dutiesPath         = "/admin/duties"
	groupsPath         = "/admin/groups"
	importPath         = "/admin/people/import"
	importsPath        = "/admin/imports/"
	letterheadPath     = "/admin/letterhead"
	hoursPath          = "/admin/hours"
	ownHoursPath       = hoursPath + "/own"
	paramsPath         = "/admin/params"
	firstDayPath       = "/admin/first-day"
	peoplePath         = "/admin/people"
	peopleFilePath     = peoplePath + "/export"
	selectionPath      = peoplePath + "/selection"
	movePath           = peoplePath + "/move"
	returnsPath        = peoplePath + "/returns"
	leaversPath        = peoplePath + "/leavers"
	removalPath        = peoplePath + "/removal"
	placesPath         = "/admin/places"
	accessPath         = "/admin/access"
	promotionPath      = "/admin/promotion" // moving pupils up at the end of the school year
	schedulePath       = "/admin/schedule"
	timePath           = "/admin/time"
)

func classPath(group uint64) string { return fmt.Sprint("/groups/", group) }

// pathOf returns a route with an id in place of its variable.
func pathOf(route string, id uint64) string { return strings.Replace(route, "{id}", fmt.Sprint(id), 1) }

// localPath matches the paths to which a form may redirect after saving. It cannot match the URL of another site, such
// as //example.com.
var localPath = regexp.MustCompile(`^(/|(/[a-z0-9-]+)+)$`)
