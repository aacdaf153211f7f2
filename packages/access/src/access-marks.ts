import type { XmlOutput } from '@holdfast/formats';
import { AccessDocument, type AccessNode } from './access-node.ts';
import type { Permission } from './access-rules.ts';
import { selectNodes } from './select-nodes.ts';

type Kind = Permission['kind'];

/**
 * Rights of one user on each element of a document. A permission is about the elements it selects and all inside
 * them, as far as nothing closer says otherwise; of several about one element a denial counts first. What nothing is
 * said about is denied.
 */
export class AccessMarks {
  readonly root: AccessNode;
  readonly #marks = new Map<AccessNode, Set<Kind>>();

  constructor(root: XmlOutput, permissions: readonly Permission[]) {
    const document = new AccessDocument(root);
    this.root = document.documentElement;
    for (const { kind, xpath } of permissions) {
      for (const node of selectNodes(document, xpath)) {
        const marks = this.#marks.get(node);
        if (marks) marks.add(kind);
        else this.#marks.set(node, new Set([kind]));
      }
    }
  }

  mayRead(node: AccessNode): boolean {
    return this.#may(node, 'read');
  }

  mayWrite(node: AccessNode): boolean {
    return this.#may(node, 'write');
  }

  /** A leave to write is one to read. A leave to read says nothing about writing: what is above decides. */
  #may(node: AccessNode, wanted: 'read' | 'write'): boolean {
    for (let at: AccessNode | null = node; at !== null; at = at.parentElement) {
      const marks = this.#marks.get(at);
      if (marks === undefined) continue;
      if (marks.has('deny')) return false;
      if (marks.has('write') || marks.has(wanted)) return true;
    }
    return false;
  }

  /**
   * Document as the user sees it: without elements it may not read, or, around some that it may, with their id alone.
   * Undefined: nothing at all.
   */
  visible(node: AccessNode = this.root): XmlOutput | undefined {
    const children = node.childNodes.map((child) => this.visible(child)).filter((each) => each !== undefined);
    const name = node.nodeName;
    if (this.mayRead(node)) return { name, attributes: Object.fromEntries(node.values), children };
    if (children.length === 0) return undefined;
    return { name, attributes: node.id === undefined ? {} : { id: node.id }, children };
  }
}
