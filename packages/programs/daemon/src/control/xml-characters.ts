import { HoldfastError } from '@holdfast/model';
import type { ApiRequest } from '@holdfast/protocol';
import { escapeControlCharacters, escapeUnwritableInXml, isXmlName, unwritableInXml } from '@holdfast/text';

/**
 * Rejects strings with characters that XML cannot represent. A single one would make every XML export of the
 * configuration unloadable.
 * @throws HoldfastError CONFIG_INVALID, with the location of the character
 */
export function checkXmlCharacters(request: ApiRequest): void {
  if (request.kind === 'change') checkValue(request.change, []);
  else if (request.kind === 'stage') checkValue(request.operations, []);
  else if (request.kind === 'attribute') {
    checkValue(request.name, [request.node, 'attribute name']);
    checkValue(request.value, [request.node, request.name]);
  }
}

/** `path` is a shared stack, restored on return, as copying it for each value would dominate a large change. */
function checkValue(value: unknown, path: string[]): void {
  if (typeof value === 'string') {
    const at = unwritableInXml(value);
    if (at === undefined) return;
    refuse(
      path,
      `contains the character ${value.charAt(at)} at position ${at + 1}, which XML does not allow`,
    );
  }
  if (typeof value !== 'object' || value === null) return;
  const { id, name } = value as { id?: unknown; name?: unknown };
  const label = [name, id].find((each) => typeof each === 'string') as string | undefined;
  if (label !== undefined) path.push(label);
  if ('children' in value && typeof name === 'string') checkName(name, path);
  if (Array.isArray(value)) for (const each of value) checkValue(each, path);
  else
    for (const [key, each] of Object.entries(value)) {
      checkName(key, path);
      path.push(key);
      checkValue(each, path);
      path.pop();
    }
  if (label !== undefined) path.pop();
}

function checkName(name: string, path: readonly string[]): void {
  // The XML parser keeps attributes in plain objects, which cannot hold `__proto__`.
  if (!isXmlName(name) || name === '__proto__') refuse(path, `has the invalid XML name "${name}"`);
}

function refuse(path: readonly string[], what: string): never {
  const location = path.filter((part) => !STRUCTURAL_KEYS.has(part) && !/^\d+$/.test(part)).join(' ');
  const problem = escapeControlCharacters(escapeUnwritableInXml(`${location} ${what}`));
  throw new HoldfastError('CONFIG_INVALID', { problem });
}

/** Structural keys of a change, which are omitted from the location in error messages. */
const STRUCTURAL_KEYS = new Set(['operations', 'entity', 'value', 'pairs']);
