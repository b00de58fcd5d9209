package machines

import (
	"slices"
	"strconv"
	"testing"

	"github.com/hadir-school/hadir/attendance"
)

func TestUntrustedClientsFillBoundedMemory(t *testing.T) {
	var all contacts
	for i := range 3 * maxContacts {
		all.add(Contact{Serial: strconv.Itoa(i), At: attendance.Millis(i)})
	}
	old := func(c Contact) bool { return c.At < 2*maxContacts }
	if list := all.list(); len(list) != maxContacts || slices.ContainsFunc(list, old) {
		t.Errorf("contacts: %+v", list)
	}
}
