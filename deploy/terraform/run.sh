#!/bin/sh
# Runs its arguments as a command. At Ctrl-C, Terraform kills this script, and noderoll must then still stop safely.
"$@" &
move=$!
(
  trap '' INT TERM HUP
  while kill -0 $$ && kill -0 "$move"; do sleep 1; done
  kill -0 $$ || kill -TERM "$move"
) >/dev/null 2>&1 &
wait "$move"
