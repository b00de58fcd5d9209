#!/usr/bin/env bash
# Chooses packages, and tests them with gotestsum: test.sh GOTESTSUM plain|system|any 'PATTERN…' FLAG…
#
# A package is a system package if its tests start a server or a browser, and plain otherwise. A pattern that begins
# with a minus sign excludes packages. The packages start in the order of the patterns. The flags are those of go test.
set -euo pipefail -o noglob
gotestsum=$1 kind=$2 patterns=$3
shift 3

# Tests start hadir, Redis, MariaDB, nginx and Chromium through these packages.
starters='/hadir/(redis/redistest|tests/system/harness|tests/browser/chromium|tests/released) '
# This prints each package that has tests, and the imports of those tests.
format='{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}} {{join .TestImports " "}} {{join .XTestImports " "}} {{end}}'

wanted=() unwanted=
for pattern in $patterns; do
	case $pattern in
	-*) unwanted+=$'\n'$(go list "${pattern#-}") ;;
	*) wanted+=("$pattern") ;;
	esac
done
found=$(go list -f "$format" "${wanted[@]}")

packages=() count=
while read -r package imports; do
	if [[ -z $package || $unwanted$'\n' == *$'\n'$package$'\n'* ]]; then
		continue
	elif [[ ! "$package $imports " =~ $starters ]]; then
		[ "$kind" = system ] || packages+=("$package")
	elif [ "$kind" != plain ]; then
		packages+=("$package")
		# The test cache does not know the binaries that tests start, and would repeat an outdated result.
		count=-count=1
	fi
done <<<"$found"

if [ ${#packages[@]} -eq 0 ]; then
	echo "$patterns: no package to test with these options" >&2
	exit 1
fi
exec "$gotestsum" --format standard-quiet --packages "${packages[*]}" -- ${count:+"$count"} "$@"
