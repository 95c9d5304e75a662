#!/bin/sh
# Starts noderoll with the Node.js of its archive.
self=$0
if [ -L "$self" ]; then
  self=$(PATH=/usr/bin:/bin:$PATH readlink -f -- "$self") || exit 2
fi
case $self in
  */*) ;;
  *) self=./$self ;;
esac
root=$(CDPATH='' cd -P -- "${self%/*}/" && pwd) || exit 2
main=$root/dist/cli/main.js

if [ ! -f "$main" ]; then
  echo "noderoll: $self needs the other files of its archive; leave it in the unpacked folder, and link to it with ln -s" >&2
  exit 2
fi
case $root in
  *:*)
    echo "noderoll: cannot run from $root, because a folder on the PATH cannot contain a colon; move the folder" >&2
    exit 2
    ;;
esac

# Drivers find node on the PATH, and the local server finds temporal there.
export NODEROLL_ARCHIVE_BIN="$root/bin"
export PATH="$root/bin${PATH:+:$PATH}"
# The OpenSSL of conda-forge's Node.js looks for the CAs of the system in the folder of its own build.
if [ -d "$root/lib" ] && [ -d /etc/ssl/certs ]; then
  export SSL_CERT_DIR="${SSL_CERT_DIR:-/etc/ssl/certs}"
fi
# The name of the link tells whether kubectl has started noderoll as its plugin.
export NODEROLL_STARTED_AS="$0"
# Without the "--", Node.js would take noderoll's option --env-file for itself.
# A heap that begins small is collected again and again while noderoll lists the pods.
exec "$root/bin/node" --initial-old-space-size=256 -- "$main" "$@"
