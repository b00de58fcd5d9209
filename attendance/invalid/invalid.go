// Package invalid defines validation errors for the fields of commands, requests and imported files. Each error has a
// [Code] and an English message. Translations are looked up by code.
package invalid

import "fmt"

// Field is an error that describes an invalid field.
type Field struct {
	Name string // "" for the whole body, query or line
	Code Code
	Args []any // arguments of the text
}

// New returns an invalid field.
func New(name string, code Code, args ...any) Field { return Field{name, code, args} }

// Error implements error.
func (f Field) Error() string {
	if f.Name == "" {
		return f.Text()
	}
	return f.Name + " " + f.Text()
}

// Text returns the error in English. It continues a sentence that begins with the name of the field.
func (f Field) Text() string { return fmt.Sprintf(texts[f.Code], f.Args...) }

// Code identifies an error.
type Code string

// Codes for any field. Here and below, a comment beside a code lists the arguments of its message.
const (
	Missing    Code = "missing"
	Unknown    Code = "unknown"
	Repeated   Code = "repeated"
	Malformed  Code = "malformed"
	NotUTF8    Code = "not_utf8"
	Control    Code = "control"
	Spaces     Code = "spaces"
	TooLong    Code = "too_long"  // maximum in bytes
	TooShort   Code = "too_short" // minimum in characters
	TooMany    Code = "too_many"  // maximum number of items
	Choice     Code = "choice"    // the choices
	OutOfRange Code = "out_of_range"
	Range      Code = "range"    // minimum, maximum
	After      Code = "after"    // another field
	Conflict   Code = "conflict" // the other field
	Requires   Code = "requires" // the other field
	OneOf      Code = "one_of"   // fields of which exactly one is needed
	Overlap    Code = "overlap"  // the other field
	NoChange   Code = "no_change"
	Future     Code = "future"
	Cursor     Code = "cursor"
)

// NotYet is the code for a corrected arrival in the future.
const NotYet Code = "not_yet"

// Codes for lessons.
const (
	ManyCharacters Code = "many_characters" // maximum
	NotBegun       Code = "not_begun"
	NotInGroup     Code = "not_in_group" // id
)

// Codes for a value of the wrong type.
const (
	NotJSON    Code = "not_json"
	NotObject  Code = "not_object"
	NotString  Code = "not_string"
	NotBoolean Code = "not_boolean"
	NotNumber  Code = "not_number"
	NotID      Code = "not_id"
	NotList    Code = "not_list"
	List       Code = "list" // maximum number of items
	NotTime    Code = "not_time"
	NotDay     Code = "not_day"
	NotMonth   Code = "not_month"
	NotMinute  Code = "not_minute"
	NotAddress Code = "not_address"
	BadItem    Code = "bad_item"
)

// Codes for templates with placeholders such as {phone}.
const (
	Placeholder Code = "placeholder" // the unknown placeholder, the known placeholders
	NotURL      Code = "not_url"
	NotHeaders  Code = "not_headers"
	NotBody     Code = "not_body"
)

// Codes about users and groups.
const (
	Email         Code = "email"
	NotWord       Code = "not_word"
	NotCard       Code = "not_card"
	Masked        Code = "masked"
	Common        Code = "common"
	Taken         Code = "taken"
	TakenSerial   Code = "taken_serial"
	NoUser        Code = "no_user" // id
	Student       Code = "student" // id
	Teaches       Code = "teaches"
	LastAdmin     Code = "last_admin"
	NewGroup      Code = "new_group"
	ManyGroups    Code = "many_groups"     // name
	ClassExists   Code = "class_exists"    // name
	InClosedMonth Code = "in_closed_month" // the last such month
)

// Codes about schedules.
const (
	NotWeek      Code = "not_week"
	SessionOrder Code = "session_order"
)

// Codes about earlier totals: the days that a pupil missed before hadir recorded the pupil's attendance.
const (
	ManyMissed Code = "many_missed" // number of school days
	Counted    Code = "counted"     // first day that needs no totals
)

// Codes about guardians and phone numbers.
const (
	NotPupil   Code = "not_pupil"
	NotPhone   Code = "not_phone"
	LostDigits Code = "lost_digits"
	TwoPhones  Code = "two_phones"

	WhosePhone    Code = "whose_phone"    // titles
	SharedPhone   Code = "shared_phone"   // number, lines
	KeptPhone     Code = "kept_phone"     // stored number, number in the file
	ReplacedPhone Code = "replaced_phone" // stored number, new number
	ThirdGuardian Code = "third_guardian"
)

// Codes about places, the geofences of the school.
const (
	NotPolygon Code = "not_polygon" // maximum number of corners
	FarApart   Code = "far_apart"
	Crossing   Code = "crossing"
)

// Codes for spreadsheet files. Package table describes the limits.
const (
	NotText          Code = "not_text"
	OtherFormat      Code = "other_format" // format
	NoTable          Code = "no_table"     // format
	Archive          Code = "archive"      // format
	Protected        Code = "protected"
	EmptyPage        Code = "empty_page"
	ManyBytes        Code = "many_bytes"         // limit
	Unpacked         Code = "unpacked"           // limit
	ManyRows         Code = "many_rows"          // limit
	ManyColumns      Code = "many_columns"       // limit
	ManyCells        Code = "many_cells"         // limit
	ManyValues       Code = "many_values"        // limit
	ManyTitles       Code = "many_titles"        // limit
	ManySheets       Code = "many_sheets"        // limit
	ManyMerges       Code = "many_merges"        // limit
	ManyStyles       Code = "many_styles"        // limit
	ManyTexts        Code = "many_texts"         // limit
	MuchText         Code = "much_text"          // limit
	LongRow          Code = "long_row"           // limit
	LongCell         Code = "long_cell"          // limit
	NoResult         Code = "no_result"          // column
	AboveHeader      Code = "above_header"       // line
	LateHeader       Code = "late_header"        // line
	BelowOtherHeader Code = "below_other_header" // line
)

// Reasons to skip a line or a sheet.
const (
	Title          Code = "title"
	RepeatedHeader Code = "repeated_header"
	OtherHeader    Code = "other_header"
	Numbering      Code = "numbering"
	Total          Code = "total"
	Signature      Code = "signature"
	Note           Code = "note"
	NoValue        Code = "no_value"
	HiddenSheet    Code = "hidden_sheet"
	NoTableOnSheet Code = "no_table_on_sheet"
)

// Codes for user imports. NIS and NISN are a pupil's numbers within the school and nationally, and NIP is an
// employee's number.
const (
	EmptyFile    Code = "empty_file"
	Encoding     Code = "encoding"
	Quotes       Code = "quotes"      // line
	Columns      Code = "columns"     // number in the line, number in the header
	TwoColumns   Code = "two_columns" // name
	NoHeader     Code = "no_header"
	Workbook     Code = "workbook"
	NoIdentifier Code = "no_identifier"
	Rounded      Code = "rounded"
	ManyClasses  Code = "many_classes"
	SecondClass  Code = "second_class"
	OtherName    Code = "other_name"    // stored name, name in the line
	OtherParents Code = "other_parents" // name
	OwnAccount   Code = "own_account"
	Role         Code = "role"  // word
	Twice        Code = "twice" // line
	Deactivated  Code = "deactivated"
	NotJoined    Code = "not_joined" // reason
	Refused      Code = "refused"    // reason
)

// Codes for the column titles and cells of a user import. A post is an employee's job title, and a leaver is a
// deactivated person.
const (
	NoNameColumn   Code = "no_name_column"
	NoLetter       Code = "no_letter"
	OnlyName       Code = "only_name"
	NoTitle        Code = "no_title" // title
	NotOwnNumber   Code = "not_own_number"
	Digits         Code = "digits"     // number of digits
	CellError      Code = "cell_error" // text
	HiddenRow      Code = "hidden_row"
	MayHaveLeft    Code = "may_have_left" // text
	OnlyYear       Code = "only_year"     // class
	BecameDate     Code = "became_date"   // text
	TwoNumbers     Code = "two_numbers"   // NIS, NISN
	Dots           Code = "dots"          // value
	Fraction       Code = "fraction"      // value
	StrayWord      Code = "stray_word"    // text, value
	Hash           Code = "hash"
	Renamed        Code = "renamed" // stored name
	Shared         Code = "shared"
	Similar        Code = "similar"      // name, value
	ByName         Code = "by_name"      // name
	LikelyMatch    Code = "likely_match" // name
	ManyNamesakes  Code = "many_namesakes"
	NoSignIn       Code = "no_sign_in"    // number of people
	GroupList      Code = "group_list"    // text
	SimilarClass   Code = "similar_class" // new name, existing name
	NoClassName    Code = "no_class_name"
	NoClassColumn  Code = "no_class_column"
	NotAClass      Code = "not_a_class"   // name
	UnreadColumn   Code = "unread_column" // title
	StaffClass     Code = "staff_class"   // name
	MovesDown      Code = "moves_down"
	Unconfirmed    Code = "unconfirmed"   // what to confirm
	LeavesBefore   Code = "leaves_before" // last day
	NotPromoted    Code = "not_promoted"  // class, day
	TwoHeadings    Code = "two_headings"  // class of the title, class of the tab
	StaffRole      Code = "staff_role"
	IsPupil        Code = "is_pupil"
	NotStatus      Code = "not_status"
	HasLeft        Code = "has_left"
	AmongLeavers   Code = "among_leavers" // status
	StaysActive    Code = "stays_active"
	UnknownPost    Code = "unknown_post" // text
	NoPost         Code = "no_post"
	KeepsTeaching  Code = "keeps_teaching" // post
	NoSheet        Code = "no_sheet"       // name
	FilledTwice    Code = "filled_twice"   // classes, first sheet, second sheet
	UnknownHeader  Code = "unknown_header" // text of the line
	NotSheetChoice Code = "not_sheet_choice"
	NotNewRole     Code = "not_new_role"
	GainsAdmin     Code = "gains_admin"
	LosesAdmin     Code = "loses_admin"
)

// Codes for files exported by an attendance machine: a fingerprint or face terminal, which knows people by a PIN.
const (
	NoLines     Code = "no_lines"
	NoLineTime  Code = "no_line_time"
	NoLinePIN   Code = "no_line_pin"
	NoPINTitle  Code = "no_pin_title"  // line, titles
	NoTimeTitle Code = "no_time_title" // line, titles
	NoGoodLine  Code = "no_good_line"  // line, text
	NoSeconds   Code = "no_seconds"
	DayOrMonth  Code = "day_or_month" // line, date
	OtherOrder  Code = "other_order"  // line, date
)

// texts contains the English message of each code, as a format string. The message explains what the code means.
var texts = map[Code]string{
	NoLines:     "has no line with a PIN and a time, as 1_attlog.dat and AGL_001.TXT have: export the attendance log",
	NoLineTime:  "has no readable date and time",
	NoLinePIN:   "has no readable PIN",
	NoPINTitle:  "has no known title for the PIN in line %v (%v): name that column PIN",
	NoTimeTitle: "has no column with the time of each check-in in line %v (%v): export the log, and not a report",
	NoGoodLine:  "has no line with a readable PIN and time, such as 2027-08-17 06:58:14: check line %v (%v)",
	NoSeconds:   "has a time without seconds, as spreadsheets save it, and could count twice: use the machine's file",
	DayOrMonth:  "does not show what is day and month in line %v (%v): state their order, and send it again",
	OtherOrder:  "has day and month in another order than stated in line %v (%v): check the order",

	NotPupil:   "is not a pupil, and only pupils have guardians",
	NotPhone:   "is not a phone number: write it as 0812-3456-7890, or with + and the country code",
	LostDigits: "has lost digits in a spreadsheet: format the column as text, and type the number again with its 0",
	TwoPhones:  "has more than one number: enter one for each guardian",

	WhosePhone:    "in the column %v is not imported until you say whose it is",
	SharedPhone:   "%v stands in %v lines: check that it belongs to a guardian of each of these pupils",
	KeptPhone:     "%v of a guardian stays, although the file has %v",
	ReplacedPhone: "%v of a guardian is replaced by %v",
	ThirdGuardian: "are two already, so this number has no place: change them on the pupil's page",

	Missing:    "is missing",
	Unknown:    "is not known",
	Repeated:   "is given twice",
	Malformed:  "is malformed",
	NotUTF8:    "is not in UTF-8",
	Control:    "has a control character",
	Spaces:     "begins or ends with a space",
	TooLong:    "is longer than %v bytes",
	TooShort:   "is shorter than %v characters",
	TooMany:    "has more than %v items",
	Choice:     "is not one of: %v",
	OutOfRange: "is out of range",
	Range:      "is not within %v … %v",
	After:      "is after %v",
	Conflict:   "conflicts with %v",
	Requires:   "requires %v",
	OneOf:      "needs exactly one of: %v",
	Overlap:    "has an item in common with %v",
	NoChange:   "changes nothing",
	Future:     "is beyond the newest index",
	Cursor:     "is not a cursor of this list",

	NotAddress: "is neither an IP address such as 192.168.1.20 nor a network such as 192.168.1.0/24",
	NotJSON:    "is not JSON",
	NotObject:  "is not a JSON object",
	NotString:  "is not a string",
	NotBoolean: "is neither true nor false",
	NotNumber:  "is not a number",
	NotID:      "is not a positive integer",
	NotList:    "is not a list",
	List:       "is not a list of 1 … %v items",
	NotTime:    "is not a time such as 2026-11-23T06:58:13.902Z",
	NotDay:     "is not a day such as 2026-11-23",
	NotMonth:   "must be a month such as 2026-11",
	NotMinute:  "is not a time of day such as 07:00, or 31:00 for the next morning",
	BadItem:    "has an invalid item",

	Placeholder: "has the placeholder %v, and knows only %v",
	NotURL:      "is not a URL such as https://host/path, without a user",
	NotHeaders:  "is not a list of lines such as Name: value",
	NotBody:     "is neither JSON with the placeholders in quotation marks nor a form such as to={phone}&text={text}",

	Email:       "needs the form name@domain",
	NotWord:     "has a space or a character outside ASCII",
	NotCard:     "is not the number of a card, such as 0563537489",
	Masked:      "is masked by asterisks: send the whole number",
	Common:      "is among the most common passwords",
	Taken:       "belongs to another person",
	TakenSerial: "belongs to another machine",
	NoUser:      "names user %v, who does not exist",
	Student:     "names user %v, who is a student",
	LastAdmin:   "would leave no administrator",
	Teaches:     "cannot be student while the person is responsible for a group",
	NewGroup:    "is only for an existing group",
	ManyGroups:  "names the group %q, of which there are several",

	ClassExists:   "is the name of the class %q",
	InClosedMonth: "must be after the closed month %v",

	NotYet: "is in the future: correct an arrival after it has happened",

	ManyCharacters: "is longer than %v characters",
	NotBegun:       "is in the future: enter a lesson once it begins",
	NotInGroup:     "names user %v, who is not a pupil of the group on that day",

	NotWeek:      "is not a list of seven days, Monday first",
	SessionOrder: "has a session that starts before the previous one ends",

	ManyMissed: "exceed the %v school days of their period",
	Counted:    "is too late: the pupil's report card lacks no days from %v on",

	NotPolygon: "needs 3 … %v points that enclose an area",
	FarApart:   "has a point more than 0.1° from the first",
	Crossing:   "has edges that cross: list the points in their order along the edge",

	NotText:          "is not text in UTF-8, UTF-16 or Windows-1252: save it as UTF-8",
	OtherFormat:      "has the format %v: open it, choose Save As or Export, and save it as XLSX or CSV",
	NoTable:          "has the format %v: copy the table into a spreadsheet, and save that as XLSX or CSV",
	Archive:          "is a %v archive: unpack it, and choose the XLSX or CSV file in it",
	Protected:        "is protected by a password: open it, remove the password, and save it as XLSX",
	EmptyPage:        "is a web page (HTML) without a table: open it in Excel, and save it as XLSX",
	ManyBytes:        "is larger than %v MiB: remove other sheets and pictures, or send it in parts",
	Unpacked:         "is larger than %v MiB when unpacked: copy the table into a new workbook",
	ManyRows:         "has more than %v rows: send it in parts",
	ManyColumns:      "has more than %v columns: remove those that are not needed",
	ManyCells:        "has more than %v cells: remove other sheets and columns",
	ManyValues:       "has more than %v cells in the columns that are read: send it in parts",
	ManyTitles:       "has more than %v titles of columns: send it in parts",
	ManySheets:       "has more than %v sheets: remove those that are not needed",
	ManyMerges:       "has more than %v merged cells: unmerge them",
	ManyStyles:       "has more than %v formats of cells: save it as CSV",
	ManyTexts:        "has more than %v different texts: remove other sheets and columns",
	MuchText:         "has more than %v MiB of text: remove other sheets and columns",
	LongRow:          "has a row with more than %v MiB of text: shorten it",
	LongCell:         "has a cell with more than %v KiB of text: shorten it",
	NoResult:         "has a formula without a result in column %v: open the file in Excel and save it again",
	AboveHeader:      "is above the header in line %v: move the header to the top",
	LateHeader:       "has its header in line %v, below many rows: move the header to the top",
	BelowOtherHeader: "is below the header in line %v, which lacks a column: correct its titles",

	Title:          "is a title",
	RepeatedHeader: "repeats the header",
	OtherHeader:    "is a header that lacks a column",
	Numbering:      "numbers the columns",
	Total:          "belongs to the totals",
	Signature:      "belongs to the signatures",
	Note:           "belongs to the notes",
	NoValue:        "has nothing in the columns that are read",
	HiddenSheet:    "is hidden",
	NoTableOnSheet: "has no header with the required columns",

	EmptyFile:    "is missing: the file has no lines",
	Encoding:     "is not in UTF-8: save the file as XLSX or CSV UTF-8",
	Quotes:       "has a stray quotation mark in line %v: remove it, or save the file as XLSX",
	Columns:      "has %v columns, and the header has %v",
	TwoColumns:   "has two columns for %v",
	NoHeader:     "needs the column name: title one so, or state which one it is",
	Workbook:     "cannot be read: save it as XLSX or CSV UTF-8",
	NoIdentifier: "needs a NIS, NISN, NIP, login or email address, unless it names a teacher, or a pupil and a class",
	Rounded:      "was rounded by a spreadsheet: format the column as text and enter it again",
	ManyClasses:  "names several classes, and a student has one",
	SecondClass:  "adds a second class, which works only as of today: to move the person, use the column class",
	OtherName:    "belongs to %q, and the line is about %q: correct it, or rename that person first",
	OtherParents: "belongs to a %q with other parents: correct it, or change that pupil's guardians first",
	OwnAccount:   "of your own account cannot be changed by a file",
	Role:         "is %q, which is neither student, teacher nor admin",
	Twice:        "is in line %v already",
	Deactivated:  "belongs to a deactivated person: reactivate them first",
	NotJoined:    "was not changed, though the person exists: %v",
	Refused:      "%v",

	NoNameColumn:   "needs the column name: title one so, or state which one it is",
	NoLetter:       "has no letter: correct it, or delete the line",
	OnlyName:       "has no running number, and may be a remark: if it is about a person, number it like the others",
	NoTitle:        "has no column %q: state only titles that the file has",
	NoSheet:        "has no visible sheet %q: state only sheets that the file shows",
	FilledTwice:    "%v is filled by the sheets %q and %q: if one sheet is old, leave it out",
	UnknownHeader:  "%q is read as the header, but has no known title: if it is a person, say so",
	NotSheetChoice: `is not a JSON object such as {"Sheet1":{"read":true,"class":"7A","no_header":false}}`,
	NotNewRole:     "chooses only between pupil and teacher: set any other role on the person's page",
	GainsAdmin:     "makes this person an administrator",
	LosesAdmin:     "ends this person's permissions as an administrator",
	NotOwnNumber:   "is not a number: it needs a digit, and may have letters, dots, slashes and hyphens",
	StrayWord:      "is %q, and was read as %v: if a word is no part of the number, delete it",
	Hash:           "is a hash from another program, and is not stored: generate a password, or write one",
	Renamed:        "replaces %q, whose days, card and guardians stay: check that both are one person",
	Digits:         "is not a number of %v digits: correct it, or leave the cell empty",
	MayHaveLeft:    "says %q, and was imported: if the person has left, delete the line",
	OnlyYear:       "is only the year %q: if that has several classes, write each whole, such as X TKJ 1",
	HiddenRow:      "is hidden, and was imported: to leave the person out, delete the line",
	CellError:      "shows %v instead of a value: correct the formula, or widen the column",
	BecameDate:     "was turned into the date %q by a spreadsheet: format the column as text and enter it again",
	TwoNumbers:     "has two numbers, read as NIS %v and NISN %v: if that is wrong, give each its own column",
	Dots:           "keeps its dots, as in %v: if they separate thousands, format the column as text and remove them",
	Fraction:       "is the decimal number %v, which loses zeros at its end: format the column as text, and check it",
	Shared:         "is the same for several people: give each their own, or leave it empty",
	Similar:        "resembles that of %q, %v: format the column as text, and correct the number or the name",
	ByName:         "is matched with %q by the name alone: check that both are one person",
	ManyNamesakes:  "fits several people or lines: give each a number or a fuller name, in the file and on their page",
	NoSignIn:       "has new people without a number (%v): they cannot sign in yet, so make a slip on their page",
	GroupList:      "is %q, which may be several: put | between them, or remove the comma",
	SimilarClass:   "%q is created beside %q: if both are one class, spell it the same",
	NoClassName:    "is not named: write it into the cell, such as VII A",
	NoClassColumn:  "is named by no column, title or tab: state the class of the sheet, or which column has it",
	NotAClass:      "%q is created, though it may be a remark: leave the cell empty for a pupil without a new class",
	UnreadColumn:   "%q is not read, so its values change nothing: state what it holds, or that it is ignored",
	LikelyMatch:    "resembles %q, whom the file does not list: answer whether both are one person",
	StaffClass:     "%q is created for pupils, but is named like the staff",
	MovesDown:      "is in a lower year than before",
	Unconfirmed:    "is implausible, so nothing is imported until %v is confirmed",
	LeavesBefore:   "stays as it is, because the person's last day is %v: cancel that day first",
	NotPromoted:    "%v moves up on %v without this pupil: add the pupil to that promotion, or import with that day",
	TwoHeadings:    "is %q in the title and %q on the tab: correct one, or state the class of the sheet",
	AmongLeavers:   "is %q, but the heading or the tab says that these people have left: correct one, or leave it out",
	StaffRole:      "is needed in a list that may be of staff: add the column role, or state the role of the list",
	IsPupil:        "is student, though the list is of teachers: add the column role to change it",
	NotStatus:      "is not known: write Aktif or Tidak Aktif",
	HasLeft:        "is about a person who has left",
	StaysActive:    "says that the person has left, who stays active: deactivate them, or import a complete list",
	UnknownPost:    "is %q, which is unknown: the new account enters no lessons until you allow that",
	NoPost:         "is empty: the new account has a teacher's permissions until you change that",
	KeepsTeaching:  "is %q, but the account keeps a teacher's permissions until you change that",
}
