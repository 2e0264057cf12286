#!/usr/bin/env bash
# Makes .deb, .rpm and tarball of files that build.sh has laid out. packaging/wrap.sh <name> <version> <runtime identifier> <tree with usr> <folder>
set -euo pipefail
name=$1 version=$2 runtime=$3 tree=$(realpath "$4") folder=$(realpath "$5")
cd "$(dirname "$0")"
umask 022
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(date +%s)} LC_ALL=C.UTF-8 TZ=UTC
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
case $runtime in
  linux-x64) deb_arch=amd64 rpm_arch=x86_64 ;;
  linux-arm64) deb_arch=arm64 rpm_arch=aarch64 ;;
esac
level=${HAM4DB_GZIP_LEVEL:-6}
glibc=2.27
# SQLite needs a newer version than .NET does.
[ "$name" != ham4db ] || glibc=2.28
recommends=ca-certificates
[ "$name" != ham4db ] || recommends+=', sqlite3'

# script LINE: what a package manager runs; LINE calls the functions of lifecycle.sh
script() { printf '#!/bin/sh\nset -e\nname=%s\n%s\n%s\n' "$name" "$(cat lifecycle.sh "$name/configuration.sh")" "$1"; }

make_deb() {
  local control=$work/deb/DEBIAN
  mkdir -p "$control"
  cp -a "$tree/usr" "$work/deb"
  cat >"$control/control" <<END
Package: $name
Version: $version
Architecture: $deb_arch
Maintainer: ${HAM4DB_MAINTAINER:-The Ham4Db authors}
Installed-Size: $(find "$tree" -type f -printf '%s\n' | awk '{ n += $1 } END { printf "%d", n / 1024 }')
Depends: libc6 (>= $glibc), libgcc-s1 | libgcc1, libstdc++6, libssl3 | libssl1.1, passwd
Recommends: $recommends
Section: database
Priority: optional
Description: $(sed '2,$s/^/ /' "$name/description")
END
  (cd "$tree" && find usr -type f -print0 | sort -z | xargs -0 md5sum) >"$control/md5sums"
  script '[ "$1" = abort-upgrade ] || installing' >"$control/preinst"
  script '[ "$1" != configure ] || installed' >"$control/postinst"
  script '[ "$1" != remove ] || removing' >"$control/prerm"
  script 'case $1 in remove) removed ;; purge) purged ;; esac' >"$control/postrm"
  chmod 0755 "$control"/{preinst,postinst,prerm,postrm}
  dpkg-deb --root-owner-group -Zgzip "-z$level" --build "$work/deb" "$folder/${name}_${version}_$deb_arch.deb" >/dev/null
}

make_rpm() {
  cat >"$work/spec" <<END
Name: $name
Version: $version
Release: 1
Summary: $(head -n 1 "$name/description")
License: Apache-2.0
AutoReqProv: no
Requires: glibc >= $glibc, libgcc_s.so.1()(64bit), libstdc++.so.6()(64bit), (libssl.so.3()(64bit) or libssl.so.1.1()(64bit))
Requires(post): /usr/sbin/useradd, coreutils
Recommends: ${recommends/sqlite3//usr/bin/sqlite3}
%description
$(tail -n +2 "$name/description")
%install
cp -a '$tree/usr' %{buildroot}
%pre
$(script installing)
%post
$(script installed)
%preun
$(script '[ "$1" != 0 ] || removing')
%postun
$(script '[ "$1" != 0 ] || removed')
%files
%defattr(-,root,root,-)
$(find "$tree" -mindepth 1 -name '*ham4db*' -prune -printf '/%P\n' | sort)
END
  # Without the steps after %install: strip would cut off what .NET appends to a program.
  rpmbuild -bb --quiet --target "$rpm_arch-linux" --dbpath "$work/db" -D "_topdir $work/rpm" -D "_rpmdir $folder" -D "_rpmfilename $name-$version-1.$rpm_arch.rpm" \
    -D '__os_install_post %{nil}' -D '_build_id_links none' -D "_binary_payload w$level.gzdio" \
    -D '_buildhost reproducible' -D 'use_source_date_epoch_as_buildtime 1' -D 'clamp_mtime_to_source_date_epoch 1' "$work/spec" >/dev/null
}

make_tarball() {
  tar --create --directory "$tree" --sort=name --owner=0 --group=0 --numeric-owner --transform "s,^usr,$name-$version," usr | gzip -n "-$level" >"$folder/$name-$version-$runtime.tar.gz"
}

find "$tree" -exec touch --no-dereference --date "@$SOURCE_DATE_EPOCH" {} +
make_deb
make_rpm
make_tarball
