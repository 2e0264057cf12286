#!/usr/bin/env bash
# Builds .deb, .rpm and tarball of the service and of the agent, the .NET tool, their SBOMs and checksums. packaging/build.sh <folder> [runtime identifier]
# One commit and one SDK give the same bytes each time. Exit 2: wrong usage. Exit 3: a tool is missing.
# The service is compiled ahead of time, so that the first failover does not wait for the JIT compiler.
# It cannot be trimmed further, because Durable Task uses reflection.
set -euo pipefail
. "$(dirname "$0")/common.sh"
need npm 'Node 26'
need dpkg-deb "Debian's package dpkg"
need rpmbuild "Debian's package rpm"
need jq "Debian's package jq"
umask 022
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || stat -c %Y Directory.Build.props)}
export SOURCE_DATE_EPOCH LC_ALL=C.UTF-8 TZ=UTC
version=$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

main() {
  mkdir -p "$folder"
  find_linker
  functions/web/build.sh >&2
  compile pack functions/cli tool -o "$folder"
  for name in ham4db ham4db-agent; do
    usr=$work/$name/usr
    "lay_out_$name"
    put "share/doc/$name/copyright" <LICENSE
    cp "$usr/share/doc/$name/sbom.cdx.json" "$folder/$name-$version-$runtime.cdx.json"
    packaging/wrap.sh "$name" "$version" "$runtime" "$work/$name" "$folder"
  done
  cd "$folder"
  sha256sum -- *.deb *.rpm *.tar.gz *.nupkg *.cdx.json | tee SHA256SUMS
}

# Sets native to the options of a native build, or leaves it empty. Linking against an old glibc keeps older systems supported.
find_linker() {
  local root=$PWD/.build/sysroot
  native=()
  if [ "$runtime $(uname -m)" != 'linux-x64 x86_64' ] || ! command -v gcc >/dev/null || ! command -v micromamba >/dev/null; then
    echo 'The client and the agent are not native programs, which needs x64, gcc and micromamba.' >&2
    return
  fi
  mkdir -p .build
  if [ ! -f "$root/done" ]; then
    rm -rf "$root"
    micromamba create -qy -p "$root" -c conda-forge sysroot_linux-64=2.28 >&2
    touch "$root/done"
  fi
  native=(-p:Native=true "-p:SysRoot=$root/x86_64-conda-linux-gnu/sysroot")
}

lay_out_ham4db() {
  # SELinux labels files below /usr/lib as programs only in a directory named bin.
  local programs=$usr/lib/ham4db/bin first=ham4db
  compile publish functions/cli folder -r "$runtime" -o "$programs"
  add_demo folder "$programs"
  find "$programs" -type f -exec chmod 0644 {} +
  chmod 0755 "$programs"/{ham4db,createdump}
  if [ ${#native[@]} -gt 0 ]; then
    first=ham4db-client
    compile publish functions/client folder -r "$runtime" -o "$work/client" "${native[@]}"
    install -m 0755 "$work/client/$first" "$programs"
  fi
  put bin/ham4db-backup 0755 <packaging/backup.sh
  ln -s "../lib/ham4db/bin/$first" "$usr/bin/ham4db"
  # Units and scripts may still use the earlier path.
  ln -s bin/ham4db "$usr/lib/ham4db/ham4db"
  put lib/systemd/system/ham4db.service <packaging/ham4db.service
  put share/ham4db/ham4db.conf.json < <(sed '/Copy this file/d' ham4db.conf.sample.json)
  put share/ham4db/ham4db.env <packaging/ham4db/ham4db.env
  install -D -m 0644 -t "$usr/share/doc/ham4db" docs/*.md docs/grafana.json docs/alerts.yml SECURITY.md
  install -D -m 0644 -t "$usr/share/doc/ham4db/contributing" docs/contributing/*.md
  sed -i 's|](\.\./SECURITY\.md|](SECURITY.md|g; s|](docs/|](|g' "$usr/share/doc/ham4db"/*.md
  ask completion bash | put share/bash-completion/completions/ham4db
  ask completion fish | put share/fish/vendor_completions.d/ham4db.fish
  # Debian's zsh looks into the first, others into the second.
  for place in vendor-completions site-functions; do
    { echo '#compdef ham4db'; ask completion zsh; echo '_ham4db "$@"'; } | put "share/zsh/$place/_ham4db"
  done
  ask --help --all | sed 's/\\/\\e/g; s/-/\\-/g; s/^/\\\&/' >"$work/help"
  sed -e "/^@HELP@/{r $work/help" -e 'd}' packaging/ham4db/ham4db.1 | gzip -9n | put share/man/man1/ham4db.1.gz
  ln -s ham4db.1.gz "$usr/share/man/man1/ham4db-backup.1.gz"
  sbom "$programs/ham4db.deps.json" functions/web/package-lock.json
}

lay_out_ham4db-agent() {
  compile publish engines/agent file -r "$runtime" -o "$work/agent" "${native[@]}"
  put bin/ham4db-agent 0755 <"$work/agent/ham4db-agent"
  put lib/systemd/system/ham4db-agent.service <engines/agent/ham4db-agent.service
  put lib/systemd/system/ham4db-agent.service.d/group.conf <packaging/ham4db-agent/group.conf
  put share/ham4db-agent/agent.json <packaging/ham4db-agent/agent.json
  put share/doc/ham4db-agent/agent.md <docs/agent.md
  put share/bash-completion/completions/ham4db-agent <<<"complete -o default -W 'join refresh renew --address --check --config --port --replace --token --version' ham4db-agent"
  gzip -9n <packaging/ham4db-agent/ham4db-agent.1 | put share/man/man1/ham4db-agent.1.gz
  sbom ".build/packaging/bin/Ham4Db.Agent/release_$runtime/ham4db-agent.deps.json"
}

# put PATH [MODE]: standard input becomes this file below usr
put() { install -D -m "${2:-0644}" /dev/stdin "$usr/$1"; }

# The tool's build runs here, whichever processor the packages are for.
ask() { dotnet .build/packaging/bin/Ham4Db.Cli/release/ham4db.dll "$@"; }

# sbom DEPS-JSON [PACKAGE-LOCK]
sbom() { jq --slurp --arg name "$name" --arg version "$version" --from-file packaging/sbom.jq "$@" | put "share/doc/$name/sbom.cdx.json"; }

main
