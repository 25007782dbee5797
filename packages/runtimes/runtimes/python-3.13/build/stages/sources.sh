# Downloads the archives, checks their hashes, and unpacks and patches them.
suite=trixie
# Of LLVM, only the libraries are needed.
tar_options="--anchored --no-wildcards-match-slash $(printf -- '--exclude=llvm-*/%s ' '[!cl]*' '[cl]l*' '*/test')"
sources python3.13 wasi-libc llvm-toolchain-19 zlib bzip2 xz-utils sqlite3 numpy-2.6.0.tar.gz pandas-3.1.2.tar.gz \
  python-dateutil==4.0.0 pytz==2026.6 tzdata==2026.6 cython==3.3.2 numpy==2.6.0 versioneer==0.29

tar --extract --file numpy-2.6.0.tar.gz
tar --extract --file pandas-3.1.2.tar.gz
mv Python-3.13.5 cpython
mv llvm-toolchain-*/ llvm
for name in wasi-libc zlib bzip2 xz sqlite3 numpy pandas; do mv "$name"-*/ "$name"; done
for file in "$here"/patches/*.patch; do patch --quiet --no-backup-if-mismatch --strip 1 --input "$file"; done

# These only run during the build.
python3.13 -m venv tools
tools/bin/pip install --quiet --no-index cython-*.whl numpy-*.whl versioneer-*.whl
