#!/usr/bin/env bash
# Deploys Ham4Db to Azure: infrastructure, then the package, then waits until it is ready.
set -euo pipefail
usage='usage: infra/deploy.sh --group <resource group> --size <small|standard|highlyavailable|file.bicepparam>
         [--location <region>]   make the resource group there, if it is not there yet; a right on the subscription
         [--package <file.zip>]  deploy this package; without it one is built
         [--what-if]             show what would change, and deploy nothing
         [--infrastructure-only] leave the package as it is
         [--package-only]        leave the infrastructure as it is
         [--dry-run]             print the commands that would run, and run none
Environment: see docs/azure.md. Exit 2: wrong usage. Exit 3: a tool is missing. Exit 4: deployed, but not ready.'
group='' size='' location='' package='' preview=no infrastructure=yes code=yes dry=no

fail() { # fail CODE TEXT...
  echo "infra/deploy.sh: ${*:2}" >&2
  exit "$1"
}

while [ $# -gt 0 ]; do
  case $1 in
    --group | --size | --location | --package)
      [ $# -gt 1 ] && [ -n "$2" ] || fail 2 "$1 needs a value"
      case $1 in
        --group) group=$2 ;;
        --size) size=$2 ;;
        --location) location=$2 ;;
        --package) package=$2 ;;
      esac
      shift
      ;;
    --what-if) preview=yes ;;
    --infrastructure-only) code=no ;;
    --package-only) infrastructure=no ;;
    --dry-run) dry=yes ;;
    --help | -h) echo "$usage"; exit 0 ;;
    *) fail 2 "'$1' is not understood"$'\n'"$usage" ;;
  esac
  shift
done
[ -n "$group" ] || fail 2 "--group is missing"$'\n'"$usage"
[ -n "$size" ] || fail 2 "--size is missing"$'\n'"$usage"
[ "$infrastructure$code" != nono ] || fail 2 "--infrastructure-only and --package-only exclude each other"
[ -z "$package" ] || [ -f "$package" ] || fail 2 "--package '$package' is not a file"
[ -z "$package" ] || package=$(realpath "$package")
[[ $size == *.bicepparam ]] && size=$(realpath -m "$size")
cd "$(dirname "$0")/.."
parameters=$size
[[ $size == *.bicepparam ]] || parameters=infra/parameters/$size.bicepparam
[ -f "$parameters" ] && [ "$size" != common ] ||
  fail 2 "--size '$size' is neither small, standard or highlyavailable, nor a .bicepparam file that exists"

requested=${HAM4DB_DURABLE_PROVIDER:-}
[[ $requested =~ ^(storage|scheduler)?$ ]] || fail 2 "HAM4DB_DURABLE_PROVIDER must be storage or scheduler"

missing=()
for variable in HAM4DB_ENTRA_CLIENT_ID HAM4DB_SEEDS HAM4DB_ALLOWED_HOSTS; do
  [ -n "${!variable:-}" ] || missing+=("$variable")
done
[ ${#missing[@]} -eq 0 ] || [ $infrastructure = no ] ||
  fail 2 "not set in the environment: ${missing[*]}; infra/register.sh makes the client id, docs/azure.md says the rest"

if [ $dry = no ]; then
  for tool in az curl ${package:+unzip}; do
    command -v "$tool" >/dev/null || fail 3 "'$tool' is not in PATH"
  done
  az account show >/dev/null 2>&1 || fail 3 "az is not signed in: run 'az login'"
fi

run() { # run COMMAND...: or only say so
  if [ $dry = yes ]; then printf '%q ' "$@"; echo; else "$@"; fi
}

deployment=ham4db
output() { # output NAME: what the deployment says
  if [ $dry = yes ]; then echo "<$1>"; else az deployment group show --resource-group "$group" --name "$deployment" --query "properties.outputs.$1.value" --output tsv; fi
}

# Registering is a right on the subscription, which whoever deploys into one group need not have: only what is missing is asked for.
register_providers() {
  local provider registered='' missing=()
  [ $dry = yes ] || registered=$(az provider list --query "[?registrationState=='Registered'].namespace" --output tsv)
  for provider in Microsoft.App Microsoft.DurableTask Microsoft.Insights Microsoft.KeyVault Microsoft.ManagedIdentity \
    Microsoft.Network Microsoft.OperationalInsights Microsoft.Storage Microsoft.Web; do
    grep -qixF "$provider" <<<"$registered" || run az provider register --namespace "$provider" --wait || missing+=("$provider")
  done
  [ ${#missing[@]} -eq 0 ] ||
    fail 1 "the subscription does not have these resource providers, and you may not register them: ${missing[*]}. Somebody with the role Contributor on it can: az provider register --namespace …"
}

# The app refuses a reference to a secret that the vault does not have, so the first deployment must bring them all. A size with vaultKeys of its own knows its own.
check_passwords() {
  local missing=()
  if grep -q '^param vaultKeys' "$parameters" || [ -n "$(output appName 2>/dev/null)" ]; then return; fi
  [ -n "${HAM4DB_TOPOLOGY_PASSWORD:-}" ] || missing+=(HAM4DB_TOPOLOGY_PASSWORD)
  [ -n "${HAM4DB_REPLICATION_PASSWORD:-}" ] || missing+=(HAM4DB_REPLICATION_PASSWORD)
  [ ${#missing[@]} -eq 0 ] ||
    fail 2 "not set in the environment: ${missing[*]}; the first deployment puts both passwords into the vault, and later ones keep them"
}

# Prints the group's durable provider, or nothing before the first deployment. Unlike outputs, parameters survive a failed deployment.
deployed_provider() {
  [ $dry = no ] || return 0
  local recorded schedulers
  recorded=$(az deployment group list --resource-group "$group" --query "[?name=='$deployment'].properties.parameters.durableProvider.value" --output tsv) || return 1
  [ -z "$recorded" ] || { echo "$recorded"; return; }
  # Earlier templates had no such parameter, and always deployed a scheduler.
  schedulers=$(az resource list --resource-group "$group" --resource-type Microsoft.DurableTask/schedulers --query '[].id' --output tsv) || return 1
  [ -z "$schedulers" ] || echo scheduler
}

# Running orchestrations do not move between providers, so only an explicit request changes the provider.
choose_provider() {
  local deployed
  deployed=$(deployed_provider) || fail 1 "could not determine the durable provider of '$group'"
  export HAM4DB_DURABLE_PROVIDER=${requested:-${deployed:-storage}}
}

# The package follows the infrastructure, because a parameter file can set the provider itself.
follow_deployed_provider() {
  local deployed
  deployed=$(deployed_provider) || fail 1 "could not determine the durable provider of '$group'"
  export HAM4DB_DURABLE_PROVIDER=${deployed:-${requested:-storage}}
}

check_package() {
  [ -n "$package" ] && [ $dry = no ] || return 0
  local host built=storage
  host=$(unzip -p "$package" host.json) || fail 2 "--package '$package' has no readable host.json"
  [[ $host != *azureManaged* ]] || built=scheduler
  [ "$built" = "$HAM4DB_DURABLE_PROVIDER" ] ||
    fail 2 "the package is built for the durable provider $built, but the deployment uses $HAM4DB_DURABLE_PROVIDER; see HAM4DB_DURABLE_PROVIDER in docs/azure.md"
}

if [ $infrastructure = yes ]; then
  [ $preview = yes ] || check_passwords
  register_providers
  [ -z "$location" ] || run az group create --name "$group" --location "$location" --output none
  choose_provider
  check_package
  if [ $preview = yes ]; then
    run az deployment group what-if --resource-group "$group" --name "$deployment" --parameters "$parameters"
    exit 0
  fi
  run az deployment group create --resource-group "$group" --name "$deployment" --parameters "$parameters" --output none
fi
[ $preview = no ] || exit 0
[ $code = yes ] || exit 0

follow_deployed_provider
check_package
if [ -z "$package" ]; then
  package=$PWD/artifacts/ham4db.zip
  run infra/package.sh "$package"
fi
app=$(output appName)
address=$(output address)
upload=(az functionapp deployment source config-zip --resource-group "$group" --name "$app" --src "$package" --output none)
if [ $dry = yes ]; then
  run "${upload[@]}"
  run curl --fail --max-time 10 "${address}health/ready"
  exit 0
fi
# After a deployment that went well the Azure CLI asks the app for its status, and ends with an error where this machine may not call it.
said=$("${upload[@]}" 2>&1 | tee >(cat >&2)) || [[ $said == *'Deployment was successful'* ]] || fail 1 "the package was not deployed"

echo "Waiting for ${address}health/ready" >&2
for _ in $(seq 60); do
  status=$(curl --silent --max-time 10 --output /dev/null --write-out '%{http_code}' "${address}health/ready") || true
  if [ "$status" = 200 ]; then
    echo "$address"
    exit 0
  fi
  sleep 5
done
case $status in
  000) fail 4 "it was deployed, and ${address} was not reached within five minutes. Without 'public' it answers inside the network only." ;;
  403) fail 4 "it was deployed, and refuses this machine: 'public' is false, or 'allowedCallers' does not have this address." ;;
  *) fail 4 "it was deployed, and ${address}health/ready still answers $status after five minutes: the log of $app says why." ;;
esac
