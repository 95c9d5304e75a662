# shellcheck shell=sh
# Finds the settings that an upgrade would drop. kubeadm writes each file anew from its ConfigMaps and patches.
#
# kubeadm does two dry runs: one as in the upgrade, and one with the host's file as a last patch. Both results have the
# same layout, however a person has written the file. `kubeadm upgrade diff` would ignore patches, etcd and the kubelet.

KUBELET_FILE=/var/lib/kubelet/config.yaml
# That file as kubeadm will write it.
NEXT_KUBELET_FILE=$WORK/kubelet.yaml
# The name contains the version, so that the consent does not apply to next year's settings.
GIVEN_UP=/etc/kubernetes/kubeadm-drop-$VERSION
MOST_NAMES=350

# patches_of apply|node: prints the folder of patches that this command of kubeadm would use.
patches_of() {
  [ ! -f "$SETTINGS" ] || sed -E 's/(^|[[:space:]])#.*//' "$SETTINGS" | tr -d "\"'" | tr '{},\r' '    ' | awk -v wanted="$1:" '
    { for (at = 1; at <= NF; at++) {
      if ($at == "apply:" || $at == "node:") section = $at
      if (last == "directory:" && section == wanted) print $at
      last = $at
    } }'
}

# write_files PROGRAM FOLDER: writes NAME.yaml for the kubelet and each static pod, with the patches in FOLDER/patches.
write_files() {
  dry_run "$BACKUPS" "$2/out" "$1" upgrade node phase kubelet-config --dry-run --patches "$2/patches" >/dev/null || return
  cp "$2"/out/*dryrun*/config.yaml "$2/kubelet.yaml" || return
  is_control_node || return 0
  { settings_for_init "$(manifest_version kube-apiserver)" && echo "patches: {directory: '$2/patches'}"; } >"$2/init"
  # Only `init` has a dry run for etcd. With an external CA in sight, it would demand files that only a new host has.
  dry_run /etc/kubernetes "$2/out" "$1" init phase control-plane all --dry-run --config "$2/init" >/dev/null || return
  dry_run /etc/kubernetes "$2/out" "$1" init phase etcd local --dry-run --config "$2/init" >/dev/null || return
  cp "$2"/out/tmp/*/*.yaml "$2"
}

# lost_settings PROGRAM PATCHES: prints `COMPONENT NAME` for each setting that would vanish or get another value.
lost_settings() (
  after=$(mktemp -d "$WORK/after.XXXXXX") && before=$(mktemp -d "$WORK/before.XXXXXX") || exit
  for folder in "$after" "$before"; do
    if [ -z "$2" ]; then mkdir "$folder/patches"; else cp -RL "$2" "$folder/patches"; fi || exit
  done
  # kubeadm applies patches in the order of their names.
  cp "$KUBELET_FILE" "$before/patches/kubeletconfigurationzzzz+merge.yaml" || exit
  for component in $(! is_control_node || components); do
    cp "$MANIFESTS/$component.yaml" "$before/patches/${component}zzzz+merge.yaml" || exit
  done
  write_files "$1" "$after" && write_files "$1" "$before" && cp "$after/kubelet.yaml" "$NEXT_KUBELET_FILE" || exit
  for file in "$after"/*.yaml; do
    component=$(basename "$file" .yaml)
    awk -f settings.awk "$file" >"$after/list" && awk -f settings.awk "$before/$component.yaml" >"$before/list" || exit
    grep -vxFf "$after/list" "$before/list" | cut -f 1 | sed "s/^/$component /"
  done
)

without_given_up() {
  NAMES=$([ ! -f "$GIVEN_UP" ] || tr -d '\000' <"$GIVEN_UP" | sed 's/#.*//' | tr -c 'A-Za-z0-9./_-' ' ') \
    awk 'index(" " ENVIRON["NAMES"] " ", " " $2 " ") == 0'
}

say_settings() {
  awk -v most=$MOST_NAMES -v file="$LOG" '
    length(text) > most { more++; next }
    { text = text ($1 == last ? ", " : (last ? "; " : "") $1 ": ") $2; last = $1 }
    END { print text (more ? "; " more " more are in " file : "") }'
}

require_kept_settings() {
  commands=node
  if is_control_node; then
    read_cluster_configuration >&2
    [ "$(patches_of apply)" = "$(patches_of node)" ] || commands='apply node'
  fi
  for command in $commands; do
    patches=$(patches_of "$command")
    [ -z "$patches" ] || [ -d "$patches" ] || fail "$SETTINGS names the folder $patches, which is missing. Create it"
    [ ! -L "$patches" ] || fail "$SETTINGS names the link $patches, which kubeadm does not follow. Name the folder"
    # The installed kubeadm has the defaults of today's files. But an upgraded cluster can have a format that it lacks.
    lost_settings kubeadm "$patches" || lost_settings "$NEW_KUBEADM" "$patches" ||
      fail "could not find out which settings kubeadm would keep, because its dry run failed. Fix the cause in $LOG"
  done >"$WORK/lost"
  lost=$(sort -u "$WORK/lost" | without_given_up)
  [ -n "$lost" ] || return 0
  printf 'kubeadm would drop or change:\n%s\n' "$lost" >&2
  fail "kubeadm would drop or change settings ($(echo "$lost" | say_settings))." \
    "To keep them, add them to the ConfigMap kubeadm-config or kubelet-config, or to a patch (docs/kubeadm.md#your-own-settings)." \
    "To give them up, write their names into $GIVEN_UP on the host"
}
