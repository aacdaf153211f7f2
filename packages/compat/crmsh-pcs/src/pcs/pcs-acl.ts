import type { ConfigurationDraft } from '@holdfast/formats';
import { HoldfastError, type RawElement } from '@holdfast/model';
import {
  freshId,
  type PcsArguments,
  type PcsEdit,
  type PcsTranslation,
  SHOW_COMMANDS,
  usageError,
} from './pcs-arguments.ts';
import { setProperties } from './pcs-properties-and-defaults.ts';

const TYPES = ['type:role', 'type:acl_target', 'type:acl_group'];
const REMOVES = ['delete', 'remove'];
/** The CIB elements for pcs's `user` and `group`. */
const HOLDERS = { user: 'acl_target', group: 'acl_group' } as const;
type Holder = keyof typeof HOLDERS;

/** Translates `pcs acl`. Returns undefined for an unknown subcommand. */
export function pcsAcl({ words }: PcsArguments): PcsTranslation | undefined {
  const [command = '', action = '', ...args] = words;
  if (SHOW_COMMANDS.includes(command)) return { id: 'configure:show', argv: TYPES };
  switch (command) {
    case 'enable':
    case 'disable':
      return { edit: (draft) => setProperties(draft, [['enable-acl', String(command === 'enable')]], true) };
    case 'role':
      return role(action, args);
    case 'user':
    case 'group':
      return holder(command, action, args);
    case 'permission':
      return permission(action, args);
    default:
      return undefined;
  }
}

function role(action: string, [id, ...words]: readonly string[]): PcsEdit | undefined {
  if (id === undefined) throw usageError(`acl role ${action}: a role is missing`);
  if (action === 'create') {
    const text = /^description=(.*)$/s.exec(words[0] ?? '')?.[1];
    const written = readPermissions(text === undefined ? words : words.slice(1));
    return {
      edit: (draft) => {
        const attributes = { id: freshId(draft, id), ...(text === undefined ? {} : { description: text }) };
        put(draft, withPermissions(draft, { name: 'acl_role', attributes, children: [] }, written));
      },
    };
  }
  if (REMOVES.includes(action))
    return {
      edit: (draft) => {
        elementOf(draft, id, ['acl_role'], 'role');
        for (const each of elementsOf(draft)) if (hasRole(each, id)) put(draft, withoutRole(each, id));
        draft.delete([id]);
      },
    };
  if (action !== 'assign' && action !== 'unassign') return undefined;
  const [kind, ...names] = words.filter((each, index) => index > 0 || !['to', 'from'].includes(each));
  const isKind = (kind === 'user' || kind === 'group') && names.length > 0;
  const name = isKind ? names[0] : kind;
  if (name === undefined) throw usageError(`usage: pcs acl role ${action} ROLE [user|group] NAME`);
  const among = isKind ? [HOLDERS[kind]] : Object.values(HOLDERS);
  return { edit: (draft) => assign(draft, action, id, elementOf(draft, name, among, 'user or group')) };
}

function assign(
  draft: ConfigurationDraft,
  action: 'assign' | 'unassign',
  id: string,
  holder: RawElement,
): void {
  const { id: name } = holder.attributes;
  if (action === 'unassign') {
    if (!hasRole(holder, id)) throw usageError(`${name} does not have the role ${id}`);
    put(draft, withoutRole(holder, id));
    return;
  }
  elementOf(draft, id, ['acl_role'], 'role');
  if (hasRole(holder, id)) throw usageError(`${name} already has the role ${id}`);
  put(draft, { ...holder, children: [...holder.children, roleReference(id)] });
}

function holder(kind: Holder, action: string, [id, ...roles]: readonly string[]): PcsEdit | undefined {
  if (id === undefined) throw usageError(`acl ${kind} ${action}: a name is missing`);
  if (REMOVES.includes(action))
    return {
      edit: (draft) => {
        elementOf(draft, id, [HOLDERS[kind]], kind);
        draft.delete([`acl ${id}`]);
      },
    };
  if (action !== 'create') return undefined;
  return {
    edit: (draft) => {
      for (const each of roles) elementOf(draft, each, ['acl_role'], 'role');
      const doubled = roles.find((each, index) => roles.indexOf(each) < index);
      if (doubled !== undefined) throw usageError(`the role ${doubled} is specified more than once`);
      const { kind: known } = draft.find(id) ?? {};
      if (known !== undefined && known !== 'acl')
        throw usageError(
          `id ${id} is already used by another object; assign the roles to a system group that ${id} belongs to`,
        );
      const attributes = { id: freshId(draft, id) };
      put(draft, { name: HOLDERS[kind], attributes, children: roles.map(roleReference) });
    },
  };
}

function permission(action: string, [id, ...words]: readonly string[]): PcsEdit | undefined {
  if (id === undefined) throw usageError(`acl permission ${action}: an id is missing`);
  if (action === 'add') {
    const written = readPermissions(words);
    if (written.length === 0)
      throw usageError('usage: pcs acl permission add ROLE read|write|deny xpath|id WHAT');
    return {
      edit: (draft) => {
        const attributes = { id };
        const found = draft.find(id) ? elementOf(draft, id, ['acl_role'], 'role') : undefined;
        put(draft, withPermissions(draft, found ?? { name: 'acl_role', attributes, children: [] }, written));
      },
    };
  }
  if (!REMOVES.includes(action)) return undefined;
  return {
    edit: (draft) => {
      const matches = (each: RawElement): boolean =>
        each.name === 'acl_permission' && each.attributes.id === id;
      const found = elementsOf(draft).find(({ children }) => children.some(matches));
      if (!found) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'permission', id });
      put(draft, { ...found, children: found.children.filter((each) => !matches(each)) });
    },
  };
}

/** Parses any number of `read|write|deny xpath|id WHAT` triples. */
function readPermissions(words: readonly string[]): Readonly<Record<string, string>>[] {
  const found: Readonly<Record<string, string>>[] = [];
  for (let at = 0; at < words.length; at += 3) {
    const [kind = '', by = ''] = words.slice(at, at + 2).map((each) => each.toLowerCase());
    const what = words[at + 2];
    if (!['read', 'write', 'deny'].includes(kind) || !['xpath', 'id'].includes(by) || what === undefined)
      throw usageError(
        `invalid permission "${words.slice(at, at + 3).join(' ')}": expected read|write|deny xpath|id WHAT`,
      );
    found.push({ kind, [by === 'id' ? 'reference' : 'xpath']: what });
  }
  return found;
}

function withPermissions(
  draft: ConfigurationDraft,
  element: RawElement,
  written: readonly Readonly<Record<string, string>>[],
): RawElement {
  const owner = element.attributes.id ?? '';
  const taken = new Set(
    elementsOf(draft).flatMap((each) => each.children.map(({ attributes }) => attributes.id)),
  );
  const added = written.map((attributes) => {
    if (attributes.reference !== undefined) draft.get(attributes.reference);
    const plain = `${owner}-${attributes.kind}`;
    let id = plain;
    for (let number = 1; taken.has(id); number++) id = `${plain}-${number}`;
    taken.add(id);
    return { name: 'acl_permission', attributes: { id, ...attributes }, children: [] };
  });
  return { ...element, children: [...element.children, ...added] };
}

function roleReference(id: string): RawElement {
  return { name: 'role', attributes: { id }, children: [] };
}

function hasRole(element: RawElement, id: string): boolean {
  return element.children.some((each) => each.name === 'role' && each.attributes.id === id);
}

function withoutRole(element: RawElement, id: string): RawElement {
  return {
    ...element,
    children: element.children.filter((each) => each.name !== 'role' || each.attributes.id !== id),
  };
}

function elementsOf(draft: ConfigurationDraft): RawElement[] {
  return draft.objects().flatMap((each) => (each.kind === 'acl' ? [each.acl] : []));
}

function elementOf(
  draft: ConfigurationDraft,
  id: string,
  names: readonly string[],
  kind: string,
): RawElement {
  const found = elementsOf(draft).find((each) => each.attributes.id === id && names.includes(each.name));
  if (!found) throw new HoldfastError('NO_SUCH_OBJECT', { kind, id });
  return found;
}

function put(draft: ConfigurationDraft, acl: RawElement): void {
  draft.replace({ kind: 'acl', acl });
}
