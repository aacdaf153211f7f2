import { canonical, type Element, readElement } from '../crm-syntax/xml-view.ts';
import type { LineResult } from './shell-runner.ts';

/**
 * Returns the kind and the details of the difference between two results, or undefined if they match. For a query, only
 * the output is compared.
 */
export function differenceOf(
  ours: LineResult,
  theirs: LineResult,
  isQuestion = false,
): readonly [kind: string, ...lines: string[]] | undefined {
  if (ours.code !== theirs.code) {
    const ended = `here:  ended with ${ours.code}, there: with ${theirs.code}`;
    return ['other exit code', ended, ...ours.printed, ...theirs.printed];
  }
  const isRefusedHere = ours.isRefused;
  if (isRefusedHere !== theirs.isRefused)
    return [
      isRefusedHere ? 'refused here' : 'taken here',
      ...ours.printed.map((each) => `here:  ${each}`),
      ...theirs.printed.map((each) => `there: ${each}`),
    ];
  if (isRefusedHere) return undefined;
  if (isQuestion) {
    // Newer crmsh versions print a zero interval with its unit.
    const [actual, wanted] = [ours, theirs].map(({ printed }) =>
      printed
        .join('\n')
        .replace(NOW, '')
        .replace(/ interval=0s?(?=\s|$)/g, ' interval=0s'),
    );
    const isXml = [actual, wanted].every((each) => each?.includes('<cib'));
    const different = isXml ? differentObjects({ xml: actual ?? '' }, { xml: wanted ?? '' }) : [];
    if (isXml) return different.length === 0 ? undefined : ['other XML', ...different];
    return actual === wanted ? undefined : ['other text', `here:  ${actual}`, `there: ${wanted}`];
  }
  const different = differentObjects(ours, theirs);
  if (different.length > 0) return ['other result', ...different];
  const isSame = ours.code === undefined || normalizeOutput(ours.printed) === normalizeOutput(theirs.printed);
  return isSame ? undefined : ['other text', ...onlyIn(ours, theirs), 'there:', ...onlyIn(theirs, ours)];
}

/** Returns the lines that the other result lacks, or all lines if only their number differs. */
function onlyIn({ printed }: LineResult, other: LineResult): readonly string[] {
  const known = normalizeOutput(other.printed).split('\n');
  const lines = printed.filter((line) => !known.includes(normalizeOutput([line])));
  return lines.length === 0 && printed.length > other.printed.length ? printed : lines;
}

/** Matches the timestamp of the invocation in status output. */
const NOW = /(?<=Last updated: |Last updated: <\/span><span>|<last_update time="|<last_updated>)[^<"]+/;

/** Normalizes output for comparison: removes invocation details, and sorts XML attributes and lines. */
function normalizeOutput(printed: readonly string[]): string {
  const lines = printed.map((line) =>
    line
      .replace(NOW, '')
      .replace(/ (request|api-version)="[^"]*"/g, '')
      .replace(/(?<=<[\w-]+ )([\w-]+="[^"]*" ?)+/g, (all) =>
        all
          .trim()
          .split(/ (?=[\w-]+=")/)
          .sort()
          .join(' '),
      ),
  );
  return lines.sort().join('\n');
}

/** Returns the objects that only one of the two configurations contains. */
export function differentObjects(ours: Pick<LineResult, 'xml'>, theirs: Pick<LineResult, 'xml'>): string[] {
  const [here, there] = [objectsOf(ours.xml), objectsOf(theirs.xml)];
  const more = here.filter((each) => !there.includes(each));
  const less = there.filter((each) => !here.includes(each));
  return [...more.map((each) => `here:  ${each}`), ...less.map((each) => `there: ${each}`)];
}

const SECTIONS = [
  'crm_config',
  'nodes',
  'resources',
  'constraints',
  'tags',
  'acls',
  'alerts',
  'fencing-topology',
];

/** Returns the objects of a CIB as canonical strings, ignoring generated inner IDs. */
function objectsOf(xml: string): string[] {
  const cib = readElement(xml);
  const configuration = cib.children.find(({ name }) => name === 'configuration');
  return (configuration?.children ?? []).flatMap((section) => {
    if (SECTIONS.includes(section.name)) return section.children.map((each) => text(each));
    return section.children.map((each) => `${section.name}: ${text(each)}`);
  });
}

function text(element: Element): string {
  return canonical(withCurrentNames(element), { ignoreInnerIds: true });
}

const CURRENT_ROLE_NAMES: Readonly<Record<string, string>> = { Master: 'Promoted', Slave: 'Unpromoted' };

function withCurrentNames({ name, attributes, children }: Element): Element {
  const entries = Object.entries(attributes).map(([key, value]) => {
    // Newer crmsh versions write a zero interval with its unit.
    const isNone = name === 'op' && key === 'interval' && value === '0';
    return [key, isNone ? '0s' : (CURRENT_ROLE_NAMES[value] ?? fromNow(value))] as const;
  });
  // Newer crmsh versions write the default `trace_dir` explicitly, which does not change the meaning.
  const isUsual = ({ attributes: { name: key, value } }: Element): boolean =>
    key === 'trace_dir' && value === '/var/lib/heartbeat/trace_ra';
  const inside = children
    .filter((each) => !isUsual(each))
    .map(withCurrentNames)
    .filter((each) => !isEmptySet(each));
  const present = { attributes: Object.fromEntries(entries), children: inside };
  // The order of permissions and operations is not significant.
  if (name === 'acl_role' || name === 'operations')
    return { name, ...present, children: inside.toSorted(byText) };
  const isPromotable =
    name === 'master' ||
    (name === 'clone' && /name="promotable" value="true"/.test(canonical({ name, ...present })));
  if (!isPromotable) return { name, ...present };
  const promotable = { name: 'nvpair', attributes: { name: 'promotable', value: 'true' }, children: [] };
  const others = inside.filter((each) => each.name !== 'meta_attributes');
  const written = inside.find((each) => each.name === 'meta_attributes')?.children ?? [];
  const pairs = written.filter((each) => each.attributes.name !== 'promotable');
  const meta = { name: 'meta_attributes', attributes: {}, children: [...pairs, promotable] };
  return { ...present, name: 'clone', children: [...others, meta] };
}

/** Returns whether an element is an empty set, which Pacemaker's tools leave after deleting the last value. */
function isEmptySet({ name, attributes, children }: Element): boolean {
  const isSet = ['instance_attributes', 'meta_attributes', 'storage', 'utilization'].includes(name);
  return isSet && children.length === 0 && !('id-ref' in attributes);
}

/** Rounds a timestamp to a relative time, because the two shells compute it at slightly different moments. */
function fromNow(value: string): string {
  if (!/^\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\dZ$/.test(value)) return value;
  return `in ${Math.round((Date.parse(value.replace(' ', 'T')) - Date.now()) / 600_000)}0 minutes`;
}

function byText(a: Element, b: Element): number {
  const textOf = (inside: Element): string =>
    canonical({ name: '', attributes: {}, children: [inside] }, { ignoreInnerIds: true });
  return textOf(a).localeCompare(textOf(b), 'en');
}
