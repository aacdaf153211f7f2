/**
 * Shell code that sets `node` to the Node.js binary to use: the pinned one of a checkout, archive or package, else the
 * one that npm installed inside or beside the `holdfast` package, else the one on PATH. `here` must be four levels below
 * the root.
 */
export const FIND_NODE = `node=$here/../../../../node_modules/node/bin/node
[ -x "$node" ] || for node in "$here"/../../../../node_modules/node-linux-*/bin/node \\
  "$here"/../../../../../node-linux-*/bin/node node; do [ ! -x "$node" ] || break; done
`;

/**
 * Shell code that explains a denial of executable memory, and exits with the code that systemd does not restart. V8
 * aborts before any JavaScript runs, so the daemon cannot report it. The denial is the cause if Node.js runs only
 * without its compiler; the last trial rules out a passing fault, such as a lack of memory. The trials
 * omit NODE_OPTIONS, which may load code or wait for a debugger.
 */
export const REQUIRE_EXECUTABLE_MEMORY = `node_runs() { (ulimit -c 0; NODE_OPTIONS= "$node" "$@" -e 0; exit) < /dev/null > /dev/null 2>&1; }
if [ "\${NODE_OPTIONS#*--jitless}" = "$NODE_OPTIONS" ] && ! node_runs && node_runs --jitless && ! node_runs; then
  echo "holdfastd: the daemon is denied executable memory, without which Node.js cannot run." >&2
  echo "  With SELinux, follow /usr/share/doc/holdfast/selinux.md. Otherwise remove MemoryDenyWriteExecute= from the unit." >&2
  exit 78
fi
`;
