package host

import (
	"crypto/tls"
	"fmt"
	"regexp"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// maxOperator bounds the operator's text, in characters.
const maxOperator = 200

// The patterns also keep the values from changing the syntax of nginx's file.
var (
	domainPattern = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]*$`)
	pathPattern   = regexp.MustCompile(`^/[\w./@+-]+$`)
	remotePattern = regexp.MustCompile(`^\w[\w .+@-]*:`)
)

// Settings contains the configuration of a machine that runs many schools. The operator, who runs that machine, sets it
// with hadir host init.
type Settings struct {
	Domain   string `json:"domain"`   // each school is NAME.Domain
	Operator string `json:"operator"` // name and phone number that schools call for help
	CopyTo   string `json:"copy_to"`  // the rclone remote for backups, as NAME:FOLDER
	// Cert and CertKey are the files of the certificate for *.Domain.
	Cert    string `json:"cert"`
	CertKey string `json:"cert_key"`
	// Heartbeat is the URL of the operator's monitor, which a healthy machine requests after each upload of the
	// backups. It is optional.
	Heartbeat string `json:"heartbeat,omitempty"`
}

func (s Settings) url(school string) string { return "https://" + school + "." + s.Domain }

// withDefaults returns the settings in their normalized form. The certificate paths default to those of certbot.
func (s Settings) withDefaults() Settings {
	s.Domain = strings.TrimPrefix(strings.TrimSuffix(strings.ToLower(s.Domain), "."), "*.")
	s.Operator = strings.TrimSpace(s.Operator)
	if s.Cert == "" {
		s.Cert = "/etc/letsencrypt/live/" + s.Domain + "/fullchain.pem"
	}
	if s.CertKey == "" {
		s.CertKey = "/etc/letsencrypt/live/" + s.Domain + "/privkey.pem"
	}
	return s
}

func (s Settings) validate() error {
	if !domainPattern.MatchString(s.Domain) {
		return fmt.Errorf("%q is not a domain: give one such as absen.example.org", s.Domain)
	}
	length := utf8.RuneCountInString(s.Operator)
	isText := utf8.ValidString(s.Operator) && !strings.ContainsFunc(s.Operator, unicode.IsControl)
	if length == 0 || length > maxOperator || !isText {
		return fmt.Errorf("--operator needs a name and a number, in one line of at most %d characters", maxOperator)
	}
	for _, path := range []string{s.Cert, s.CertKey} {
		if !pathPattern.MatchString(path) {
			return fmt.Errorf("%q does not suit nginx: give a full path of letters, digits and . _ - /", path)
		}
	}
	if err := checkHeartbeat(s.Heartbeat); err != nil {
		return err
	}
	return checkRemote(s.CopyTo)
}

func checkRemote(place string) error {
	if !remotePattern.MatchString(place) {
		return fmt.Errorf("%q is not a remote of rclone: create one on another machine with rclone config, "+
			"and give it as NAME:FOLDER", place)
	}
	return nil
}

// env returns the content of envFile: the variables for the schools' systemd units.
func (s Settings) env() string {
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "`", "\\`", `$`, `\$`)
	return fmt.Sprintf("# hadir host init writes this file.\nDOMAIN=%s\nHADIR_OPERATOR=\"%s\"\n",
		s.Domain, escape.Replace(s.Operator))
}

// checkCertificate returns an error unless the certificate in the settings covers *.Domain and has not expired.
func (h *Host) checkCertificate(s Settings) error {
	advice := fmt.Sprintf("get one for *.%s with certbot, or give --cert and --cert-key", s.Domain)
	pair, err := tls.LoadX509KeyPair(h.path(s.Cert), h.path(s.CertKey))
	if err != nil {
		return fmt.Errorf("cannot read the certificate: %w: %s", err, advice)
	}
	if pair.Leaf.VerifyHostname(anySchool+"."+s.Domain) != nil {
		return fmt.Errorf("the certificate %s has other names: %s", s.Cert, advice)
	}
	if h.Clock.Now().After(pair.Leaf.NotAfter) {
		return fmt.Errorf("the certificate %s ended on %s: renew it", s.Cert, pair.Leaf.NotAfter.Format(time.DateOnly))
	}
	return nil
}
