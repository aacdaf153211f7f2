import type { XmlOutput } from '@holdfast/formats';
import { harmlessData, isSecretName, type SecretTest } from '@holdfast/model';
import { AccessDocument, type AccessNode, elementsIn, isInside } from './access-node.ts';
import type { Permission } from './access-rules.ts';
import { selectNodes } from './select-nodes.ts';

type Kind = Permission['kind'];

/**
 * One user's effective permissions on each element of a CIB. A permission applies to the elements that it selects and
 * their descendants, unless a more specific one overrides it. On the same element, deny wins. The default is deny.
 */
export class EffectivePermissions {
  readonly root: AccessNode;
  readonly #kindsByNode = new Map<AccessNode, Set<Kind>>();
  readonly #isSecret: SecretTest;

  constructor(root: XmlOutput, permissions: readonly Permission[], isSecret: SecretTest = isSecretName) {
    this.#isSecret = isSecret;
    const document = new AccessDocument(root);
    this.root = document.documentElement;
    for (const { kind, xpath } of permissions) {
      for (const node of selectNodes(document, xpath)) {
        const marks = this.#kindsByNode.get(node);
        if (marks) marks.add(kind);
        else this.#kindsByNode.set(node, new Set([kind]));
      }
    }
  }

  mayRead(node: AccessNode): boolean {
    return this.#may(node, 'read');
  }

  mayWrite(node: AccessNode): boolean {
    return this.#may(node, 'write');
  }

  /** Returns whether the user may write every element of the configuration, and so see all its values. */
  mayWriteConfiguration(): boolean {
    const section = this.root.childNodes.find(({ nodeName }) => nodeName === 'configuration');
    return section !== undefined && elementsIn(section).every((each) => this.mayWrite(each));
  }

  /** Returns the attributes of an element as a user who may not write it sees them. */
  harmlessAttributes(node: AccessNode): Readonly<Record<string, string>> {
    const element = { name: node.nodeName, attributes: Object.fromEntries(node.values) };
    const [child] = harmlessData(
      { name: isInside(node, 'alerts') ? 'alert' : '', children: [element] as const },
      this.#isSecret,
    ).children;
    return child.attributes;
  }

  /** Returns whether a part of an element's attributes is hidden from the user, who may read but not write it. */
  isMasked(node: AccessNode): boolean {
    if (this.mayWrite(node)) return false;
    return Object.entries(this.harmlessAttributes(node)).some(
      ([name, value]) => node.values.get(name) !== value,
    );
  }

  /** Write permission implies read. A read permission does not deny writing: the ancestors decide that. */
  #may(node: AccessNode, wanted: 'read' | 'write'): boolean {
    for (let at: AccessNode | null = node; at !== null; at = at.parentElement) {
      const marks = this.#kindsByNode.get(at);
      if (marks === undefined) continue;
      if (marks.has('deny')) return false;
      if (marks.has('write') || marks.has(wanted)) return true;
    }
    return false;
  }

  /**
   * Returns the document filtered for the user, or undefined if nothing is visible. Unreadable elements are omitted, or
   * reduced to their id if they have readable descendants. Those that the user may not write keep only harmless values.
   */
  visible(node: AccessNode = this.root): XmlOutput | undefined {
    const children = node.childNodes.map((child) => this.visible(child)).filter((each) => each !== undefined);
    const name = node.nodeName;
    if (this.mayWrite(node)) return { name, attributes: Object.fromEntries(node.values), children };
    if (this.mayRead(node)) return { name, attributes: this.harmlessAttributes(node), children };
    if (children.length === 0) return undefined;
    return { name, attributes: node.id === undefined ? {} : { id: node.id }, children };
  }
}
