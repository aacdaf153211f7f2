const ZERO = 48;
const NINE = 57;
const COLON = 58;

/** Returns the resource of an instance: `web` for `web:1`. An id without an instance number is returned unchanged. */
export function resourceIdOf(instance: string): string {
  const at = separatorIndex(instance);
  return at < 0 ? instance : instance.slice(0, at);
}

/** Returns the instance number as it is written: `1` for `web:1`, and undefined for `web`. */
export function instanceSuffixOf(instance: string): string | undefined {
  const at = separatorIndex(instance);
  return at < 0 ? undefined : instance.slice(at + 1);
}

/** Finds the colon before the instance number. Parsed by hand, because the engine calls it while sorting. */
function separatorIndex(id: string): number {
  const last = id.length - 1;
  for (let at = last; at >= 0; at--) {
    const code = id.charCodeAt(at);
    if (code < ZERO || code > NINE) return code === COLON && at < last ? at : -1;
  }
  return -1;
}
