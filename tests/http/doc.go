// Package http contains the black-box tests of the JSON API and the stream, and those that concern all pages. The tests
// of one area of the pages stand beside it, below httpapi/pages. Both use package world.
//
// After a full run, TestMain fails if any part of the contract in openapi.yaml was not exercised. Only the tests of
// this package count, so a test that covers a part of the contract belongs here even if it also opens a page.
//
// File names are prefixed by area:
//
//	access_    sign-in, sessions, passwords, API tokens and permissions
//	checkin_   check-ins, their evidence, their queue and their reviews
//	contract_  the OpenAPI contract, invalid input, fuzz targets and TestMain
//	day_       attendance codes, roll calls, leave, corrections and the front desk
//	device_    kiosks, cards, wall displays, attendance machines and device clocks
//	family_    guardians, their pages and the messages to them
//	harness_   checks of package world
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
