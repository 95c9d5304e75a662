# What `check`, `prepare` and `apply` share. apt.sh and dnf.sh define the same functions:
#
#   refresh_index         reads the repositories into CACHE, and fails if one does not answer
#   unfinished_packages   prints the packages of an interrupted or failed installation
#   pending_packages      prints the packages that `install_updates` would change
#   newer_packages        prints all packages that have a newer version, also those that are left out
#   download_updates, install_updates

export LC_ALL=C
umask 022

# Patterns for the packages that belong to a version of Kubernetes.
KUBERNETES='kubelet* kubeadm* kubectl* kubernetes* kube-apiserver* kube-controller-manager* kube-scheduler* kube-proxy*
k3s* rke2* k0s*'
# A short list of packages names these first, in this order.
IMPORTANT='^(linux-image-.*|kernel)$ ^kubelet$ ^(containerd|containerd[.]io|cri-o|runc)$ ^(libc6|glibc)$ ^systemd$
^(openssl|openssh-server)$'

# The recipe has its own index and downloads, so that the timers of the host cannot change them during a rollout.
# They are not in NODEROLL_STATE, because apt downloads as a user without access to that folder.
CACHE=/var/cache/noderoll-patch
CHANGE=${NODEROLL_CHANGE:-}
# Names the change for which the index is frozen.
PREPARED=$NODEROLL_STATE/patch-prepared
# Exists from `prepare` until `apply` begins.
UNUSED=$NODEROLL_STATE/patch-unused

# `check` answers with a refusal. The other programs fail.
refuse() {
  echo "refused: $1"
  [ "${0##*/}" = check ] && exit 0
  exit 1
}

# remember FILE TEXT: a power cut leaves the old or the new text.
remember() {
  echo "$2" >"$1.new"
  sync "$1.new"
  mv "$1.new" "$1"
  sync "${1%/*}"
}

is_prepared() {
  [ -n "$CHANGE" ] && [ -d "$CACHE" ] && [ "$(cat "$PREPARED" 2>/dev/null)" = "$CHANGE" ]
}

# The output of the package manager is not part of a refusal, because the URL of a repository can contain a token.
read_repositories() {
  mkdir -p "$CACHE"
  rm -f "$PREPARED"
  (flock 9 && refresh_index >&2) 9>"$NODEROLL_STATE/patch-lock" ||
    refuse "a package repository cannot be read; run '$REFRESH_COMMAND' on the host to see why"
}

# Sets `broken`. To finish the installation of a kubelet would be an upgrade of Kubernetes.
find_unfinished() {
  broken=$(unfinished_packages)
  refuse_kubernetes "$broken" 'an installation of Kubernetes did not finish' 'finish it with the tool that began it'
}

# Sets `pending`.
plan_updates() {
  pending=$(pending_packages) ||
    refuse "the updates cannot be resolved; run '$SIMULATE_COMMAND' on the host to see why"
  refuse_kubernetes "$pending" 'the updates would change Kubernetes' \
    'remove the setting that overrides exclusions, such as disable_excludes'
}

# refuse_kubernetes NAMES WHAT REMEDY
refuse_kubernetes() {
  found=$(echo "$1" | grep -xE "$(echo "$KUBERNETES" | tr ' ' '\n' | sed 's/[*]/.*/')") || return 0
  refuse "$2 ($(say_names "$found")); $3"
}

# without LINES ALL: prints the lines of ALL that are not in LINES.
without() {
  echo "$2" | grep -vxF -e "$1" || :
}

# Prints the four most important names, and the number of the others.
say_names() {
  echo "$1" | sort -u | IMPORTANT=$IMPORTANT awk '
    function say(at) { if (!(at in said) && shown < 4) { printf "%s%s", (shown++ ? ", " : ""), name[at]; said[at] } }
    { name[NR] = $0 }
    END {
      patterns = split(ENVIRON["IMPORTANT"], pattern)
      # One name for each pattern, because a kernel has several packages.
      for (p = 1; p <= patterns; p++) for (at = 1; at <= NR; at++) if (name[at] ~ pattern[p]) { say(at); break }
      for (at = 1; at <= NR; at++) say(at)
      if (NR > shown) printf " and %d more", NR - shown
    }'
}

if [ -e /run/ostree-booted ]; then
  refuse 'this host is updated as an image (ostree), not with packages; write your own task for it'
elif command -v apt-get >/dev/null && [ -s /var/lib/dpkg/status ]; then
  . ./apt.sh
elif command -v dnf >/dev/null; then
  . ./dnf.sh
else
  refuse 'this host has neither apt nor dnf; write your own task for it'
fi
