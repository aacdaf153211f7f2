import {
  type AttributeBlock,
  compareVersions,
  evaluateBlocks,
  HIDDEN_VALUE,
  type OperationRecord,
} from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { findOperation, operationTimeout } from './operation-meta.ts';
import { cachedDigest, cachedRecurringDigest, isParameter, parameterDigest } from './parameter-digest.ts';
import { readParameters } from './read-parameters.ts';

/** The result of comparing recorded parameter digests with the current parameters. */
export type DigestVerdict =
  | 'match'
  /** Only reloadable parameters changed. */
  | 'changed'
  /** Parameters that need a restart changed. */
  | 'restart'
  /** The history holds no digest. */
  | 'unknown';

/** Returns the parameter digest to record with an action's result. A recurring operation's includes the timeout. */
export function actionDigest(attributes: Readonly<Record<string, string>>, intervalMs: number): string {
  const parameters = new Map<string, string>();
  for (const [name, value] of Object.entries(attributes)) {
    if (isParameter(name) || (intervalMs > 0 && name === 'CRM_meta_timeout')) parameters.set(name, value);
  }
  return parameterDigest(parameters);
}

/** Returns the parameters that an operation's digest covers: the operation's own and those of the resource. */
function operationParameters(
  state: ClusterState,
  resource: ResourceInstance,
  init: { node: NodeInstance; task: string; intervalMs: number },
): ReadonlyMap<string, string> {
  const own = resourceParameters(state, resource, init.node);
  const config = findOperation(resource, init.task, init.intervalMs, true);
  if (config === undefined || config.definition.params.length === 0) return own;
  // Pacemaker lets the resource's value override the operation's, and then restarts the resource forever.
  const parameters = new Map<string, string>(state.pacemakerCompatible ? own : []);
  const { references, baseRule } = state.context;
  const rule = { ...baseRule, nodeAttributes: init.node.attributes };
  evaluateBlocks(config.definition.params, rule, { references, into: parameters });
  for (const [name, value] of own) {
    if (!parameters.has(name)) parameters.set(name, value);
  }
  return parameters;
}

/** Returns a resource's parameters as evaluated for a node. Cached, because many actions need them. */
export function resourceParameters(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance | undefined,
): ReadonlyMap<string, string> {
  resource.parametersVary ??= parametersVary(resource);
  const plain =
    resource.parametersVary || needsHostAddress(resource) ? undefined : staticParameters(resource);
  if (plain !== undefined) return plain;
  const index = resource.parametersVary && node !== undefined ? node.index : -1;
  const cached = resource.parameters.get(index);
  if (cached !== undefined) return cached;
  const parameters = readParameters(state.context, resource, node);
  if (needsHostAddress(resource)) {
    const container = resource.launcher;
    const host = container?.assignedTo ?? container?.runningOn[0];
    // The result is not cached, because the host is final only after assignment.
    if (host !== undefined && parameters.get('addr') === '#uname') parameters.set('addr', host.name);
    return parameters;
  }
  resource.parameters.set(index, parameters);
  return parameters;
}

const NO_RULES = { nowSeconds: 0 };

const staticParameterCache = new WeakMap<readonly AttributeBlock[], ReadonlyMap<string, string>>();

/**
 * Returns parameters that depend only on the resource's own blocks. The result and its digests are cached across
 * transitions. Returns undefined if an ancestor has parameters too, or if a pair is an `id-ref`.
 */
function staticParameters(resource: ResourceInstance): ReadonlyMap<string, string> | undefined {
  for (let r = resource.parent; r !== undefined; r = r.parent)
    if (r.configured.params.length > 0) return undefined;
  const blocks = resource.configured.params;
  let known = staticParameterCache.get(blocks);
  if (known === undefined) {
    if (blocks.some(({ pairs }) => pairs.some(({ idRef }) => idRef !== undefined))) return undefined;
    known = evaluateBlocks(blocks, NO_RULES);
    staticParameterCache.set(blocks, known);
  }
  return known;
}

/** Returns whether parameters may differ between nodes, because a block has rules or is an `id-ref`. */
function parametersVary(resource: ResourceInstance): boolean {
  for (let r: ResourceInstance | undefined = resource; r !== undefined; r = r.parent) {
    if (r.configured.params.some(({ rules, idRef }) => rules.length > 0 || idRef !== undefined)) return true;
  }
  return false;
}

/** Returns whether this is a bundle connection that uses the host's address, as its replica has no IP address. */
export function needsHostAddress(resource: ResourceInstance): boolean {
  return (
    resource.isRemoteConnection && resource.replica !== undefined && resource.replica.ipAddress === undefined
  );
}

/** Compares the digests recorded with an operation to those of the current parameters. */
export function compareDigests(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  record: OperationRecord,
  { privateCounts = false }: { readonly privateCounts?: boolean } = {},
): DigestVerdict {
  const task = record.operation;
  if (record.opDigest === undefined) return 'unknown';
  const parameters = operationParameters(state, resource, { node, task, intervalMs: record.intervalMs });
  const isHarmless = (): boolean => {
    const known = securedParameters(parameters, resourceParameters(state, resource, node), resource, record);
    return isMaskedBySecrets(known, record) || (!privateCounts && onlyPrivateDiffers(known, record));
  };
  if (record.opRestartDigest !== undefined && record.intervalMs === 0) {
    const restart = restartParameters(parameters, record);
    // Caching the digest is worthwhile only if the parameter map itself is cached.
    const digest = restart === parameters ? cachedDigest(restart) : parameterDigest(restart);
    if (digest !== record.opRestartDigest && !isHarmless()) {
      return 'restart';
    }
  }
  let timeout: string | undefined;
  if (record.intervalMs > 0) {
    const config = findOperation(resource, task, record.intervalMs, true);
    timeout = operationTimeout(state, resource, { node, task, intervalMs: record.intervalMs, config });
  }
  const digest =
    timeout === undefined ? cachedDigest(parameters) : cachedRecurringDigest(parameters, timeout);
  if (digest === record.opDigest || isHarmless()) return 'match';
  // A reload cannot apply operation-specific parameters, so an operation that has any needs a restart.
  const own = findOperation(resource, task, record.intervalMs, true)?.definition.params ?? [];
  return record.opRestartDigest !== undefined && own.length === 0 ? 'changed' : 'restart';
}

/**
 * Returns whether masked secrets make a parameter change undetectable. An input that is saved for replay hides each
 * digest that covers a secret, so it can only be compared with a digest that omits the secrets. The record says so, and
 * not the parameters, in which a user may write anything.
 */
function isMaskedBySecrets(parameters: ReadonlyMap<string, string>, record: OperationRecord): boolean {
  if (record.opDigest !== HIDDEN_VALUE) return false;
  return (record.opSecureDigest ?? HIDDEN_VALUE) === HIDDEN_VALUE || onlyPrivateDiffers(parameters, record);
}

/** Returns whether the recorded secure digest, which omits private parameters, matches the current parameters. */
function onlyPrivateDiffers(parameters: ReadonlyMap<string, string>, record: OperationRecord): boolean {
  if (record.opSecureDigest === undefined || record.opSecureParams === undefined) return false;
  const hidden = new Set(record.opSecureParams.split(/\s+/));
  const visible = new Map([...parameters].filter(([name]) => !hidden.has(name)));
  return parameterDigest(visible) === record.opSecureDigest;
}

/**
 * Returns the parameters that the record's secure digest covers, plus the private ones. Older feature sets left two
 * kinds out of that digest: operation-specific parameters, and fence device parameters that are meant for the cluster
 * instead of the agent.
 */
function securedParameters(
  parameters: ReadonlyMap<string, string>,
  own: ReadonlyMap<string, string>,
  { fenceDevice }: ResourceInstance,
  { extra }: OperationRecord,
): ReadonlyMap<string, string> {
  const version = extra?.['crm_feature_set'];
  if (version === undefined || compareVersions(version, CLUSTER_PARAMETERS_SINCE) >= 0) return parameters;
  return fenceDevice ? new Map([...own].filter(([name]) => !isClusterParameter(name))) : own;
}

/** Returns whether a fence device parameter is interpreted by the cluster instead of the agent. */
function isClusterParameter(name: string): boolean {
  if (name === 'provides' || name === 'stonith-timeout') return true;
  return (
    /^pcmk_(host_(argument|map|list|check)|delay_(max|base)|action_limit)$/.test(name) ||
    PER_ACTION_PARAMETER.test(name)
  );
}

const PER_ACTION_PARAMETER = /^pcmk_[^_]*_(action|timeout|retries)$/;

function restartParameters(
  parameters: ReadonlyMap<string, string>,
  record: OperationRecord,
): ReadonlyMap<string, string> {
  const listed = record.opForceRestart;
  if (listed === undefined) return parameters;
  const names = new Set(listed.split(/\s+/));
  return new Map([...parameters].filter(([name]) => names.has(name)));
}

/** Returns a fence device's parameter digests and whether they differ from those a node was unfenced with. */
export function compareFenceDigest(
  state: ClusterState,
  device: ResourceInstance,
  node: NodeInstance,
): { all: string; secure: string; changed: boolean } {
  const parameters = resourceParameters(state, device, node);
  const all = parameterDigest(parameters);
  const secure = parameterDigest(withoutSecrets(parameters, state.input.header['crm_feature_set']));
  const recordedAll = node.attributes.get('#digests-all');
  const recordedSecure = node.attributes.get('#digests-secure');
  const changed =
    recordedAll !== undefined &&
    !hasDigest(recordedAll, device, all) &&
    !(recordedSecure !== undefined && hasDigest(recordedSecure, device, secure));
  return { all, secure, changed };
}

const SECRETS: ReadonlySet<string> = new Set(['passwd', 'password', 'user']);

/** First feature set whose secure digests include the fence device parameters meant for the cluster. */
const CLUSTER_PARAMETERS_SINCE = '3.16.0';

/** Returns the parameters that a fence device's secure digest covers. Old versions also omitted `pcmk_*`. */
function withoutSecrets(
  parameters: ReadonlyMap<string, string>,
  version: string | undefined,
): Map<string, string> {
  const old = version !== undefined && compareVersions(version, CLUSTER_PARAMETERS_SINCE) < 0;
  return new Map(
    [...parameters].filter(([name]) => !SECRETS.has(name) && !(old && name.startsWith('pcmk_'))),
  );
}

function hasDigest(recorded: string, device: ResourceInstance, digest: string): boolean {
  return recorded.split(',').includes(`${device.id}:${device.agent}:${digest}`);
}
