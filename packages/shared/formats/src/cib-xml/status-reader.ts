import type { NodeState } from '@holdfast/model';
import { childOf, type ReadContext } from './element-reader.ts';
import { HistoryReader } from './read-history.ts';
import { readNodeState } from './read-status.ts';
import type { StreamingHooks, XmlElement } from './xml-element.ts';
import type { XmlEvents } from './xml-scanner.ts';
import type { XmlTag } from './xml-tag.ts';

/** The ancestors of an `lrm_resource` element, outermost first. */
const HISTORY_ANCESTORS = ['cib', 'status', 'node_state', 'lrm', 'lrm_resources'];

/**
 * Parses the node states of the status section as a stream, without building elements, because they make up most of a
 * large CIB. Histories are converted tag by tag, and the rest of a node at its closing tag. If a section occurs twice,
 * the first one is used.
 */
export class StatusReader implements StreamingHooks {
  readonly nodes: NodeState[] = [];
  readonly #context: ReadContext;
  readonly #history: HistoryReader;

  constructor(context: ReadContext) {
    this.#context = context;
    this.#history = new HistoryReader(context);
  }

  takeOver(tag: XmlTag, ancestors: readonly XmlElement[]): XmlEvents | undefined {
    if (tag.name !== 'lrm_resource' || !isWithin(ancestors, 5)) return undefined;
    this.#history.begin(tag);
    return this.#history;
  }

  consume(element: XmlElement, ancestors: readonly XmlElement[]): boolean {
    if (element.name !== 'node_state' || !isWithin(ancestors, 2)) return false;
    const state = readNodeState(this.#context, element, this.#history.take());
    // Drop a node state without an id, as Pacemaker does, because it cannot be matched to a node.
    if (state.id !== '') this.nodes.push(state);
    return true;
  }
}

function isWithin(ancestors: readonly XmlElement[], depth: number): boolean {
  if (ancestors.length !== depth) return false;
  for (let i = 0; i < depth; i++) {
    const name = HISTORY_ANCESTORS[i] as string;
    if (ancestors[i]?.name !== name) return false;
    // Ignore the second occurrence of a section. `node_state` (index 2) is exempt: it is not kept in the tree, and its
    // histories are collected at its closing tag.
    if (i > 0 && i !== 2 && childOf(ancestors[i - 1] as XmlElement, name) !== undefined) return false;
  }
  return true;
}
