package main

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"

	"github.com/hadir-school/hadir/client/api"
	"github.com/hadir-school/hadir/node/sample"
	"github.com/hadir-school/hadir/node/serve"
	"github.com/hadir-school/hadir/node/textfile"
	"github.com/hadir-school/hadir/school/problem"
)

// access holds the credentials of the commands that use the API. They are flags, which each such command embeds. A NIP
// is a civil servant's employee number. Without credentials, a command signs in as the administrator of "hadir demo".
type access struct {
	Token        string `help:"Session or API token. Other users of this machine can see it: prefer --token-file." placeholder:"TOKEN"`
	TokenFile    string `help:"File with a session or API token." placeholder:"FILE"`
	Email        string `help:"Email address, NIP or login to sign in with. Default: the administrator of hadir demo." placeholder:"EMAIL"`
	Password     string `help:"Password for --email. Other users of this machine can see it: prefer --password-file." placeholder:"PASSWORD"`
	PasswordFile string `help:"File with the password for --email." placeholder:"FILE"`
	CA           string `help:"CA certificate to trust for HTTPS (PEM). Default: the system's CAs." placeholder:"FILE"`

	accepted string // the password that has signed in
}

// anonymous returns an API client that trusts the CA certificate in --ca.
func (a *access) anonymous(url string) (api.Client, error) {
	c, err := api.New(url)
	if err != nil {
		return c, &serve.UsageError{Text: "--url " + err.Error()}
	}
	if a.CA == "" {
		return c, nil
	}
	text, err := textfile.Read(a.CA)
	if err != nil {
		return c, fmt.Errorf("--ca: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM([]byte(text)) {
		return c, &serve.UsageError{Text: fmt.Sprintf("--ca: %s contains no certificate", a.CA)}
	}
	c.HTTP = api.NewHTTP(pool)
	return c, nil
}

// client returns an API client that is signed in.
func (a *access) client(ctx context.Context, url string) (api.Client, error) {
	c, err := a.anonymous(url)
	if err != nil {
		return c, err
	}
	return a.signIn(ctx, c)
}

// signIn signs a client in, by default as the administrator of hadir demo.
func (a *access) signIn(ctx context.Context, c api.Client) (api.Client, error) {
	err := c.CheckEncryption(ctx)
	if err != nil {
		return c, err
	}

	switch {
	case a.TokenFile != "":
		if c.Token, err = textfile.ReadValue(a.TokenFile); err != nil {
			return c, fmt.Errorf("--token-file: %w", err)
		}
		return c, nil
	case a.Token != "":
		c.Token = a.Token
		return c, nil
	}
	passwords, err := a.passwords()
	if err != nil {
		return c, err
	}
	c, err = a.tryPasswords(ctx, c, passwords)
	p, refused := errors.AsType[*api.Problem](err)
	if !refused {
		return c, err
	}

	// Translate the server's refusal into advice about the flags.
	switch code := problem.Code(p.Code); {
	case code == problem.CodeNotFound:
		err = fmt.Errorf("cannot find hadir at %s: check --url", c.Base)
	case code == problem.CodeUnauthenticated && a.Email == "":
		err = errors.New("no account was given, and this is not a demo: use --email and --password-file, or --token-file")
	case code == problem.CodeUnauthenticated, code == problem.CodeInvalidBody:
		err = fmt.Errorf("cannot sign in as %s: the login or the password is wrong: check --email and --password-file", a.Email)
	}
	return c, err
}

// tryPasswords signs in with the first password that is right.
func (a *access) tryPasswords(ctx context.Context, c api.Client, passwords []string) (signedIn api.Client, err error) {
	for _, password := range passwords {
		if signedIn, err = c.SignIn(ctx, cmp.Or(a.Email, sample.Admin().Email), password); err == nil {
			a.accepted = password
			return signedIn, nil
		}
		if p, refused := errors.AsType[*api.Problem](err); !refused || p.Status != http.StatusUnauthorized {
			break
		}
	}
	return c, err
}

// passwords returns the passwords to try, the likeliest first. A file may yield several, for example with and without
// the spaces around its text.
func (a *access) passwords() ([]string, error) {
	switch {
	case a.PasswordFile != "":
		passwords, err := textfile.ReadPasswords(a.PasswordFile)
		if err != nil {
			return nil, fmt.Errorf("--password-file: %w", err)
		}
		return passwords, nil
	case a.Email == "":
		return []string{sample.Admin().Password}, nil
	}
	return []string{a.Password}, nil
}

// Validate is called by kong, the command-line parser. It rejects contradictory or incomplete credentials.
func (a *access) Validate() error {
	hasPassword := a.Password != "" || a.PasswordFile != ""
	switch {
	case a.Token != "" && a.TokenFile != "", a.Password != "" && a.PasswordFile != "":
		return fmt.Errorf("give a secret directly or in a file, not both")
	case (a.Token != "" || a.TokenFile != "") && (a.Email != "" || hasPassword):
		return fmt.Errorf("give a token, or an email address and a password, not both")
	case (a.Email != "") != hasPassword:
		return fmt.Errorf("--email and --password-file must be used together")
	}
	return nil
}
