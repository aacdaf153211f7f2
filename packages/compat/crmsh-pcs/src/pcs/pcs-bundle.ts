import type { ConfigurationDraft, Statement } from '@holdfast/formats';
import { type Bundle, HoldfastError } from '@holdfast/model';
import { wordTable } from '../word-table.ts';
import { freshId, type PcsArguments, type PcsEdit, sections, usageError } from './pcs-arguments.ts';
import { assignPairs, byName, newBlock, type Pair, pairsOf, refuseUnknownOptions } from './pcs-nvpairs.ts';

type Attributes = Readonly<Record<string, string>>;

const RUNTIMES = ['docker', 'podman', 'rkt'] as const;
const CONTAINER = [
  'image',
  'masters',
  'network',
  'options',
  'promoted-max',
  'replicas',
  'replicas-per-host',
  'run-command',
];
const NETWORK = ['control-port', 'host-interface', 'host-netmask', 'ip-range-start'];
const LAST_PORT = 65_535;
const BOUNDS = wordTable<readonly [least: number, most: number]>({
  masters: [0, Infinity],
  'promoted-max': [0, Infinity],
  replicas: [1, Infinity],
  'replicas-per-host': [1, Infinity],
  'control-port': [1, LAST_PORT],
  'host-netmask': [1, 32],
  port: [1, LAST_PORT],
  'internal-port': [1, LAST_PORT],
});
/** The valid options of each kind of mapping, and those of which exactly one is required. */
const MAPPINGS = {
  'port-map': { known: ['id', 'internal-port', 'port', 'range'], oneOf: ['port', 'range'] },
  'storage-map': {
    known: ['id', 'options', 'source-dir', 'source-dir-root', 'target-dir'],
    oneOf: ['source-dir', 'source-dir-root'],
  },
} as const;
type MappingKind = keyof typeof MAPPINGS;

interface BundleArguments {
  readonly container: readonly Pair[];
  readonly network: readonly Pair[];
  readonly meta: readonly Pair[];
  readonly parts: readonly (readonly string[])[];
  readonly force: boolean;
}

/** Translates `bundle create|update|reset ID ...`. Returns undefined for an unknown subcommand. */
export function pcsBundle(
  [command, id = '', ...words]: readonly string[],
  options: PcsArguments['options'],
): PcsEdit | undefined {
  if (command === 'create') return createBundle(id, words, options);
  if (command !== 'update' && command !== 'reset') return undefined;
  const written = readBundle(words, options);
  return { edit: (draft) => (command === 'update' ? update(draft, id, written) : reset(draft, id, written)) };
}

function readBundle(words: readonly string[], options: PcsArguments['options']): BundleArguments {
  const { first, parts } = sections(words, ['container', 'network', 'port-map', 'storage-map', 'meta']);
  if (first.length > 0 || parts.length === 0)
    throw usageError('usage: pcs resource bundle COMMAND ID container|network|port-map|... NAME=VALUE...');
  const ofPart = (name: string): Pair[] =>
    pairsOf(parts.flatMap(([key, ...rest]) => (key === name ? rest : [])));
  const [container, network] = [ofPart('container'), ofPart('network')];
  refuseUnknownOptions('a container', namesToSet(container), CONTAINER);
  refuseUnknownOptions('the network', namesToSet(network), NETWORK);
  for (const [name, value] of [...container, ...network]) checkRange(name, value);
  const disabled: Pair[] = options.has('disabled') ? [['target-role', 'Stopped']] : [];
  const meta = byName([...ofPart('meta'), ...disabled]);
  return { container, network, parts, meta, force: options.has('force') };
}

/** Returns the names being set, which need validation. Removing an unknown name is harmless. */
function namesToSet(pairs: readonly Pair[]): string[] {
  return pairs.flatMap(([name, value]) => (value === null ? [] : [name]));
}

function checkRange(name: string, value: string | null): void {
  const [least, most] = BOUNDS[name] ?? [];
  if (least === undefined || most === undefined || value === null) return;
  if (!/^\d+$/.test(value) || Number(value) < least || Number(value) > most)
    throw usageError(
      `invalid ${name} "${value}": expected an integer ` +
        (most === Infinity ? `of at least ${least}` : `from ${least} to ${most}`),
    );
}

function createBundle(id: string, words: readonly string[], options: PcsArguments['options']): PcsEdit {
  const [, type = ''] = words;
  if (words[0] !== 'container')
    throw usageError('usage: pcs resource bundle create ID container TYPE image=IMAGE');
  const runtime = RUNTIMES.find((each) => each === type);
  if (runtime === undefined)
    throw usageError(`invalid container type "${type}": expected one of ${RUNTIMES.join(', ')}`);
  const written = readBundle(['container', ...words.slice(2)], options);
  const empty = {
    kind: 'bundle',
    id,
    container: { runtime, attributes: {} },
    storage: [],
    params: [],
    meta: newBlock(written.meta),
  } as const;
  return {
    waitFor: [`${id}=running`],
    edit: (draft) => {
      freshId(draft, id);
      const mappings = written.parts.map(([kind = '', ...rest]) => [kind, 'add', ...rest]);
      draft.replace({ kind: 'bundle', bundle: changed(empty, { ...written, parts: mappings }) });
    },
  };
}

function bundleOf(draft: ConfigurationDraft, id: string): Extract<Statement, { kind: 'bundle' }> {
  const found = draft.find(id);
  if (found?.kind !== 'bundle') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'bundle', id });
  return found;
}

function update(draft: ConfigurationDraft, id: string, written: BundleArguments): void {
  const found = bundleOf(draft, id);
  const { bundle } = found;
  const meta = assignPairs(bundle.meta, written.meta);
  draft.replace({ ...found, bundle: { ...changed(bundle, written), meta } });
}

/** Replaces a bundle's whole configuration, keeping only its resource and container runtime. */
function reset(draft: ConfigurationDraft, id: string, written: BundleArguments): void {
  const found = bundleOf(draft, id);
  const { bundle } = found;
  const [before] = bundle.meta;
  const meta = before ? assignPairs([{ ...before, pairs: [] }], written.meta) : newBlock(written.meta);
  const network = bundle.network ? { network: { attributes: {}, portMappings: [] } } : {};
  const bare = {
    ...bundle,
    ...network,
    container: { ...bundle.container, attributes: {} },
    storage: [],
    meta,
  };
  const mappings = written.parts.map(([kind = '', ...rest]) => [kind, 'add', ...rest]);
  draft.replace({ ...found, bundle: changed(bare, { ...written, parts: mappings }) });
}

type BundleText = Extract<Statement, { kind: 'bundle' }>['bundle'];

function changed(bundle: BundleText, { container, network, parts, force }: BundleArguments): BundleText {
  const attributes = assigned(bundle.container.attributes, container);
  if (attributes.image === undefined) throw usageError('container image=IMAGE is missing');
  if (!force && attributes.masters !== undefined && attributes['promoted-max'] !== undefined)
    throw usageError('promoted-max and its deprecated name masters cannot be used together');
  const before: NonNullable<Bundle['network']> = bundle.network ?? { attributes: {}, portMappings: [] };
  const next = {
    attributes: assigned(before.attributes, network),
    portMappings: updateMappings(bundle.id, 'port-map', before.portMappings, parts),
  };
  const isEmpty = Object.keys(next.attributes).length + next.portMappings.length === 0;
  return {
    ...bundle,
    container: { ...bundle.container, attributes },
    ...(isEmpty && !bundle.network ? {} : { network: next }),
    storage: updateMappings(bundle.id, 'storage-map', bundle.storage, parts),
  };
}

function assigned(attributes: Attributes, pairs: readonly Pair[]): Attributes {
  const removed = new Set(pairs.flatMap(([name, value]) => (value === null ? [name] : [])));
  const kept = Object.entries(attributes).filter(([name]) => !removed.has(name));
  return Object.fromEntries([
    ...kept,
    ...pairs.flatMap(([name, value]) => (value === null ? [] : [[name, value]])),
  ]);
}

/** Applies the `add NAME=VALUE...` and `remove ID...` clauses of one kind of mapping, removals first. */
function updateMappings(
  owner: string,
  kind: MappingKind,
  before: readonly Attributes[],
  parts: readonly (readonly string[])[],
): readonly Attributes[] {
  const own = parts.filter(([key]) => key === kind);
  const removed = own.flatMap(([, action = '', ...ids]) =>
    ['remove', 'delete'].includes(action) ? ids : [],
  );
  const unknown = removed.find((id) => !before.some((each) => each.id === id));
  if (unknown !== undefined)
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: `${kind} of ${owner} named`, id: unknown });
  const found = before.filter(({ id = '' }) => !removed.includes(id));
  for (const [, action, ...words] of own) {
    if (action !== 'add' && !['remove', 'delete'].includes(action ?? ''))
      throw usageError(`${kind} must be followed by add or remove`);
    if (action === 'add') found.push(newMapping(owner, kind, pairsOf(words), found));
  }
  return found;
}

function newMapping(
  owner: string,
  kind: MappingKind,
  pairs: readonly Pair[],
  others: readonly Attributes[],
): Attributes {
  const { known, oneOf } = MAPPINGS[kind];
  refuseUnknownOptions(kind, namesToSet(pairs), known);
  const values = assigned({}, pairs);
  if (oneOf.filter((name) => values[name] !== undefined).length !== 1)
    throw usageError(`${kind} requires exactly one of ${oneOf.join(' and ')}`);
  if (kind === 'storage-map' && values['target-dir'] === undefined)
    throw usageError('storage-map requires target-dir');
  if (values['internal-port'] !== undefined && values.port === undefined)
    throw usageError('internal-port requires port');
  for (const [name, value] of pairs) checkRange(name, value);
  if (values.range !== undefined && !/^\d+-\d+$/.test(values.range))
    throw usageError(`invalid range "${values.range}": expected PORT-PORT`);
  if (values.id !== undefined && others.some(({ id }) => id === values.id))
    throw new HoldfastError('CONFIG_EXISTS', { id: values.id });
  const plain = [owner, kind, ...(kind === 'port-map' ? [values.port ?? values.range] : [])].join('-');
  let id = values.id ?? plain;
  for (let number = 1; values.id === undefined && others.some((each) => each.id === id); number++)
    id = `${plain}-${number}`;
  return { id, ...values };
}
