#!/bin/sh
# The script behind every cluster command. It writes its PID to the daemon's FIFO. The daemon reads the arguments from
# /proc and replies through descriptor 3, the pipe of a here document; shells that keep here documents in a file (bash
# before 5.1) use a named pipe instead. A call from an agent spawns no other process, and takes about a millisecond.
name=${0##*/}
case $0 in */*) link=$0 ;; *) link=./$0 ;; esac
if [ "${0%/*}" != "${HA_SBIN_DIR-}" ] || ! [ -f "${0%/*}/client.settings" ]; then
  # Every chain of links to this script passes through the link "client" in the directory of commands.
  while [ "${link##*/}" != client ]; do
    target=$(readlink "$link") || exit 102
    case $target in /*) link=$target ;; *) link=${link%/*}/$target ;; esac
  done
fi
# Sets folder, socket, holdfast and standalone.
. "${link%/*}/client.settings"
# Work on a file, or what the daemon cannot read.
apart() { exec "$holdfast" tool "$name" "$@"; }
bySocket() {
  HOLDFAST_SOCKET=${HOLDFAST_SOCKET:-$socket}
  export HOLDFAST_SOCKET
  apart "$@"
}
# Agents pipe in what cibadmin has just told them, for the sake of an older schema: the daemon knows that by itself.
case $name:${OCF_RESOURCE_INSTANCE:+${CIB_file-}} in crm_mon:/dev/fd/*) unset CIB_file ;; esac
[ -z "${CIB_file-}${CIB_shadow-}" ] || apart "$@"
# The daemon answers once. Only the command line program can keep a terminal up to date.
if [ "$name" = crm_mon ] && [ -t 1 ]; then
  once=
  for word; do case $word in -[1d]* | -[!-]*d* | --one-shot | --daemonize) once=1 ;; esac; done
  [ -n "$once" ] || bySocket "$@"
fi
if ! [ -e "$folder/daemon" ]; then
  case $standalone in *" $name "*) apart "$@" ;; esac
  echo "$name: Could not connect to the cluster: the cluster is not running on this node" >&2
  exit 102
elif ! { [ -w "$folder/calls" ] && read -r daemon <"$folder/daemon"; } 2>/dev/null; then
  # Another user, such as booth's hacluster. The permissions of the control socket and the ACLs decide.
  bySocket "$@"
elif ! kill -0 "$daemon" 2>/dev/null; then
  echo "$name: Could not connect to the cluster: the daemon has exited" >&2
  exit 102
fi
exec 3<<END
-
END
if [ -p /proc/self/fd/3 ]; then
  read -r line <&3
  exec 3<>/proc/self/fd/3
else
  mkfifo -m 600 "$folder/answer.$$" && exec 3<>"$folder/answer.$$"
  rm -f "$folder/answer.$$"
fi
# Kept open: if the daemon is started anew meanwhile, it finds the call.
exec 4<>"$folder/calls"
echo "$$" >&4
# What is written after the daemon has stopped reading is never answered.
if ! [ -e "$folder/daemon" ]; then
  echo "$name: Could not connect to the cluster: the daemon has exited" >&2
  exit 102
fi
read -r code errors lines bytes seconds <&3
if [ "$code" = apart ]; then
  exec 3>&- 4>&-
  bySocket "$@"
fi
while [ "$errors" -gt 0 ]; do
  IFS= read -r line <&3
  printf '%s\n' "$line" >&2
  errors=$((errors - 1))
done
# The output may contain secrets. The daemon leaves the file alone, because a hung file system would stop it.
if [ "$seconds" = private ]; then
  seconds=
  [ ! -f /proc/$$/fd/1 ] || chmod go= /proc/$$/fd/1
fi
if [ -n "$seconds" ]; then
  # A report in a file. What belongs there is asked for by calls of its own: once, or until somebody ends this.
  IFS= read -r file <&3
  IFS= read -r pidfile <&3
  exec 3>&- 4>&-
  report() { text=$("$0" "$@" -1 --output-to=-) && printf '%s\n' "$text" >"$file"; }
  [ "$seconds" -gt 0 ] || { report "$@"; exit; }
  while :; do report "$@"; sleep "$seconds"; done </dev/null >/dev/null 2>&1 &
  [ -z "$pidfile" ] || echo "$!" >"$pidfile" || { kill "$!"; exit 73; }
elif [ "$lines" -gt 20 ]; then
  head -c "$bytes" <&3
else
  while [ "$lines" -gt 0 ]; do
    IFS= read -r line <&3
    printf '%s\n' "$line"
    lines=$((lines - 1))
  done
fi
exit "$code"
