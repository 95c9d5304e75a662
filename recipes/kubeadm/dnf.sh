# The packages of a host with dnf. apt.sh has the same functions.

source_files() {
  for source in /etc/yum.repos.d/*.repo; do [ ! -f "$source" ] || echo "$source"; done
}

installed_version() { ! rpm --quiet -q "$1" || rpm -q --queryformat '%{VERSION}\n' "$1" | tail -n 1; }

# dnf_in FOLDER ARGUMENT...: uses the repositories and the cache in the folder.
# kubeadm's manual holds the packages with a line `exclude`. dnf 4 lifts it with `all`, and dnf 5 with `*`.
dnf_in() (
  folder=$1
  shift
  use_host_proxy
  dnf -y "--setopt=reposdir=$folder/sources" "--setopt=cachedir=$folder/cache" "--setopt=system_cachedir=$folder/cache" \
    --setopt=keepcache=1 '--setopt=*.metadata_expire=-1' '--setopt=disable_excludes=all,*' --disableplugin=versionlock "$@"
)

update_lists() { dnf_in "$1" '--setopt=*.skip_if_unavailable=0' --refresh makecache; }

offered_version() {
  dnf_in "$1" -q repoquery --latest-limit=1 --queryformat '%{version}-%{release}\n' "$2-$VERSION" | grep -F "$VERSION-" | tail -n 1
}

download_packages() { dnf_in "$DOWNLOADS" install --downloadonly $(with_versions "$@"); }

unpack_package() (
  package=$3-$(offered_version "$1" "$3")
  dnf_in "$1" install --downloadonly "$package" || exit
  file=$(find "$1/cache" -name "$package.*.rpm" | head -n 1)
  # dnf copies nothing from a repository on the host.
  : "${file:=$(dnf_in "$1" -q repoquery --location "$package.$(rpm -q --queryformat '%{ARCH}' "$3")" | sed 's|^file://||; s/%3[aA]/:/g; q')}"
  rpm2archive - <"$file" | tar -xzf - -C "$2"
)

# Needs no repository. The host has no lists of the new one yet.
versionlock() { dnf -q '--disablerepo=*' versionlock "$@"; }

install_packages() {
  dnf_in "$DOWNLOADS" install $(with_versions "$@") || return
  # A lock of the plugin versionlock names the old version.
  for name; do
    if versionlock list 2>/dev/null | grep -Eq "^($name-[0-9]|Package name: $name\$)"; then
      versionlock delete "$name" && versionlock add "$name" || return
    fi
  done
}

with_versions() { for name; do echo "$name-$(offered_version "$DOWNLOADS" "$name")"; done; }
