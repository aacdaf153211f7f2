import type { OperationRecord, ResourceHistory } from '@holdfast/model';
import { invalid, type ReadContext } from './element-reader.ts';
import { FieldMapCache } from './field-map.ts';
import { OPERATION_FIELDS, readOperation } from './read-operation.ts';
import type { XmlEvents } from './xml-scanner.ts';
import type { XmlTag } from './xml-tag.ts';

const RESOURCE = {
  id: 'id',
  class: 'class',
  provider: 'provider',
  type: 'type',
  container: 'container',
} as const;

type Writable<T> = { -readonly [K in keyof T]: T[K] };

const NO_OPERATIONS: readonly OperationRecord[] = [];

/** A parsed resource history. It is a class for speed and memory use; see `ParsedOperation`. */
class ParsedHistory implements Writable<ResourceHistory> {
  id: string;
  class: string;
  type: string;
  operations = NO_OPERATIONS;
  declare provider?: string;
  declare container?: string;
  declare extra?: Readonly<Record<string, string>>;

  constructor(id: string, standard: string, type: string) {
    this.id = id;
    this.class = standard;
    this.type = type;
  }
}

/** Reads `lrm_resource` elements with their operations into histories. */
export class HistoryReader implements XmlEvents {
  readonly #context: ReadContext;
  readonly #resources = new FieldMapCache(RESOURCE);
  readonly #operations = new FieldMapCache(OPERATION_FIELDS);
  #histories: ResourceHistory[] = [];
  /** The history being parsed and its records so far. */
  #history: Writable<ResourceHistory> | undefined;
  readonly #records: OperationRecord[] = [];
  /** Number of entries of `#records` in use. The array is reused to avoid an allocation per history. */
  #count = 0;
  #depth = 0;

  constructor(context: ReadContext) {
    this.#context = context;
  }

  /** Returns the histories parsed since the last call. */
  take(): ResourceHistory[] {
    const histories = this.#histories;
    this.#histories = [];
    return histories;
  }

  /** Starts a history for an `lrm_resource` tag. Its contents arrive as XML events. */
  begin(tag: XmlTag): void {
    const { values } = tag;
    const fieldMap = this.#resources.of(tag.shape);
    const { id, class: standard, type, provider, container } = fieldMap.places;
    if (id < 0) throw invalid(this.#context, tag, '<lrm_resource> requires the attribute id');
    const history = new ParsedHistory(
      values[id] as string,
      standard < 0 ? '' : (values[standard] as string),
      type < 0 ? '' : (values[type] as string),
    );
    if (provider >= 0) history.provider = values[provider] as string;
    if (container >= 0) history.container = values[container] as string;
    const extra = fieldMap.extra(values);
    if (extra !== undefined) history.extra = extra;
    this.#histories.push(history);
    this.#history = history;
    this.#depth = 1;
  }

  open(tag: XmlTag): void {
    if (this.#depth === 1 && tag.name === 'lrm_rsc_op') this.#records[this.#count++] = this.#operation(tag);
    this.#depth++;
  }

  close(): void {
    if (--this.#depth > 0) return;
    const history = this.#history as Writable<ResourceHistory>;
    // `slice` allocates the exact length, whereas an array that has grown keeps spare capacity.
    if (this.#count > 0) history.operations = this.#records.slice(0, this.#count);
    this.#count = 0;
  }

  text(): void {
    // Histories contain no character data.
  }

  #operation(tag: XmlTag): OperationRecord {
    const fieldMap = this.#operations.of(tag.shape);
    if (fieldMap.places.operation < 0)
      throw invalid(this.#context, tag, '<lrm_rsc_op> requires the attribute operation');
    return readOperation(fieldMap, tag.values, (this.#history as ResourceHistory).id);
  }
}
