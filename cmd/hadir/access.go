package main

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"os"

	"hadir/client/api"
	"hadir/cmd/hadir/internal/sample"
	"hadir/cmd/hadir/internal/serve"
	"hadir/school/problem"
)

// access holds the credentials of the commands that use the API.
type access struct {
	Token        string `help:"Session or API token. Other users of this machine can see it: prefer --token-file." placeholder:"TOKEN"`
	TokenFile    string `help:"File with a session or API token." placeholder:"FILE"`
	Email        string `help:"Email address, NIP or login to sign in with. Default: the administrator of hadir demo." placeholder:"EMAIL"`
	Password     string `help:"Password for --email. Other users of this machine can see it: prefer --password-file." placeholder:"PASSWORD"`
	PasswordFile string `help:"File with the password for --email." placeholder:"FILE"`
	CA           string `help:"Certificate of the authority to trust for HTTPS (PEM). Default: the authorities of this machine." placeholder:"FILE"`
}

// anonymous returns an API client that trusts the authority of --ca.
func (a *access) anonymous(url string) (api.Client, error) {
	c, err := api.New(url)
	if err != nil {
		return c, &serve.UsageError{Text: "--url " + err.Error()}
	}
	if a.CA == "" {
		return c, nil
	}
	text, err := os.ReadFile(a.CA)
	if err != nil {
		return c, fmt.Errorf("--ca: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(text) {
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
	var err error
	switch {
	case a.TokenFile != "":
		c.Token, err = serve.ReadSecret("--token-file", a.TokenFile)
		return c, err
	case a.Token != "":
		c.Token = a.Token
		return c, nil
	}
	password, err := a.password()
	if err != nil {
		return c, err
	}
	c, err = c.SignIn(ctx, cmp.Or(a.Email, sample.Admin().Email), password)
	p, refused := errors.AsType[*api.Problem](err)
	if !refused {
		return c, err
	}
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

// password returns the password to sign in with. It is empty when a token is given.
func (a *access) password() (string, error) {
	switch {
	case a.Token != "" || a.TokenFile != "":
		return "", nil
	case a.PasswordFile != "":
		return serve.ReadSecret("--password-file", a.PasswordFile)
	case a.Email == "":
		return sample.Admin().Password, nil
	}
	return a.Password, nil
}

// Validate implements kong's hook.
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
