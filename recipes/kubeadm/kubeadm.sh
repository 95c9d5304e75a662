# shellcheck shell=sh
# Runs kubeadm, also that of the new version before its installation.

# An UpgradeConfiguration, for a cluster that needs patches, skipped phases or other timeouts.
SETTINGS=/etc/kubernetes/kubeadm-upgrade.yaml
BACKUPS=/etc/kubernetes/tmp
NEW_KUBEADM=$DOWNLOADS/kubeadm-$VERSION

# kubeadm copies its own proxy variables into the manifests and into kube-proxy. So it gets those of its last run.
as_kubeadm() (
  while IFS= read -r variable; do [ -z "$variable" ] || export "${variable?}"; done <<END
$(proxy_of_scheduler)
END
  exec "$@"
)

proxy_of_scheduler() {
  [ ! -f "$MANIFESTS/kube-scheduler.yaml" ] || tr -d '\r' <"$MANIFESTS/kube-scheduler.yaml" | awk -f settings.awk |
    sed -n "s/^env\.\([a-z_]*_proxy\)\tname: [^ ]* value: [\"']\?\(.*[^\"']\)[\"']\?$/\1=\2/Ip"
}

# dry_run HIDDEN FOLDER COMMAND...: only the command sees FOLDER in place of HIDDEN, where a dry run leaves its files.
dry_run() {
  (umask 077 && mkdir -p "$1" "$2") || return
  # shellcheck disable=SC2016 # The inner shell expands these.
  as_kubeadm timeout --verbose 100 unshare --mount sh -c 'mount --bind "$2" "$1" && shift 2 && exec "$@"' sh "$@"
}

# settings_for_init VERSION: prints the cluster's settings for the commands that do not read them from the cluster.
settings_for_init() {
  printf '%s\n' "$CLUSTER_CONFIGURATION" | sed "s/^kubernetesVersion:.*/kubernetesVersion: v$1/"
  socket=$(cat /var/lib/kubelet/kubeadm-flags.env /var/lib/kubelet/config.yaml 2>/dev/null | grep -o 'unix://[^" ]*' | head -n 1)
  endpoint=$(own_endpoint | tr -d '[]')
  echo ---
  printf '%s\n' "$CLUSTER_CONFIGURATION" | grep '^apiVersion:'
  echo 'kind: InitConfiguration'
  echo "localAPIEndpoint: {advertiseAddress: '${endpoint%:*}', bindPort: ${endpoint##*:}}"
  echo "nodeRegistration: {name: '$NODEROLL_NODE', criSocket: '$socket'}"
}

require_preflight() {
  # Before 1.32, `upgrade apply` has no phases, and the preflight of a worker checks only that root runs it.
  if is_newer 1.32.0 "$VERSION"; then
    is_control_node || return 0
    set -- apply "v$VERSION" --dry-run
  elif is_control_node; then
    set -- apply phase preflight "v$VERSION" --dry-run
  else
    set -- node phase preflight
  fi
  [ ! -f "$SETTINGS" ] || set -- "$@" --config "$SETTINGS"
  # The output of a dry run contains the values of settings, so only its errors go into the log.
  dry_run "$BACKUPS" "$WORK/out" "$NEW_KUBEADM" upgrade "$@" >"$WORK/output" 2>"$WORK/errors" && return 0
  cat "$WORK/errors" >&2
  errors=$(sed -n 's/^[[:space:]]*\[ERROR \([^]]*\)\]/\1/p' "$WORK/output" "$WORK/errors" | cut -c 1-160)
  [ -n "$errors" ] || fail "the preflight of kubeadm $VERSION failed. Fix the cause in $LOG"
  # noderoll checks the Nodes itself. The Node that is not Ready can be the one that this rollout repairs.
  errors=$(echo "$errors" | grep -v '^ControlPlaneNodesReady') || return 0
  fail "the preflight of kubeadm $VERSION failed ($(echo "$errors" | head -n 3 | joined '; '))." \
    "Fix the cause, or add the name of the check to ignorePreflightErrors in $SETTINGS (docs/kubeadm.md#settings-for-kubeadm)"
}
