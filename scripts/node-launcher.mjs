/**
 * Shell code that sets `node` to the Node.js binary to use: the pinned one of a checkout, archive or package, else one
 * that npm installed beside the `holdfast` package, else the one on PATH. `here` must be four levels below the root.
 */
export const FIND_NODE = `node=$here/../../../../node_modules/node/bin/node
[ -x "$node" ] || node=$here/../../../../../node/bin/node
[ -x "$node" ] || node=node
`;
