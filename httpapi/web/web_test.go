package web_test

import (
	"strings"
	"testing"

	"github.com/hadir-school/hadir/httpapi/web"
	"github.com/hadir-school/hadir/school/access"
)

const key1 = "01930000-0000-7000-8000-000000000001"

func TestKeys(t *testing.T) {
	for in, want := range map[string]string{
		key1: key1, strings.ToUpper("abcdef12-0000-7000-8000-00000000000a"): "abcdef12-0000-7000-8000-00000000000a",
		"01jdq8z5t3w1x9v7k2m4n6p8r0": "01JDQ8Z5T3W1X9V7K2M4N6P8R0", `"` + key1 + `"`: key1,
		"": "", "x": "", key1 + "0": "", key1[1:]: "", strings.ReplaceAll(key1, "-", ""): "", "{" + key1[1:35] + "}": "",
		"81JDQ8Z5T3W1X9V7K2M4N6P8R0": "", "01JDQ8Z5T3W1X9V7K2M4N6P8RU": "", "01JDQ8Z5T3W1X9V7K2M4N6P8RI": "", key1[:35] + "g": "",
		`""` + key1 + `""`: "",
	} {
		if got, ok := web.ParseKey(in); got != want || ok != (want != "") {
			t.Errorf("ParseKey(%q) = %q %v", in, got, ok)
		}
	}
	key, err := access.NewKey(strings.NewReader("0123456789abcdef"))
	if err != nil || key[14] != '7' {
		t.Errorf("NewKey: %q %v", key, err)
	}
	if got, ok := web.ParseKey(key); !ok || got != key {
		t.Errorf("a made key is not canonical: %q", got)
	}
	if _, err := access.NewKey(strings.NewReader("")); err == nil {
		t.Error("a key was made without chance")
	}
}
