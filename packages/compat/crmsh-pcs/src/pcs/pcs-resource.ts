import { type ConfigurationDraft, findInBlocks, type UniqueGroup, uniqueKeyOf } from '@holdfast/formats';
import { HoldfastError, type Primitive, REMOTE_ALTERNATIVE } from '@holdfast/model';
import { freshId, type PcsArguments, type PcsEdit, sections, usageError } from './pcs-arguments.ts';
import { addToGroup, cloneResource } from './pcs-groups-and-clones.ts';
import { assignPairs, byName, newBlock, type Pair, pairsOf, refuseEmpty } from './pcs-nvpairs.ts';
import { newOperations, parseOperations, updateOperation } from './pcs-operations.ts';
import { changeMeta, isFenceDevice, resourceOf } from './pcs-resource-tree.ts';

const PARTS = ['op', 'meta', 'clone', 'promotable', 'group', 'bundle'];
const PARENT_KEYWORDS = ['clone', 'promotable', 'group', 'bundle'];

/**
 * Translates `resource create ID AGENT [NAME=VALUE]... [op ...]... [meta ...] [clone|promotable ...] [group ID] [bundle
 * ID]`, and also `stonith create`, whose agents are named without a class.
 */
export function createResource({ words, options }: PcsArguments, agentClass = ''): PcsEdit {
  const { first, parts } = sections(words, PARTS, options.has('future'));
  const [id, type, ...params] = first;
  if (id === undefined || type === undefined)
    throw usageError(
      `usage: pcs ${agentClass === '' ? 'resource' : 'stonith'} create ID AGENT [NAME=VALUE]...`,
    );
  const parentClause = parentClauseOf(parts, options);
  const ofPart = (name: string): string[] => parts.flatMap(([key, ...rest]) => (key === name ? rest : []));
  const written = parts.filter(([key]) => key === 'op').flatMap(([, ...rest]) => parseOperations(rest));
  const bare = written.find(([, given]) => given.length === 0);
  if (bare)
    throw usageError(`operation ${bare[0]} requires at least one option: op ${bare[0]} NAME=VALUE...`);
  const pairs = refuseEmpty(byName(pairsOf(params)));
  const isCloned = parentClause?.[0] === 'clone' || parentClause?.[0] === 'promotable';
  const stopped: Pair[] = options.has('disabled') ? [['target-role', 'Stopped']] : [];
  // For a clone, `target-role` is set on the clone instead of the primitive.
  const disabled = isCloned ? [] : stopped;
  const meta = [...pairsOf(ofPart('meta')).filter(([name]) => name !== disabled[0]?.[0]), ...disabled];
  const isDisabled = options.has('disabled') || words.some((each) => /^target-role=stopped$/i.test(each));
  const setsProvides = meta.some(([name]) => name === PROVIDES[0]);
  return {
    agent: agentClass + type,
    waitFor: [`${id}=${isDisabled ? 'stopped' : 'running'}`],
    edit: (draft, agent) => {
      const name = partsOf(agent.name);
      if (agentClass === '' && name.class === 'stonith')
        throw usageError('use "pcs stonith create" to create a fence device');
      if (agentClass !== '' && type.includes(':'))
        throw usageError('specify the fence agent without a class: pcs stonith create ID fence_TYPE');
      if (agentClass !== '' && !options.has('force')) refuseAction(pairs);
      const onlyMonitor = options.has('no-default-ops') || name.class === 'stonith';
      const primitive: Primitive = {
        kind: 'primitive',
        id: freshId(draft, id),
        ...name,
        params: newBlock(pairs),
        meta: newBlock(byName(agent.unfences && !setsProvides ? [...meta, PROVIDES] : meta)),
        utilization: [],
        operations: newOperations(id, written, agent.advice, {
          onlyMonitor,
          force: options.has('force'),
        }),
      };
      refuseRemote(primitive, meta);
      if (!options.has('force')) checkParameters(draft, primitive, agent.unique);
      draft.replace({ kind: 'primitive', primitive });
      addToParent(draft, id, parentClause, options);
      const parent = draft.parentOf(id);
      if (isCloned && parent?.kind === 'clone')
        changeMeta(draft, parent.clone.id, (blocks) => assignPairs(blocks, stopped));
    },
  };
}

/** The meta attribute of a fence device that supports unfencing. */
const PROVIDES = ['provides', 'unfencing'] as const;

/** Rejects the `action` parameter, because the cluster chooses the action. @throws HoldfastError USAGE */
function refuseAction(pairs: readonly Pair[]): void {
  if (pairs.some(([name, value]) => name === 'action' && value !== null))
    throw usageError(
      'use pcmk_off_action or pcmk_reboot_action instead of action, or use --force to set it anyway',
    );
}

/** Rejects remote and guest nodes, which are not supported. @throws HoldfastError USAGE */
function refuseRemote({ provider, type }: Primitive, meta: readonly Pair[]): void {
  if ((provider === 'pacemaker' && type === 'remote') || meta.some(([name]) => name === 'remote-node'))
    throw usageError(`remote nodes and guest nodes are not supported; ${REMOTE_ALTERNATIVE}`);
}

/** Whether a parameter is one of the checks that Holdfast adds to systemd units. */
function isUnitCheck(agentClass: string | undefined, name: string): boolean {
  return agentClass === 'systemd' && /^ready_(?:http|tcp|command|timeout)$/.test(name);
}

/** Rejects parameters if the agent takes none, and duplicates of unique ones. @throws HoldfastError USAGE */
function checkParameters(
  draft: ConfigurationDraft,
  { id, class: agentClass, provider, type, params }: Primitive,
  unique: readonly UniqueGroup[] | undefined,
): void {
  if (
    unique === undefined &&
    params.some(({ pairs }) => pairs.some(({ name = '' }) => !isUnitCheck(agentClass, name)))
  )
    throw usageError(`${agentClass}:${type} takes no parameters`);
  for (const each of draft.objects()) {
    if (each.kind !== 'primitive') continue;
    const { primitive } = each;
    if (primitive.class !== agentClass || primitive.provider !== provider || primitive.type !== type)
      continue;
    const same = unique
      ?.find((group) => {
        const [own, other] = [params, primitive.params].map((blocks) =>
          uniqueKeyOf(group, (name) => findInBlocks(blocks, name)),
        );
        return own !== undefined && own === other;
      })
      ?.map(({ name }) => name)
      .join(', ');
    if (same !== undefined)
      throw usageError(
        `${id} and ${primitive.id} cannot have the same value for ${same}; use --force to override`,
      );
  }
}

function partsOf(agent: string): Pick<Primitive, 'class' | 'provider' | 'type'> {
  const [agentClass = '', ...rest] = agent.split(':');
  const [provider = '', ...type] = rest;
  return agentClass === 'ocf'
    ? { class: agentClass, provider, type: type.join(':') }
    : { class: agentClass, type: rest.join(':') };
}

/** Returns the clone, promotable, group or bundle clause. @throws HoldfastError USAGE if there are several */
function parentClauseOf(
  parts: readonly (readonly string[])[],
  options: PcsArguments['options'],
): readonly string[] | undefined {
  const clauses = parts.filter(([key = '']) => PARENT_KEYWORDS.includes(key));
  const group = options.get('group');
  if (group !== undefined) clauses.push(['group', group]);
  if (clauses.length > 1)
    throw usageError('only one of clone, promotable, bundle and group can be specified');
  const [parentClause] = clauses;
  const isInGroup = parentClause?.[0] === 'group';
  if (!isInGroup && (options.has('before') || options.has('after')))
    throw usageError('--before and --after require --group ID');
  return parentClause;
}

function addToParent(
  draft: ConfigurationDraft,
  id: string,
  parentClause: readonly string[] | undefined,
  options: PcsArguments['options'],
): void {
  const [kind, name, ...rest] = parentClause ?? [];
  if (kind === undefined) return;
  if (kind === 'clone' || kind === 'promotable') {
    cloneResource(draft, id, parentClause ?? []);
    return;
  }
  if (name === undefined) throw usageError(`${kind} requires an id`);
  if (kind === 'bundle') {
    putInBundle(draft, id, name, options.has('force'));
    return;
  }
  const before = options.get('before') ?? (rest[0] === 'before' ? rest[1] : undefined);
  const after = options.get('after') ?? (rest[0] === 'after' ? rest[1] : undefined);
  addToGroup(draft, {
    group: name,
    members: [id],
    ...(before ? { before } : {}),
    ...(after ? { after } : {}),
  });
}

function putInBundle(draft: ConfigurationDraft, id: string, bundleId: string, force: boolean): void {
  const found = draft.find(bundleId);
  if (found?.kind !== 'bundle') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'bundle', id: bundleId });
  const { bundle } = found;
  if (bundle.child !== undefined) throw usageError(`${bundleId} already contains ${bundle.child}`);
  const network = bundle.network?.attributes ?? {};
  if (!force && !network['control-port'] && !network['ip-range-start'])
    throw usageError(
      `the cluster cannot reach ${id} in ${bundleId}: the bundle requires network control-port= or ip-range-start=`,
    );
  draft.replace({ ...found, bundle: { ...bundle, child: id } });
}

/**
 * Translates `resource update ID [NAME=VALUE]... [op ...]... [meta ...]`. An empty value removes the name. For a clone,
 * all names are meta attributes.
 */
export function updateResource({ words, options }: PcsArguments, kind: 'resource' | 'stonith'): PcsEdit {
  const { first, parts } = sections(words, ['op', 'meta']);
  const [id, ...params] = first;
  if (id === undefined || words.length < 2) throw usageError(`usage: pcs ${kind} update ID NAME=VALUE...`);
  const pairs = pairsOf(params);
  const meta = pairsOf(parts.flatMap(([keyword, ...rest]) => (keyword === 'meta' ? rest : [])));
  const operations = parts.flatMap(([keyword, ...rest]) =>
    keyword === 'op' && rest.length > 0 ? parseOperations(rest) : [],
  );
  return {
    edit: (draft) => {
      const found = resourceOf(draft, id);
      if (kind === 'stonith' && !isFenceDevice(found))
        throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'fence device', id });
      if (isFenceDevice(found) && !options.has('force')) refuseAction(pairs);
      if (found.kind === 'primitive') {
        const { primitive } = found;
        refuseRemote(primitive, meta);
        const takesNone = ['lsb', 'service', 'systemd'].includes(primitive.class ?? '');
        if (
          takesNone &&
          !options.has('force') &&
          pairs.some(([name, value]) => value !== null && !isUnitCheck(primitive.class, name))
        )
          throw usageError(`${primitive.class}:${primitive.type} takes no parameters`);
        const next = {
          params: assignPairs(primitive.params, pairs),
          meta: assignPairs(primitive.meta, meta),
        };
        draft.replace({ ...found, primitive: { ...primitive, ...next } });
        for (const each of operations) updateOperation(draft, id, each);
        return;
      }
      if (operations.length > 0) throw usageError(`${id} cannot have operations: specify a primitive in it`);
      const all = [...pairs, ...meta];
      if (found.kind === 'clone')
        draft.replace({ ...found, clone: { ...found.clone, meta: assignPairs(found.clone.meta, all) } });
      else throw usageError(`${id} is a ${found.kind}: use "pcs resource meta ${id} NAME=VALUE..."`);
    },
  };
}
