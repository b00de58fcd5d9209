package roster

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"regexp"
	"strings"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/attendance/invalid"
	"github.com/hadir-school/hadir/school/access/password"
)

// passwordHash matches what other programs store in place of a password. Its owner could not sign in with it, and each
// reader of the file could.
var passwordHash = regexp.MustCompile(`^'?(` + strings.Join([]string{
	// This is the form of crypt, bcrypt, argon2 and phpass.
	`\$[\w-]{1,16}(,\w+=\d+)?\$\S{20,}`,
	// Django and Werkzeug begin with the name of the algorithm.
	`(?i:pbkdf2|argon2|bcrypt|scrypt|crypt|md5|sha|unsalted)[\w:-]*[$:]\S{16,}`,
	// LDAP and Spring put it in braces.
	`\{[\w-]{3,16}\}\S{13,}`,
	// A digest of MD5 or SHA is hexadecimal, perhaps with its salt, or in base64.
	`(\*|0x|\\x)?(?i:[\da-f]{32}|[\da-f]{40}|[\da-f]{56}|[\da-f]{64}|[\da-f]{96}|[\da-f]{128})(:\S+)?`,
	`[\w+/]{22}==|[\w+/]{27}=|[\w+/]{43}=|[\w+/]{86}==`,
	// ASP.NET begins with its version.
	`AQAAAA[\w+/]{70,}=*`,
}, "|") + `)$`)

// generate returns the password for a place in the file.
func (s spec) generate(place string) string {
	mac := hmac.New(sha256.New, s.Secret)
	mac.Write([]byte(place))
	return password.ForSlip(mac.Sum(nil))
}

// planPassword adds the hash of a password to the command of a row, unless the user has that password already. It
// returns the password if it is a generated one.
func (r *run) planPassword(ctx context.Context, w *work) (generated string, err error) {
	text := w.password
	mayHave, replace := w.oldHash != "", true
	if text == "" {
		if !r.GeneratePasswords || w.Login == "" {
			return "", nil
		}
		generated = r.generate(w.Place())
		text = generated
		replace = w.oldHash == "" || (r.ReplacePasswords && w.old.Role != attendance.Admin)
		mayHave = mayHave && !r.DryRun && w.old.UpdatedAt >= r.Began // from an earlier run of this job
	}
	r.hashing <- struct{}{}
	defer func() { <-r.hashing }()
	if mayHave {
		if has, err := password.Verify(w.oldHash, text); has || err != nil {
			return generated, err
		}
	}
	switch {
	case !replace:
		return "", nil
	case w.ID == r.caller.User.ID: // it would end the session that waits for the report
		return "", invalid.New("password", invalid.OwnAccount)
	case !r.DryRun:
		w.put.PasswordHash, err = r.Hash(ctx, text)
	}
	w.change("password")
	return generated, err
}
