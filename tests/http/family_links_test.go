package http_test

import (
	"bytes"
	"fmt"

	"github.com/hadir-school/hadir/attendance"
	"github.com/hadir-school/hadir/school/access"
	"github.com/hadir-school/hadir/tests/http/world"
)

// stuffedCookies returns the token of Ani's mother under the name of each cookie that could open something.
func stuffedCookies() string {
	secret := attendance.Secret{Value: bytes.Repeat([]byte{7}, 32)}
	token := access.GuardianToken(secret, world.AniID, world.AnisLink.SignIn(world.AnisPhone))
	return fmt.Sprintf("hadir_family_3=%s; hadir_family_4=%[1]s; hadir_family_5=%[1]s; hadir_session=%[1]s", token)
}
