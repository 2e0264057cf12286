#!/usr/bin/env bash
# Turns built .deb files into a signed apt repository. packaging/repository.sh <directory with .deb files> <new directory>
# HAM4DB_SIGNING_KEY holds one secret OpenPGP key in ASCII armor, and HAM4DB_SIGNING_PASSPHRASE its passphrase, if any.
# Exit 2: wrong usage or key. Exit 3: a tool is missing.
set -euo pipefail
shopt -s nullglob

refuse() { echo "$1" >&2; exit "${2:-2}"; }

[ $# -eq 2 ] && [[ $1 != -* ]] && [ -n "$2" ] || refuse 'usage: packaging/repository.sh <directory with .deb files> <new directory>'
packages=("$1"/*.deb) repository=$(realpath -m "$2")
[ ${#packages[@]} -gt 0 ] || refuse "There is no .deb file in $1. Run: packaging/build.sh $1"
[ ! -e "$repository" ] || refuse "$2 exists already. Remove it, or name a new directory."
[ -n "${HAM4DB_SIGNING_KEY:-}" ] || refuse 'There is no signing key. Set HAM4DB_SIGNING_KEY to the output of: gpg --armor --export-secret-keys KEY-ID'
command -v gpg >/dev/null || refuse "packaging/repository.sh needs Debian's package gnupg" 3
command -v apt-ftparchive >/dev/null || refuse "packaging/repository.sh needs Debian's package apt-utils" 3
umask 022
work=$(mktemp -d)
# The key never enters the caller's keyring.
export GNUPGHOME=$work/gnupg
trap 'gpgconf --kill gpg-agent; rm -rf "$work"' EXIT

import_key() {
  mkdir -m 0700 "$GNUPGHOME"
  gpg --batch --quiet --import <<<"$HAM4DB_SIGNING_KEY" || refuse 'HAM4DB_SIGNING_KEY is not an OpenPGP key.'
  local count
  count=$(gpg --batch --quiet --list-secret-keys --with-colons | grep -c '^sec:' || true)
  [ "$count" -eq 1 ] || refuse "HAM4DB_SIGNING_KEY must hold one secret key, and holds $count."
}

index() {
  local architectures architecture
  architectures=$(for package in pool/*.deb; do dpkg-deb --field "$package" Architecture; done | sort -u | xargs)
  for architecture in $architectures; do
    mkdir -p "dists/stable/main/binary-$architecture"
    apt-ftparchive --arch "$architecture" packages pool >"dists/stable/main/binary-$architecture/Packages"
  done
  # Written elsewhere first, or it would list itself.
  apt-ftparchive --option=APT::FTPArchive::Release::{Origin=Ham4Db,Label=Ham4Db,Suite=stable,Codename=stable,Components=main,"Architectures=$architectures"} \
    release dists/stable >"$work/Release"
}

sign() {
  gpg --batch --quiet --pinentry-mode loopback --passphrase-fd 0 --digest-algo SHA512 \
    --output dists/stable/InRelease --clearsign "$work/Release" <<<"${HAM4DB_SIGNING_PASSPHRASE:-}" ||
    refuse 'The key cannot sign. Check HAM4DB_SIGNING_PASSPHRASE, and that the key has not expired.'
  gpg --batch --quiet --export >ham4db.gpg
}

import_key
mkdir -p "$work/repository/pool"
install -m 0644 -t "$work/repository/pool" "${packages[@]}"
cd "$work/repository"
index
sign
# A failure leaves no unsigned repository behind.
mkdir -p "$(dirname "$repository")"
mv "$work/repository" "$repository"
echo "$repository"
