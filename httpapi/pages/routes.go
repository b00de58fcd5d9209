package pages

import (
	"net/http"

	"hadir/attendance"
	"hadir/httpapi/auth"
	"hadir/school/access"
	"hadir/school/imports/table"
	"hadir/ui"
)

// Paths that pages link to.
const (
	accountPath   = "/account"
	checkInPath   = "/check-in"
	historyPath   = "/history"
	deskPath      = "/desk"
	morePath      = "/more"
	adminPath     = "/admin"
	peoplePath    = "/admin/people"
	importPath    = "/admin/people/import"
	importsPath   = "/admin/imports/"
	groupsPath    = "/admin/groups"
	promotionPath = "/admin/promotion"
	cardsPath     = "/admin/cards"
	readerPath    = "/reader" // below cardsPath and auth.KioskPath
	machinesPath  = "/admin/machines"
	machinePath   = machinesPath + "/{id}"
	auditPath     = "/admin/audit"
	journalPath   = "/admin/journal"
	paramsPath    = "/admin/params"
	tokensPath    = "/admin/tokens"
	queuePath     = "/admin/queue"
	exportPath    = "/admin/export"
	recordsPath   = "/records"
	reviewsPath   = "/reviews"
	doubtsPath    = "/doubts"
	onlinePath    = "/online"
)

type handler = func(*auth.Request) error

func get(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true}
}

func part(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access, Do: do, Page: true, Part: true}
}

func post(path string, access access.Access, do handler) auth.Route {
	return auth.Route{Method: http.MethodPost, Path: path, Access: access, Do: do, Page: true}
}

// upload returns the route of a large form for administrators.
func upload(path string, maxBytes int64, do handler) auth.Route {
	return post(path, access.Admins, do).WithBody(maxBytes)
}

func file(path string, do handler) auth.Route {
	return auth.Route{Method: http.MethodGet, Path: path, Access: access.Anyone, Do: do}
}

// Routes returns the route table of the pages, with the routes that those in adminMenu declare themselves.
func (s *Site) Routes() []auth.Route {
	lists := access.Staff.About(access.People)
	person := access.Admins.About(access.Person)
	pupil, class := access.Staff.About(access.Person), access.Staff.About(access.OneGroup)
	table := []auth.Route{
		get("/", access.Browsers.About(access.Self), s.firstPage),
		get(checkInPath, access.SignedIn.About(access.Self), s.home),
		post("/sign-in", access.Browsers, s.signIn),
		post("/sign-out", access.Browsers, s.signOut).ForRescue(),
		post("/sign-out/everywhere", access.SignedIn.About(access.Self), s.signOutEverywhere).ForRescue(),
		post(checkInPath, access.SignedIn.About(access.Self), s.checkIn).ForCheckIn(),
		part("/today", access.SignedIn.About(access.Self), partOf(s, "today", s.latestToday)),
		part("/pulse", access.Browsers, s.pulsePart),
		{Method: http.MethodGet, Path: "/health", Access: access.Admins, Do: s.sendHealth, OpenTo: s.HealthAllow},
		get(historyPath, access.SignedIn.About(access.Self), blank(s.showHistory)),
		post(historyPath, access.SignedIn.About(access.Self), submit(historyPath, "requested", s.showHistory, requestLeave)),
		get(morePath, access.Staff, s.more),
		get(accountPath, access.SignedIn.About(access.Self), s.account),
		post(accountPath+"/password", access.SignedIn.About(access.Self), s.changePassword).ForRescue(),
		post(accountPath+"/sessions", access.SignedIn.About(access.Self), s.endOwnSession),
		get("/groups", lists, screenOf(s, "dashboard", s.readGroups)),
		part("/groups/list", lists, partOf(s, "grouplist", s.readGroups)), // before {id}, which would match
		get("/groups/{id}", class, s.class),
		part("/groups/{id}/board", class, partOf(s, "classboard", s.readClass)),
		part("/groups/{id}/members", class, partOf(s, "members", s.readGroup)),
		get("/groups/{id}/roll-call", class, blank(s.showRollCall)),
		post("/groups/{id}/roll-call", class, submit("/groups/{id}", "called", s.showRollCall, takeRollCall)),
		post("/notes/{id}", access.SignedIn.About(access.Person), button(setNoteState)),
		post("/people/{id}/notes", pupil, button(excuseButton)),
		post("/people/{id}/check-in", pupil, button(s.checkInByHand)).ForCheckIn(),
		get(dayPath, pupil, blank(s.showPersonDay)),
		post(dayPath+"/notes", pupil, submit(dayPath, "fact_saved", s.showPersonDay, excuse)),
		post(dayPath+"/corrections", pupil, submit(dayPath, "fact_saved", s.showPersonDay, correct)),
		post(dayPath+"/corrections/delete", pupil, submit(dayPath, "fact_deleted", s.showPersonDay, deleteFact(attendance.CorrectionFact))),
		get(dayPath+"/slip", pupil, blank(s.showSlip)),
		post(dayPath+"/slip", pupil, submit(dayPath+"/slip", "changed", s.showSlip, setLateReason)),
		get(deskPath, access.FrontDesk, blank(s.showFrontDesk)),
		part(deskPath+"/board", access.FrontDesk, s.deskPart),
		post(deskPath+"/hours", access.FrontDesk, submit(deskPath, "fact_saved", s.showFrontDesk, setTodaysHours)),
		post(deskPath+"/hours/delete", access.FrontDesk, submit(deskPath, "fact_deleted", s.showFrontDesk, deleteFact(attendance.SpecialDayFact))),
		get(deskPath+"/cards/{id}", access.FrontDesk, blank(s.showUnknownCard)),
		post(deskPath+"/cards/{id}", access.FrontDesk, submit(deskPath, "card_linked", s.showUnknownCard, linkCard)),
		get(deskPath+"/inside", access.FrontDesk, screenOf(s, "desk", s.readInside)),
		part(deskPath+"/inside/list", access.FrontDesk, partOf(s, "rooms", s.readInside)),
		get(recapPath, lists, blank(s.showRecap)),
		post(recapPath, access.Admins, s.closeMonth),
		get("/dashboard", lists, screenOf(s, "dashboard", s.readDashboard)),
		part("/dashboard/board", lists, partOf(s, "board", s.readDashboard)),
		get(auth.DisplayPath, access.Browsers.And(access.Display).About(access.Self), s.wall),
		post(auth.DisplayPath, access.Browsers.And(access.Display), s.pair),
		part(auth.DisplayPath+"/counts", access.Displays.About(access.People), s.wallPart),
		get(auth.KioskPath+readerPath, access.Kiosks, blank(s.showReaderTest)),
		post(auth.KioskPath+readerPath, access.Kiosks, s.testReader),
		{
			Method: http.MethodPost, Path: auth.KioskPath + "/cards", Access: access.Kiosks, Do: s.checkInCard,
			CheckIn: true,
		},
		get("/cluster", access.Staff, s.cluster),
		part("/cluster/nodes", access.Staff, s.clusterPart),
		part("/n/{node}/api/v1/cluster", access.Staff, withoutFront),
		post("/cluster/transfer", access.Admins, s.transfer),
		get(recordsPath, lists, s.records),
		get(reviewsPath, lists, s.reviews),
		post(reviewsPath, access.Admins, s.decideOutage),
		post(reviewsPath+"/{seq}", access.Admins, s.decideReview),
		get(doubtsPath, lists, screenOf(s, "records", s.readDoubts)),
		part(doubtsPath+"/list", lists, partOf(s, "doubtlists", s.readDoubts)),
		get(onlinePath, lists, s.online),
		part(onlinePath+"/list", lists, partOf(s, "onlinelist", s.readOnline)),

		get(adminPath, access.Admins, s.admin),
		get(peoplePath, access.Admins, s.users),
		post(peoplePath, access.Admins, s.createUser),
		get(importPath, access.Admins, s.importForm), // before {id}, which would match
		get(importPath+"/template", access.Admins, s.importTemplate),
		upload(importPath, maxUpload, s.postImport),
		get(importsPath+"{job}", access.Admins, s.importJob),
		post(importsPath+"{job}", access.Admins, s.confirmImport),
		get(importsPath+"{job}/slips", access.Admins, s.slips),
		get(peoplePath+"/{id}", access.Admins, s.user),
		post(peoplePath+"/{id}", access.Admins, s.editUser),
		post(peoplePath+"/{id}/password", person, s.setPassword),
		post(peoplePath+"/{id}/sessions", person, s.endSessions),
		post(peoplePath+"/{id}/active", person, s.activateUser),
		post(peoplePath+"/{id}/erase", person, s.eraseUser),
		post(peoplePath+"/{id}/class", access.Admins, s.moveUser),
		get(groupsPath, access.Admins, s.groups),
		post(groupsPath, access.Admins, s.createGroup),
		get(groupsPath+"/{id}", access.Admins, s.group),
		post(groupsPath+"/{id}", access.Admins, s.editGroup),
		post(groupsPath+"/{id}/join", access.Admins, s.joinGroup),
		post(groupsPath+"/{id}/leave", access.Admins, s.leaveGroup),
		post(groupsPath+"/{id}/delete", access.Admins, s.deleteGroup),
		get(promotionPath, access.Admins, s.promotion),
		post(promotionPath, access.Admins, s.promote),
		post(promotionPath+"/undo", access.Admins, s.undoPromotion),
		get(cardsPath, access.Admins, screenOf(s, "admin", readCards)),
		get(cardsPath+readerPath, access.Admins, blank(s.showReaderTest)), // before {id}, which would match
		post(cardsPath+readerPath, access.Admins, s.testReader),
		get(cardsPath+"/{id}", access.Admins, blank(s.showEnrolment)),
		post(cardsPath+"/{id}", access.Admins, s.enrol),
		get(machinesPath, access.Admins, blank(s.showMachines)),
		post(machinesPath, access.Admins, submit(machinesPath, "machine_added", s.showMachines, s.addMachine)),
		get(machinesPath+"/{id}", access.Admins, blank(s.showBundle)),
		post(machinesPath+"/{id}", access.Admins, submit(machinesPath, "bundle_decided", s.showBundle, s.decideBundle)),
		post(machinePath+"/address", access.Admins, submit(machinePath, "machine_bound", s.showBundle, bindMachine)),
		post(machinePath+"/read-again", access.Admins, submit(machinePath, "machine_read", s.showBundle, readAgain)),
		upload(machinePath+"/files", table.MaxBytes, s.postMachineFile),
		get(machineFilesPath+"{job}", access.Admins, blank(s.showMachineFile)),
		post(machineFilesPath+"{job}", access.Admins, s.confirmMachineFile),
		get(auditPath, access.Admins, s.audit),
		get(journalPath, access.Admins, s.journal),
		get(paramsPath, access.Admins, s.params),
		post(paramsPath, access.Admins, s.setParams),
		get(tokensPath, access.Admins, s.tokens),
		post(tokensPath, access.Admins, s.createToken),
		post(tokensPath+"/{id}/revoke", access.Admins, s.revokeToken),
		get(queuePath, access.Admins, s.queue),
		part(queuePath+"/numbers", access.Admins, s.queueNumbersPart),
		part(queuePath+"/failed", access.Admins, s.queueFailedPart),
		post(queuePath+"/act", access.Admins, s.actOnQueue),
		post(queuePath+"/parked", access.Admins, s.retryParked),
		get(exportPath, access.Admins, s.export),
		part(exportPath+"/list", access.Admins, s.exportPart),
		post(exportPath+"/act", access.Admins, s.actOnExport),

		get("/api/docs", access.Browsers, s.docs),
		get("/api/docs/components", access.Browsers, screenOf(s, "", components)),
		part("/api/docs/components/sheet", access.Browsers, partOf(s, "samplesheet", components)),
		get("/offline", access.Browsers, s.offline),
		file("/assets/{name}", s.asset),
		file("/sw.js", s.worker),
		file("/manifest.webmanifest", s.manifest),
	}
	table = append(table, s.menuRoutes()...)
	table = append(table, s.restoredRoutes()...)
	table = append(table, s.printedRoutes()...)
	table = append(table, s.guardianRoutes()...)
	table = append(table, s.familyRoutes()...)
	table = append(table, s.linkRoutes()...)
	table = append(table, s.guideRoutes()...)
	table = append(table, s.noticeRoutes()...)
	table = append(table, s.leaveRoutes()...)
	table = append(table, s.batchRoutes()...)
	table = append(table, s.pairedRoutes(auth.KioskPath, access.Kiosk, ui.Kiosk{}, s.kioskState)...)
	table = append(table, s.pairedRoutes(auth.GatePath, access.Gate, ui.Gate{}, gateState)...)
	if s.Operator.Demo != nil {
		table = append(table, post("/cluster/demo", access.Admins, s.actOnDemo))
	}
	for i, route := range table {
		if needsOwnPassword(route) {
			table[i].Do = s.withOwnPassword(route.Do)
		}
	}
	return table
}
