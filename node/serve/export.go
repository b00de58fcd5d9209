package serve

import (
	"context"
	"fmt"
	"strings"

	"github.com/hadir-school/hadir/export"
	"github.com/hadir-school/hadir/node/textfile"
)

// readExports parses the URLs of the SQL databases to which the node exports its events. Errors never contain a URL,
// because it may contain a password.
func (p *settings) readExports() error {
	urls := p.ExportURL
	if p.ExportURLFile != "" {
		text, err := textfile.ReadValues(p.ExportURLFile)
		if err != nil {
			return fmt.Errorf("--export-url-file: %w", err)
		}
		for line := range strings.SplitSeq(text, "\n") {
			if line != "" {
				urls = append(urls, line)
			}
		}
	}
	var err error
	if p.targets, err = export.ParseTargets(urls, p.NodeID); err != nil {
		return &UsageError{"--export-url: " + err.Error()}
	}
	p.ExportURL = nil // contains passwords
	return nil
}

// stopExport stops the exports. The database rolls back an interrupted batch, and the next exporter
// repeats it.
func (n *running) stopExport(ctx context.Context) {
	if n.exporter == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, exportTime)
	defer cancel()
	if err := n.exporter.Close(ctx); err != nil {
		n.log.Warn("export interrupted: its last batch will be repeated", "error", err)
	}
}
