/**
 * Shell code that sets `node` to the Node.js binary to use: the pinned one of a checkout, archive or package, else the
 * one that npm installed inside or beside the `holdfast` package, else the one on PATH. `here` must be four levels below
 * the root.
 */
export const FIND_NODE = `node=$here/../../../../node_modules/node/bin/node
[ -x "$node" ] || for node in "$here"/../../../../node_modules/node-linux-*/bin/node \\
  "$here"/../../../../../node-linux-*/bin/node node; do [ ! -x "$node" ] || break; done
`;
