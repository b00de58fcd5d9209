package roster

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"

	"hadir/attendance"
	"hadir/attendance/invalid"
	"hadir/school/access/password"
)

// alphabet has no characters that look alike on paper.
const alphabet = "abcdefghjkmnpqrstuvwxyz23456789"

// generatedLen is the length of a generated password, which has about 49 bits.
const generatedLen = 10

// generate returns the password for a place in the file.
func (s spec) generate(place string) string {
	mac := hmac.New(sha256.New, s.Secret)
	mac.Write([]byte(place))
	text := mac.Sum(nil)[:generatedLen]
	for i, b := range text {
		text[i] = alphabet[int(b)%len(alphabet)]
	}
	return string(text)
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
