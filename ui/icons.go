package ui

// looks lists the states that a phone can show after its user has checked in. Each has an icon with the same name.
var looks = []string{
	"sending", "accepted", "late", "duplicate", "review", "claimed", "rejected", "recorded", "waiting", "refused", "unrecorded",
	"unknown", "uncounted", "returned",
}

// stageIcons lists the icons that the JavaScript of the Servers page chooses from.
var stageIcons = []string{
	"crown", "server", "question", "review", "duplicate", "warning", "play", "snow", "cross", "bolt", "database",
}

// These SVG paths are shared by several icons.
const (
	dial   = "M12 7v5l3 2M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18z"
	house  = "M4 11l8-7 8 7v9h-5v-6H9v6H4z"
	people = "M9 4a3.5 3.5 0 1 1 0 7 3.5 3.5 0 0 1 0-7zM2 20c0-7 14-7 14 0" +
		"M16 4.5a3.5 3.5 0 0 1 0 6M18 15c2.5.7 4 2.5 4 5"
	tick      = "M5 12.5l4.5 4.5L19 7"
	cross     = "M6 6l12 12M18 6L6 18"
	handset   = "M4 4h4.5l1.5 5-2.5 1.5a12 12 0 0 0 6 6L15 14l5 1.5V20C11 20 4 13 4 4z"
	hourglass = "M6 3h12M6 21h12M8 3c0 6 8 6 8 9s-8 3-8 9M16 3c0 6-8 6-8 9s8 3 8 9"
)

// icons has the SVG path of each icon, in a view box of 24 by 24. Characters would look different on each
// phone.
var icons = map[string]string{
	"sending":    "M5 12h.01M12 12h.01M19 12h.01",
	"accepted":   tick,
	"returned":   tick,
	"late":       dial,
	"uncounted":  dial,
	"duplicate":  "M4.5 9.5a8 8 0 1 1-.3 4.5M4 4v5.5h5.5",
	"review":     hourglass,
	"claimed":    tick,
	"recorded":   hourglass,
	"waiting":    "M8 2.5h8a1 1 0 0 1 1 1v17a1 1 0 0 1-1 1H8a1 1 0 0 1-1-1v-17a1 1 0 0 1 1-1zM11 18.5h2",
	"rejected":   cross,
	"refused":    cross,
	"unrecorded": cross,
	"unknown":    cross,

	"tick":     tick,
	"cross":    cross,
	"equal":    "M5 9h14M5 15h14",
	"question": "M8 8.5a4 4 0 1 1 6 3.5c-1.3.8-2 1.5-2 3M12 20h.01",
	"help":     "M12 2a10 10 0 1 0 0 20 10 10 0 0 0 0-20zM9.2 9.5a2.8 2.8 0 1 1 4.2 2.4c-.9.6-1.4 1-1.4 2M12 17h.01",
	"warning":  "M12 4l9 16H3zM12 10v4.5M12 17.2v.1",
	"dot":      "M12 11a1 1 0 1 0 0 2 1 1 0 0 0 0-2z",
	"next":     "M9 6l6 6-6 6",
	"previous": "M15 6l-6 6 6 6",
	"back":     "M15 5l-7 7 7 7",

	"chat":      "M12 3a9 9 0 0 0-7.8 13.5L3 21l4.6-1.2A9 9 0 1 0 12 3zM8.5 10h7M8.5 14h4",
	"phone":     handset,
	"add_phone": handset + "M18 3v6M15 6h6",

	"home":      "M9 12l2 2 4-4M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18z",
	"history":   "M12 7v5l3 2M3.5 9a9 9 0 1 1-.4 4.5M3 4v5h5",
	"today":     house,
	"admin":     house,
	"dashboard": house,
	"class":     people,
	"data":      people,
	"staff":     people,
	"me":        "M12 12a4 4 0 1 0 0-8 4 4 0 0 0 0 8M4.5 20.5c1-7 14-7 15 0",
	"desk":      "M6 20V4h12v16M3 20h18M14.5 12v.5",
	"risk":      "M9 4a3.5 3.5 0 1 1 0 7 3.5 3.5 0 0 1 0-7zM2 20c0-7 14-7 14 0M20 5v7M20 16v.1",
	"lessons":   "M6 3.5h13v17H6zM4 8h4M4 12h4M4 16h4M11.5 8.5h4M11.5 12h4",
	"recap":     "M5 20v-8M12 20V4M19 20V9",
	"settings":  "M4 7h8M16 7h4M4 17h4M12 17h8M14 4.5v5M10 14.5v5",

	"bell":     "M5 17h14l-1.5-2.5V10a5.5 5.5 0 0 0-11 0v4.5zM10 20.5h4",
	"bin":      "M4 7h16M9.5 7V4h5v3M6 7l1 13h10l1-13M10 11v5M14 11v5",
	"book":     "M12 6.5C10 5 7 4.5 3.5 5v13c3.5-.5 6.5 0 8.5 1.5 2-1.5 5-2 8.5-1.5V5C17 4.5 14 5 12 6.5v13",
	"calendar": "M4 6h16v14H4zM4 10.5h16M8 3.5v4M16 3.5v4",
	"card":     "M3 6h18v12H3zM7 10h3v4H7zM14 10h3M14 14h3",
	"clock":    dial,
	"download": "M12 4v11M7.5 11l4.5 4.5 4.5-4.5M5 20h14",
	"upload":   "M12 16V5M7.5 9L12 4.5 16.5 9M5 20h14",
	"fever":    "M10 14V5a2 2 0 0 1 4 0v9a4 4 0 1 1-4 0zM12 17v-6",
	"find":     "M10.5 17a6.5 6.5 0 1 0 0-13 6.5 6.5 0 0 0 0 13M15.5 15.5L20 20",
	"globe":    "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18",
	"grid":     "M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z",
	"leave":    "M10 4H5v16h5M10 12h10M16 8l4 4-4 4",
	"letter":   "M3 6h18v12H3zM3 7l9 6 9-6",
	"list":     "M9 6h11M9 12h11M9 18h11M4.5 6h.01M4.5 12h.01M4.5 18h.01",
	"lock":     "M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3",
	"pin":      "M12 21c-9-9-8-18 0-18s9 9 0 18zM12 7.5a2 2 0 1 0 0 4 2 2 0 0 0 0-4z",
	"plus":     "M12 5v14M5 12h14",
	"print":    "M7 9V4h10v5M7 16H4V9h16v7h-3M7 13.5h10V20H7z",
	"stairs":   "M3 20h5v-5h5v-5h5V5h3",
	"school":   "M3 21h18M5 21V10l7-6 7 6v11M10 21v-6h4v6",
	"devices":  "M3 5h18v12H3zM9 21h6M12 17v4",
	"server":   "M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.01M8 16.5h.01",
	"database": "M5 6c0-4 14-4 14 0s-14 4-14 0v12c0 4 14 4 14 0V6M5 12c0 4 14 4 14 0",
	"crown":    "M4 18L3 8l5 4 4-7 4 7 5-4-1 10z",
	"bolt":     "M13 3L5 13.5h6L10 21l9-11h-6z",
	"snow":     "M12 3v18M4.2 7.5l15.6 9M19.8 7.5l-15.6 9M9.5 4.5L12 7l2.5-2.5M9.5 19.5L12 17l2.5 2.5",
	"play":     "M8 5l11 7-11 7z",
	"expand":   "M4 9V4h5M20 9V4h-5M4 15v5h5M20 15v5h-5",
	"cluster":  "M12 3a2 2 0 1 1 0 4 2 2 0 0 1 0-4zM5 17a2 2 0 1 1 0 4 2 2 0 0 1 0-4zM19 17a2 2 0 1 1 0 4 2 2 0 0 1 0-4zM11 7l-5 10M13 7l5 10M7 19h10",
}
