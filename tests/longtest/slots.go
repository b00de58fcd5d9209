// Package longtest lists the checks that are too long for make test and make test-system. Each slot takes about two
// minutes on two cores with a warm build cache, and names the folders that it checks. make slot runs the slots whose
// folders have changed, CI runs the slots that .ci/run names, and make test-full runs them all.
//
// A long test calls [Only], or [Enabled] to choose its size. Both fail a test that is in no slot.
package longtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Slot is one call of make.
type Slot struct {
	Name   string
	Make   []string // targets and variables
	Long   []string // the long tests that it runs
	Debian []string // packages that it needs beyond those of every run

	// Folders has the paths of what the slot checks, from the top of the clone: folders with all that is below them,
	// or files. A path may be a pattern of [path.Match]. The files of the long tests need not be named.
	Folders []string
}

// formats are the folders that read what a release has stored, or talk to its nodes.
const formats = "internal/release attendance/pb store cluster/datadir cluster/raftlog cluster/rpc export/migrations " +
	"tests/compat/promises tests/released"

// scripts are the folders that decide whether the pages work in another browser.
const scripts = "ui/src ui/build httpapi/web/request.go tests/browser/webdriver"

// webKit has the packages with which the tests control WebKitGTK.
var webKit = []string{"webkit2gtk-driver", "gir1.2-webkit2-4.1", "python3-gi", "xvfb"}

// All lists the slots.
var All = []Slot{
	long("first-start", "./tests/system", "TestFirstStartLeadsToASignIn",
		"TestNightlyFileAndSheetRestoreTheSchoolDespiteCrashes", "TestSchoolGrowsByTokensAndLosesItsFirstServer").
		checks("node/setup node/choices node/serve cluster/join jobs/backup school/site/backups school/site/servers"),
	long("proxy", "./node/serve", "TestSetupBehindNginxHasOnlyTheAdvertisedAddress").
		checks("node/setup node/serve/https.go httpapi/pages/address.go httpapi/web/proxy.go"),
	long("year", "./tests/system", "TestSchoolLivesAYearByTheGuide").
		checks("school/people school/imports school/reports/recap school/site/checklist httpapi/pages"),
	long("month", "./tests/system", "TestSchoolWithoutAGateLivesAMonthByTheGuide").
		checks("ui/src school/register school/reports/monthend httpapi/pages ui/templates"),
	long("messages", "./tests/system", "TestMessagesOfAMorningWithAnOutage").
		checks("school/parents/notices school/incomplete export/gateway"),
	long("from-home", "./tests/system", "TestParentReportsASickChildThroughATunnel").with("openssh-server").
		checks("deploy/tunnel docs/operate/from-home.md school/site/home school/parents/link httpapi/selfcheck " +
			"httpapi/outside.go httpapi/auth/outside.go node/serve/outside.go httpapi/pages/family*.go"),
	long("press", "./httpapi", "TestEveryOfferOfEveryPageWorks", "TestNoPageAssumesAGateBeforeTheRoll").
		checks("httpapi/pages httpapi/presstest ui/templates school/access"),
	long("mornings", "./school/parents/notices", "TestMornings", "TestKeptOpenItemsEqualFreshOnes").
		checks("school/parents/notices"),
	long("weeks", "./tests/presence", "TestWeeksAgreeWithTheTruth", "TestNoEntryChangesTheLetterOfAClassmate",
		"TestSecondSavesAndDeletedLessonsLeaveNoTrace").
		checks("attendance/*.go school/register school/lessons school/parents/notices tests/presence"),
	long("package", "./tests/system", "TestPackageLeadsFromItsLinkToTheFirstCard",
		"TestPackageKeepsTheDataFromUpgradeToPurge", "TestMakeInstallWorksInAClone").with("systemd").
		checks("deploy/deb deploy/systemd deploy/dist.sh Makefile node/setup node/local"),
	long("hosting", "./tests/system", "TestTwentyHostedSchoolsOutliveAKillAndTheirServer").
		with("systemd", "systemd-container", "dbus", "e2fsprogs", "rclone").
		checks("deploy/host deploy/deb node/host node/local node/serve/hosted.go node/setup/port.go " +
			"cmd/hadir/host.go school/site/hosting docs/operate/hosting.md"),
	long("go-install", "./tests/system", "TestGoAloneInstallsAUsableProgram").
		checks("go.mod cmd/hadir/version.go ui/ui.go ui/assets.go ui/dist docs/operate/source.md"),
	long("windows", "./tests/system", "TestWindowsKeepsCheckInsThroughKillsAndARestore",
		"TestWindowsOpensTheSetupAndContinuesAsAService").with("wine", "wine64").
		checks("node/desktop cmd/hadir/desktop.go */*_windows.go */*/*_windows.go"),
	long("certificates", "./node/certs/acme ./node/serve",
		"TestOrdersAtPebble", "TestCertificateOfPebbleIsIssuedRenewedAndServedByAllNodes").
		checks("node/certs school/site/domain"),
	long("load", "./tests/system", "TestClusterGrowsAndShrinksUnderLoad", "TestStreamHasNoGapAcrossNodes",
		"TestNodeReturnsBySnapshotAfterLongAbsence").
		checks("cluster httpapi/stream"),
	long("files", "./tests/system ./school/imports/table ./httpapi ./tests/deploy",
		"TestLargeImportFitsTheDefaultContainer", "TestLargeFilesAreReadOrRefusedByName",
		"TestDownloadsOpenRightInLibreOffice", "TestRulesLoad").with("libreoffice-calc").
		checks("school/imports school/reports/sheet export/report deploy/prometheus"),
	long("disks", "./cluster ./cluster/raftlog ./tests/compat",
		"TestPurgesUnderFaultsKeepEveryDecision", "TestPowerLossKeepsTheLog", "TestFlippedBitsAreFound").
		checks("store cluster/raftlog cluster/snapshot*.go cluster/retention.go internal/fsync"),
	long("letters", "./tests/schoolday", "TestJudgeMatchesModel").
		checks("attendance/*.go tests/schoolday"),
	long("rolls", "./school/register", "TestKeptRollsEqualFreshOnes", "TestKeptLettersEqualFreshOnes",
		"TestIndexesEqualFreshOnesAfterRestoresPruningAndShifts").
		checks("school/register store/follow.go store/turnouts.go attendance/judge.go attendance/steady.go"),
	long("effects", "./school/register ./fsm", "TestNoLetterChangesOutsideTheEffectOfAnEvent",
		"TestShiftLeavesALessonThatWasChangedWeeksLater").
		checks("attendance/*.go store/register.go store/turnouts.go fsm"),
	long("devices", "./tests/browser", "TestPrintedCardsThroughTheCameraWithTheLeaderKilledAreOneRecordEach",
		"TestStubbornPhoneChecksIn", "TestStubbornKioskSendsCardsAndPromisesNothingFalse",
		"TestTripOfAClassTakesTwoTapsAndIsOneRow", "TestRefusedPartsOfTheBrowserStopNoPage").
		checks("ui/src school/checkin"),
	long("firefox", "./tests/browser", "TestMorningWithOutagesInFirefox").with("firefox-esr").checks(scripts),
	long("webkit", "./tests/browser", "TestMorningWithOutagesInWebKit").with(webKit...).checks(scripts),
	long("prints", "./tests/browser", "TestEveryPrintIsWholeInEachBrowser").with(append(webKit, "firefox-esr")...).
		checks("ui/css ui/templates tests/browser/webdriver"),
	long("teaching", "./tests/browser", "TestDayOfLessonsOnAPhone", "TestTeachersAndKiosksSeeAWrongClock",
		"TestRollAndLessonAskOnAnotherDayThanThePhones", "TestReviewerGivesACheckInAnotherTime").
		checks("school/lessons ui/lesson.go ui/src/lib/rollform.ts httpapi/pages/lesson*.go " +
			"ui/src/lib/compare.ts httpapi/pages/deviceday.go"),
	long("failover", "./tests/browser", "TestPageShowsKillFreezeAndLostMajorityAndLosesNothing",
		"TestPageAtANodeTellsARealFailover").
		checks("ui/src/stage ui/src/cluster.ts ui/templates/stage.html ui/css/cluster.css demo/*.go demo/front " +
			"cluster/elections.go cluster/watch.go httpapi/live/cluster.go"),
	long("looks-of-pages", "./tests/browser", "TestPagesAreAccessible", "TestPagesAreAccessibleInIndonesian").
		checks("ui/css ui/templates ui/texts tests/browser/tour"),
	long("looks-of-states", "./tests/browser", "TestPageOpensOffline", "TestDashboardUpdatesInPlace",
		"TestThreeDesksOnOneMorning", "TestPrintedLinkHasOneLimitOnAllNodesAndReadsWithoutAQuorum",
		"TestCardsOfNextWeeksClassArePrintedFromTheTableAndScan",
		"TestImportedPupilSignsInWithTheirSlip", "TestFrontDeskLinksTheCardThatTheKioskDidNotKnow",
		"TestTeachersAndKiosksSeeAWrongClock",
		"TestQueueAndExportPagesUpdateThemselves", "TestReceiptsAreAccessible",
		"TestRecordsHoldNewRowsBackWhileTheUserReads",
		"TestAreaIsDrawnByWalkingAndFlagsACheckInWithoutAQuorum",
		"TestPhoneScansTheCodeOfAnOfflineScreenAndIsFlaggedWhenItIsShared",
		"TestPrintedRecapEqualsTheScreenAndHasOnePageForEachClass",
		"TestJournalIsAccessibleAndPrintsWithItsSignatures",
		"TestTimesheetAndSummaryOfFiftyPrintOnOnePage", "TestWallFollowsArrivalsUntilItIsRevoked",
		"TestDayWithoutPowerGoesFromTheQuestionToTheSignedSheet", "TestFirstPageWithAChecklistIsAccessible").
		checks("ui/css ui/templates ui/src"),
	long("verdict", "./tests/system", "TestVerdictAgreesWithACheckInUnderEveryFault").
		checks("school/site/health school/incomplete cluster/status.go cluster/stall.go cluster/faults"),
	long("demo", "./cmd/hadir", "TestFullDemoAgreesWithItsSQLCopiesAfterFaults").
		checks("demo/*.go demo/front demo/proc cmd/hadir/demo.go client/chaos/load"),
	long("chaos", "./tests/system", "TestChaos").set("RACE=1").
		checks("client/chaos demo/front demo/proc cluster queue"),

	call("simulation", "simulation", "SIMULATE=90s").
		checks("cluster fsm store queue tests/simulation"),
	call("mysql", "mysql-test").
		checks("export/*.go export/migrations tests/export"),
	call("from-0.1.0", "upgrade-test", "HADIR_UPGRADE_FROM=0.1.0").checks(formats),
	call("from-0.2.0", "upgrade-test", "HADIR_UPGRADE_FROM=0.2.0").checks(formats),
	call("from-0.3.0", "upgrade-test", "HADIR_UPGRADE_FROM=0.3.0").checks(formats),
	call("from-0.4.0", "upgrade-test", "HADIR_UPGRADE_FROM=0.4.0").checks(formats),
	call("dist", "dist").
		checks("deploy/dist.sh deploy/deb go.mod ui/package.json"),
	call("other-systems", "build-other-systems", "check-peers").
		checks("go.mod tests/bench/peers client/api client/bench tests/system/harness */*/*_other.go */*/*_unix.go"),
	call("date", "test", "DATE=future", "PKG=./...").
		checks("internal/clock tests/timeshift school/*/*_test.go httpapi/*_test.go"),

	race("cluster-1", "./cluster").set("RUN=^Test[A-L]").checks("cluster"),
	race("cluster-2", "./cluster").set("SKIP=^Test[A-L]").checks("cluster"),
	race("httpapi-1", "./httpapi").set("RUN=^Test[A-Q]").checks("httpapi"),
	race("httpapi-2", "./httpapi").set("SKIP=^Test[A-Q]").checks("httpapi"),
	race("state", "./fsm ./store ./tests/compat").checks("fsm store"),
	race("export", "./export/... ./tests/export").checks("export"),
	race("commands", "./cmd/... ./node/... ./demo/... ./client/...").checks("cmd node demo client"),
	race("rest", "./... -./cluster -./httpapi -./fsm -./store -./export/... -./cmd/... -./node/... -./demo/... "+
		"-./client/... -./tests/...").
		checks("attendance cluster/*/* httpapi/*/* internal jobs queue redis school ui/*.go ui/guide"),
}

func call(name string, args ...string) Slot { return Slot{Name: name, Make: args} }

// long returns a slot that runs some long tests of some packages.
func long(name, packages string, tests ...string) Slot {
	s := call(name, "test", longVariable+"=1", "PKG="+packages, "RUN=^("+strings.Join(tests, "|")+")$$")
	s.Long = tests
	return s
}

func race(name, packages string) Slot { return call("race-"+name, "test", "RACE=1", "PKG="+packages) }

func (s Slot) with(packages ...string) Slot {
	s.Debian = packages
	return s
}

func (s Slot) set(variable string) Slot {
	s.Make = append(s.Make, variable)
	return s
}

// checks sets the folders of a slot, which are separated by spaces.
func (s Slot) checks(folders string) Slot {
	s.Folders = strings.Fields(folders)
	return s
}

// ErrUnknown means that no slot has a name.
var ErrUnknown = errors.New("no such slot: make slots lists them")

// Named returns the slot with a name, or ErrUnknown.
func Named(name string) (Slot, error) {
	i := slices.IndexFunc(All, func(s Slot) bool { return s.Name == name })
	if i < 0 {
		return Slot{}, fmt.Errorf("%q: %w", name, ErrUnknown)
	}
	return All[i], nil
}
