package pages

import (
	"log/slog"
	"net/netip"

	"github.com/hadir-school/hadir/httpapi/auth"
	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/httpapi/live"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/school/access/activity"
	"github.com/hadir-school/hadir/school/checkin"
	"github.com/hadir-school/hadir/school/facts"
	"github.com/hadir-school/hadir/school/imports/roster"
	"github.com/hadir-school/hadir/school/machines"
	"github.com/hadir-school/hadir/school/parents/notices"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/school/photos"
	"github.com/hadir-school/hadir/school/register"
	"github.com/hadir-school/hadir/school/register/past"
	"github.com/hadir-school/hadir/school/register/untaken"
	"github.com/hadir-school/hadir/school/reports/sheet"
	"github.com/hadir-school/hadir/school/site/admin"
	"github.com/hadir-school/hadir/school/site/backups"
	"github.com/hadir-school/hadir/school/site/domain"
	"github.com/hadir-school/hadir/school/site/health"
	"github.com/hadir-school/hadir/school/site/home"
	"github.com/hadir-school/hadir/school/site/items"
	"github.com/hadir-school/hadir/school/site/servers"
)

// Config contains the dependencies and settings of a [Site].
type Config struct {
	access.Cluster
	Log      *slog.Logger
	Auth     *auth.Authenticator
	People   *people.People
	Jobs     admin.Jobs
	Importer *roster.Importer
	Machines *machines.Machines
	Notices  *notices.Sender
	Photos   *photos.Uploads
	Spool    *sheet.Spool
	Devices  *activity.Devices
	Rolls    *register.Rolls
	Past     *past.Index
	Untaken  *untaken.Index
	Suspects *register.Suspects
	Feed     *register.Feed
	Requests *facts.Requests
	CheckIns *checkin.Service
	Operator *admin.Operator
	Servers  *servers.Tokens
	Finder   servers.Finder
	Backups  *backups.Backups
	Live     *live.Live
	Journal  *journal.Reader
	Address  domain.Service
	Outside  home.ListenerFunc
	Home     *home.Checker
	ItemKeys items.Keys
	Accounts []admin.Account // the sample accounts that a demo's sign-in page offers

	Health      *health.Checker
	HealthAllow []netip.Prefix // networks that may read the health status without a session
	Timekeeper  admin.Timekeeper

	// Certificates remembers which paired devices do not trust the cluster's HTTPS certificate.
	Certificates *activity.Certificates
	// IsPage reports whether a browser can open a path as a whole page.
	IsPage func(path string) bool
}
