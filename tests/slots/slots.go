// Package slots lists the checks that are too long for every run of CI. Each slot takes about two minutes on two
// cores with a warm build cache. CI runs the slot whose turn it is, and make test-full runs them all.
//
// A long test calls [SkipUnlessLong], or [Long] to choose its size. Both fail a test that is in no slot.
package slots

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Slot is one call of make.
type Slot struct {
	Name   string
	Make   []string // targets and variables
	Long   []string // the long tests that it runs
	Debian []string // packages that it needs beyond those of every run
}

// All has the slots in the order of their turns.
var All = slices.Concat(
	[]Slot{
		long("first-start", "./tests/system", "TestFirstStartLeadsToASignIn",
			"TestNightlyFileAndSheetRestoreTheSchoolDespiteCrashes", "TestSchoolGrowsByTokensAndLosesItsFirstServer"),
		long("year", "./tests/system", "TestSchoolLivesAYearByTheGuide"),
		long("messages", "./tests/system", "TestMessagesOfAMorningWithAnOutage"),
		long("from-home", "./tests/system", "TestParentReportsASickChildThroughATunnel").with("openssh-server"),
		long("mornings", "./school/parents/notices", "TestMornings"),
		long("package", "./tests/system", "TestPackageLeadsFromItsLinkToTheFirstCard",
			"TestPackageKeepsTheDataFromUpgradeToPurge", "TestMakeInstallWorksInAClone").with("systemd"),
		long("windows", "./tests/system", "TestWindowsKeepsCheckInsThroughKillsAndARestore",
			"TestWindowsOpensTheSetupAndContinuesAsAService").with("wine", "wine64"),
		long("certificates", "./node/certs/acme ./node/serve",
			"TestOrdersAtPebble", "TestCertificateOfPebbleIsIssuedRenewedAndServedByAllNodes"),
		long("load", "./tests/system", "TestClusterGrowsAndShrinksUnderLoad", "TestStreamHasNoGapAcrossNodes",
			"TestNodeReturnsBySnapshotAfterLongAbsence"),
		long("files", "./tests/system ./school/imports/table ./httpapi ./tests/deploy",
			"TestLargeImportFitsTheDefaultContainer", "TestLargeFilesAreReadOrRefusedByName",
			"TestDownloadsOpenRightInLibreOffice", "TestRulesLoad").with("libreoffice-calc", "prometheus"),
		long("disks", "./cluster ./cluster/raftlog ./tests/compat",
			"TestPurgesUnderFaultsKeepEveryDecision", "TestPowerLossKeepsTheLog", "TestFlippedBitsAreFound"),
		long("letters", "./tests/schoolday", "TestJudgeMatchesModel"),
		long("rolls", "./school/register", "TestKeptRollsEqualFreshOnes", "TestKeptLettersEqualFreshOnes",
			"TestIndexesEqualFreshOnesAfterRestoresPruningAndShifts"),
		long("devices", "./tests/browser", "TestPrintedCardsThroughTheCameraWithTheLeaderKilledAreOneRecordEach",
			"TestStubbornPhoneChecksIn", "TestStubbornKioskSendsCardsAndPromisesNothingFalse",
			"TestTripOfAClassTakesTwoTapsAndIsOneRow"),
		long("teaching", "./tests/browser", "TestDayOfLessonsOnAPhone"),
		long("looks-of-pages", "./tests/browser", "TestPagesAreAccessible", "TestPagesAreAccessibleInIndonesian"),
		long("looks-of-states", "./tests/browser", "TestPageOpensOffline", "TestDashboardUpdatesInPlace",
			"TestThreeDesksOnOneMorning", "TestPrintedLinkHasOneLimitOnAllNodesAndReadsWithoutAQuorum",
			"TestCardsOfNextWeeksClassArePrintedFromTheTableAndScan",
			"TestImportedPupilSignsInWithTheirSlip", "TestFrontDeskLinksTheCardThatTheKioskDidNotKnow",
			"TestQueueAndExportPagesUpdateThemselves", "TestReceiptsAreAccessible",
			"TestAreaIsDrawnByWalkingAndFlagsACheckInWithoutAQuorum",
			"TestPhoneScansTheCodeOfAnOfflineScreenAndIsFlaggedWhenItIsShared",
			"TestPrintedRecapEqualsTheScreenAndHasOnePageForEachClass",
			"TestJournalIsAccessibleAndPrintsWithItsSignatures",
			"TestTimesheetAndSummaryOfFiftyPrintOnOnePage", "TestWallFollowsArrivalsUntilItIsRevoked",
			"TestDayWithoutPowerGoesFromTheQuestionToTheSignedSheet", "TestFirstPageWithAChecklistIsAccessible"),
		long("verdict", "./tests/system", "TestVerdictAgreesWithACheckInUnderEveryFault"),
		long("chaos", "./tests/system", "TestChaos").set("RACE=1"),

		call("simulation", "simulation", "SIMULATE=90s"),
		call("mysql", "mysql-test"),
		call("from-0.1.0", "upgrade-test", "HADIR_UPGRADE_FROM=0.1.0"),
		call("from-0.2.0", "upgrade-test", "HADIR_UPGRADE_FROM=0.2.0"),
		call("from-0.3.0", "upgrade-test", "HADIR_UPGRADE_FROM=0.3.0"),
		call("dist", "dist"),
		call("other-systems", "build-other-systems", "check-peers"),
		call("date", "test", "DATE=future", "PKG=./..."),

		race("cluster-1", "./cluster").set("RUN=^Test[A-L]"),
		race("cluster-2", "./cluster").set("SKIP=^Test[A-L]"),
		race("httpapi-1", "./httpapi").set("RUN=^Test[A-Q]"),
		race("httpapi-2", "./httpapi").set("SKIP=^Test[A-Q]"),
		race("state", "./fsm ./store ./tests/compat"),
		race("export", "./export/... ./tests/export"),
		race("commands", "./cmd/... ./node/... ./demo/... ./client/..."),
		race("rest", "./... -./cluster -./httpapi -./fsm -./store -./export/... -./cmd/... -./node/... -./demo/... "+
			"-./client/... -./tests/..."),
	},
	shares("cases", 8),
	shares("fuzz", 3),
	shares("mutants", 16),
)

func call(name string, args ...string) Slot { return Slot{Name: name, Make: args} }

// long returns a slot that runs some long tests of some packages.
func long(name, packages string, tests ...string) Slot {
	s := call(name, "test", longVariable+"=1", "PKG="+packages, "RUN=^("+strings.Join(tests, "|")+")$$")
	s.Long = tests
	return s
}

func race(name, packages string) Slot { return call("race-"+name, "test", "RACE=1", "PKG="+packages) }

// shares returns n slots that share the work of a target.
func shares(target string, n int) (all []Slot) {
	for i := 1; i <= n; i++ {
		all = append(all, call(fmt.Sprint(target, "-", i), target, fmt.Sprintf("SHARE=%d/%d", i, n)))
	}
	return all
}

func (s Slot) with(packages ...string) Slot {
	s.Debian = packages
	return s
}

func (s Slot) set(variable string) Slot {
	s.Make = append(s.Make, variable)
	return s
}

// ErrUnknown means that a word is neither the name of a slot, nor a number, nor "all".
var ErrUnknown = errors.New("no such slot: make slots lists them")

// Choose returns the slots of some words. A word is a name, "all", or a number: 0 is the first slot, and the numbers
// begin again after the last.
func Choose(words ...string) (chosen []Slot, err error) {
	for _, word := range words {
		named := slices.IndexFunc(All, func(s Slot) bool { return s.Name == word })
		turn, err := strconv.Atoi(word)
		switch {
		case word == "all":
			chosen = append(chosen, All...)
		case named >= 0:
			chosen = append(chosen, All[named])
		case err == nil && turn >= 0:
			chosen = append(chosen, All[turn%len(All)])
		default:
			return nil, fmt.Errorf("%q: %w", word, ErrUnknown)
		}
	}
	if len(chosen) == 0 {
		return nil, ErrUnknown
	}
	return chosen, nil
}
