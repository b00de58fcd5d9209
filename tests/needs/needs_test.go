package needs

import (
	"errors"
	"flag"
	"fmt"
	"runtime"
	"sync"
	"testing"
)

// recorder records how a test ends, without ending the real test.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Fatalf(format string, args ...any) { r.end("fail: "+format, args) }
func (r *recorder) Skipf(format string, args ...any)  { r.end("skip: "+format, args) }

func (r *recorder) end(format string, args []any) {
	r.outcome = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func setShort(t *testing.T, short bool) {
	t.Helper()
	if err := flag.Set("test.short", fmt.Sprint(short)); err != nil {
		t.Fatal(err)
	}
}

func TestMissingRequirementSkipsOrFailsWithItsReason(t *testing.T) {
	defer setShort(t, testing.Short())
	notFound := errors.New("not found")
	for _, tc := range []struct {
		short          bool
		missing        error
		required, want string
	}{
		{false, nil, "redis", "run"},
		{false, notFound, "nginx", "skip: needs redis: not found"},
		{false, notFound, "nginx,redis", "fail: redis is required: not found"},
		{true, nil, "", "skip: needs redis: skipped with -short"},
		{true, notFound, "redis", "skip: needs redis: skipped with -short"},
	} {
		setShort(t, tc.short)
		t.Setenv("HADIR_TEST_REQUIRE", tc.required)
		r := &recorder{TB: t, outcome: "run"}
		var test sync.WaitGroup
		test.Go(func() { Check(r, "redis", tc.missing) })
		test.Wait()

		if r.outcome != tc.want {
			t.Errorf("%+v: got %q", tc, r.outcome)
		}
	}
}
