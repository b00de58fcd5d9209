// Package longtest defines the suites of tests that are too slow for make test and make test-system.
//
// Each suite takes a few minutes on two cores with a warm build cache, and lists the directories that it covers. make
// test-long runs the suites whose directories have changed, CI runs the suites listed in .ci/run, and make test-full
// and the nightly workflow run all suites.
//
// A long test calls [Only], or calls [Enabled] to choose its size. Both functions fail a test that belongs to no
// suite.
package longtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Suite is one call of make.
type Suite struct {
	Name   string
	Make   []string // targets and variables
	Tests  []string // the test functions that it runs at full size
	Debian []string // packages that it needs beyond those of every run

	// Folders has the paths of what the suite checks, from the top of the clone: folders with all that is below them,
	// or files. A path may be a pattern of [path.Match]. The files of the long tests need not be named.
	Folders []string
}

// otherBrowsers lists the packages with which the tests control Firefox and WebKitGTK.
var otherBrowsers = []string{"firefox-esr", "webkit2gtk-driver", "gir1.2-webkit2-4.1", "python3-gi", "xvfb"}

// All lists the suites.
var All = []Suite{
	long("first-start", "./tests/system ./node/serve", "TestFirstStartLeadsToASignIn",
		"TestNightlyFileAndSheetRestoreTheSchoolDespiteCrashes", "TestSchoolGrowsByTokensAndLosesItsFirstServer",
		"TestSetupBehindNginxHasOnlyTheAdvertisedAddress").
		checks("node/setup node/choices node/serve cluster/join jobs/backup school/site/backups school/site/servers " +
			"httpapi/pages/servers/address.go httpapi/web/proxy.go"),
	long("year", "./tests/system", "TestSchoolLivesAYearByTheGuide").
		checks("school/people school/imports school/reports/recap school/site/checklist httpapi/pages"),
	long("class-lists", "./tests/http", "TestClassListsOfGeneratedYears").
		checks("school/classlist school/people school/imports/roster school/reports/recap"),
	long("figures", "./tests/http", "TestReportsOfGeneratedYearsAgree").
		checks("school/reports/recap school/reports/absence school/reports/monthend school/reports/risk"),
	long("mistakes", "./tests/http", "TestUndoneMistakesLeaveNoTrace").checks("school/undo fsm store"),
	long("laws", "./tests/http/laws", "TestEachPressObeysTheLaws", "TestRandomWalksObeyTheLaws").
		checks("school/access school/undo school/facts school/people school/register fsm store"),
	long("month", "./tests/system", "TestSchoolWithoutAGateLivesAMonthByTheGuide").
		checks("ui/src school/register school/reports/monthend httpapi/pages ui/templates"),
	long("messages", "./tests/system", "TestMessagesOfAMorningWithAnOutage").
		checks("school/parents/notices school/incomplete export/gateway"),
	long("from-home", "./tests/system", "TestParentReportsASickChildThroughATunnel").with("openssh-server").
		checks("deploy/tunnel docs/operate/from-home.md school/site/home school/parents/link httpapi/selfcheck " +
			"httpapi/outside.go httpapi/auth/outside.go node/serve/outside.go httpapi/pages/family"),
	long("photos", "./tests/browser", "TestLetterOutlivesTheLeaderAndThenLeavesEveryFile",
		"TestSheetKeepsThePhotoAfterARefusalAndRetriesOnlyThePhoto").
		checks("school/photos internal/picture fsm/photo.go store/photos.go store/wipe.go cluster/retention.go " +
			"httpapi/pages/leave/photo.go ui/src/lib/*photo.ts"),
	long("press", "./tests/http", "TestEveryLinkAndFormOfEveryPageWorks", "TestNoPageAssumesAGateBeforeTheRollCall").
		checks("httpapi/pages tests/http/press* ui/templates school/access"),
	long("survey", "./tests/largeschool", "TestEveryLinkAndFormWorksInALargeSchool",
		"TestWorkbooksFitTheMemoryOfAHostedSchool").
		checks("httpapi/pages ui/templates school/bulk school/reports deploy/nginx tests/largeschool " +
			"tests/http/presstest"),
	long("forms", "./tests/browser", "TestEveryFormOutlivesItsSignIn", "TestPagesAtTheEndOfASignIn").
		checks("ui/src ui/templates httpapi/pages/*/*.html httpapi/pages/account/signin.go"),
	long("mornings", "./school/parents/notices", "TestMornings", "TestKeptOpenItemsEqualFreshOnes").
		checks("school/parents/notices school/gates"),
	long("weeks", "./tests/presence", "TestWeeksAgreeWithTheTruth", "TestNoEntryChangesTheAttendanceCodeOfAClassmate",
		"TestSecondSavesAndDeletedLessonsLeaveNoTrace", "TestDeliveryTimeChangesNoCodeAndNoMark").
		checks("attendance/*.go school/register school/facts school/lessons school/parents/notices tests/presence " +
			"school/gates"),
	long("package", "./tests/system", "TestPackageLeadsFromItsLinkToTheFirstCard",
		"TestPackageKeepsTheDataFromUpgradeToPurge", "TestMakeInstallWorksInAClone").with("systemd").
		checks("deploy/deb deploy/systemd deploy/dist.sh deploy/deploy.mk Makefile node/setup node/local"),
	long("hosting", "./tests/system", "TestTwentyHostedSchoolsOutliveAKillAndTheirServer",
		"TestHostRecoversItsRemoteASchoolAndItself", "TestSchoolOnThreeHostsOutlivesOne").
		with("systemd", "systemd-container", "dbus", "e2fsprogs", "rclone").
		checks("deploy/host deploy/deb node/host node/local node/serve/hosted.go node/setup/port.go " +
			"cmd/hadir/host.go school/site/hosting docs/operate/hosting.md docs/operate/host-recovery.md"),
	long("go-install", "./tests/system", "TestGoAloneInstallsAUsableBinary").
		checks("go.mod cmd/hadir/version.go cmd/hadir/buildui.go demo/run.go ui/ui.go ui/assets.go " +
			"ui/bundles.go ui/bundles ui/build ui/build.mjs ui/package.json ui/.npmrc ui/dist " +
			"docs/operate/source.md"),
	long("windows", "./tests/system", "TestWindowsKeepsCheckInsThroughKillsAndARestore",
		"TestWindowsOpensTheSetupAndContinuesAsAService").with("wine", "wine64").
		checks("node/desktop cmd/hadir/desktop.go */*_windows.go */*/*_windows.go"),
	long("certificates", "./node/certs/acme ./node/serve",
		"TestOrdersAtPebble", "TestCertificateOfPebbleIsIssuedRenewedAndServedByAllNodes").
		checks("node/certs school/site/domain"),
	long("untrusted", "./tests/browser", "TestScreensReportAMissingCertificateUntilItIsInstalled").with("chromium").
		checks("ui/src/lib/certificate.ts ui/src/lib/upkeep.ts ui/src/lib/paired.ts ui/src/sw.ts ui/src/pairing.ts " +
			"httpapi/pages/devices/paired.go school/access/activity"),
	long("three-servers", "./tests/browser", "TestScreensRollCallAndLivePageMoveToAnotherServer",
		"TestOpenPageFollowsAnAdditionAndARemoval", "TestPageOffersTheServersThatItsBrowserDistrusts",
		"TestPhonesKeepTheirFirstReceiptThroughALostQuorum").
		checks("ui/src httpapi/failover.go httpapi/*/failover.go httpapi/pages/page/failover.go queue fsm/checkin.go"),
	long("open-pages", "./tests/browser", "TestDevicesStayRightFromAnUpgradeToALateRestore").
		checks("ui/src ui/assets.go school/resend school/checkin school/register store/losses.go " +
			"store/turnouts.go httpapi/pages/rollcall/resend*.go httpapi/pages/devices"),
	long("new-forms", "./tests/system", "TestFormsStoreTheSameOnPreviousRelease").
		checks("httpapi/pages ui/templates internal/release tests/http/presstest tests/largeschool"),
	long("load", "./tests/system", "TestClusterGrowsAndShrinksUnderLoad", "TestStreamHasNoGapAcrossNodes",
		"TestNodeReturnsBySnapshotAfterLongAbsence").
		checks("cluster httpapi/stream"),
	long("files", "./tests/system ./school/imports/table ./httpapi/pages/reports ./tests/deploy",
		"TestLargeImportFitsTheDefaultContainer", "TestLargeFilesAreReadOrRefusedByName",
		"TestDownloadsOpenRightInLibreOffice", "TestRulesLoad").with("libreoffice-calc").
		checks("school/imports school/reports/sheet export/report deploy/prometheus"),
	long("disks", "./cluster ./cluster/raftlog ./tests/compat",
		"TestPurgesUnderFaultsKeepEveryDecision", "TestPowerLossKeepsTheLog", "TestFlippedBitsAreFound").
		checks("store cluster/raftlog cluster/snapshot*.go cluster/retention.go internal/fsync"),
	long("register", "./school/register ./fsm ./tests/schoolday", "TestEvaluateMatchesModel",
		"TestCachedClassListsEqualFreshOnes", "TestCachedAttendanceCodesEqualFreshOnes",
		"TestIndexesEqualFreshOnesAfterRestoresPruningAndTimeCorrections",
		"TestNoAttendanceCodeChangesOutsideTheEffectOfAnEvent",
		"TestTimeCorrectionSkipsALessonThatWasChangedWeeksLater").
		checks("attendance/*.go school/register store/follow.go store/register.go store/turnouts.go fsm " +
			"tests/schoolday"),
	long("devices", "./tests/browser", "TestPrintedCardsThroughTheCameraWithTheLeaderKilledAreOneRecordEach",
		"TestStubbornPhoneChecksIn", "TestStubbornKioskSendsCardsAndPromisesNothingFalse",
		"TestTripOfAClassTakesTwoTapsAndIsOneRow", "TestRefusedPartsOfTheBrowserStopNoPage",
		"TestPhoneChecksInWhileAFrozenTabBlocksItsDisk", "TestKioskDeliversCardsWhileAFrozenTabBlocksItsDisk").
		checks("ui/src school/checkin"),
	long("browsers", "./tests/browser", "TestMorningWithOutagesInFirefox", "TestMorningWithOutagesInWebKit").
		with(otherBrowsers...).
		checks("ui/src ui/build httpapi/web/request.go tests/browser/webdriver"),
	long("prints", "./tests/browser", "TestEveryPrintIsWholeInEachBrowser").with(otherBrowsers...).
		checks("ui/css ui/templates httpapi/pages/*/*.html tests/browser/webdriver"),
	long("teaching", "./tests/browser", "TestDayOfLessonsOnAPhone", "TestTeachersAndKiosksSeeAWrongClock",
		"TestRollCallAndLessonAskOnAnotherDayThanThePhones", "TestReviewerGivesACheckInAnotherTime",
		"TestPhoneResendsLessonsInOrderAndShowsARefusal", "TestTeachersFirstPageWithoutAGate").
		checks("school/lessons ui/css ui/templates ui/src httpapi/pages/lesson httpapi/pages/rollcall school/resend"),
	long("failover", "./tests/browser", "TestPageShowsKillFreezeAndLostMajorityAndLosesNothing",
		"TestPageAtANodeTellsARealFailover").
		checks("ui/src/stage ui/src/cluster.ts httpapi/pages/servers/stage.html ui/css/cluster.css demo/*.go " +
			"demo/balancer cluster/elections.go cluster/watch.go httpapi/live/cluster.go"),
	long("replicas", "./tests/browser", "TestReplicasPageKeepsACutAfterAReloadAndTheRowsOfADeadNode").
		checks("ui/src/replicas ui/src/replicas.ts httpapi/pages/servers/replicas.html ui/css/replicas.css " +
			"ui/css/cluster.css httpapi/pages/servers/replicas.go"),
	long("looks-of-pages", "./tests/browser", "TestPagesAreAccessible", "TestPagesAreAccessibleInIndonesian").
		checks("ui/css ui/templates httpapi/pages/*/*.html ui/texts tests/browser/tour"),
	long("looks-of-states", "./tests/browser", "TestPageOpensOffline", "TestDashboardUpdatesInPlace",
		"TestThreeDesksOnOneMorning", "TestPrintedLinkHasOneLimitOnAllNodesAndReadsWithoutAQuorum",
		"TestCardsOfNextWeeksClassArePrintedFromTheTableAndScan",
		"TestOperatorCorrectsHowAWorkbookIsRead",
		"TestImportedPupilSignsInWithTheirSlip", "TestFrontDeskLinksTheCardThatTheKioskDidNotKnow",
		"TestQueueAndExportPagesUpdateThemselves", "TestReceiptsAreAccessible",
		"TestRecordsHoldNewRowsBackWhileTheUserReads",
		"TestAreaIsDrawnByWalkingAndFlagsACheckInWithoutAQuorum",
		"TestPhoneScansTheCodeOfAnOfflineScreenAndIsFlaggedWhenItIsShared",
		"TestPrintedRecapEqualsTheScreenAndHasOnePageForEachClass",
		"TestJournalIsAccessibleAndPrintsWithItsSignatures",
		"TestCorrectionIsChosenByItsLetterAndUndoneFromTheDaysList",
		"TestTimesheetAndSummaryOfFiftyPrintOnOnePage", "TestWallFollowsArrivalsUntilItIsRevoked",
		"TestDayWithoutPowerGoesFromTheQuestionToTheSignedSheet", "TestFirstPageWithAChecklistIsAccessible").
		checks("ui/css ui/templates httpapi/pages/*/*.html ui/layout.go ui/src"),
	long("verdict", "./tests/system", "TestHealthStatusAgreesWithACheckInUnderEveryFault").
		checks("school/site/health school/incomplete cluster/status.go cluster/stall.go cluster/faults"),
	long("demo", "./cmd/hadir", "TestFullDemoAgreesWithItsSQLCopiesAfterFaults").
		checks("demo/*.go deploy/deploy.go demo/balancer demo/proc cmd/hadir/demo.go client/chaos/load"),
	long("resize", "./tests/system", "TestDemoFinishesEachChangeOfItsServersDespiteFaults").
		checks("demo/*.go demo/balancer demo/proc cluster/admission.go cluster/promotion.go cluster/removal.go"),
	long("receipts", "./tests/system", "TestPhonesCountAtTheirFirstReceiptInEveryOrderOfReturn").
		checks("queue/*.go fsm/copy.go store/copies.go store/outbox.go"),
	long("chaos", "./tests/system", "TestChaos").set("RACE=1").
		checks("client/chaos demo/balancer demo/proc cluster queue"),

	call("simulation", "simulation", "SIMULATE=90s").
		checks("cluster fsm store queue tests/simulation"),
	call("mysql", "mysql-test").
		checks("export/*.go export/migrations tests/export"),
	call("upgrades", "upgrade-test", "HADIR_UPGRADE_FROM=all").
		checks("internal/release attendance/pb store cluster/datadir cluster/raftlog cluster/rpc export/migrations " +
			"tests/compat/promises tests/released tests/system/upgrade*_test.go"),
	call("builds", "dist", "build-other-systems", "check-peers").
		checks("deploy/dist.sh deploy/deploy.mk deploy/licenses.sh deploy/deb go.mod ui/package.json " +
			"ui/build/licenses.mjs tests/bench/peers client/api client/bench tests/bench/slow " +
			"tests/system/harness */*/*_other.go */*/*_unix.go"),
	call("go-alone", "test-go-alone").
		checks("go.mod tests/needs tests/tools tests/*/main_test.go ui/assets.go"),
	call("date", "test", "DATE=future", "PKG=./...").
		checks("internal/clock tests/timeshift school/*/*_test.go tests/http httpapi/pages/*/*_test.go"),

	race("cluster", "./cluster").checks("cluster"),
	race("http", "./tests/http").checks("httpapi tests/http"),
	race("pages", "./httpapi/pages/...").checks("httpapi/pages tests/http/world"),
	race("state", "./fsm ./store ./tests/compat").checks("fsm store"),
	race("export", "./export/... ./tests/export").checks("export"),
	race("commands", "./cmd/... ./node/... ./demo/... ./client/...").checks("cmd node demo client"),
	race("rest", "./... -./cluster -./fsm -./store -./export/... -./cmd/... -./node/... -./demo/... "+
		"-./client/... -./httpapi/pages/... -./tests/...").
		checks("attendance cluster/*/* httpapi/*/* internal jobs queue redis school ui/*.go ui/guide"),
}

// Full lists the steps of make test-full. The ordinary tests come first, because they find most bugs soonest.
var Full = slices.Concat(
	[]Suite{call("test", "test", "FULL=1")},
	targets("test-system", "test-race"),
	All,
	targets("cases", "fuzz", "mutants", "test-compose"),
)

// targets returns one suite for each target of the Makefile.
func targets(names ...string) (suites []Suite) {
	for _, name := range names {
		suites = append(suites, call(name, name))
	}
	return suites
}

func call(name string, args ...string) Suite { return Suite{Name: name, Make: args} }

// long returns a suite that runs some long tests of some packages.
func long(name, packages string, tests ...string) Suite {
	s := call(name, "test", longVariable+"=1", "PKG="+packages, "RUN=^("+strings.Join(tests, "|")+")$$")
	s.Tests = tests
	return s
}

func race(name, packages string) Suite { return call("race-"+name, "test", "RACE=1", "PKG="+packages) }

func (s Suite) with(packages ...string) Suite {
	s.Debian = packages
	return s
}

func (s Suite) set(variable string) Suite {
	s.Make = append(s.Make, variable)
	return s
}

// checks sets the folders of a suite, which are separated by spaces.
func (s Suite) checks(folders string) Suite {
	s.Folders = strings.Fields(folders)
	return s
}

// ErrUnknown means that no suite has a name.
var ErrUnknown = errors.New("no such long test: make list-long lists them")

// Named returns the step of [Full] with a name, or ErrUnknown.
func Named(name string) (Suite, error) {
	i := slices.IndexFunc(Full, func(s Suite) bool { return s.Name == name })
	if i < 0 {
		return Suite{}, fmt.Errorf("%q: %w", name, ErrUnknown)
	}
	return Full[i], nil
}

// Names returns the names of some suites.
func Names(suites []Suite) (names []string) {
	for _, s := range suites {
		names = append(names, s.Name)
	}
	return names
}
