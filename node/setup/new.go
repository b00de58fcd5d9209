package setup

import (
	"crypto/rand"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/cluster/transport"
	"github.com/hadir-school/hadir/httpapi/pages"
	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/node/choices"
	"github.com/hadir-school/hadir/school/access/password"
	"github.com/hadir-school/hadir/school/input"
)

// newSchool serves the setup mode that creates a new school.
func (s *Server) newSchool(r *web.Request) error {
	page := pages.SetupNew{Now: r.Began}
	if isRead(r) {
		return s.pages.Send(r, http.StatusOK, page)
	}
	form, err := readForm(r)
	if err != nil {
		return err
	}
	school, wrong := readSchool(form)
	page.Values, page.Form.Wrong = form, wrong
	if len(wrong) > 0 {
		return s.pages.Send(r, http.StatusUnprocessableEntity, page)
	}
	if err := s.foundSchool(r, school, form.Get("password")); err != nil {
		var status int
		page.Obstacle, status = s.obstacle(err)
		return s.pages.Send(r, status, page)
	}
	return nil
}

// readSchool returns the settings in a form, except for the password hash, and the names of the invalid fields.
func readSchool(form url.Values) (f choices.Founding, wrong []string) {
	text := func(name string) string { return strings.TrimSpace(input.WithoutSeparators(form.Get(name))) }
	check := func(name string, valid bool) {
		if !valid {
			wrong = append(wrong, name)
		}
	}
	isNo := func(name string) bool { // The default answer is yes.
		check(name, slices.Contains([]string{"", "yes", "no"}, text(name)))
		return text(name) == "no"
	}
	f = choices.Founding{
		School: text("school"), TimeZone: text("zone"), AdminName: text("name"), AdminEmail: text("email"),
		NoGate: isNo("gate"), NoStaff: isNo("staff_attendance"),
	}
	if f.TimeZone == pages.OtherZone {
		f.TimeZone = text("other_zone")
	}
	check("school", f.School != "" && attendance.CheckText("school", f.School, attendance.MaxName) == nil)
	check("zone", isZone(f.TimeZone))
	// The name and the email address are each checked with a valid placeholder for the other.
	check("name", isAdmin(f.AdminName, "admin@school.example"))
	check("email", f.AdminEmail != "" && isAdmin("Administrator", f.AdminEmail))
	// A password that is made of these names is too easy to guess.
	own := password.Names{f.School, f.AdminName, f.AdminEmail}
	check("password", password.Check(form.Get("password")) == nil && !own.Guess(form.Get("password")))
	check("again", form.Get("again") == form.Get("password"))
	return f, wrong
}

// isZone reports whether a new cluster would accept a time zone. Go takes "" and "Local" as zones, but they name no
// place.
func isZone(name string) bool {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "" || name == "Local" {
		return false
	}
	params := attendance.DefaultParams()
	params.Zone, err = attendance.SiteZone(zone, time.Now())
	return err == nil && params.Validate() == nil
}

// isAdmin reports whether a new cluster would accept an administrator.
func isAdmin(name, email string) bool {
	user := attendance.PutUser{Name: name, Email: email, Role: attendance.Admin, Active: new(true)}
	return attendance.SystemCommand("setup", "setup", user).Check() == nil
}

// foundSchool ends the setup, and stores the request to create a school. The node creates it when it starts.
func (s *Server) foundSchool(r *web.Request, school choices.Founding, secret string) error {
	c, err := s.propose(r.HTTP)
	if err != nil {
		return err
	}
	if school.AdminHash, err = password.Hash(rand.Reader, secret); err != nil {
		return err
	}
	key, err := transport.GenerateKey(rand.Reader)
	if err != nil {
		return err
	}
	c.Founding = &school
	return s.finish(r, outcome{choices: c, key: key, first: newFirstSignIn(school.AdminEmail, secret)})
}
