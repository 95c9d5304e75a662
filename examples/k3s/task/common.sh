# shellcheck shell=sh disable=SC2034
WANTED=v$NODEROLL_KUBERNETES_VERSION
NEW=$NODEROLL_STATE/k3s-$WANTED
BACKUPS=/var/backups/noderoll-k3s

# The installer names the service k3s, k3s-agent or k3s-NAME. Only the service knows where the program is.
SERVICES=$(systemctl list-unit-files --no-legend --state=enabled 'k3s*.service' | cut -d ' ' -f 1)
SERVICE=$(echo "${SERVICES:-k3s}" | head -n 1)
PROGRAM=$(systemctl show -p ExecStart --value "$SERVICE" | sed -n 's/^{ path=\([^ ]*\) .*/\1/p')

# k3s begins this line with the name of its own file.
version_of() {
  "$1" --version | awk '$2 == "version" { print $3; exit }'
}

is_server() {
  case $NODEROLL_ROLES in *etcd* | *control*) ;; *) return 1 ;; esac
}

# A running server works in the folder `server` of its data, also with --data-dir. The last answer serves after a crash.
server_folder() {
  running=$(readlink "/proc/$(systemctl show -p MainPID --value "$SERVICE")/cwd") || :
  [ ! -f "$running/token" ] || echo "$running" >"$NODEROLL_STATE/server-folder"
  cat "$NODEROLL_STATE/server-folder" 2>/dev/null
}

# Prints etcd, sqlite, or nothing for a datastore on other hosts.
datastore_in() {
  if [ -d "$1/db/etcd/member" ]; then echo etcd; elif [ -f "$1/db/state.db" ]; then echo sqlite; fi
}
