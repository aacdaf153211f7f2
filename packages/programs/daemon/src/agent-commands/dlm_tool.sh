#!/bin/sh
# The part of dlm_tool that ocf:heartbeat:lvmlockd calls. The real program needs dlm_controld.
[ "$1" = ls ] || { echo 'dlm_tool: only the command ls is supported' >&2; exit 1; }
for path in /sys/kernel/dlm/${2:-*}; do
  [ ! -d "$path" ] || printf 'name          %s\n' "${path##*/}"
done
