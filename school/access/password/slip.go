package password

// A slip is a printed piece of paper with a user's generated password, which the school hands out.

// slipAlphabet has no characters that look alike on paper.
const slipAlphabet = "abcdefghjkmnpqrstuvwxyz23456789"

// SlipLen is the length of a generated password, which has about 49 bits.
const SlipLen = 10

// ForSlip returns a password that is derived from random, which must contain at least SlipLen random bytes.
func ForSlip(random []byte) string {
	text := make([]byte, SlipLen)
	for i := range text {
		text[i] = slipAlphabet[int(random[i])%len(slipAlphabet)]
	}
	return string(text)
}
