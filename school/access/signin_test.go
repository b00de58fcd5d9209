package access

import (
	"strings"
	"testing"
)

func TestMalformedSignInTokenIsRefused(t *testing.T) {
	t.Parallel()
	secret, claims := []byte("secret"), Claims{User: 1}
	valid := claims.Sign(secret)
	if got, ok := OpenToken(valid, secret, nil); !ok || got != claims {
		t.Fatalf("valid token: got %+v, %t", got, ok)
	}

	for name, token := range map[string]string{
		"truncated":    valid[:len(valid)-1],
		"not base64":   valid[:len(valid)-1] + "*",
		"line breaks":  tokenPrefix + strings.Repeat("\n", len(valid)-len(tokenPrefix)),
		"other secret": claims.Sign([]byte("other")),
		"empty secret": claims.Sign(nil), // The previous secret is empty before the first rotation.
	} {
		if got, ok := OpenToken(token, secret, nil); ok || got != (Claims{}) {
			t.Errorf("%s: got %+v, %t", name, got, ok)
		}
	}
}
