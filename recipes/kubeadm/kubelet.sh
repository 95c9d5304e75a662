# shellcheck shell=sh
# Lets the new kubelet check the flags and the settings that it will get. kubeadm's preflight checks neither.

NEW_KUBELET=$DOWNLOADS/kubelet-$VERSION
KUBEADM_FLAGS=/var/lib/kubelet/kubeadm-flags.env
FLAGS=$WORK/flags

# The kubelet has no dry run. But it validates everything before it acts, and lists all errors. So it gets one error more,
# an invalid port. A lock file that cannot exist would stop it, too.
try_kubelet() {
  { sed "s|^\(--config=\)\?$KUBELET_FILE\$|\1$NEXT_KUBELET_FILE|" "$FLAGS" && printf '%s\n' --port=-1 --lock-file=/dev/null/lock; } |
    xargs -d '\n' timeout 60 "$NEW_KUBELET" 2>&1 |
    # After `path:`, the kubelet prints the values of all settings. An unknown feature gate in its file causes a panic.
    sed -nE 's/, path: &.*//; s/^(.*command failed.*err(=|":)"|Error: |panic: )//p' | sed 's/"}\?$//; s/\\"/"/g' | tail -n 1
}

# drop_flag NAME: removes the first use of a flag, with its value. Fails if the kubelet has no such flag.
drop_flag() {
  awk -F = -v name="$1" '
    !at && $1 == name { at = NR; apart = NF == 1; next }
    !(apart && NR == at + 1 && !/^-/)
    END { exit !at }' "$FLAGS" >"$FLAGS.new" && mv "$FLAGS.new" "$FLAGS"
}

# kubeadm cleans only its own file. Its dry run names the flags.
is_removed_by_kubeadm() {
  grep -qs -e "$1[= \"]" "$KUBEADM_FLAGS" && ! grep -qs '^[^#]*post-upgrade' "$SETTINGS" &&
    dry_run "$BACKUPS" "$WORK/out" "$NEW_KUBEADM" upgrade node phase post-upgrade --dry-run |
    grep "Would remove unwanted kubelet flags.*[[ ]${1#--}[] ]" >&2
}

# files_with FLAG: prints the files of the kubelet's unit that set this flag.
files_with() {
  systemctl show --property=EnvironmentFiles,DropInPaths,FragmentPath --value kubelet | grep -o '/[^ ]*' |
    xargs -r grep -lsE "^[^#]*$1([^a-z-]|\$)" || :
}

# The kubelet names only its first unknown flag. Lists each in WORK/unknown, and sets OBJECTION to its last answer.
find_unknown_flags() {
  cleaned=' '
  while OBJECTION=$(try_kubelet) && flag=${OBJECTION##*unknown flag: } && drop_flag "$flag"; do
    case $cleaned in
      *" $flag "*) files_with "$flag" | grep -vxF "$KUBEADM_FLAGS" || : ;;
      *)
        if is_removed_by_kubeadm "$flag"; then cleaned="$cleaned$flag " && continue; fi
        files_with "$flag"
        ;;
    esac
    echo "$flag" >>"$WORK/unknown"
  done >"$WORK/files"
}

warn_of_unchecked_kubelet() { warn "the kubelet $VERSION could not check its flags and settings, because $*"; }

# require_working_kubelet LISTS: needs the result of require_kept_settings.
require_working_kubelet() {
  [ -n "$(running_kubelet)" ] || { warn_of_unchecked_kubelet 'no kubelet runs on the host' && return; }
  fetch_program kubelet "$1" || { warn_of_unchecked_kubelet "its package could not be unpacked. See $LOG" && return; }
  tr '\n\000' ' \n' <"/proc/$(kubelet_pid)/cmdline" | sed 1d >"$FLAGS"
  find_unknown_flags
  if [ -s "$WORK/unknown" ]; then
    files=$(sort -u "$WORK/files" | joined ' and ')
    fail "the kubelet $VERSION would not start, because it no longer has these flags: $(sort -u "$WORK/unknown" | joined ', ')." \
      "Remove them from ${files:-its unit}, then run on the host: sudo systemctl daemon-reload && sudo systemctl restart kubelet"
  fi
  case $OBJECTION in '' | *'unknown flag: '*) warn_of_unchecked_kubelet 'its answer was not as expected' && return ;; esac
  errors=$(printf '%s\n' "$OBJECTION" | sed -E 's/(, )?invalid configuration: port \(--port\) -1[^,]*(, inclusive)?//
    s/^failed to validate kubelet configuration, error: //; s/^\[(, )?(.*)\]$/\2/' | cut -c 1-250)
  [ -z "$errors" ] || fail "the kubelet $VERSION would not start ($errors)." \
    "Change that setting in the ConfigMap kubelet-config, or that flag on the host (docs/kubeadm.md#the-new-kubelet)"
}
