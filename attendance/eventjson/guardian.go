package eventjson

import "github.com/hadir-school/hadir/attendance"

// AppendGuardian appends the JSON object of a guardian, including the name and phone number that events omit. The
// number starts with a plus sign, so that a foreign number is not parsed as Indonesian when it is read back.
func AppendGuardian(dst []byte, f attendance.Fact, g attendance.Guardian) []byte {
	object := AppendFact(dst, f)
	// Remove the closing brace, to add two more fields.
	w := writer{object[:len(object)-len("}")]}
	w.string("name", g.Name)
	w.string("phone", g.Phone.International())
	w.close()
	return w.b
}
