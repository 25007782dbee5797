#!/bin/sh
# Takes the steps of the Dockerfile in a chroot, as root, and then runs a program there as the image would.
set -eu
usage="usage: debootstrap --variant=minbase bookworm FOLDER && try-image.sh FOLDER [DIST]"
here=$(cd "$(dirname "$0")" && pwd)
root=$(realpath "${1:?$usage}")
context=${2:-$here/../dist}
[ "$root" != / ] && [ -f "$root/etc/debian_version" ] || { echo "$usage" >&2; exit 2; }
user=root
folder=/

inside() {
  unshare --fork --pid --mount-proc="$root/proc" chroot --userspec="$user:$user" "$root" \
    env -i -C "$folder" PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive sh -ec "$1" </dev/null
}

while read -r step rest; do
  case $step in
    COPY) cp "$context"/${rest% *} "$root${rest##* }" ;;
    RUN) inside "$rest" ;;
    USER) user=$rest ;;
    WORKDIR) folder=$rest ;;
    ENTRYPOINT) entry=$(echo "$rest" | tr -d '[],') ;;
    FROM | VOLUME | CMD | "#" | "") ;;
    *) echo "A chroot can't try $step." >&2; exit 1 ;;
  esac
done <"$here/Dockerfile"

inside "echo 'print(6 * 7)' >/tmp/try.py; exec $entry job preview /tmp/try.py" | grep -x 42
echo "The image's steps work."
