/**
 * A shell script that runs its argument and prints only the last line of the output, because a restore may print more
 * than the agent can buffer.
 */
export const LAST_LINE_SCRIPT =
  'log=$(mktemp) || exit; /bin/sh -c "$1" > "$log" 2>&1; code=$?; tail -n 1 "$log"; rm "$log"; exit $code';
