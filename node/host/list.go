package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dustin/go-humanize"

	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/node/local"
	"github.com/hadir-school/hadir/school/site/health"
)

// This file implements hadir host list, the operator's overview of a machine that runs many schools. It collects
// findings, which are health problems such as a school that does not answer, or a full disk. A copy is a school's
// backup that was uploaded to off-site storage.

const (
	// A school is copied every hour. A last copy that is older than lateCopy is a warning, and one that is older than
	// lostCopy is a grave problem.
	lateCopy = 3 * time.Hour
	lostCopy = 24 * time.Hour
	// certificateWarning is how long before the certificate expires List warns of it. certbot renews earlier.
	certificateWarning = 14 * 24 * time.Hour
	// connectionsPerSchool allows for 25 open pages. Each takes two of nginx's connections.
	connectionsPerSchool = 50
)

// ErrHarm means that a school or the machine has a problem that is worse than a warning.
var ErrHarm = errors.New("a school or the machine needs attention now")

// levelNames contains the words for the health levels, which ascend from Good to Stopping, at which check-ins are
// refused or queued.
var levelNames = map[health.Level]string{
	health.Good: "good", health.Warning: "warning", health.Grave: "grave", health.Stopping: "stopped",
}

// row is a school in the list.
type row struct {
	name     string
	version  string
	isNew    bool // it waits for its setup
	size     int64
	founded  time.Time // when its key file was written
	copied   time.Time // when its last copy began; zero if it has none
	findings findings
}

// findings is a list of health problems, the worst first.
type findings []local.Finding

func (f *findings) add(level health.Level, format string, args ...any) {
	*f = append(*f, local.Finding{Level: level, Text: fmt.Sprintf(format, args...)})
	slices.SortStableFunc(*f, func(a, b local.Finding) int { return cmp.Compare(b.Level, a.Level) })
}

func (f findings) level() health.Level {
	if len(f) == 0 {
		return health.Good
	}
	return f[0].Level
}

// List prints the health status of the machine and of each school, the worst first. It returns ErrHarm if any status is
// worse than a warning.
func (h *Host) List(ctx context.Context) error {
	s, err := h.settings()
	if err != nil {
		return err
	}
	found, err := h.survey(ctx, s)
	if err != nil {
		return err
	}
	if err := h.printList(found.machine, found.rows); err != nil {
		return err
	}
	if found.needsAttention() {
		return ErrHarm
	}
	return nil
}

// survey contains the findings of a host.
type survey struct {
	machine findings
	rows    []row // the worst first
}

// needsAttention reports whether the machine or any school has a finding that is worse than a warning.
func (s survey) needsAttention() bool {
	return s.machine.level() > health.Warning || len(s.rows) > 0 && s.rows[0].findings.level() > health.Warning
}

// survey collects the findings of the machine and of all schools.
func (h *Host) survey(ctx context.Context, s Settings) (survey, error) {
	schools, err := h.schools()
	if err != nil {
		return survey{}, err
	}

	rows := make([]row, len(schools))
	var group errgroup.Group
	group.SetLimit(4 * parallel) // a school that hangs takes its whole timeout
	for i, school := range schools {
		group.Go(func() error {
			rows[i] = h.readRow(ctx, school)
			return ctx.Err()
		})
	}
	if err := group.Wait(); err != nil {
		return survey{}, err
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(b.findings.level(), a.findings.level()) })

	return survey{machine: h.machineFindings(ctx, s, len(schools)), rows: rows}, nil
}

// readRow collects what the list shows about one school.
func (h *Host) readRow(ctx context.Context, school string) row {
	found, failure := h.probe(ctx, school)
	r := row{name: school, version: found.Version, isNew: found.link != ""}
	r.addReported(found.Findings)
	// If the school is down, report the most specific cause. "Replaced" means that another machine has restored the
	// schools.
	if errors.Is(h.checkNotReplaced(), errReplaced) && failure != nil {
		r.findings.add(health.Stopping, "It is stopped, because this host was replaced.")
	} else if isLost, _ := h.isLost(school); isLost { // The probe reports any error of isLost, too.
		r.findings.add(health.Stopping, "Its data is gone. Run hadir host restore.")
	} else if failure != nil {
		r.findings.add(health.Stopping, "It does not answer. Read journalctl -u %s. If its data is damaged, run %s.",
			unit(school), restoreCommand(school))
	}
	if key, err := os.Stat(choices.KeyPath(h.dataDir(school))); err == nil {
		r.founded = key.ModTime()
	}

	var errSize, errCopied error
	r.size, errSize = sizeOf(h.dataDir(school))
	r.copied, errCopied = h.copied(school)
	if err := errors.Join(errSize, errCopied); err != nil {
		r.findings.add(health.Warning, "Its files cannot be read: %s", err)
	}
	r.checkCopyAge(h.Clock.Now())
	if cause := readFailure(h.path(schoolsDir, school)); cause != "" {
		r.findings.add(health.Grave, "Its last copy failed: %s.", cause)
	}
	return r
}

// addReported adds the findings that a school has reported. A finding that only the school's administrator can fix is
// at most a warning for the operator.
func (r *row) addReported(reported []local.Finding) {
	for _, f := range reported {
		if (health.Finding{Key: f.Key}).IsOfTheSchool() {
			f.Level = min(f.Level, health.Warning)
		}
		r.findings.add(f.Level, "%s", f.Text)
	}
}

// checkCopyAge adds a finding if the school's last copy is old or missing.
func (r *row) checkCopyAge(now time.Time) {
	const advice = "Run hadir host copy, and read its errors."
	// A school without a copy counts from its setup. Before the setup, there is nothing to copy.
	since := cmp.Or(r.copied, r.founded)
	if since.IsZero() {
		return
	}

	if age := now.Sub(since).Abs(); age > lostCopy {
		r.findings.add(health.Grave, "No backup was copied for a day. %s", advice)
	} else if age > lateCopy {
		r.findings.add(health.Warning, "No backup was copied for hours. %s", advice)
	} else if r.copied.IsZero() {
		r.findings.add(health.Warning, "No backup is copied yet. The timer does that within an hour.")
	}
}

// sizeOf returns the total size in bytes of the files below dir. It ignores files that a running school deletes
// meanwhile.
func sizeOf(dir string) (int64, error) {
	var size int64
	err := filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil {
			return ignoreMissing(err)
		}
		info, err := e.Info()
		if err != nil {
			return ignoreMissing(err)
		}
		size += info.Size()
		return nil
	})
	return size, err
}

// machineFindings checks what all schools share: the uploads, the certificate, the disk, nginx and the timer.
func (h *Host) machineFindings(ctx context.Context, s Settings, schools int) (f findings) {
	if err := h.checkNotReplaced(); err != nil {
		f.add(health.Stopping, "Nothing is copied, because %s; %s.", err, replacedAdvice)
	} else if cause := readFailure(h.path(stateDir)); cause != "" {
		f.add(health.Grave, "The last copy failed: %s. Fix that, and run hadir host copy.", cause)
	}

	now := h.Clock.Now()
	if leaf, err := servedCertificate(ctx, s); err != nil {
		f.add(health.Stopping, "No school can be reached: %s.", err)
	} else if left := leaf.NotAfter.Sub(now); left < certificateWarning {
		level := health.Warning
		if left < 0 {
			level = health.Stopping
		}
		f.add(level, "The certificate is valid until %s. Renew it, and run systemctl reload nginx.",
			leaf.NotAfter.Format(time.DateOnly))
	}

	if percent, err := h.diskUse(); err != nil {
		f.add(health.Warning, "The use of the disk is unknown: %s.", err)
	} else if percent > maxDiskUse {
		level := health.Warning
		if percent > graveDiskUse {
			level = health.Grave
		}
		f.add(level, "The disk is %d %% full. When it is full, all schools stop.", percent)
	}

	if have, err := nginxConnections(ctx); err != nil {
		f.add(health.Warning, "The settings of nginx cannot be read: %s.", err)
	} else if have < schools*connectionsPerSchool {
		f.add(health.Warning, "nginx takes %d connections, and a morning may need %d. Raise worker_connections.",
			have, schools*connectionsPerSchool)
	}

	if systemctl(ctx, "is-active", "--quiet", copyTimer) != nil {
		f.add(health.Grave, "Backups are not copied. Run systemctl enable --now %s.", copyTimer)
	}
	return f
}

// printList prints a table of the schools, and then the text of each finding.
func (h *Host) printList(machine findings, rows []row) error {
	table := tabwriter.NewWriter(h.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SCHOOL\tVERDICT\tVERSION\tDISK\tCOPIED")
	for _, r := range rows {
		status, copied := levelNames[r.findings.level()], "never"
		if r.isNew && len(r.findings) == 0 {
			status = "waits for its setup"
		}
		if !r.copied.IsZero() {
			copied = fmt.Sprintf("%d min ago", h.Clock.Now().Sub(r.copied)/time.Minute)
		}
		version, size := cmp.Or(r.version, "-"), humanize.Bytes(uint64(r.size))
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", r.name, status, version, size, copied)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	// A problem with the machine affects all schools, so it is printed only once.
	h.print("\nThe machine: %s", levelNames[machine.level()])
	for _, f := range machine {
		h.print("  %s", f.Text)
	}
	// Print each finding once, with the names of all schools that have it.
	var texts []string
	affected := make(map[string][]string)
	for _, r := range rows {
		for _, f := range r.findings {
			if affected[f.Text] == nil {
				texts = append(texts, f.Text)
			}
			affected[f.Text] = append(affected[f.Text], r.name)
		}
	}
	for _, text := range texts {
		h.print("%s:\n  %s", strings.Join(affected[text], ", "), text)
	}
	return nil
}
