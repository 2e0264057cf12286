#!/usr/bin/env bash
# Builds the container image from Debian's packages, without a registry. packaging/image.sh <directory that publish.sh filled> [image name]
# Run it as root. HAM4DB_DEBIAN_MIRROR and HAM4DB_DEBIAN_RELEASE choose the packages. Exit 2: wrong usage. Exit 3: a tool is missing.
set -euo pipefail
usage='usage: packaging/image.sh <directory that packaging/publish.sh filled> [image name]'
[ $# -ge 1 ] && [ $# -le 2 ] && [[ $1 != -* ]] || { echo "$usage" >&2; exit 2; }
[ -f "$1/ham4db" ] || { echo "There is no $1/ham4db. Run: packaging/publish.sh $1" >&2; exit 2; }
[ "$(id -u)" -eq 0 ] || { echo "packaging/image.sh must run as root" >&2; exit 2; }
for program in mmdebstrap buildah; do
  command -v $program >/dev/null || { echo "packaging/image.sh needs Debian's package $program" >&2; exit 3; }
done
programs=$1 image=${2:-localhost/ham4db}
umask 022
work=$(mktemp -d)
root=$work/base/root base=localhost/ham4db-base-$$
trap 'buildah rmi "$base" &>/dev/null || true; rm -rf --one-file-system "$work"' EXIT

# Only what .NET needs: no shell and no package manager.
make_root() {
  mkdir "$work/base"
  # This host's download settings, such as a proxy, apply.
  apt-config dump Acquire >"$work/apt.conf"
  unshare --mount mmdebstrap --variant=extract --aptopt="$work/apt.conf" \
    --include=libc6,libgcc-s1,libstdc++6,libssl3,zlib1g,ca-certificates,tzdata \
    "${HAM4DB_DEBIAN_RELEASE:-bookworm}" "$root" ${HAM4DB_DEBIAN_MIRROR:+"$HAM4DB_DEBIAN_MIRROR"}
  # No setting of this host may reach the image.
  rm -rf --one-file-system "$root"/etc/{apt,dpkg,hostname,resolv.conf} "$root"/{dev,var}/* "$root"/usr/{bin,sbin}/*
  # Extracted packages run no installation scripts.
  cat "$root"/usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
  echo 'ham4db:x:1654:1654::/var/lib/ham4db:/usr/sbin/nologin' >"$root/etc/passwd"
  echo 'ham4db:x:1654:' >"$root/etc/group"
  mkdir "$root/var/lib"
  chmod 1777 "$root/tmp"
}

make_root >&2
printf 'FROM scratch\nCOPY root /\n' >"$work/base/Containerfile"
buildah build --quiet --tag "$base" "$work/base" >&2
buildah build --quiet --pull-never --build-arg "BASE=$base" --file "$(dirname "$0")/Containerfile" --tag "$image" "$programs" >&2
echo "$image"
