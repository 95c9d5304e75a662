#!/bin/bash
# isolate.sh COMMAND...: runs a command with its own network, mounts, processes and temporary files. Needs root.
# The network has no link to this machine. When the command ends, everything that it has started ends, too.
set -euo pipefail
source "$(dirname "$0")/cgroups.sh"

parents=$(own-cgroups unified $(v1-hierarchies))
TMPDIR=$(mktemp -d -t noderoll-XXXXXX)
export TMPDIR NODEROLL_ISOLATED=1
group=${TMPDIR##*/}

clean() {
  kill -KILL $(jobs -p) 2>/dev/null || :
  remove-cgroups "$group" $parents
  rm -rf --one-file-system "$TMPDIR"
}
trap clean EXIT

(
  enter-cgroups "$group" $parents
  # The shell stays the first process, because it collects ended processes. `ip netns` writes to /run.
  exec setpriv --pdeathsig KILL unshare --net --mount --pid --mount-proc --kill-child \
    bash -ec 'mount -t tmpfs tmpfs /run; ip link set lo up; "$@" & wait $!' isolate "$@"
) &
wait $!
