package main

import (
	"strings"
	"testing"
)

// wantFaults checks how many findings each body of a function has.
func wantFaults(t *testing.T, want int, bodies ...string) {
	t.Helper()
	for _, body := range bodies {
		lines := strings.Split("package p\nfunc f() {\n"+body+"\n}", "\n")
		got, err := checkForm(file{path: "a.go", lines: lines})
		if err != nil || len(got) != want {
			t.Errorf("%s\ngot %v, %v, want %d findings", body, got, err, want)
		}
	}
}

func TestResultBeforeTheCheckOfItsErrorIsRefused(t *testing.T) {
	wantFaults(t, 1,
		`v, err := g(); items := h(v); if err != nil { return }`,
		`v, ok, err := g(); if !ok { return }; if err != nil { return }`,
		`v, err := g(); unlock(); v.Name = ""; return err`,
		`v, err := g(); defer v.Close(); if err != nil { return }`,
		`v, err := g(); for range v {}; return err`,
		`v, err := g(); sum += v; return err`,
		`v, errV := g(); w, err := h(v); return errors.Join(errV, err)`,
		`v, err := g(); if err := h(v); err != nil { return }; return err`,
		`v, err := g(); switch { case v == 0: return; case err != nil: return }`,
		`v, err := g(); go func() { h(v) }(); return err`,
		`s.rows, s.err = g(); n = len(s.rows); return s.err`,
		`if v, err := g(); v > 0 { return err }`,
		`if a { v, err = g() } else { return }; h(v); return err`,
		`switch { case a: v, err := g(); h(v); return err }`,
		`way, err := home.Read(tx); h(way); return err`,

		// The same statement reads the error.
		`v, err := g(); return v.Name, err`,
		`v, err := g(); return v[0], err`,
		`v, err := g(); return *v, err`,
		`v, err := g(); return errors.Join(err, save(v))`,
		`v, err := g(); if v.Name == "" || err != nil { return }`,
	)
}

func TestResultAfterTheCheckOrBesideItsErrorIsAllowed(t *testing.T) {
	wantFaults(t, 0,
		`v, err := g(); if err != nil { return }; h(v)`,
		`v, err := g(); unlock(); must(t, err); h(v)`,
		`v, err := g(); if err != nil || v.Name == "" { return }`,
		`v, err := g(); if v != want || err != nil { return }`,
		`v, err := g(); return v, err`,
		`v, err := g(); return len(v) > 0, err`,
		`v, err := g(); return T{v: v}, wrap(v, err)`,
		`v, errV := g(); w, errW := h(); if err := cmp.Or(errV, errW); err != nil { return }; use(v, w)`,
		`v, err := g(); x = T{v: s.v}; return err`,
		`if a { v, err = g() } else { v, err = h(v) }; return v, err`,
		`switch { case a: v, err = g(); case b: h(v) }; return err`,
		`if a { v, err = g(); return }; h(v)`,
		`view(func() { v, err = g() }); h(v)`,
		`_, err := g(); _ = h(); return err`,
		`n, err := r.Read(p); total += n; return err`,
		`v, ok := g(); h(v)`,
	)
}

func TestCommentWithAReasonAllowsAPartialResult(t *testing.T) {
	const use = "done, err := g()\nsum += done\nreturn err"
	wantFaults(t, 0,
		"// Valid with an error: done counts the steps before it.\n"+use,
		"// The batch may be long.\n// Valid with an error: done counts\n// the steps before it.\n"+use,
	)
	wantFaults(t, 1,
		"// Valid with an error:\n"+use,
		"// Valid with an error: this is about another call.\nk()\n"+use,
		"// Valid with an error: no other fault is allowed.\na, b, c := 1, 2, 3",
	)
}

func TestUncheckedResultIsRefusedInOldLinesOfProductCode(t *testing.T) {
	const late = "package p\nfunc f() {\nv, err := g()\nh(v)\ncheck(err)\n}\n"
	enterClone(t, tree{"a.go": late, "a_test.go": late, "tests/b.go": late, "school/schooltest/c.go": late})
	wantFindings(t, "a.go:3")
}

func TestEmptyCaseIsRefusedAsAGuard(t *testing.T) {
	wantFaults(t, 1,
		`switch { case err != nil: case a: g() }`,
		`switch { case a: g(); case b: default: h() }`,
		"switch n := g(); {\ncase n == 0: // nothing to do\ndefault: h() }",
	)
	wantFaults(t, 0,
		`switch kind { case a, b: default: return }`,
		`switch v.(type) { case nil: default: return }`,
		`switch { case a: return; case b: g() }`,
		`select { case <-done: default: }`,
	)
}

// Each line of these violations is common, so a new violation may consist of old lines.
func TestViolationOfSeveralLinesIsOldOnlyAsAWhole(t *testing.T) {
	const head, tail = "package p\nfunc f() {\n", "}\n"
	const late = "v, err := g()\nh(v)\ncheck(err)\n"
	const guard = "switch {\ncase err != nil:\ndefault:\nh(v)\n}\n"
	enterClone(t, tree{"old_test.go": head + late + guard + "k(v)\n" + tail})
	tree{
		"moved_test.go": head + guard + late + tail,
		"new_test.go":   head + strings.ReplaceAll(late+guard, "h(v)", "k(v)") + tail,
	}.Write(t)
	wantFindings(t, "new_test.go:3", "new_test.go:7")
}
