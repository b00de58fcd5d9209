#!/usr/bin/env bash
# Builds what a release hands out, for make dist: deploy/dist.sh DIR VERSION COMMIT NFPM SYSTEM/PROCESSOR…
set -euo pipefail
mkdir -p "$1"
out=$(cd "$1" && pwd) version=$2 commit=$3 nfpm=$4
shift 4
cd "$(dirname "$0")/.."

if [ $# -eq 0 ]; then
	echo "TARGETS is empty: name a system and a processor, such as linux/amd64" >&2
	exit 2
fi
known=$(go tool dist list | grep -E '^(linux|darwin|windows)/(amd64|arm64)$')
for target; do
	if ! grep -qxF -- "$target" <<<"$known"; then
		echo "unknown target $target: choose from ${known//$'\n'/ }" >&2
		exit 2
	fi
done

# DIR changes only when everything is built.
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
mkdir "$stage/out"
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH CGO_ENABLED=0
source_date=$(git log -1 --format=%cs 2>/dev/null || true)

# package writes the .deb of a program.
package() { # program, processor
	cp "$1" "$stage/hadir"
	cp -r deploy/deb/* deploy/tunnel deploy/host "$stage/"
	sed 's|/usr/local/bin/hadir|/usr/bin/hadir|' deploy/systemd/hadir.service >"$stage/hadir.service"
	gzip -9n <CHANGELOG.md >"$stage/CHANGELOG.md.gz"
	printf 'hadir (%s) unstable; urgency=medium\n\n  * See CHANGELOG.md.gz.\n\n -- %s  %s\n' \
		"$(tr - '~' <<<"$version")" "$(sed -n 's/^maintainer: //p' deploy/deb/nfpm.yaml)" \
		"$(git log -1 --format=%cD 2>/dev/null || date -R)" | gzip -9n >"$stage/changelog.gz"
	cp "$stage/out/LICENSES.txt" "$stage/copyright"
	(cd "$stage" && ARCH=$2 VERSION=$version "$nfpm" package -f nfpm.yaml -t "out/hadir_${version}_$2.deb" >/dev/null)
}

(cd ui && node build/licenses.mjs) >"$stage/npm-licenses.txt"
deploy/licenses.sh "$stage/npm-licenses.txt" "$@" >"$stage/out/LICENSES.txt"
# The package contains the whole manual, because its pages link to each other. nfpm keeps the modes of these files.
cp -r docs "$stage/"
rm "$stage"/docs/*.go
chmod -R u=rwX,go=rX "$stage/docs"
for target; do
	system=${target%/*} processor=${target#*/}
	program=$stage/out/hadir_${version}_${system}_$processor
	[ "$system" != windows ] || program+=.exe
	echo "building $target"
	GOOS=$system GOARCH=$processor \
		go build -trimpath -buildvcs=false -ldflags "-s -w -X main.commit=$commit -X main.date=$source_date" \
		-o "$program" ./cmd/hadir
	[ "$system" != linux ] || package "$program" "$processor"
done

sum=(sha256sum)
command -v sha256sum >/dev/null || sum=(shasum -a 256)
(cd "$stage/out" && "${sum[@]}" hadir_* LICENSES.txt >SHA256SUMS)
rm -f "$out"/hadir_*
mv "$stage"/out/* "$out/"
cat "$out/SHA256SUMS"
