package pages

import (
	"slices"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/ui"
)

// downloads returns the link to the Excel file that the API serves at path. params are query parameters, as pairs of
// name and value.
func downloads(path string, params ...string) ui.Downloads {
	return ui.Downloads{XLSX: address(web.Prefix+path, slices.Concat(params, []string{"format", "xlsx"})...)}
}

// reportDownloads is like downloads, but the file is in the page's language, and its data is at least as recent as the
// page's.
func reportDownloads(path string, lang ui.Lang, fresh cluster.Freshness, params []string) ui.Downloads {
	return downloads(path, append(params, "lang", string(lang), "min_index", web.Cursor(fresh.Index))...)
}
