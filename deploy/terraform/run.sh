#!/bin/sh
# Runs its arguments as a command, except for the last, which is the title in Terraform's error.
left=$#
for word; do
  shift
  left=$((left - 1))
  [ "$left" -eq 0 ] || set -- "$@" "$word"
done

# At Ctrl-C, Terraform kills this script, and noderoll must then still stop safely.
"$@" &
move=$!
(
  trap '' INT TERM HUP
  while kill -0 $$ && kill -0 "$move"; do sleep 1; done
  kill -0 $$ || kill -TERM "$move"
) >/dev/null 2>&1 &
wait "$move" && exit
code=$?
echo
echo "Terraform keeps the old pool, as long as you keep this module. Fix the cause above, and apply again."
echo "An option that noderoll advises goes into the module's input \"options\"."
exit "$code"
