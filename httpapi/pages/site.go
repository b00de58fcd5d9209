package pages

import (
	"embed"
	"io/fs"
	"sync"

	"github.com/hadir-school/hadir/httpapi/journal"
	"github.com/hadir-school/hadir/httpapi/pages/account"
	"github.com/hadir-school/hadir/httpapi/pages/admin"
	"github.com/hadir-school/hadir/httpapi/pages/checkins"
	"github.com/hadir-school/hadir/httpapi/pages/devices"
	"github.com/hadir-school/hadir/httpapi/pages/family"
	"github.com/hadir-school/hadir/httpapi/pages/frontdesk"
	"github.com/hadir-school/hadir/httpapi/pages/leave"
	"github.com/hadir-school/hadir/httpapi/pages/lesson"
	"github.com/hadir-school/hadir/httpapi/pages/overview"
	"github.com/hadir-school/hadir/httpapi/pages/page"
	"github.com/hadir-school/hadir/httpapi/pages/person"
	"github.com/hadir-school/hadir/httpapi/pages/reports"
	"github.com/hadir-school/hadir/httpapi/pages/rollcall"
	"github.com/hadir-school/hadir/httpapi/pages/schoolday"
	"github.com/hadir-school/hadir/httpapi/pages/servers"
	"github.com/hadir-school/hadir/school/people"
	"github.com/hadir-school/hadir/ui"
)

//go:embed *.html
var ownTemplates embed.FS

// templateFolders contains the templates of all areas.
var templateFolders = []fs.FS{
	ownTemplates, schoolday.Templates,
	account.Templates, rollcall.Templates, lesson.Templates, leave.Templates, frontdesk.Templates, checkins.Templates,
	overview.Templates, reports.Templates, servers.Templates, devices.Templates, family.Templates, admin.Templates,
	person.Templates,
}

// The templates are parsed once for all sites of a process.
var (
	templates       = sync.OnceValues(func() (*ui.Pages, error) { return ui.New(templateFolders...) })
	hostedTemplates = sync.OnceValues(func() (*ui.Pages, error) { return ui.NewHosted(templateFolders...) })
)

// Site serves the pages of all areas. Its methods may be called concurrently.
type Site struct {
	*page.Site
	journal *journal.Reader

	account   *account.Pages
	rollcall  *rollcall.Pages
	lesson    *lesson.Pages
	leave     *leave.Pages
	frontdesk *frontdesk.Pages
	checkins  *checkins.Pages
	overview  *overview.Pages
	reports   *reports.Pages
	servers   *servers.Pages
	devices   *devices.Pages
	family    *family.Pages
	admin     *admin.Pages
	person    *person.Pages
}

// New returns a Site with its templates parsed.
func New(c Config) (*Site, error) {
	s := &Site{journal: c.Journal}
	s.Site = &page.Site{
		Cluster: c.Cluster, Log: c.Log, Auth: c.Auth, Jobs: c.Jobs, Live: c.Live, Spool: c.Spool, Operator: c.Operator,
		Health: c.Health, HealthAllow: c.HealthAllow, IsPage: c.IsPage, Lacks: func(string) bool { return false },
	}
	s.addAreas(c)
	s.AfterTask = s.admin.AddNextStep

	parse := templates
	if c.Hosting.IsOn() {
		s.Lacks, parse = s.machinePages(), hostedTemplates
	}
	var err error
	s.Templates, err = parse()
	return s, err
}

// addAreas provides each area with its dependencies. An area uses only those before it.
func (s *Site) addAreas(c Config) {
	shared, cards := s.Site, new(people.FormerCards)
	s.account = &account.Pages{Site: shared, Accounts: c.Accounts}
	s.rollcall = &rollcall.Pages{Site: shared, Rolls: c.Rolls, Untaken: c.Untaken}
	s.lesson = &lesson.Pages{Site: shared}
	s.leave = &leave.Pages{Site: shared, Photos: c.Photos, Requests: c.Requests, Rolls: c.Rolls}
	s.frontdesk = &frontdesk.Pages{
		Site: shared, CheckIns: c.CheckIns, ItemKeys: c.ItemKeys, Notices: c.Notices, Rolls: c.Rolls,
		FormerCards: cards,
	}
	s.checkins = &checkins.Pages{
		Site: shared, AccountPages: s.account, LeavePages: s.leave, Address: c.Address, CheckIns: c.CheckIns,
		Feed: c.Feed, Rolls: c.Rolls, Suspects: c.Suspects,
	}
	s.overview = &overview.Pages{
		Site: shared, AccountPages: s.account, CheckInPages: s.checkins, DeskPages: s.frontdesk, LeavePages: s.leave,
		RollCallPages: s.rollcall, Notices: c.Notices, Past: c.Past, Requests: c.Requests, Rolls: c.Rolls,
		Suspects: c.Suspects,
	}
	s.reports = &reports.Pages{Site: shared, ItemKeys: c.ItemKeys, Past: c.Past, Rolls: c.Rolls, Untaken: c.Untaken}
	s.servers = &servers.Pages{
		Site: shared, Accounts: c.Accounts, Address: c.Address, Backups: c.Backups, Devices: c.Devices,
		Finder: c.Finder, Home: c.Home, Outside: c.Outside, Servers: c.Servers, Timekeeper: c.Timekeeper,
	}
	s.devices = &devices.Pages{
		Site: shared, ServerPages: s.servers, Certificates: c.Certificates, CheckIns: c.CheckIns, Devices: c.Devices,
		Machines: c.Machines, People: c.People, Rolls: c.Rolls, FormerCards: cards,
	}
	s.family = &family.Pages{
		Site: shared, DeskPages: s.frontdesk, Address: c.Address, ItemKeys: c.ItemKeys, Notices: c.Notices,
	}
	s.admin = &admin.Pages{
		Site: shared, DevicePages: s.devices, FamilyPages: s.family, DeskPages: s.frontdesk, OverviewPages: s.overview,
		RollCallPages: s.rollcall, ServerPages: s.servers, Address: c.Address, Importer: c.Importer,
		ItemKeys: c.ItemKeys, People: c.People, Requests: c.Requests, Rolls: c.Rolls,
	}
	s.person = &person.Pages{Site: shared, AdminPages: s.admin, DeskPages: s.frontdesk, People: c.People}
}
