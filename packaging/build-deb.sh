#!/bin/sh
# Makes a Debian package of the packed command line, beside it: `npm run build -- quorate --deb` calls this.
set -eu
umask 022
tarball=${1:?usage: build-deb.sh dist/quorate-VERSION.tgz}
here=$(cd "$(dirname "$0")" && pwd)
command -v dpkg-deb >/dev/null || { echo "A Debian package is built with dpkg-deb, which isn't installed." >&2; exit 2; }
architecture=$(dpkg --print-architecture)
node=$here/../node_modules/node-linux-$(echo "$architecture" | sed s/amd64/x64/)
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
lib=$tree/usr/lib/quorate
doc=$tree/usr/share/doc/quorate
completions=$tree/usr/share/bash-completion/completions

mkdir -p "$lib" "$doc" "$completions" "$tree/usr/bin" "$tree/DEBIAN"
tar -xzf "$tarball" --strip-components=1 --touch -C "$lib"
install "$node/bin/node" "$lib"
install "$here/debian/quorate" "$tree/usr/bin"
install "$here/debian/postinst" "$here/debian/prerm" "$tree/DEBIAN"
cat "$lib/LICENSE" "$here/../packages/proofs/LICENSE" "$lib/packages/cli/dist/licences.md" "$node/LICENSE" >"$doc/copyright"
ln -s ../../../lib/quorate/README.md ../../../lib/quorate/docs ../../../lib/quorate/monitoring "$doc"

quorate() { "$lib/node" "$lib/packages/cli/bin/quorate.mjs" "$@"; }
quorate completion bash >"$completions/quorate"
version=$(quorate --version)
{
  cat "$here/debian/control"
  echo "Version: $version"
  echo "Architecture: $architecture"
  echo "Installed-Size: $(du -sk "$tree/usr" | cut -f1)"
} >"$tree/DEBIAN/control"
chmod -R u+w,go-w,a+rX "$tree"
dpkg-deb --root-owner-group -Zgzip -z6 --build "$tree" "$(dirname "$tarball")/quorate_${version}_$architecture.deb"
