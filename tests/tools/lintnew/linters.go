package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"

	"github.com/hadir-school/hadir/tests/tools/command"
)

// eslintDir holds eslint's configuration and packages.
const eslintDir = "tests/tools/eslint"

var shellShebang = regexp.MustCompile(`^#!.*\b(ba|da)?sh\b`)

func isTypeScript(f file) bool { return path.Ext(f.path) == ".ts" }
func isPython(f file) bool     { return path.Ext(f.path) == ".py" }
func isShell(f file) bool      { return path.Ext(f.path) == ".sh" || shellShebang.MatchString(f.lines[0]) }

func eslint(program string, files []file) ([]finding, error) {
	var results []struct {
		FilePath string
		Messages []struct {
			Line            int
			Message, RuleID string
			Fatal           bool
		}
	}
	if err := lint(&results, program, files, "--format=json", "--config="+eslintDir+"/eslint.config.mjs"); err != nil {
		return nil, err
	}
	var findings []finding
	for _, r := range results {
		name, err := relative(r.FilePath)
		if err != nil {
			return nil, err
		}
		for _, m := range r.Messages {
			message := withRule(m.Message, m.RuleID)
			findings = append(findings, finding{path: name, line: m.Line, message: message, syntax: m.Fatal})
		}
	}
	return findings, nil
}

func shellcheck(program string, files []file) ([]finding, error) {
	var results []struct {
		File, Level, Message string
		Line, Code           int
	}
	if err := lint(&results, program, files, "--format=json"); err != nil {
		return nil, err
	}
	var findings []finding
	for _, r := range results {
		syntax := r.Level == "error" && r.Code < 2000 // The parser's codes are SC1xxx.
		message := withRule(r.Message, fmt.Sprint("SC", r.Code))
		findings = append(findings, finding{path: r.File, line: r.Line, message: message, syntax: syntax})
	}
	return findings, nil
}

func ruff(program string, files []file) ([]finding, error) {
	var results []struct {
		Filename, Message, Code string
		Location                struct{ Row int }
	}
	if err := lint(&results, program, files, "check", "--output-format=json", "--no-cache"); err != nil {
		return nil, err
	}
	var findings []finding
	for _, r := range results {
		name, err := relative(r.Filename)
		if err != nil {
			return nil, err
		}
		syntax := r.Code == "invalid-syntax" || r.Code == "" // Older versions give these errors no code.
		message := withRule(r.Message, r.Code)
		findings = append(findings, finding{path: name, line: r.Location.Row, message: message, syntax: syntax})
	}
	return findings, nil
}

// lint runs a linter on the files and decodes its JSON into results.
func lint(results any, program string, files []file, args ...string) error {
	args = append(args, "--")
	for _, f := range files {
		args = append(args, f.path)
	}
	out, failed := command.Output(program, args...)

	// Each of the linters exits with 1 if it has findings, and with more if it could not run.
	if exit, ok := errors.AsType[*exec.ExitError](failed); failed != nil && (!ok || exit.ExitCode() != 1) {
		return failed
	}
	if err := json.Unmarshal(out, results); err != nil {
		return errors.Join(fmt.Errorf("cannot read its output: %w", err), failed)
	}
	return nil
}

func withRule(message, rule string) string {
	if rule == "" {
		return message
	}
	return message + " (" + rule + ")"
}

// relative returns an absolute path as seen from the working directory. The linters resolve symbolic links in it.
func relative(name string) (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return "", err
	}
	return filepath.Rel(dir, name)
}
