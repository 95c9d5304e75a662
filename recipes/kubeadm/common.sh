# What check, prepare and apply share. See docs/kubeadm.md.
set -eu
export LC_ALL=C

VERSION=${NODEROLL_KUBERNETES_VERSION:-}
MANIFESTS=/etc/kubernetes/manifests
# The package lists and packages of the new version. The host's own lists and cache stay as they are.
DOWNLOADS=$NODEROLL_STATE/downloads
# Exists from the first change until the proof. On a control node, it lists the static pods.
UNFINISHED=$NODEROLL_STATE/unfinished

# Matches pkgs.k8s.io and its mirrors, but not the repositories of CRI-O, which have the same versions.
REPOSITORY='\(/core[^/]*/stable[^/]*/v\)1\.[0-9][0-9]*/'

fail() {
  echo "$*" >&2
  exit 1
}

has() { command -v "$1" >/dev/null; }
now() { date +%s; }

# wait_for SECONDS WHAT COMMAND...
wait_for() {
  wait_end=$(($(now) + $1))
  echo "waiting for $2"
  shift 2
  until "$@"; do
    [ "$(now)" -lt "$wait_end" ] || return 1
    sleep 3
  done
}

is_control_node() {
  case ,$NODEROLL_ROLES, in *,control,*) return 0 ;; esac
  [ -f "$MANIFESTS/kube-apiserver.yaml" ] || [ -s "$UNFINISHED" ]
}

# Succeeds if the first version is higher than the second.
is_newer() { [ "$1" != "$2" ] && [ "$(printf '%s\n' "$1" "$2" | sort -V | tail -n 1)" = "$1" ]; }

# Prints the version of the kubelet that runs, which can differ from that of its file. Prints nothing if none runs.
running_kubelet() {
  "/proc/$(kubelet_pid)/exe" --version 2>/dev/null | sed -n 's/^Kubernetes v\([0-9.]*\).*/\1/p'
}

kubelet_pid() { systemctl show --property=MainPID --value kubelet; }

# Prints the names of the packages to upgrade. A worker need not have kubectl.
packages() {
  echo kubeadm kubelet
  [ -z "$(installed_version kubectl)" ] || echo kubectl
}

# Prints the host's repository files that name a minor version of Kubernetes.
versioned_sources() { source_files | while read -r file; do ! grep -q "^[^#]*$REPOSITORY" "$file" || echo "$file"; done; }

# Prints a repository file for the new minor version. If the host has that repository already, nothing changes.
with_new_repository() {
  if source_files | xargs -r grep -h "^[^#]*$REPOSITORY" | grep -qF "/v${VERSION%.*}/"; then
    cat "$1"
  else
    sed "/^[[:space:]]*#/!s|$REPOSITORY|\\1${VERSION%.*}/|g" "$1"
  fi
}

# read_repository FOLDER: reads what the repository of the new version offers, without a change to the host's sources.
read_repository() {
  rm -rf "$1/sources"
  mkdir -p "$1/sources"
  sources=$(versioned_sources)
  # Another kind of mirror can have all versions in one repository.
  for file in ${sources:-$(source_files)}; do with_new_repository "$file" >"$1/sources/${file##*/}"; done
  if update_lists "$1" >&2; then why='does not offer it'; else why='could not be read'; fi
  for name in $(packages); do
    [ -n "$(offered_version "$1" "$name")" ] ||
      fail "$name $VERSION was not found: the repository $why. Check the version, and ${sources:-the package sources of the host}"
  done
}

# Moves the host to the repository of the new minor version, from which its later patch versions come.
switch_repository() {
  for file in $(versioned_sources); do
    cp -p "$file" "$file.noderoll.bak"
    with_new_repository "$file" >"$file.noderoll.bak"
    mv "$file.noderoll.bak" "$file"
  done
}

# A host can have both tools, so the one that knows kubeadm decides.
if has rpm && rpm --quiet -q kubeadm; then . ./dnf.sh; else . ./apt.sh; fi
. ./control-plane.sh
. ./etcd.sh
