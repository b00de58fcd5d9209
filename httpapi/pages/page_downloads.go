package pages

import (
	"slices"

	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/ui"
)

// downloads links the Excel file of a path of the API. params are the pairs of parameters of a selection.
func downloads(path string, params ...string) ui.Downloads {
	return ui.Downloads{XLSX: address(web.Prefix+path, slices.Concat(params, []string{"format", "xlsx"})...)}
}

// reportDownloads returns the links to the files of a report. They have the language of the page, and at least its
// state.
func reportDownloads(path string, lang ui.Lang, fresh cluster.Freshness, params []string) ui.Downloads {
	return downloads(path, append(params, "lang", string(lang), "min_index", web.Cursor(fresh.Index))...)
}
