#!/bin/sh
# The program of noderoll's test pod, for busybox. Usage: REPORT_FILE CHECK=TARGET...
# It writes lines such as "dns ok" and "api failed". It always exits with 0, so that no alert fires for the pod.

# The exit code of nslookup does not tell an unknown name from a lost packet. So print the kind of the reply.
ask() {
  case $(nslookup -timeout=2 "$@" 2>&1) in
    *'Name:'*) echo address ;;
    *'name = '* | *"server can't find"*) echo reply ;;
  esac
}

in_url() {
  case $1 in
    *:*) echo "[$1]" ;;
    *) echo "$1" ;;
  esac
}

passes() {
  case $1 in
    # The DNS of a cluster knows this address, whatever its domain is.
    dns | pod) [ -n "$(ask "$KUBERNETES_SERVICE_HOST" "$2")" ] ;;
    # The metrics of CoreDNS fill several packets. A cluster can give each pod a proxy, which would take another path.
    mtu) timeout 3 wget -q -Y off -O /dev/null "http://$(in_url "$2"):9153/metrics" ;;
    api) nc -w 2 "$KUBERNETES_SERVICE_HOST" "$KUBERNETES_SERVICE_PORT" </dev/null >/dev/null ;;
    resolver) [ -n "$(ask -type=a "$2")" ] ;;
    registry) [ "$(ask -type=a "$2")" = address ] ;;
    *) false ;;
  esac
}

report() {
  if passes "$@" || passes "$@"; then echo "$1 ok"; else echo "$1 failed"; fi
}

exec >>"$1"
shift
for check; do
  report "${check%%=*}" "${check#*=}" &
done
wait
echo 'start ok'
