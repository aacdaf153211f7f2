import {
  type AttributeBlock,
  evaluateBlocks,
  parseDurationMs,
  parseTime,
  type RuleContext,
  TIMEOUT_LIMIT,
} from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { OperationConfig } from '../state/operation-config.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { parseRole, Role } from '../state/role.ts';

const DEFAULT_TIMEOUT_MS = 20_000;

/** Returns the configured operation with this name and interval. Disabled ones need `includeDisabled`. */
export function findOperation(
  resource: ResourceInstance,
  name: string,
  intervalMs: number,
  includeDisabled: boolean,
): OperationConfig | undefined {
  for (const operation of resource.operations) {
    if (operation.name !== name || operation.intervalMs !== intervalMs) continue;
    if (operation.enabled || includeDisabled) return operation;
  }
  if (name === 'migrate_to' || name === 'migrate_from') {
    return findOperation(resource, 'migrate', 0, includeDisabled);
  }
  return undefined;
}

/**
 * Returns an operation's meta attributes. Attributes of the `op` element override its meta attribute blocks, which
 * override the operation defaults. The timeout is normalised to milliseconds. A probe without its own timeout uses that
 * of the monitor with the shortest interval.
 */
export function operationMeta(
  state: ClusterState,
  resource: ResourceInstance,
  init: {
    node: NodeInstance | undefined;
    task: string;
    intervalMs: number;
    config: OperationConfig | undefined;
  },
): Map<string, string> {
  const { task, intervalMs, config } = init;
  // The result does not depend on the node, so all probes of a resource, for example, can share it.
  for (const known of resource.operationMetas) {
    if (known.task === task && known.intervalMs === intervalMs && known.config === config) return known.meta;
  }
  const meta = computeMeta(state, resource, init);
  resource.operationMetas.push({ task, intervalMs, config, meta });
  return meta;
}

/**
 * Returns an operation's timeout. If the `op` element sets it, evaluating the other meta attributes is skipped, unless
 * they have rules, which may schedule a recheck.
 */
export function operationTimeout(
  state: ClusterState,
  resource: ResourceInstance,
  init: Parameters<typeof operationMeta>[2],
): string | undefined {
  const definition = init.config?.definition;
  const written = definition?.attributes.timeout;
  const isPlain =
    definition?.meta.every(hasNoRules) && state.input.configuration.operationDefaults.every(hasNoRules);
  if (written === undefined || resource.fenceDevice || !isPlain)
    return operationMeta(state, resource, init).get('timeout');
  return String(parseDurationMs(written) ?? DEFAULT_TIMEOUT_MS);
}

/** Returns whether a block has no rules. A reference is not resolved, so it is assumed to have some. */
function hasNoRules({ rules, idRef }: AttributeBlock): boolean {
  return rules.length === 0 && idRef === undefined;
}

function computeMeta(
  state: ClusterState,
  resource: ResourceInstance,
  init: { task: string; intervalMs: number; config: OperationConfig | undefined },
): Map<string, string> {
  const { task, intervalMs, config } = init;
  const { references, baseRule } = state.context;
  const rule: RuleContext = {
    ...baseRule,
    resource: { standard: resource.standard, provider: resource.provider, agent: resource.agent },
    operation: { name: task, intervalMs },
  };
  const meta = new Map<string, string>();
  if (config !== undefined) {
    for (const [name, value] of Object.entries(config.definition.attributes)) {
      if (name !== 'id' && name !== 'interval' && name !== 'description') meta.set(name, value);
    }
    evaluateBlocks(config.definition.meta, rule, { references, into: meta });
    if (!meta.has('name')) meta.set('name', config.name);
  }
  if (task === 'monitor' && intervalMs === 0 && !meta.has('timeout')) {
    const timeout = shortestMonitorTimeout(resource, rule, state);
    if (timeout !== undefined) meta.set('timeout', timeout);
  }
  evaluateBlocks(state.input.configuration.operationDefaults, rule, { references, into: meta });
  if (task === 'demote' && !meta.has('on-fail')) inheritPromotedOnFail(resource, meta);
  if (!allowsOnFail(meta, task, intervalMs)) meta.delete('on-fail');
  normalise(state, meta, task, intervalMs, resource);
  return meta;
}

/** Gives a demote without `on-fail` the value written on the promoted role's monitor, not an operation default. */
function inheritPromotedOnFail(resource: ResourceInstance, meta: Map<string, string>): void {
  for (const { name, intervalMs, enabled, definition } of resource.operations) {
    if (name !== 'monitor' || intervalMs === 0 || !enabled) continue;
    const { role, 'on-fail': onFail } = definition.attributes;
    if (role !== 'Promoted' || onFail === undefined || onFail === 'demote') continue;
    meta.set('on-fail', onFail);
    return;
  }
}

/**
 * Returns whether `on-fail` is valid for an operation. A failed stop cannot use `standby`, `stop` or `demote`. `demote`
 * is valid only for a promote or a recurring monitor of the promoted role.
 */
function allowsOnFail(meta: ReadonlyMap<string, string>, task: string, intervalMs: number): boolean {
  const onFail = meta.get('on-fail')?.toLowerCase();
  if (task === 'stop') return onFail !== 'standby' && onFail !== 'stop' && onFail !== 'demote';
  if (onFail !== 'demote') return true;
  if (task === 'promote') return true;
  return task === 'monitor' && intervalMs > 0 && parseRole(meta.get('role')) === Role.promoted;
}

function shortestMonitorTimeout(
  resource: ResourceInstance,
  rule: RuleContext,
  state: ClusterState,
): string | undefined {
  let best: OperationConfig | undefined;
  for (const operation of resource.operations) {
    if (operation.name !== 'monitor' || operation.intervalMs === 0 || !operation.enabled) continue;
    if (best === undefined || operation.intervalMs < best.intervalMs) best = operation;
  }
  if (best === undefined) return undefined;
  const written = best.definition.attributes.timeout;
  if (written !== undefined) return written;
  const { references } = state.context;
  return evaluateBlocks(best.definition.meta, rule, { references }).get('timeout');
}

function normalise(
  state: ClusterState,
  meta: Map<string, string>,
  task: string,
  intervalMs: number,
  resource: ResourceInstance,
): void {
  if (intervalMs > 0) meta.set('interval', String(intervalMs));
  else meta.delete('interval');
  if (meta.has('timeout')) meta.delete(TIMEOUT_LIMIT);
  let timeout = parseDurationMs(meta.get('timeout') ?? meta.get(TIMEOUT_LIMIT) ?? '') ?? DEFAULT_TIMEOUT_MS;
  // A fence device's `pcmk_monitor_timeout` overrides the operation's timeout.
  if (resource.fenceDevice && (task === 'monitor' || task === 'start')) {
    const own = fenceMonitorTimeout(state, resource);
    if (own !== undefined) timeout = own;
  }
  meta.set('timeout', String(timeout));
  if (meta.has(TIMEOUT_LIMIT)) meta.set(TIMEOUT_LIMIT, String(timeout));
  const delay = meta.get('start-delay');
  if (delay !== undefined) {
    meta.set('start-delay', String(parseDurationMs(delay) ?? 0));
  } else {
    const origin = meta.get('interval-origin');
    if (origin !== undefined && intervalMs > 0) {
      const delayMs = startDelayFromOrigin(origin, intervalMs, state.nowSeconds);
      if (delayMs !== undefined) meta.set('start-delay', String(delayMs));
    }
  }
}

function fenceMonitorTimeout(state: ClusterState, resource: ResourceInstance): number | undefined {
  const { references, baseRule } = state.context;
  const value = evaluateBlocks(resource.configured.params, baseRule, { references }).get(
    'pcmk_monitor_timeout',
  );
  return value === undefined ? undefined : parseDurationMs(value);
}

/** Returns the milliseconds until the next multiple of the interval after `interval-origin`. */
function startDelayFromOrigin(origin: string, intervalMs: number, nowSeconds: number): number | undefined {
  const originSeconds = parseTime(origin);
  if (originSeconds === undefined) return undefined;
  const intervalSeconds = Math.trunc(intervalMs / 1000);
  if (intervalSeconds <= 0) return undefined;
  const passed = (((nowSeconds - originSeconds) % intervalSeconds) + intervalSeconds) % intervalSeconds;
  return passed === 0 ? 0 : (intervalSeconds - passed) * 1000;
}
