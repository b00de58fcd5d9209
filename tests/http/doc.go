// Package http contains the black-box tests of package httpapi: the JSON API, the stream and the pages.
//
// A test calls newWorld or newSchool. Both serve the real handlers and the real state machine on one fake node, within
// the test's process. Every JSON response is checked against openapi.yaml. After a full run, TestMain fails if the
// tests have left a part of that contract uncovered. This check needs one test binary, so the tests form one package.
//
// The prefix of a file names its area:
//
//	access_    sign-in, sessions, passwords, API tokens and permissions
//	admin_     settings, the setup checklist, the audit log and retention
//	checkin_   check-ins, their evidence, their queue and their reviews
//	contract_  the OpenAPI contract, invalid input, fuzz targets and TestMain
//	day_       attendance codes, roll calls, leave, corrections and the front desk
//	device_    kiosks, cards, wall displays, attendance machines and device clocks
//	family_    guardians, their pages and the messages to them
//	harness_   the fake node and the helpers that all areas share
//	import_    imports of people and calendars
//	lesson_    lessons and the teaching journal
//	outside_   the outside listener and the public address
//	page_      navigation, menus, headers and live pages
//	people_    users, classes, memberships and promotions
//	press_     crawls that follow every link and submit every form, with package presstest
//	report_    records, recaps, timesheets and downloads
//	schedule_  school hours and special hours
//	server_    cluster members, health, certificates, backups, jobs, exports and hosting
//	stream_    the WebSocket stream
package http
