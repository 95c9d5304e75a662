# Functions for control groups. A new group is always below that of the caller, so the caller's limits still apply.

# Prints the hierarchies of cgroup v1, such as `memory` or `name=systemd`.
v1-hierarchies() {
  awk -F: '$2 != "" { print $2 }' /proc/self/cgroup
}

# own-cgroups HIERARCHY...: prints the folder of the caller's group in each hierarchy. `unified` is cgroup v2.
own-cgroups() {
  local hierarchy filter path target top
  for hierarchy; do
    if [ "$hierarchy" = unified ]; then filter=(-t cgroup2); else filter=(-t cgroup -O "$hierarchy"); fi
    read -r target top < <(findmnt -rn -o TARGET,FSROOT "${filter[@]}") || {
      echo "the control groups '$hierarchy' are not mounted on this machine" >&2
      return 1
    }
    path=$(sed -n "s/^[0-9]*:${hierarchy#unified}://p" /proc/self/cgroup)
    # In a container, the mount can show only a part of the hierarchy.
    echo "$target/${path#"$top"}"
  done
}

# enter-cgroups NAME PARENT...: creates the group NAME in each parent folder, and moves this shell into it.
enter-cgroups() {
  local name=$1 parent file
  for parent in "${@:2}"; do
    mkdir "$parent/$name"
    # In cgroup v1, a process can enter a cpuset only after the cpuset has got CPUs and memory.
    if [ -f "$parent/cpuset.effective_cpus" ]; then
      for file in cpuset.cpus cpuset.mems; do cat "$parent/$file" >"$parent/$name/$file"; done
    fi
    # By default, all processes of the group together would get the CPU time of one process on a busy machine.
    [ ! -f "$parent/cpu.shares" ] || echo 8192 >"$parent/$name/cpu.shares"
    echo 0 >"$parent/$name/cgroup.procs"
  done
}

# remove-cgroups NAME PARENT...: removes these groups with their subgroups. Waits for processes that are still ending.
remove-cgroups() {
  local name=$1 parent deadline=$((SECONDS + 30))
  for parent in "${@:2}"; do
    while [ -d "$parent/$name" ] && ! find "$parent/$name" -type d -delete 2>/dev/null; do
      [ "$SECONDS" -lt "$deadline" ] || { echo "could not remove $parent/$name: it still has processes" >&2; return 1; }
      sleep 0.1
    done
  done
}
