package page

import (
	"slices"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/ui"
)

// Downloads returns the link to the Excel file that the API serves at path. params are query parameters, as pairs of
// name and value.
func Downloads(path string, params ...string) ui.Downloads {
	return ui.Downloads{XLSX: URL(web.Prefix+path, slices.Concat(params, []string{"format", "xlsx"})...)}
}

// ReportDownloads is like Downloads, but the file is in the page's language, and its data is at least as recent as the
// page's.
func ReportDownloads(path string, lang ui.Lang, fresh cluster.Freshness, params []string) ui.Downloads {
	return Downloads(path, append(params, "lang", string(lang), "min_index", web.Cursor(fresh.Index))...)
}
