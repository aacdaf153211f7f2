import type { AttributeBlock } from './attributes.ts';
import { CLUSTER_OPTIONS, currentOptionName } from './cluster-options.ts';
import type { Configuration } from './configuration.ts';
import { MAINTENANCE_UNTIL } from './maintenance-timers.ts';

/*
 * A mark is a cluster option `runtime-KIND-NAME` that says that an agent or a hook has written NAME. Its value is
 * `true`, or the nodes on which the attribute was written. It outlives the value, so that an old file cannot bring back
 * what an agent has deleted. An operator gives the name back to the files by setting the mark to `false`.
 *
 * Marks are configuration data, so the log, snapshots, versions and backups carry them, and older nodes store them.
 */

/** The property set that holds the marks. */
export const MARKS_SET = 'holdfast-records';

/** The node attributes with which operators take a node out of service. */
export const NODE_SWITCHES: readonly string[] = ['standby', 'maintenance', MAINTENANCE_UNTIL];

const MARK = /^runtime-(?:option|attribute|utilization|constraint)-./;
const EVERYWHERE = 'true';
const RELEASED = 'false';

/** A cluster option, a node's attribute or utilization, or a location constraint. */
export interface RecordPlace {
  readonly kind: 'option' | 'attribute' | 'utilization' | 'constraint';
  readonly name: string;
  readonly node?: string;
}

/** The values of marks, by their names. */
export type RecordMarks = ReadonlyMap<string, string>;

/** Returns the name of the mark for a place. */
export function markName({ kind, name }: RecordPlace): string {
  return `runtime-${kind}-${name}`;
}

/** True if a cluster option is a mark that makes a record. A mark that is `false` is ordinary configuration. */
export function isMark({ name = '', value }: AttributeBlock['pairs'][number]): boolean {
  return MARK.test(name) && value !== RELEASED;
}

/** Returns the marks that apply when `wanted` replaces `present`: those of either, unless `wanted` releases them. */
export function recordMarks(present: Configuration, wanted: Configuration = present): RecordMarks {
  const marks = new Map(marksIn(wanted));
  for (const [name, value] of marksIn(present))
    if (value !== RELEASED && marks.get(name) !== RELEASED) marks.set(name, value);
  return marks;
}

/** True if the value at a place is a runtime record because of a mark. */
export function isMarked(marks: RecordMarks, place: RecordPlace): boolean {
  const value = marks.get(markName(place)) ?? RELEASED;
  if (value === RELEASED || isSetting(place)) return false;
  return value === EVERYWHERE || value.split(' ').includes(place.node ?? '');
}

/** Returns the configuration with marks for these places, or itself if none is needed. */
export function withMarks(configuration: Configuration, places: readonly RecordPlace[]): Configuration {
  const marks = new Map(recordMarks(configuration));
  let { options } = configuration;
  for (const place of places) {
    const name = markName(place);
    const known = marks.get(name);
    if (known === RELEASED || isSetting(place) || isMarked(marks, place)) continue;
    const value = place.node === undefined ? EVERYWHERE : `${known ?? ''} ${place.node}`.trim();
    marks.set(name, value);
    options = withOption(options, name, value);
  }
  return options === configuration.options ? configuration : { ...configuration, options };
}

/** True for what the cluster itself interprets. That is configuration, whoever writes it. */
function isSetting({ kind, name }: RecordPlace): boolean {
  if (kind === 'option') return CLUSTER_OPTIONS.has(currentOptionName(name)) || MARK.test(name);
  return kind === 'attribute' && NODE_SWITCHES.includes(name);
}

function marksIn({ options }: Configuration): (readonly [string, string])[] {
  const all = options.flatMap(({ pairs }) => pairs);
  return all.flatMap(({ name = '', value = '' }) => (MARK.test(name) ? [[name, value] as const] : []));
}

function withOption(blocks: readonly AttributeBlock[], name: string, value: string): AttributeBlock[] {
  if (blocks.some(({ pairs }) => pairs.some((pair) => pair.name === name)))
    return blocks.map((block) => ({
      ...block,
      pairs: block.pairs.map((pair) => (pair.name === name ? { ...pair, value } : pair)),
    }));
  // Attribute names may contain characters that an id may not.
  const suffix = name.replace(/[^\w-]/g, (char) => `.${char.charCodeAt(0)}.`);
  const pair = { id: `${MARKS_SET}-${suffix}`, name, value };
  if (!blocks.some(({ id }) => id === MARKS_SET))
    return [...blocks, { id: MARKS_SET, rules: [], pairs: [pair] }];
  return blocks.map((block) =>
    block.id === MARKS_SET ? { ...block, pairs: [...block.pairs, pair] } : block,
  );
}
