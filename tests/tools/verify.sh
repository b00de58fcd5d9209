#!/usr/bin/env bash
# Runs the checks and tests that the files of a change need, for make verify: verify.sh COMMIT
# It fails if nothing has changed, or if it knows no test for a changed file.
set -euo pipefail
since=$1

files=$(git -c core.quotePath=false diff --merge-base --name-only --no-renames "$since" -- &&
	git -c core.quotePath=false ls-files --others --exclude-standard)
if [ -z "$files" ]; then
	echo "nothing has changed: name an earlier commit, as in make verify SINCE=HEAD~1" >&2
	exit 1
fi

# These packages take too long as a whole, so only the tests in their changed files run.
slow='^\./tests/(system|browser|compat/promises|largeschool|released)$'

# Each of these lists is separated by spaces. A check fails if a program in required is missing.
targets='' required='' linted='' tested='./tests/docs ./tests/texts' slow_packages='' slow_tests=''
unchecked=''

# words prints the distinct words of a list, with a separator between them.
words() { tr -s ' ' '\n' <<<"$1" | sed '/^$/d' | sort -u | paste -sd "${2:- }" -; }

# importers prints the packages that have tests and import a package, apart from the slow ones.
importers() {
	local name
	name=$(go list "$1")
	go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} {{.Imports}} {{.TestImports}} {{.XTestImports}}{{end}}' ./... |
		tr '[]' '  ' | awk -v name=" $name " 'index($0, name) { print $1 }' | sed "s|^$(go list -m)|.|" | sed -E "\\#$slow#d"
}

# add_package adds the tests of the Go package that a file belongs to, or that is nearest above it.
add_package() {
	local file=$1 package found=''
	package=$(dirname "./${file/\/testdata\/*//testdata}")
	if [[ $file == *.go && $file != */testdata/* ]]; then
		targets+=' check-format check-mutants build'
		compgen -G "$package/*.go" >/dev/null || return 0 # The package is deleted.
		linted+=" $package"
	fi
	until [ "$package" = . ] || compgen -G "$package/*.go" >/dev/null; do
		package=$(dirname "$package")
	done

	if [[ $package =~ $slow ]]; then
		if [[ $file == *_test.go && -f $file ]]; then
			found=$(sed -nE 's/^func (Test[A-Za-z0-9_]+)\(t .*/\1/p' "$file")
		fi
		slow_packages+=${found:+ $package} slow_tests+=" $found"
	elif compgen -G "$package/*_test.go" >/dev/null; then
		found=$package
		tested+=" $found"
	elif [ "$package" != . ]; then
		found=$(importers "$package")
		tested+=" $found"
	fi
	[ -n "$found" ] || unchecked+="  $file"$'\n'
}

while read -r file; do
	case $file in
	*.sh | .ci/run) targets+=' lint-scripts' required+=' shellcheck' ;;
	*.py) targets+=' lint-scripts' required+=' ruff' ;;
	*.proto) targets+=' check-generated' required+=' protoc' ;;
	*_windows.go | *_darwin.go | *_other.go) targets+=' check-other-systems' ;;
	esac

	case $file in
	tests/bench/peers/*) targets+=' check-format check-peers' ;;
	*.go) add_package "$file" ;;
	docs/school/*) tested+=' ./ui/guide' ;;
	*.md | docs/*) ;; # tests/docs always runs.
	go.mod | go.sum) targets+=' check-modules build' ;;
	.github/workflows/*) targets+=' lint-workflows' ;;
	httpapi/openapi/*) tested+=' ./tests/http' ;;
	deploy/* | Dockerfile | *compose.y*ml | .env.example) targets+=' check-deploy' tested+=' ./tests/deploy' ;;
	ui/src/* | ui/css/* | ui/build/* | ui/*.mjs | ui/*.json)
		targets+=' check-ui test-ui lint-scripts' required+=' eslint' tested+=' ./ui'
		;;
	*) add_package "$file" ;;
	esac
done <<<"$files"

run() {
	echo "=== make $*"
	make --no-print-directory "$@"
}
HADIR_TEST_REQUIRE=$(words "${HADIR_TEST_REQUIRE:-} $required" ,)
export HADIR_TEST_REQUIRE

for target in $(words "$targets"); do
	run "$target"
done
[ -z "$linted" ] || run lint-go PKG="$(words "$linted")"
run test SAMPLE=1 PKG="$(words "$tested")"
[ -z "$slow_packages" ] || run test PKG="$(words "$slow_packages")" RUN="^($(words "$slow_tests" '|'))\$\$"

if [ -n "$unchecked" ]; then
	printf 'NOT VERIFIED: no quick test is known for these files:\n%s' "$unchecked" >&2
	echo "Everything else has passed. Run what uses these files: see docs/develop/testing.md." >&2
	exit 1
fi
echo "verified: $(wc -l <<<"$files" | tr -d ' ') changed files. CI runs the other tests."
