import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quoteForShell } from '@holdfast/model';
import { PROGRAMS, STANDALONE } from '@holdfast/pacemaker-tools';

/** Name of the FIFO to which callers write their PID. */
export const CALLS = 'calls';
/** The file descriptor on which a caller reads its reply. */
export const REPLY_DESCRIPTOR = 3;
/** The file descriptor on which a caller holds the FIFO open while it waits. */
export const CALLS_DESCRIPTOR = 4;

/** A separate Node program, which agents call only when their cloud announces an event, never in monitors. */
const SIMULATOR = fileURLToPath(new URL('../../../cli/dist/bundle/crm_simulate', import.meta.url));
/** The CLI. Commands that the daemon does not serve are run through it, in a separate process. */
const COMMAND_LINE = fileURLToPath(new URL('../../../cli/dist/bundle/holdfast', import.meta.url));

/** Sent instead of an exit code to make the caller run the command through the CLI. */
export const DELEGATE_TO_CLI = 'apart';

/** Name of the file that holds the daemon's PID while it is serving calls. */
const DAEMON = 'daemon';
/** Name of the script to which all commands are symlinked. */
export const CLIENT = 'client';

/**
 * The shell script behind every command. It writes its PID to the FIFO and reads the reply from its own pipe, which the
 * daemon opens through /proc. The script spawns no other process, so a call takes about a millisecond. The pipe is that
 * of a here document; shells that keep here documents in a file (bash before 5.1) use a named pipe instead.
 */
const SCRIPT = `#!/bin/sh
# Asks the daemon of this machine, which reads the arguments from /proc and answers through descriptor 3.
folder=$(FOLDER)
name=\${0##*/}
# Work on a file, or what the daemon cannot read.
apart() { exec $(COMMAND_LINE) tool "$name" "$@"; }
bySocket() {
  HOLDFAST_SOCKET=\${HOLDFAST_SOCKET:-$(SOCKET)}
  export HOLDFAST_SOCKET
  apart "$@"
}
# Agents pipe in what cibadmin has just told them, for the sake of an older schema: the daemon knows that by itself.
case $name:\${OCF_RESOURCE_INSTANCE:+\${CIB_file-}} in crm_mon:/dev/fd/*) unset CIB_file ;; esac
[ -z "\${CIB_file-}\${CIB_shadow-}" ] || apart "$@"
if ! [ -e "$folder/${DAEMON}" ]; then
  case $name in ${STANDALONE.join(' | ')}) apart "$@" ;; esac
  echo "$name: Could not connect to the cluster: the cluster is not running on this node" >&2
  exit 102
elif ! { [ -w "$folder/${CALLS}" ] && read -r daemon <"$folder/${DAEMON}"; } 2>/dev/null; then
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
exec 4<>"$folder/${CALLS}"
echo "$$" >&4
# What is written after the daemon has stopped reading is never answered.
if ! [ -e "$folder/${DAEMON}" ]; then
  echo "$name: Could not connect to the cluster: the daemon has exited" >&2
  exit 102
fi
read -r code errors lines bytes seconds <&3
if [ "$code" = ${DELEGATE_TO_CLI} ]; then
  exec 3>&- 4>&-
  bySocket "$@"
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

/** The part of `dlm_tool` that ocf:heartbeat:lvmlockd calls. The real program needs dlm_controld. */
const DLM_TOOL = `#!/bin/sh
[ "$1" = ls ] || { echo 'dlm_tool: only the command ls is supported' >&2; exit 1; }
for path in /sys/kernel/dlm/\${2:-*}; do
  [ ! -d "$path" ] || printf 'name          %s\\n' "\${path##*/}"
done
`;

/**
 * Creates the directory of commands for agents. Every user may run them, because a service that has dropped its
 * privileges would otherwise find Pacemaker's programs later in its PATH. Only root and the daemon's user may open the
 * FIFO, whose calls are not subject to ACLs, or list the directory.
 * @param socket path of the daemon's control socket
 */
export function prepareCommandDirectory(directory: string, socket: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const client = join(directory, CLIENT);
  // Replace the file rather than overwrite it, since a shell may be reading the old one.
  rmSync(client, { force: true });
  writeFileSync(
    client,
    SCRIPT.replace('$(FOLDER)', () => quoteForShell(directory))
      .replace('$(SOCKET)', () => quoteForShell(socket))
      .replace('$(COMMAND_LINE)', () => quoteForShell(COMMAND_LINE)),
    { mode: 0o700 },
  );
  chmodSync(client, 0o755);
  for (const name of PROGRAMS) {
    rmSync(join(directory, name), { force: true });
    symlinkSync(CLIENT, join(directory, name));
  }
  rmSync(join(directory, 'crm_simulate'), { force: true });
  if (existsSync(SIMULATOR)) symlinkSync(SIMULATOR, join(directory, 'crm_simulate'));
  rmSync(join(directory, 'dlm_tool'), { force: true });
  writeFileSync(join(directory, 'dlm_tool'), DLM_TOOL, { mode: 0o700 });
  prepareFifo(join(directory, CALLS));
  chmodSync(directory, 0o711);
}

/** Creates the FIFO. An existing one is kept, because it may hold calls to the previous daemon. */
function prepareFifo(path: string): void {
  if (lstatSync(path, { throwIfNoEntry: false })?.isFIFO()) {
    chmodSync(path, 0o600);
    return;
  }
  rmSync(path, { force: true, recursive: true });
  execFileSync('mkfifo', ['-m', '600', path], { timeout: 5000 });
}

/** Signals to callers that the daemon is serving calls. */
export function openForCalls(directory: string, pid: number): void {
  writeFileSync(join(directory, DAEMON), `${pid}\n`, { mode: 0o600 });
}

/** Signals to callers that the daemon has stopped serving calls. */
export function closedForCalls(directory: string): void {
  try {
    rmSync(join(directory, DAEMON), { force: true });
  } catch {
    // On a read-only disk the file remains, but callers will find that its PID no longer exists.
  }
}
