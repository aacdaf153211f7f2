import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shellWord } from '@holdfast/model';
import { PROGRAMS, STANDALONE } from '@holdfast/pacemaker-tools';

/** The pipe on which callers say their process id. */
export const CALLS = 'calls';
/** The descriptor through which a caller gets its answer. */
export const ANSWER_DESCRIPTOR = 3;
/** The descriptor by which a caller has the pipe open while it waits. */
export const CALLS_DESCRIPTOR = 4;

/** A program of its own, which starts Node: agents call it when their cloud announces an event, and not in monitors. */
const SIMULATOR = fileURLToPath(new URL('../../../cli/dist/bundle/crm_simulate', import.meta.url));
/** The command line, which answers in a process of its own what the daemon does not. */
const COMMAND_LINE = fileURLToPath(new URL('../../../cli/dist/bundle/holdfast', import.meta.url));

/** Stands in the place of the exit code where the caller is to answer itself, by the command line. */
export const APART = 'apart';

/** Names the daemon that answers, as long as there is one. */
const DAEMON = 'daemon';
/** The script behind all of them. */
export const CLIENT = 'client';

/**
 * Script behind each command: a shell that says its process id and reads the answer from a pipe of its own, which the
 * daemon opens through /proc. Nothing else is started, so that a call costs a millisecond. Shells that keep a here
 * document in a file (bash before 5.1) make the pipe by its name.
 */
const SCRIPT = `#!/bin/sh
# Asks the daemon of this machine, which reads the arguments from /proc and answers through descriptor 3.
folder=$(FOLDER)
name=\${0##*/}
# Work on a file, or what the daemon cannot read.
apart() { exec $(COMMAND_LINE) tool "$name" "$@"; }
# Agents pipe in what cibadmin has just told them, for the sake of an older schema: the daemon knows that by itself.
case $name:\${OCF_RESOURCE_INSTANCE:+\${CIB_file-}} in crm_mon:/dev/fd/*) unset CIB_file ;; esac
[ -z "\${CIB_file-}\${CIB_shadow-}" ] || apart "$@"
if ! [ -e "$folder/${DAEMON}" ]; then
  case $name in ${STANDALONE.join(' | ')}) apart "$@" ;; esac
  echo "$name: Could not connect to the cluster: it does not run on this machine" >&2
  exit 102
elif ! { [ -w "$folder/${CALLS}" ] && read -r daemon <"$folder/${DAEMON}"; } 2>/dev/null; then
  echo "$name: Could not connect to the cluster: Permission denied" >&2
  exit 4
elif ! kill -0 "$daemon" 2>/dev/null; then
  echo "$name: Could not connect to the cluster: its daemon has ended" >&2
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
exec 4<>"$folder/${CALLS}"
echo "$$" >&4
# What is written after the daemon has stopped reading is never answered.
if ! [ -e "$folder/${DAEMON}" ]; then
  echo "$name: Could not connect to the cluster: its daemon has ended" >&2
  exit 102
fi
read -r code errors lines bytes seconds <&3
if [ "$code" = ${APART} ]; then
  exec 3>&- 4>&-
  HOLDFAST_SOCKET=\${HOLDFAST_SOCKET:-$(SOCKET)}
  export HOLDFAST_SOCKET
  apart "$@"
fi
while [ "$errors" -gt 0 ]; do
  IFS= read -r line <&3
  printf '%s\\n' "$line" >&2
  errors=$((errors - 1))
done
if [ -n "$seconds" ]; then
  # A report in a file. What belongs there is asked for by calls of its own: once, or until somebody ends this.
  IFS= read -r file <&3
  IFS= read -r pidfile <&3
  exec 3>&- 4>&-
  report() { text=$("$0" "$@" -1 --output-to=-) && printf '%s\\n' "$text" >"$file"; }
  [ "$seconds" -gt 0 ] || { report "$@"; exit; }
  while :; do report "$@"; sleep "$seconds"; done </dev/null >/dev/null 2>&1 &
  [ -z "$pidfile" ] || echo "$!" >"$pidfile" || { kill "$!"; exit 73; }
elif [ "$lines" -gt 20 ]; then
  head -c "$bytes" <&3
else
  while [ "$lines" -gt 0 ]; do
    IFS= read -r line <&3
    printf '%s\\n' "$line"
    lines=$((lines - 1))
  done
fi
exit "$code"
`;

/**
 * Makes the folder in which agents find their commands. Only root, or the user the daemon runs as, gets in: whoever
 * calls them may change the cluster.
 * @param socket of the daemon's control API
 */
export function prepareCommandFolder(folder: string, socket: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  chmodSync(folder, 0o700);
  const client = join(folder, CLIENT);
  // A new file, since a shell may be reading the old one.
  rmSync(client, { force: true });
  writeFileSync(
    client,
    SCRIPT.replace('$(FOLDER)', () => shellWord(folder))
      .replace('$(SOCKET)', () => shellWord(socket))
      .replace('$(COMMAND_LINE)', () => shellWord(COMMAND_LINE)),
    { mode: 0o700 },
  );
  for (const name of PROGRAMS) {
    rmSync(join(folder, name), { force: true });
    symlinkSync(CLIENT, join(folder, name));
  }
  rmSync(join(folder, 'crm_simulate'), { force: true });
  if (existsSync(SIMULATOR)) symlinkSync(SIMULATOR, join(folder, 'crm_simulate'));
  const calls = join(folder, CALLS);
  if (lstatSync(calls, { throwIfNoEntry: false })?.isFIFO()) return;
  rmSync(calls, { force: true, recursive: true });
  execFileSync('mkfifo', ['-m', '600', calls], { timeout: 5000 });
}

/** Says that calls are answered from now on. */
export function openForCalls(folder: string, pid: number): void {
  writeFileSync(join(folder, DAEMON), `${pid}\n`, { mode: 0o600 });
}

/** Says that they are not any more. */
export function closedForCalls(folder: string): void {
  try {
    rmSync(join(folder, DAEMON), { force: true });
  } catch {
    // On a disk that takes no writes the process id in it says the same: nobody has it any more.
  }
}
