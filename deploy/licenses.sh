#!/usr/bin/env bash
# Prints the license notices of hadir and of all that its binaries contain. It fails if a notice is missing or empty.
# Run it in the module's root: deploy/licenses.sh NPM_NOTICES SYSTEM/PROCESSOR…
# NPM_NOTICES is a file with the output of ui/build/licenses.mjs. The image builds that in a stage with Node.
set -euo pipefail
shopt -s nullglob nocasematch
export LC_ALL=C CGO_ENABLED=0
npm_notices=$1
shift

fail() {
	echo "cannot collect the license notices: $1" >&2
	exit 1
}

# section prints the license files in some folders of a module.
section() { # title, root of the module, folders…
	local title=$1 root=$2 has_license='' folder file
	shift 2
	printf '\n======== %s\n' "$title"
	for folder; do
		for file in "$folder"/*; do
			case ${file##*/} in
			*.go | *.sh) continue ;;
			licen[cs]e* | *-licen[cs]e | copying*) [ "$folder" != "$root" ] || has_license=yes ;;
			copyright* | notice* | patents) ;;
			*) continue ;;
			esac
			grep -q '[^[:space:]]' "$file" || fail "$file is empty"
			printf '\n-------- %s\n\n' "${file#"$root"/}"
			cat "$file"
		done
	done
	[ -n "$has_license" ] || fail "$title has no license file"
}

# linked_folders prints the folders of a module's linked packages, and their parents within the module. Code that a
# module has copied from another project has its license in one of them.
linked_folders() { # module, its root
	local name folder
	while IFS=$'\t' read -r name _ folder; do
		[ "$name" = "$1" ] || continue
		while [[ $folder == "$2"* ]]; do
			echo "$folder"
			folder=${folder%/*}
		done
	done <<<"$packages" | sort -u
}

[ -s "$npm_notices" ] || fail "$npm_notices is missing or empty"
format=$'{{with .Module}}{{if not .Main}}{{.Path}}@{{.Version}}\t{{.Dir}}\t{{$.Dir}}{{end}}{{end}}'
packages=$(for target; do
	GOOS=${target%/*} GOARCH=${target#*/} go list -deps -f "$format" ./cmd/hadir || exit
done)

cat LICENSE
cat <<'TEXT'

The program also contains the following software, each under its own license.

A name that begins with a domain is a Go module, which hadir uses unmodified.
Its source code is available from the repository that the name refers to, and
through the command "go mod download NAME@VERSION". This includes all modules
under the Mozilla Public License 2.0.
TEXT

# Some distributions of Go omit the license from GOROOT. The Go project's module x/sys contains the same files.
go_project=$(go list -m -f '{{.Dir}}' golang.org/x/sys)
section "The Go runtime and standard library" "$go_project" "$go_project"

cut -f 1,2 <<<"$packages" | sort -u | while IFS=$'\t' read -r module root; do
	folders=()
	while read -r folder; do folders+=("$folder"); done < <(linked_folders "$module" "$root")
	section "$module" "$root" "${folders[@]}"
done
cat "$npm_notices"
