/** The words after which an argument begins with the name of a node. */
const BEFORE_NODE = [
  /^(node (un)?(standby|maintenance)|cluster (start|stop))( |$)/,
  /^node (attribute|utilization)$/,
  /^constraint location (\S+ (prefers|avoids)( |$)|add \S+ \S+$|(config|show) nodes)/,
  /^resource (move|move-with-constraint|ban|clear|restart) \S+$/,
  /^stonith level (clear|(add|remove|delete) \S+)( target)?$/,
];
/** The commands that take `node=NAME`. */
const WITH_NODE_FILTER = /^((resource|stonith) (status|cleanup|refresh|failcount)|status resources)/;

/** Replaces each node name in a pcs command line. */
export function mapNodeArguments(argv: readonly string[], map: (node: string) => string): string[] {
  return argv.map((argument, at) => {
    const before = argv
      .slice(0, at)
      .filter((each) => !each.startsWith('--'))
      .join(' ');
    if (WITH_NODE_FILTER.test(before)) return argument.replace(/(?<=^node=).+/, map);
    return BEFORE_NODE.some((each) => each.test(before))
      ? argument.replace(/^\w[\w.-]*(?==|$)/, map)
      : argument;
  });
}
