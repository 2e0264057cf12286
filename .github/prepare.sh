#!/usr/bin/env bash
# Prepares a workflow's Debian container; test.sh installs the rest.
set -euo pipefail
git config --global --add safe.directory "$PWD"
apt-get -q update
apt-get -qy install --no-install-recommends faketime iproute2 jq nftables rpm systemd
# The tests install the server versions that Debian lacks from conda-forge.
curl --fail --silent --show-error --location https://micro.mamba.pm/api/micromamba/linux-64/latest | tar -xj -C /usr/local bin/micromamba
