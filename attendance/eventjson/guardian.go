package eventjson

import "github.com/hadir-school/hadir/attendance"

// AppendGuardian appends the fact of a guardian with the name and the number, which events lack. The number has its
// plus sign, because a foreign one could otherwise be read back as an Indonesian one.
func AppendGuardian(dst []byte, f attendance.Fact, g attendance.Guardian) []byte {
	object := AppendFact(dst, f)
	w := writer{object[:len(object)-len("}")]}
	w.string("name", g.Name)
	w.string("phone", g.Phone.International())
	w.close()
	return w.b
}
