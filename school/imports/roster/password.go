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

// passwordHash matches the password hashes that other applications export. If one were imported as a password, its
// owner could not sign in with the real password, but anyone who has the file could sign in with the hash.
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

// generate returns the password for the row at a place in the file, such as "12 (Sheet1)". It is derived from the job's
// secret, so a job that is interrupted and runs again reports the same passwords.
func (s spec) generate(place string) string {
	mac := hmac.New(sha256.New, s.Secret)
	mac.Write([]byte(place))
	return password.ForSlip(mac.Sum(nil))
}

// planPassword adds the hash of a password to the command of an imported row, unless the user has that password
// already. The password comes from the file, or else is generated if the options ask for that. A generated password is
// returned, to be printed for its owner.
func (r *run) planPassword(ctx context.Context, w *work) (generated string, err error) {
	text := w.password
	// mayHave means that the user may have this password already. replace means that it may be set.
	mayHave, replace := w.oldHash != "", true
	if text == "" {
		if !r.GeneratePasswords || w.Login == "" {
			return "", nil
		}
		generated = r.generate(w.Place())
		text = generated
		replace = w.oldHash == "" || (r.ReplacePasswords && w.old.Role != attendance.Admin)
		mayHave = mayHave && !r.DryRun && w.old.UpdatedAt >= r.Began // An earlier run of this job may have set it.
	}

	// Hashing and verifying are slow, so only a few rows do them at a time.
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
	case w.ID == r.caller.User.ID: // A new password would end the session that waits for the report.
		return "", invalid.New("password", invalid.OwnAccount)
	case !r.DryRun:
		w.put.PasswordHash, err = r.Hash(ctx, text)
	}
	w.change("password")
	return generated, err
}
