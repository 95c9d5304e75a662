# shellcheck shell=sh
# What a host keeps, so that a person can take a change back with `revert`.

# The id of the last change, then the running kernel and the packages before its first `apply`.
START=$NODEROLL_STATE/patch-start
# Each version that this change has installed, also if it is gone again.
APPLIED=$NODEROLL_STATE/patch-applied
# Exists while `revert` has set the default of the boot loader.
BOOTS_OLD=$NODEROLL_STATE/patch-boots-old
# Mirrors drop old versions. So this folder has the files of the installed versions, and of those before the change.
KEPT=$CACHE/kept

at_start() {
  sed -n "$1p" "$START" 2>/dev/null || :
}

note_start() {
  [ "$(at_start 1)" != "$CHANGE" ] || return 0
  rm -f "$APPLIED" "$NODEROLL_STATE"/revert-*
  remember "$START" "$CHANGE$NEWLINE$(uname -r)$NEWLINE$(installed_versions)"
}

# In a retry, the running kernel can be the one that has failed.
good_kernel() {
  [ "$(at_start 1)" != "$CHANGE" ] || at_start 2
}

# noderoll prints each program `revert-*` after a failure.
note_result() {
  remember "$APPLIED" "$({ cat "$APPLIED" 2>/dev/null || : && without "$(at_start 3,\$)" "$(installed_versions)"; } | sort -u)"
  [ -z "$(replaced_versions)" ] || ln -sf "$PWD/revert" "$NODEROLL_STATE/revert-packages"
  [ -n "$(pinned_kernel)" ] || ! installed_kernels | sed '$d' | grep -qxF -e "$(at_start 2)" ||
    ln -sf "$PWD/revert" "$NODEROLL_STATE/revert-kernel"
}

# noderoll deletes the old folder of a recipe when it brings a new one.
renew_links() {
  for link in "$NODEROLL_STATE"/revert-*; do [ ! -L "$link" ] || ln -sf "$PWD/revert" "$link"; done
}

# An old kernel stays installed, so its packages need no file and no downgrade.
without_kernels() {
  awk '!/^(linux-|kernel)/ || /^linux-firmware/'
}

# Prints `NAME VERSION` from before the change, for each package that has another version now.
replaced_versions() {
  now=$(installed_versions)
  old=$(without "$now" "$(at_start 3,\$)" | without_kernels)
  old=$(without "$(lines_of "$(matching "$KUBERNETES" "$(echo "$old" | cut -d ' ' -f 1)")" "$old")" "$old")
  lines_of "$(echo "$now" | cut -d ' ' -f 1)" "$old"
}

# built_with NAMES OLD: prints these names, and the other parts of their libraries. Those have the same source, or have
# made the same step from one version to the next.
built_with() {
  { printf '%s\n' "$1" | sed 's/^/named /' && printf '%s\n' "$2" | sed 's/^/old /' &&
    installed_versions | sed 's/^/new /' && installed_sources | sed 's/^/source /'; } | awk '
    $1 == "named" { named[$2] }
    $1 == "old" { step[$2] = $3 }
    $1 == "new" && $2 in step { step[$2] = step[$2] " " $3 }
    $1 == "source" { source[$2] = $3 }
    END { for (name in step) for (one in named) if (source[name] == source[one] || step[name] "" == step[one]) print name }'
}

# lines_of NAMES LINES: prints the lines that begin with one of the names.
lines_of() {
  printf '%s\n-\n%s\n' "$1" "$2" | awk 'NF == 0 { next } $0 == "-" { past = 1 } !past { names[$1] } past && $1 in names'
}

# Prints `NAME VERSION` for what this change has brought, and the host has left since.
reverted_versions() {
  [ -f "$APPLIED" ] || return 0
  now=$(installed_versions)
  newest=$(installed_kernels | tail -n 1)
  if [ -L "$NODEROLL_STATE/revert-kernel" ] && [ "$(pinned_kernel | grep . || echo "$newest")" != "$newest" ]; then
    echo "kernel $newest"
    now=$(without "$(lines_of "$(matching "$KERNEL_PACKAGES" "$(echo "$now" | cut -d ' ' -f 1)")" "$now")" "$now")
  fi
  { echo "$now" | sed 's/$/ installed/' && sed 's/$/ applied/' "$APPLIED"; } | sort_versions -k 1,1 -k 2,2Vr -k 3,3r |
    awk 'NF < 3 { next } $3 == "installed" { has[$1] } !($1 in has) { print $1, $2 }'
}

# apt takes a colon in a path for the start of an architecture.
as_folder() {
  tr ' :' __
}

keep_package_files() {
  mkdir -p "$KEPT"
  find "$CACHE" -path "$KEPT" -prune -o -type f \( -name '*.deb' -o -name '*.rpm' \) -print | while read -r file; do
    folder=$KEPT/$({ version_in "$file" || echo damaged; } | as_folder)
    mkdir -p "$folder" && mv "$file" "$folder"
  done
  wanted=$({ installed_versions && at_start 3,\$; } | without_kernels | as_folder)
  without "$wanted" "$(ls "$KEPT")" | (cd "$KEPT" && xargs -r rm -r --)
}

# Runs `download_updates`, and returns 2 if it lacks space.
try_download() {
  code=0
  said=$(download_updates 2>&1) || code=$?
  printf '%s\n' "$said"
  [ $code != 0 ] || return 0
  echo "$said" | grep -qiE 'no space left|enough free space|more space needed|curl error \(23\)' || exit $code
  return 2
}

# The files from before the last change may go early, because `apply` deletes them anyway. A retry still needs them.
download_beside_kept() {
  ! try_download || return 0
  older=$(without "$(installed_versions | as_folder)" "$(ls "$KEPT" 2>/dev/null)")
  if [ -n "$older" ] && [ "$(at_start 1)" != "$CHANGE" ]; then
    echo "$older" | (cd "$KEPT" && xargs rm -r --)
    ! try_download || return 0
  fi
  room='delete files, or enlarge that file system'
  [ -z "$(ls "$KEPT" 2>/dev/null)" ] || room="$room. You may delete $KEPT, but revert-packages then lacks the old versions"
  refuse "the updates do not fit, as the lines above show; $room"
}

# After the end of the pin, the newest kernel must start again.
follow_pin() {
  [ -e "$BOOTS_OLD" ] && [ -z "$(pinned_kernel)" ] || return 0
  boot_newest_kernel
  rm "$BOOTS_OLD"
}
