package ui

// view is the data of a template: the Frame, which all pages share, and the content in Page. A page's template sets the
// other fields through viewFuncs, to choose its title, its back link and its style sheets.
type view struct {
	Frame
	Page   any
	Title  string // "" for a part of a page
	Desk   bool   // the page loads the style sheet of the staff's live lists
	Office bool   // the page loads the administrator's style sheet
	Lean   bool   // the page loads only the basic style sheet and JavaScript, for a weak signal
	Help   string // address of the page's section in the guide

	Heading string // stands in the header instead of Title; "" for none
	// Above is the line above the heading. With "", that line shows the name of the back link, or else the date.
	Above      string
	IsDated    bool   // on screen, that line has the date despite a back link, because the forms save for today
	Back       Link   // replaces the back link to the page's tab; zero for none
	NextDay    string // the URL that replaces the page if it is left open overnight; "" for its own URL
	Full       bool   // the content takes the whole width of a desktop
	OwnHeading bool   // the content has the h1
	// Synced keeps the indicator of the live connection to the server visible, even while all is well.
	Synced  bool
	NoInput bool // the page's forms consist only of buttons and filters
	// HasStaffScript makes the page load one script for roll calls, lessons and the buttons of live lists.
	HasStaffScript bool
}

// IsGuarded reports whether the page loads the JavaScript that protects the input of its forms.
func (v view) IsGuarded() bool { return v.User != nil && !v.Lean && !v.NoInput }

// viewFuncs describe a page to its frame, as in: titled . .Page.Name | back "/admin/people" (t "hub.people").
var viewFuncs = map[string]any{
	"wrap": func(part any) view { return view{Page: part} },
	"titled": func(v view, title string) view {
		v.Title = title
		return v
	},
	// desk, office and lean are like titled, and also set the field with their name.
	"desk": func(v view, title string) view {
		v.Title, v.Desk = title, true
		return v
	},
	"office": func(v view, title string) view {
		v.Title, v.Office = title, true
		return v
	},
	"lean": func(v view, title string) view {
		v.Title, v.Lean = title, true
		return v
	},
	// staff is like desk, for a page that needs the staff's script.
	"staff": func(v view, title string) view {
		v.Title, v.Desk = title, true
		v.HasStaffScript = true
		return v
	},
	"headed": func(heading string, v view) view {
		v.Heading = heading
		return v
	},
	"dated": func(v view) view {
		v.IsDated = true
		return v
	},
	"above": func(line string, v view) view {
		v.Above = line
		return v
	},
	"back": func(href, name string, v view) view {
		v.Back = Link{Name: name, Href: href}
		return v
	},
	"nextday": func(href string, v view) view {
		v.NextDay = href
		return v
	},
	"warned": func(warnings []Warning, v view) view {
		v.Warnings = warnings
		return v
	},
	"sayswell": func(says bool, v view) view {
		v.Pulse.SaysWell = says
		return v
	},
	"full": func(v view) view {
		v.Full = true
		return v
	},
	"noinput": func(v view) view {
		v.NoInput = true
		return v
	},
	// unguided omits the link to the guide, for a reader who cannot open it.
	"unguided": func(v view) view {
		v.Help = ""
		return v
	},
	"synced": func(v view) view {
		v.Synced = true
		return v
	},
	"ownheading": func(v view) view {
		v.OwnHeading = true
		return v
	},
}
