import type { XmlElement } from '@holdfast/formats';
import { CommandFailure, EXIT } from '../command-call.ts';
import { digestOf, VERSION_FIELDS } from './make-patch.ts';

/** An element with the one that it is in. */
interface Place {
  readonly element: XmlElement;
  readonly parent: XmlElement | undefined;
}

/**
 * Changes a document by a patch in the reference's format 2 (`xml_apply_patchset`).
 * @param checksVersion refuse one that was made for another version of the document
 * @throws CommandFailure where it does not fit; the document may have been changed in part then
 */
export function applyPatch(document: XmlElement, patch: XmlElement, checksVersion: boolean): void {
  if (patch.name !== 'diff' || patch.attributes.format !== '2')
    throw new CommandFailure(EXIT.data, 'Could not apply patch: it is none of format 2');
  if (checksVersion) checkVersion(document, patch);
  const later: { readonly change: XmlElement; readonly place: Place; readonly position: number }[] = [];
  for (const change of patch.children.filter(({ name }) => name === 'change')) {
    const { operation, path = '', position } = change.attributes;
    const place = find(document, path);
    if (!place) {
      // It is gone already.
      if (operation === 'delete') continue;
      throw failed();
    }
    const { element, parent } = place;
    if (operation === 'delete') parent?.children.splice(parent.children.indexOf(element), 1);
    else if (operation === 'modify') element.attributes = resultOf(change);
    else if (operation === 'create' || operation === 'move') {
      later.push({ change, place, position: Number(position ?? 0) });
      // Out of the way of the others until it gets its place.
      if (operation === 'move' && parent) putAt(parent, element, parent.children.length);
    } else throw failed();
  }
  // A place counts only when everything before it is there.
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

/** Attributes that an element has after a change. @throws CommandFailure */
function resultOf(change: XmlElement): Record<string, string> {
  const result = change.children.find(({ name }) => name === 'change-result')?.children[0];
  if (result) return { ...result.attributes };
  throw failed();
}

/** A copy that shares nothing, as the same patch may be applied again. */
function copyOf({ name, attributes, children, text, line, column }: XmlElement): XmlElement {
  return { name, attributes: { ...attributes }, children: children.map(copyOf), text, line, column };
}

/** The element at a path of names, each with an id where it has one. */
function find(document: XmlElement, path: string): Place | undefined {
  let found: Place | undefined;
  for (const [, name, id] of path.matchAll(/\/([^/[\]]+)(?:\[@id='([^']*)'\])?/g)) {
    const all: readonly XmlElement[] = found ? found.element.children : [document];
    const element = all.find((each) => each.name === name && (id === undefined || each.attributes.id === id));
    if (!element) return undefined;
    found = { element, parent: found?.element };
  }
  return found;
}

/** The document has to have the version that the patch names, if any, and gets a newer one. @throws CommandFailure */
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
  const told = 'Could not apply patch: Update was older than existing configuration';
  throw new CommandFailure(EXIT.outdated, told);
}

function failed(rest = ''): CommandFailure {
  return new CommandFailure(EXIT.error, `Could not apply patch: Application of update diff failed${rest}`);
}
