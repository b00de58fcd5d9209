package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/hadir-school/hadir/node/certs/authority"
	"github.com/hadir-school/hadir/node/serve"
)

// devCertCmd creates a private certificate authority (CA) and a server certificate, so that phones can use HTTPS on a
// local network without a public domain name.
type devCertCmd struct {
	Hosts []string `arg:"" name:"host" help:"Names and addresses at which phones open the site, such as absen.lan or 192.168.1.10."`
	Dir   string   `help:"Directory for the files." default:"certs" placeholder:"DIR"`
	Days  int      `help:"Validity of the server certificate in days, 1 … 825." default:"397"`
}

// maxDays is the longest validity that iPhones accept from a private CA.
const maxDays = 825

// Validate checks the flags. kong, the command-line parser, calls it before Run.
func (c *devCertCmd) Validate() error {
	if c.Days < 1 || c.Days > maxDays {
		return fmt.Errorf("--days %d is not within 1 … %d", c.Days, maxDays)
	}
	return nil
}

// Run implements the command.
func (c *devCertCmd) Run(proc *process) error {
	hosts, err := authority.ParseHosts(c.Hosts)
	if err != nil {
		return &serve.UsageError{Text: err.Error()}
	}
	created, err := authority.Write(authority.Request{
		Dir: c.Dir, Hosts: hosts, Valid: time.Duration(c.Days) * 24 * time.Hour, Now: time.Now(),
	})
	if err != nil {
		return err
	}
	signer := choose(created.NewAuthority,
		"a new certificate authority (CA), which each phone must be told to trust once",
		"the existing certificate authority (CA), which phones may already trust")
	_, err = fmt.Fprintf(proc.stdout, instructions,
		created.Until.Format(time.DateOnly), strings.Join(hosts.Strings(), ", "), signer,
		filepath.Join(c.Dir, authority.ServerCert), filepath.Join(c.Dir, authority.ServerKey),
		filepath.Join(c.Dir, authority.AuthorityCert), filepath.Join(c.Dir, authority.AuthorityKey),
		created.Fingerprint)
	if err == nil && created.HasRootKey {
		_, err = fmt.Fprint(proc.stderr, rootKeyWarning)
	}
	return err
}

const rootKeyWarning = `warning: an older hadir created this CA, and on Android its key can impersonate any site:
create a new one in another directory, install that on the phones, and remove this one from them
`

const instructions = `Certificate valid until %s for %s,
signed by %s.

  %s, %s
      for nginx, or for hadir serve --tls-cert and --tls-key
  %s
      for phones; not secret
  %s
      keep it secret: it can impersonate this site

Copy the file for phones to each phone, by email, cable or AirDrop, and install it there:

  Android   Settings, Security and privacy, More security settings, Install from
            storage (or: Encryption and credentials), CA certificate, Install anyway
  iPhone    open the file; Settings, Profile downloaded, Install; then Settings,
            General, About, Certificate trust settings, switch it on
  Chrome, Edge on a computer   Settings, Privacy and security, Security, Manage
            certificates, Authorities or Trusted root certificates, Import
  Firefox   Settings, Privacy and security, View certificates, Authorities, Import

Before you confirm, compare the fingerprint (SHA-256) that the phone shows:
  %s
`
