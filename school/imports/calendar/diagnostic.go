package calendar

// Code identifies a message to the user who imports a holiday calendar, such as why a date is invalid. Package ui
// contains the text for each code.
type Code string

// Diagnostic is a message with its arguments. As an error, it is the reason why a file is rejected.
type Diagnostic struct {
	Code  Code // "" for none
	Args  []any
	Cause error // the error from package table, if Code is OfTable
}

func diagnostic(code Code, args ...any) Diagnostic { return Diagnostic{Code: code, Args: args} }

// Error returns the code without the arguments, because they quote the file and errors are logged.
func (d Diagnostic) Error() string { return "cannot read the calendar: " + string(d.Code) }

// OfTable is the code of a diagnostic that package table has caused.
const OfTable Code = "table"

// These are the reasons why a file is refused. The comment beside a code lists its Diagnostic.Args.
const (
	TooLarge     Code = "too_large" // MaxBytes in MiB
	TooMany      Code = "too_many"  // MaxEntries
	NoEntries    Code = "no_entries"
	NoHeader     Code = "no_header"      // line, titles
	NoDateColumn Code = "no_date_column" // line, titles
	NoNameColumn Code = "no_name_column" // line, titles
	MixedOrder   Code = "mixed_order"    // line and text with the day first, then with the month first
	Unbalanced   Code = "unbalanced"
	CutOff       Code = "cut_off"
)

// These are the reasons why an entry cannot become a day off. The comments list the arguments; "text" is the text of
// the cell.
const (
	NoName     Code = "no_name"
	LongName   Code = "long_name" // attendance.MaxName
	BadName    Code = "bad_name"
	NoDate     Code = "no_date"
	BadDate    Code = "bad_date"     // text
	NoSuchDay  Code = "no_such_day"  // text
	NoYear     Code = "no_year"      // text
	TwoEnds    Code = "two_ends"     // texts of the first and the last day
	OutOfRange Code = "out_of_range" // first day
	Reversed   Code = "reversed"     // first and last day
	TooLong    Code = "too_long"     // days, attendance.MaxDates
	BadValue   Code = "bad_value"    // line of an event
	Repeats    Code = "repeats"
	PartOfDay  Code = "part"
	Cancelled  Code = "cancelled"
)

// These are the reasons why an entry is valid but not preselected, so that the user must decide.
const (
	// NoSign means that nothing shows that the whole school is closed.
	NoSign Code = "no_sign"
	// Observance means that the day is a commemoration on which school takes place.
	Observance Code = "observance" // text
	// SchoolDay means that the text says that school takes place.
	SchoolDay Code = "school_day" // text
	// WrongWeekday means that the named weekday does not match the date.
	WrongWeekday Code = "wrong_weekday" // text
	// MayBeLonger means that another column suggests a later end.
	MayBeLonger Code = "may_be_longer" // title, text
	// MayBeSwapped means that the spreadsheet may have swapped day and month.
	MayBeSwapped Code = "may_be_swapped"
	// Hidden means that the row is hidden in the spreadsheet.
	Hidden Code = "hidden"
	// OrderUnknown means that the date depends on whether the day or the month comes first.
	OrderUnknown Code = "order_unknown"
)

// These codes explain how a file was read: which columns were used, what revealed the order of day and month (the named
// weekdays, or a date such as 17/08), and what was assumed about years and end dates.
const (
	Columns       Code = "columns" // titles of the name and the dates
	Ignored       Code = "ignored" // titles
	Remarks       Code = "remarks" // titles
	WeekdaysDay   Code = "weekdays_day"
	WeekdaysMonth Code = "weekdays_month"
	ShownDay      Code = "shown_day"     // text
	ShownMonth    Code = "shown_month"   // text
	ShortYear     Code = "short_year"    // text, year
	YearOfTitle   Code = "year_of_title" // text, year
	Serial        Code = "serial"        // text, day
	EndIncluded   Code = "end_included"  // title
	EndAtMidnight Code = "end_midnight"  // title
)
