# Begins a recipe in the folder that its first argument names, or in a new one: `sources` gets what it's made of, `$CC` compiles.
#
# On Debian 12, whose compiler and C library they take, in a checkout that has its packages:
#   apt-get install clang-14 lld-14 llvm-14 libclang-rt-14-dev-wasm32 wasi-libc binaryen make xz-utils
set -eu
here=$(cd "$(dirname "$0")" && pwd)
work=${1:-$(mktemp -d)}
mkdir -p "$work" && cd "$work" && work=$(pwd)
export LC_ALL=C TZ=UTC

# These parts of WebAssembly make copying and rounding one instruction. Nothing has threads, so nothing belongs to one.
features="bulk-memory sign-ext nontrapping-float-to-int mutable-globals"
export CC="clang-14 --target=wasm32-wasi -mbulk-memory -msign-ext -mnontrapping-fptoint -D_Thread_local= -ffile-prefix-map=$work=."

apt() {
  apt-get -qq -o Dir::Etc::SourceList="$work/apt/sources.list" -o Dir::Etc::SourceParts=/dev/null \
    -o Dir::State::Lists="$work/apt/lists" -o Dir::Cache="$work/apt/cache" -o Debug::NoLocking=1 "$@"
}

sources() { # DEBIAN SOURCE PACKAGES…, PACKAGE@VERSION of npm, PACKAGE==VERSION (a wheel) or ARCHIVE.tar.gz of PyPI
  if ! sha256sum --status --check "$here/sources.sha256" 2> /dev/null; then
    mkdir -p apt/lists/partial apt/cache/archives/partial
    echo "deb-src http://deb.debian.org/debian ${suite:-bookworm} main" > apt/sources.list
    apt update
    for source in "$@"; do
      case $source in
        *@*) npm pack --silent "$source" ;;
        *==*) pip download --quiet --no-deps --only-binary :all: "$source" ;;
        # `pip download` would compile the archive to read its metadata.
        *.tar.gz) curl -fsSLO "$(pip index versions -vv "${source%-*}" | grep -m 1 -o "http[^ ]*/$source")" ;;
        *) apt source --only-source --download-only "$source" ;;
      esac
    done
    sha256sum --check "$here/sources.sha256"
  fi
  for archive in *.orig.tar.?z *.orig.tar.bz2; do
    if [ -e "$archive" ]; then tar --extract --file "$archive" ${tar_options:-}; fi
  done
}

optimize() { # MODULE TARGET
  /usr/bin/wasm-opt -O3 --strip-debug --strip-producers $(printf -- '--enable-%s ' $features) "$1" -o "$2"
}
