import {
  type AttributeBlock,
  DEFAULT_TRACE_DIRECTORY,
  HoldfastError,
  type OperationDefinition,
  type Primitive,
  parseDurationMs,
} from '@holdfast/model';
import type { ConfigurationDraft } from './configuration-draft.ts';
import { findInBlocks, setInBlocks } from './edit-attributes.ts';
import { refersTo } from './resolve-references.ts';

/** Selects the operations of a resource to trace. */
export interface TraceOptions {
  /** Operation name; `probe` is the monitor with interval 0. If absent, all configured and implicit operations. */
  readonly operation?: string;
  /** The interval as written, to select one of several operations with the same name. */
  readonly interval?: string;
  /** Directory in which the traces are written. @default DEFAULT_TRACE_DIRECTORY */
  readonly folder?: string;
}

/**
 * Enables agent tracing (`trace_ra`, a feature of the OCF shell library) for the selected operations. Adds a
 * non-recurring operation if it is not configured. @throws HoldfastError NO_SUCH_OBJECT
 */
export function traceOperations(draft: ConfigurationDraft, id: string, options: TraceOptions = {}): void {
  const primitive = primitiveOf(draft, id);
  const directory = options.folder ?? DEFAULT_TRACE_DIRECTORY;
  const wanted = matcher(options);
  const needed = options.operation === undefined ? implicitOperations(draft, id) : [options.operation];
  const isRecurring =
    options.interval === undefined ? options.operation === 'monitor' : intervalMs(options) !== 0;
  if (isRecurring && !primitive.operations.some(wanted)) throw notConfigured(id, options);
  const added = needed
    .filter((name) => !primitive.operations.some(matcher({ ...options, operation: name })))
    .map(
      (name): OperationDefinition => ({
        name: operationName(name),
        attributes: { interval: options.interval ?? '0' },
        params: [],
        meta: [],
      }),
    );
  const operations = [...primitive.operations, ...added].map((each) =>
    wanted(each)
      ? { ...each, params: setInBlocks(setInBlocks(each.params, 'trace_ra', '1'), 'trace_dir', directory) }
      : each,
  );
  draft.replace({ kind: 'primitive', primitive: { ...primitive, operations } });
}

/**
 * Disables the tracing enabled by `traceOperations`, and removes operations that have no other settings.
 * @throws HoldfastError NO_SUCH_OBJECT, also for an operation that is not configured
 */
export function untraceOperations(draft: ConfigurationDraft, id: string, options: TraceOptions = {}): void {
  const primitive = primitiveOf(draft, id);
  const wanted = matcher(options);
  if (options.operation !== undefined && !primitive.operations.some(wanted)) throw notConfigured(id, options);
  const operations = primitive.operations.flatMap((each) => {
    if (!wanted(each)) return [each];
    const without = (blocks: readonly AttributeBlock[], name: string): readonly AttributeBlock[] =>
      setInBlocks(blocks, name, null, (block) => refersTo(draft.objects(), block));
    const params = without(without(each.params, 'trace_ra'), 'trace_dir');
    return isRedundant({ ...each, params }) ? [] : [{ ...each, params }];
  });
  draft.replace({ kind: 'primitive', primitive: { ...primitive, operations } });
}

/** Returns the operations that run for every instance even if they are not configured. */
function implicitOperations(draft: ConfigurationDraft, id: string): string[] {
  const clone = draft.parentOf(id);
  const isPromotable = clone?.kind === 'clone' && findInBlocks(clone.clone.meta, 'promotable') === 'true';
  return ['start', 'stop', ...(isPromotable ? ['promote', 'demote'] : [])];
}

function primitiveOf(draft: ConfigurationDraft, id: string): Primitive {
  const found = draft.find(id);
  if (found?.kind !== 'primitive') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'primitive', id });
  return found.primitive;
}

function notConfigured(id: string, { operation = '', interval }: TraceOptions): HoldfastError {
  const kind = `${operation} operation${interval === undefined ? '' : ` with interval ${interval}`} for`;
  return new HoldfastError('NO_SUCH_OBJECT', { kind, id });
}

function operationName(name: string): string {
  return name === 'probe' ? 'monitor' : name;
}

/** Returns the selected interval, or undefined to match any. */
function intervalMs({ operation, interval }: TraceOptions): number | undefined {
  return interval === undefined ? (operation === 'probe' ? 0 : undefined) : parseDurationMs(interval);
}

function matcher(options: TraceOptions): (each: OperationDefinition) => boolean {
  const { operation } = options;
  const wantedMs = intervalMs(options);
  return ({ name, attributes }) => {
    if (operation === undefined) return true;
    const ms = parseDurationMs(attributes.interval ?? '0');
    return name === operationName(operation) && (wantedMs === undefined || ms === wantedMs);
  };
}

/** Returns whether an operation is non-recurring and has no settings, so that removing it changes nothing. */
function isRedundant({ attributes, params, meta }: OperationDefinition): boolean {
  const { interval = '0', ...others } = attributes;
  return (
    parseDurationMs(interval) === 0 && Object.keys(others).length === 0 && params.length + meta.length === 0
  );
}
