package attendance

import "strings"

// PhoneNumber is a telephone number in its normal form: the digits of the international number, such as
// "6281234567890". It is empty for none. Package phonenumber reads the forms that people write.
type PhoneNumber string

// Indonesia is the country code of the numbers that are written with a leading 0.
const Indonesia = "62"

// Limits on the number of digits in a phone number. The maximum is from E.164.
const (
	MinPhoneDigits = 8
	MaxPhoneDigits = 15
)

// IsMobile reports whether the number may receive messages. An Indonesian mobile number begins with 628. Every foreign
// number is assumed to be mobile.
func (p PhoneNumber) IsMobile() bool {
	national, isIndonesian := strings.CutPrefix(string(p), Indonesia)
	return p != "" && (!isIndonesian || strings.HasPrefix(national, "8"))
}

// International returns the number with a plus sign, such as "+6281234567890"; "" for none.
func (p PhoneNumber) International() string {
	if p == "" {
		return ""
	}
	return "+" + string(p)
}

// Display returns the number as people in Indonesia read it, such as "0812-3456-7890".
func (p PhoneNumber) Display() string {
	national, isIndonesian := strings.CutPrefix(string(p), Indonesia)
	switch {
	case !isIndonesian:
		return p.International()
	case !p.IsMobile() || len(national) < 9:
		return "0" + national
	}
	// The number is split after 3 and 7 digits, but the last group keeps at least three digits.
	middle := min(7, len(national)-3)
	return "0" + national[:3] + "-" + national[3:middle] + "-" + national[middle:]
}

// isNormal reports whether p is in the normal form: only digits, beginning with a country code.
func (p PhoneNumber) isNormal() bool {
	return len(p) >= MinPhoneDigits && len(p) <= MaxPhoneDigits && p[0] != '0' &&
		strings.Trim(string(p), "0123456789") == ""
}
