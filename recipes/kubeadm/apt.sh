# The packages of a host with apt. dnf.sh has the same functions.

source_files() {
  for source in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
    [ ! -f "$source" ] || echo "$source"
  done
}

# Prints the version without the revision, or nothing if the package is not installed.
installed_version() {
  dpkg-query --show --showformat '${db:Status-Status} ${Version}\n' "$1" 2>/dev/null |
    sed -n '/^not-installed/d; /^config-files/d; s/^[^ ]* \([0-9.]*\).*/\1/p'
}

# apt_in FOLDER PROGRAM ARGUMENT...: uses the sources, lists and cache in the folder.
apt_in() (
  folder=$1 program=$2
  shift 2
  use_host_proxy
  mkdir -p "$folder/lists/partial" "$folder/cache/archives/partial"
  "$program" -o Dir::Etc::SourceList=/dev/null -o "Dir::Etc::SourceParts=$folder/sources" \
    -o "Dir::State::Lists=$folder/lists" -o "Dir::Cache=$folder/cache" "$@"
)

# Without Error-Mode, apt ends with 0 although a repository is down.
update_lists() { apt_in "$1" apt-get -q -o APT::Update::Error-Mode=any -o Acquire::Retries=2 update; }

# offered_version FOLDER NAME: prints the newest revision of the wanted version.
offered_version() {
  apt_in "$1" apt-cache madison "$2" | awk -v wanted="$VERSION-" 'index($3, wanted) == 1 { print $3; exit }'
}

download_packages() { apt_install --download-only "$@"; }

# unpack_package LISTS FOLDER NAME
unpack_package() (
  cd "$2" && apt_in "$1" apt-get -q download "$3=$(offered_version "$1" "$3")" && dpkg-deb --extract "$3"_*.deb .
)

# Installs downloaded packages, and holds them, as kubeadm's manual does.
install_packages() {
  # After an interrupted installation, apt demands this. If another program has the lock, apt waits for it below.
  dpkg --force-confdef --force-confold --configure -a || :
  installed=0
  apt_install --download "$@" || installed=$?
  wait_for 300 "the hold of $*" apt-mark hold "$@" && return $installed
}

apt_install() (
  mode=$1 wanted=
  shift
  for name; do wanted="$wanted $name=$(offered_version "$DOWNLOADS" "$name")"; done
  apt_in "$DOWNLOADS" apt-get -q -y "$mode" --no-remove --allow-change-held-packages --allow-downgrades \
    -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold install $wanted
)
