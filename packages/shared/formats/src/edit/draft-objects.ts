import type { RawElement } from '@holdfast/model';
import type { Statement } from '../crm-syntax/statement.ts';
import { completeIds, idsIn } from './complete-ids.ts';
import { resourcesOf, withResourceReplaced } from './constraint-resources.ts';
import { resolveReferences } from './resolve-references.ts';
import { type ContainerStatement, isContainer, keyOf, membersOf } from './statement-objects.ts';

/** The CIB element name for each resource statement kind other than `primitive`. */
const ELEMENTS: Partial<Record<Statement['kind'], string>> = {
  group: 'group',
  clone: 'clone',
  bundle: 'bundle',
  template: 'template',
};

/**
 * Corrects the element name in an ACL role's XPaths. Shortcuts such as `meta:web` expand to `//primitive`, which would
 * match nothing if the id belongs to a group, clone, bundle or template.
 */
function resolveAclXpaths(role: RawElement, find: (id: string) => Statement | undefined): RawElement {
  const named = (xpath: string): string =>
    xpath.replace(/^\/\/primitive\[@id='([^']+)'\](?=\/)/, (written, id: string) => {
      const element = ELEMENTS[find(id)?.kind ?? 'primitive'];
      return element === undefined ? written : written.replace('primitive', element);
    });
  const children = role.children.map((each) => {
    const { xpath } = each.attributes;
    return xpath === undefined ? each : { ...each, attributes: { ...each.attributes, xpath: named(xpath) } };
  });
  return { ...role, children };
}

/** The storage of a draft: its objects by key, all ids in use, and a record of side effects and deleted templates. */
export class DraftObjects {
  readonly byKey = new Map<string, Statement>();
  readonly ids = new Set<string>();
  /** Messages that describe the side effects of the edits. */
  readonly notes: string[] = [];
  readonly deletedTemplates = new Set<string>();
  /** Keys of the objects that the current input redefines. Side effects on their old versions are not reported. */
  rewritten: ReadonlySet<string> = new Set();

  all(): readonly Statement[] {
    return [...this.byKey.values()];
  }

  /** Returns the object with this id, or the node or ACL user or group with this name, if there is one. */
  find(id: string): Statement | undefined {
    return this.byKey.get(this.keysOf(id)[0] ?? '') ?? this.#nodeById(id);
  }

  /** Returns the keys of all objects with this name, in any namespace. */
  keysOf(id: string): string[] {
    return [id, `node ${id}`, `acl ${id}`].filter((key) => this.byKey.has(key));
  }

  /** Returns the group, clone or bundle that contains a resource. */
  parentOf(id: string): ContainerStatement | undefined {
    for (const each of this.byKey.values())
      if (isContainer(each) && membersOf(each).includes(id)) return each;
    return undefined;
  }

  /** Stores an object, replacing any with the same key, and generates its missing inner ids. */
  store(statement: Statement): void {
    const key = keyOf(statement);
    for (const id of idsIn(this.byKey.get(key))) this.ids.delete(id);
    const find = (id: string): Statement | undefined => this.byKey.get(id);
    const named =
      statement.kind === 'acl' ? { ...statement, acl: resolveAclXpaths(statement.acl, find) } : statement;
    const resolved = resolveReferences(named, find);
    const complete = completeIds(resolved, (id) => this.ids.has(id));
    this.byKey.set(key, complete);
    idsIn(complete, this.ids);
  }

  /** Moves constraints from `from` to `to`, except those whose other resources are all `to` or in `together`. */
  redirect(from: string, to: string, together: readonly string[] = []): void {
    for (const [key, each] of this.byKey) {
      if (each.kind !== 'constraint') continue;
      const named = resourcesOf(each.constraint);
      const others = named.filter((id) => id !== from);
      if (!named.includes(from)) continue;
      if (others.length > 0 && others.every((id) => id === to || together.includes(id))) continue;
      this.byKey.set(key, { ...each, constraint: withResourceReplaced(each.constraint, from, to) });
      if (!this.rewritten.has(key))
        this.notes.push(`${each.constraint.id} now applies to ${to} instead of ${from}`);
    }
  }

  #nodeById(id: string): Statement | undefined {
    for (const each of this.byKey.values()) if (each.kind === 'node' && each.node.id === id) return each;
    return undefined;
  }
}
