package ui

import (
	"path"

	"github.com/hadir-school/hadir/ui/guide"
)

// Guide is a page of the user guide, which the binary serves from docs/school.
type Guide struct{ guide.Page }

// sections maps the name of a page's template to the section of the guide that the page's help link opens. For example,
// "people#passwords" is the heading Passwords in docs/school/people.md. "" is the guide's first page.
var sections = map[string]string{
	"SignIn":      "people#passwords",
	"AccountPage": "people#passwords",
	"Home":        "phones",
	"Result":      "phones",
	"offline":     "phones#without-a-signal",
	"History":     "letters",

	"UntakenDays": "trouble#a-day-without-power",
	"BulkJob":     "trouble#a-large-change-takes-time",

	"Certificate": "phones#the-first-time",
	"Authority":   "phones#a-new-certificate",

	"Class":       "homeroom",
	"firstroll":   "homeroom#a-school-without-a-gate",
	"offlineroll": "homeroom#without-a-signal",
	"Practice":    "first-week#before-the-first-day",
	"RollCall":    "homeroom#the-roll-call",
	"ClassLists":  "homeroom#the-roll-call",
	"PersonPage":  "desks#a-pupils-day",
	"FrontDesk":   "front-desk",
	"DeskReport":  "front-desk#the-report",
	"Inside":      "front-desk#the-evacuation-list",
	"LateSlip":    "front-desk#at-the-gate",
	"Dashboard":   "principal#the-overview",
	"StandIn":     "principal#a-teacher-is-away",
	"Groups":      "principal#the-overview",
	"Recap":       "recap",
	"SingleSheet": "recap#more-sheets",
	"MonthPapers": "recap#close-a-month",
	"MonthEnd":    "recap#close-a-month",
	"Reviews":     "phones#decide-a-phones-time",
	"Doubts":      "evidence#doubtful-check-ins",
	"Places":      "evidence#the-schools-area",

	"GuardiansPage":  "parents#contact-details",
	"EarlierTotals":  "recap#start-in-mid-semester",
	"ClassGuardians": "parents#contact-details",
	"ReportProgress": "trouble#a-large-change-takes-time",
	"PupilTable":     "counsellor#pupils-needing-attention",
	"Limits":         "counsellor#the-limits",
	"Summons":        "counsellor#the-summons",
	"Weeks":          "counsellor#attendance-by-week",
	"FindPupil":      "counsellor#find-a-pupil",

	"Meeting":         "lessons#clubs-and-dormitories",
	"Meetings":        "lessons#clubs-and-dormitories",
	"TeachingPage":    "lessons#teaching",
	"Lesson":          "lessons#enter-a-lesson",
	"Bells":           "lessons#bell-times",
	"TeachingJournal": "lessons#the-journal",

	"DayMessage": "messages#share-the-day",
	"NewBatch":   "desks#group-leave",
	"Batch":      "desks#group-leave",
	"UndoPage":   "desks#undo",
	"NotePhoto":  "desks#the-photo-of-a-letter",
	"PermitSlip": "front-desk#leaving-during-the-day",

	"People":      "list",
	"NewPerson":   "list#add-a-person",
	"LeaversPage": "list#several-at-once",
	"ReturnsPage": "list#several-at-once",
	"RemovalPage": "list#if-it-goes-wrong",
	"MovePage":    "list#several-at-once",
	"GroupList":   "people#classes-and-departments",
	"GroupPage":   "people#classes-and-departments",
	"Import":      "people#import",
	"ImportJob":   "people#import",
	"Slips":       "people#password-slips",
	"Promotion":   "school-year#a-new-school-year",

	"PastQuestion":      "school-year#dates-in-the-past",
	"SuccessorQuestion": "school-year#leavers",

	"SchoolTime":      "hours#school-time",
	"Schedule":        "hours#school-hours",
	"Calendar":        "hours#days-off-and-special-hours",
	"CalendarFile":    "hours#import-days-off",
	"CalendarPreview": "hours#import-days-off",
	"Duties":          "hours#duties",
	"TodaysHours":     "hours#special-hours-for-today",
	"OwnHours":        "hours#other-schedules",

	"Timesheets": "staff#the-timesheet",

	"Cards":       "cards#enrol-cards",
	"Enrolment":   "cards#enrol-cards",
	"ReaderTest":  "cards#enrol-cards",
	"CardOwner":   "cards#unknown-cards",
	"MachineFile": "machines#without-a-network",
	"Bundle":      "machines#old-check-ins",

	"Reissue":      "cards#if-it-goes-wrong",
	"PrintedCards": "cards#print-cards",
	"Barcodes":     "cards#cards-with-a-barcode",

	"Gateway":     "messages#the-gateway",
	"DemoGateway": "messages#the-gateway",

	"Notices": "messages#were-the-parents-told",

	"AudienceNotice": "trouble#a-server-does-not-answer",

	"Setup":         "install#open-the-link",
	"DemoOutage":    "trouble#a-server-does-not-answer",
	"Starting":      "trouble#a-server-does-not-answer",
	"SetupLocked":   "install#install-the-program",
	"SetupNew":      "install#open-the-link",
	"SetupDone":     "install#open-the-link",
	"SetupJoin":     "install#a-second-and-a-third-server",
	"SetupRestore":  "install#a-new-pc-after-a-loss",
	"Restored":      "install#a-new-pc-after-a-loss",
	"Backups":       "install#backups",
	"RecoverySheet": "install#the-recovery-sheet",
	"FromHome":      "home",
	"Address":       "install#phones-and-https",
	"AddServer":     "install#a-second-and-a-third-server",
	"FindServers":   "install#when-the-servers-get-new-addresses",
	"RemoveServer":  "install#when-one-of-three-breaks",

	"ClockPage": "trouble#the-clock-is-wrong",

	"Access":         "admin#address-and-access",
	"Params":         "admin#settings",
	"LetterheadPage": "admin#logo-and-letterhead",
	"Tokens":         "admin#devices",
	"Pairing":        "admin#devices",
	"Records":        "evidence#todays-check-ins",
	"Audit":          "admin#what-has-happened",
	"Journal":        "admin#what-has-happened",
	"Online":         "admin#the-servers",
	"SinglePC":       "admin#the-servers",
	"Cluster":        "admin#the-servers",
	"Replicas":       "admin#the-servers",
	"Queue":          "admin#the-servers",
	"Export":         "admin#for-the-technician",
	"Docs":           "admin#for-the-technician",
	"Components":     "admin#for-the-technician",

	"GuardianLinks": "parents#the-parents-link",
	"ReplaceAll":    "parents#replace-all-links-or-cards",
	"FamilyEntry":   "family#parents",
	"FamilyAsk":     "parents#without-a-slip",
	"FamilyKey":     "parents#without-a-slip",
	"FamilyHome":    "family#parents",
	"FamilyChild":   "family#parents",
	"FamilyProblem": "family#if-it-goes-wrong",

	"Agenda":     "homeroom",
	"AdminMenu":  "admin",
	"AdminHome":  "admin",
	"Checklists": "first-week",
	"FirstDay":   "hours#the-first-day-that-counts",

	"Me":        "",
	"ErrorPage": "",
	"Guide":     "",
}

// helpFor returns the address of the section that explains a page, or "" if the template has none.
func helpFor(template string) string {
	section, ok := sections[template]
	if !ok {
		return ""
	}
	return path.Join(guide.Path, section)
}

// hostedHelp is the page of the guide for a hosted school: one whose servers a hosting provider runs.
const hostedHelp = guide.Path + "/hosted"

// hostedPages lists the templates whose help link opens hostedHelp at a hosted school, instead of their usual section.
var hostedPages = []string{
	"Setup", "SetupLocked", "SetupNew", "SetupRestore", "SetupDone", "Restored", "Backups", "RecoverySheet", "Queue",
}
