package export

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/export/report"
)

// Target is a database to export to. It prints only its name, because it contains a password.
type Target struct {
	// Name is the URL without user, password and options. It is unique, the same on every node,
	// free of secrets, and has at most attendance.MaxTarget printable characters.
	Name string
	Kind report.Kind

	user, password string
	addr, database string
	tls            string
	path           string // path of the SQLite file
}

// String returns the name, so that printing a target shows no secret.
func (t Target) String() string { return t.Name }

// GoString returns the name for %#v.
func (t Target) GoString() string { return t.Name }

// Ping connects to a MySQL target once, and signs in. It returns nil for a SQLite target, which needs no connection.
func (t Target) Ping(ctx context.Context, log *slog.Logger) error {
	if t.Kind != report.MySQL {
		return nil
	}
	db, err := mysqlDialect{&driverGuard{log: log}}.open(t, false)
	if err != nil {
		return err
	}
	defer db.Close()
	return db.PingContext(ctx)
}

// Errors of ParseTarget. They never quote the URL: any part of a malformed one may be the password.
var (
	errScheme   = errors.New("unknown kind of export URL: use mysql://user:password@host:3306/database or sqlite:///path")
	errDatabase = errors.New("mysql export URL needs a host and one database: use mysql://user:password@host:3306/database")
	errPath     = errors.New("sqlite export URL needs only an absolute path: use sqlite:///var/lib/hadir/{node}.db")
	errOptions  = errors.New("unknown option in mysql export URL: use tls=true, tls=false, tls=preferred or tls=skip-verify")
	errNode     = errors.New("{node} in mysql export URL: it is for sqlite only, since all nodes share a mysql database")
	errURL      = errors.New("malformed export URL: percent-encode special characters in the password")
)

// ParseTarget parses an export URL. In the path of a SQLite file, {node} is replaced with the name
// of this node; the target's name keeps {node}, so that the files of all nodes have one name.
func ParseTarget(raw, node string) (Target, error) {
	scheme, _, _ := strings.Cut(raw, "://")
	switch scheme {
	case string(report.MySQL):
		return parseMySQL(raw)
	case string(report.SQLite):
		return parseSQLite(raw, node)
	}
	return Target{}, errScheme
}

func parseMySQL(raw string) (Target, error) {
	u, err := url.Parse(raw)
	switch {
	case err != nil:
		return Target{}, errURL // not err: it quotes the URL
	case u.Fragment != "" || u.RawFragment != "":
		return Target{}, errURL
	case strings.Contains(u.Host+u.Path, report.NodePlaceholder):
		return Target{}, errNode
	}
	t := Target{Kind: report.MySQL, user: u.User.Username(), database: strings.TrimPrefix(u.Path, "/"), tls: "preferred"}
	t.password, _ = u.User.Password()
	if u.Hostname() == "" || t.database == "" || strings.Contains(t.database, "/") {
		return Target{}, errDatabase
	}
	port := u.Port()
	if port == "" {
		port = "3306"
	}
	t.addr = net.JoinHostPort(strings.ToLower(u.Hostname()), port)
	options, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return Target{}, errOptions
	}
	for name, values := range options {
		// The only option is tls, which may appear once.
		if name != "tls" || len(values) != 1 || !slices.Contains([]string{"true", "false", "preferred", "skip-verify"}, values[0]) {
			return Target{}, errOptions
		}
		t.tls = values[0]
	}
	t.Name = targetName("mysql://" + t.addr + "/" + url.PathEscape(t.database))
	return t, nil
}

func parseSQLite(raw, node string) (Target, error) {
	// The path is cut out by hand because {node} is not valid in a URL.
	path := strings.TrimPrefix(raw, "sqlite://")
	path, err := url.PathUnescape(path)
	// The path must be absolute, must name a file rather than a directory, and must have no query or fragment.
	if err != nil || !strings.HasPrefix(path, "/") || strings.ContainsAny(path, "?#\x00") || strings.HasSuffix(path, "/") {
		return Target{}, errPath
	}
	path = filepath.ToSlash(filepath.Clean(path))
	file := path
	if filepath.VolumeName(path[1:]) != "" { // /C:/folder, on Windows
		file = path[1:]
	}
	escaped := strings.ReplaceAll((&url.URL{Path: path}).EscapedPath(), "%7Bnode%7D", report.NodePlaceholder)
	return Target{Kind: report.SQLite, path: report.Database(file, node), Name: targetName("sqlite://" + escaped)}, nil
}

// targetName returns the name of a target. A name that is too long is cut and ends in "~" and its
// hash, so that names stay unique; "~" in other names is escaped.
func targetName(s string) string {
	s = strings.ReplaceAll(s, "~", "%7E")
	if len(s) <= attendance.MaxTarget {
		return s
	}
	// The tail is "~" and 32 hexadecimal digits.
	tail := fmt.Sprintf("~%x", sha256.Sum256([]byte(s)))[:1+32]
	return s[:attendance.MaxTarget-len(tail)] + tail
}

// ParseTargets parses all export URLs of a node. It rejects duplicates and more than
// attendance.MaxTargets.
func ParseTargets(urls []string, node string) ([]Target, error) {
	var out []Target
	for _, raw := range urls {
		t, err := ParseTarget(raw, node)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(out, func(other Target) bool { return other.Name == t.Name }) {
			return nil, fmt.Errorf("duplicate export target %s", t.Name)
		}
		out = append(out, t)
	}
	if len(out) > attendance.MaxTargets {
		return nil, fmt.Errorf("too many export targets: %d, at most %d are allowed", len(out), attendance.MaxTargets)
	}
	return out, nil
}
