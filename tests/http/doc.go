// Package http contains the black-box tests of package httpapi: the JSON API, the stream and the pages.
//
// A test calls newWorld or newSchool, which run the real handlers and state machine on one fake in-process node.
// Every JSON response is validated against openapi.yaml. After a full run, TestMain fails if any part of that
// contract was not exercised. This check requires a single test binary, so all tests are in one package.
//
// File names are prefixed by area:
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
//	year_      class lists and reports across a change of the school year
package http
