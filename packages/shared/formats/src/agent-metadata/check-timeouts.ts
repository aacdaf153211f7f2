import {
  type AttributeBlock,
  type OperationDefinition,
  type Primitive,
  parseDurationMs,
  type Template,
} from '@holdfast/model';
import { findInBlocks } from '../edit/edit-attributes.ts';
import type { KnownAgent } from './known-agent.ts';

/** A primitive with the template and operation defaults that determine its timeouts. */
export interface TimeoutSources {
  readonly agent: Primitive;
  readonly template: Template | undefined;
  readonly defaults: readonly AttributeBlock[];
}

/** The operation timeout if none is configured. */
const DEFAULT_TIMEOUT = '20s';
/** Actions that run even if no operation is configured for them. */
const IMPLICIT_ACTIONS = ['start', 'stop'];

/** Reports, in one warning, the operations whose timeout is shorter than the agent recommends. */
export function checkTimeouts(
  { agent, template, defaults }: TimeoutSources,
  { metadata }: KnownAgent,
  report: (level: 'warning', problem: string) => void,
): void {
  if ((template ?? agent).class === 'stonith' || agent.operationsContainer?.idRef !== undefined) return;
  const defaultTimeout = findInBlocks(defaults, 'timeout') ?? DEFAULT_TIMEOUT;
  const written = [...agent.operations, ...(template?.operations ?? [])];
  const short: string[] = [];
  for (const { name, timeoutMs: advisedMs = 0 } of metadata.actions) {
    if (short.some((each) => each.startsWith(`${name} `))) continue;
    const operation = written.find((each) => each.name === name);
    if (operation === undefined && !IMPLICIT_ACTIONS.includes(name)) continue;
    const timeout = (operation && timeoutOf(operation)) ?? defaultTimeout;
    const timeoutMs = parseDurationMs(timeout);
    // A timeout of 0 means no limit.
    if (timeoutMs && timeoutMs < advisedMs) short.push(`${name} ${advisedMs / 1000}s (currently ${timeout})`);
  }
  if (short.length > 0) report('warning', `the agent recommends longer timeouts: ${short.join(', ')}`);
}

function timeoutOf({ attributes, meta }: OperationDefinition): string | undefined {
  return attributes.timeout ?? findInBlocks(meta, 'timeout');
}
