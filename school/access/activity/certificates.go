package activity

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"sync"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster"
	"github.com/hadir-school/hadir/internal/fsync"
)

const questionCertificates = "activity.certificates"

// CertificateReport states whether a device's browser trusted the server's certificate at a time.
type CertificateReport struct {
	IsMissing bool              `json:"missing"`
	At        attendance.Millis `json:"at"`
}

// CertificateReports contains the latest report of each device, by the id of its token.
type CertificateReports map[uint64]CertificateReport

// Certificates remembers which devices, such as kiosks and wall displays, have a browser that does not trust the
// server's HTTPS certificate. A file keeps the reports across a restart, because such a device eventually cannot
// connect, and the report then explains its silence. The methods may be called concurrently.
type Certificates struct {
	peers Peers
	log   *slog.Logger
	path  string

	saving  sync.Mutex // held while the file is written; locked before mu
	mu      sync.Mutex
	reports CertificateReports
}

// OpenCertificates reads the file at path, and answers the other nodes from now on. With an empty path, the reports are
// only in memory. An unreadable file is logged and replaced.
func OpenCertificates(peers Peers, log *slog.Logger, path string) *Certificates {
	c := &Certificates{peers: peers, log: log, path: path, reports: CertificateReports{}}
	if err := loadMap(path, c.reports); err != nil {
		log.Warn("cannot read which devices lack the certificate", "file", path, "error", err)
	}
	peers.Answer(questionCertificates, func(context.Context, []byte) ([]byte, error) { return json.Marshal(c.own()) })
	return c
}

// loadMap copies the entries of a JSON file into a map. An empty path or a missing file has no entries.
func loadMap[M ~map[uint64]V, V any](path string, into M) error {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}

	var stored M
	err = json.Unmarshal(content, &stored)
	maps.Copy(into, stored)
	return err
}

// saveMap writes the file that loadMap reads.
func saveMap[M ~map[uint64]V, V any](path string, from M) error {
	content, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return fsync.WriteFile(path, content)
}

// Note records a device's report. It waits for the disk only if the device is new or its state has changed.
func (c *Certificates) Note(token uint64, report CertificateReport) {
	c.mu.Lock()
	last, isKnown := c.reports[token]
	c.reports[token] = report
	c.mu.Unlock()

	if c.path == "" || isKnown && last.IsMissing == report.IsMissing {
		return
	}
	if err := c.save(); err != nil {
		c.log.Warn("cannot write which devices lack the certificate", "file", c.path, "error", err)
	}
}

func (c *Certificates) save() error {
	c.saving.Lock()
	defer c.saving.Unlock()
	return saveMap(c.path, c.own())
}

func (c *Certificates) own() CertificateReports {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.reports)
}

// Last returns the latest reports that the responding nodes have received.
func (c *Certificates) Last(ctx context.Context) CertificateReports {
	ctx, cancel := context.WithTimeout(ctx, devicesTimeout)
	defer cancel()
	others, err := cluster.Gather[CertificateReports](ctx, c.peers.Status(), c.peers.Ask, questionCertificates, nil)
	if err != nil {
		c.log.Debug("cannot ask a node which devices lack the certificate", "error", err)
	}

	last := c.own()
	for _, reports := range others {
		for token, report := range reports {
			if report.At > last[token].At {
				last[token] = report
			}
		}
	}
	return last
}
