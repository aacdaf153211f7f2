import type { XmlElement } from '@holdfast/formats';
import { CommandFailure, EXIT } from '../command-call.ts';
import { digestOf, VERSION_FIELDS } from './make-patch.ts';

interface FoundElement {
  readonly element: XmlElement;
  readonly parent: XmlElement | undefined;
}

/**
 * Applies a patch in Pacemaker's format 2 to a document in place (`xml_apply_patchset`).
 * @param checksVersion whether to reject a patch made for another version of the document
 * @throws CommandFailure if the patch does not apply; the document may then be partly changed
 */
export function applyPatch(document: XmlElement, patch: XmlElement, checksVersion: boolean): void {
  if (patch.name !== 'diff' || patch.attributes.format !== '2')
    throw new CommandFailure(EXIT.data, 'Could not apply patch: only patch format 2 is supported');
  if (checksVersion) checkVersion(document, patch);
  const later: { readonly change: XmlElement; readonly place: FoundElement; readonly position: number }[] =
    [];
  for (const change of patch.children.filter(({ name }) => name === 'change')) {
    const { operation, path = '', position } = change.attributes;
    const place = find(document, path);
    if (!place) {
      if (operation === 'delete') continue;
      throw failed();
    }
    const { element, parent } = place;
    if (operation === 'delete') parent?.children.splice(parent.children.indexOf(element), 1);
    else if (operation === 'modify') element.attributes = resultOf(change);
    else if (operation === 'create' || operation === 'move') {
      later.push({ change, place, position: Number(position ?? 0) });
      // Park the element at the end so that it does not shift the positions of its siblings.
      if (operation === 'move' && parent) putAt(parent, element, parent.children.length);
    } else throw failed();
  }
  // Insert in ascending order, because a position is valid only once all earlier siblings are in place.
  for (const { change, place, position } of later.sort((a, b) => a.position - b.position)) {
    const { element, parent } = place;
    const [created] = change.children;
    if (change.attributes.operation === 'move') {
      if (parent) putAt(parent, element, position);
    } else if (created) element.children.splice(position, 0, copyOf(created));
  }
  const { digest } = patch.attributes;
  if (digest !== undefined && digest !== digestOf(document)) throw failed();
}

function putAt({ children }: XmlElement, element: XmlElement, position: number): void {
  children.splice(children.indexOf(element), 1);
  children.splice(position, 0, element);
}

/** Returns the attributes of an element after a `modify` change. @throws CommandFailure */
function resultOf(change: XmlElement): Record<string, string> {
  const result = change.children.find(({ name }) => name === 'change-result')?.children[0];
  if (result) return { ...result.attributes };
  throw failed();
}

/** Returns a deep copy, because the same patch may be applied again. */
function copyOf({ name, attributes, children, text, line, column }: XmlElement): XmlElement {
  return { name, attributes: { ...attributes }, children: children.map(copyOf), text, line, column };
}

/** Finds the element at a path whose steps are element names with optional `[@id='...']` predicates. */
function find(document: XmlElement, path: string): FoundElement | undefined {
  let found: FoundElement | undefined;
  for (const [, name, id] of path.matchAll(/\/([^/[\]]+)(?:\[@id='([^']*)'\])?/g)) {
    const all: readonly XmlElement[] = found ? found.element.children : [document];
    const element = all.find((each) => each.name === name && (id === undefined || each.attributes.id === id));
    if (!element) return undefined;
    found = { element, parent: found?.element };
  }
  return found;
}

/** Checks that the document is at the patch's source version and the target is newer. @throws CommandFailure */
function checkVersion({ attributes }: XmlElement, patch: XmlElement): void {
  const versions = patch.children.find(({ name }) => name === 'version')?.children ?? [];
  const versionOf = (wanted: string) => versions.find(({ name }) => name === wanted)?.attributes;
  const [source, target] = [versionOf('source'), versionOf('target')];
  if (!source || !target) return;
  const compare = (one: XmlElement['attributes'], other: XmlElement['attributes']) =>
    VERSION_FIELDS.map((name) => Number(one[name] ?? 0) - Number(other[name] ?? 0));
  const ahead = compare(attributes, source).find((each) => each !== 0) ?? 0;
  if (ahead < 0) throw failed(', requesting full refresh');
  if (ahead === 0 && compare(target, source).some((each) => each > 0)) return;
  throw outdatedPatch();
}

/** Returns the error for a patch that was made for an earlier version. */
export function outdatedPatch(): CommandFailure {
  return new CommandFailure(
    EXIT.outdated,
    'Could not apply patch: Update was older than existing configuration',
  );
}

function failed(rest = ''): CommandFailure {
  return new CommandFailure(EXIT.error, `Could not apply patch: Application of update diff failed${rest}`);
}
