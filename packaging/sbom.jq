# CycloneDX from the .deps.json of a program and the package-lock.json of its page: what is shipped, the runtime included, and nothing that only builds it.
def library($registry; $name; $version): {type: "library", $name, $version, purl: "pkg:\($registry)/\($name | sub("^@"; "%40"))@\($version)"};

def nuget: .libraries | to_entries[] | select(.value.type != "project") | .key | ltrimstr("runtimepack.") | split("/") | library("nuget"; .[0]; .[1]);

def npm: .packages | to_entries[] | select(.key != "" and (.value.dev or .value.devOptional | not)) | library("npm"; .key | sub(".*node_modules/"; ""); .value.version);

{
  bomFormat: "CycloneDX",
  specVersion: "1.5",
  version: 1,
  metadata: {component: {type: "application", $name, $version, licenses: [{license: {id: "Apache-2.0"}}]}},
  components: [(.[0] | nuget), (.[1] // empty | npm)] | unique_by(.purl)
}
