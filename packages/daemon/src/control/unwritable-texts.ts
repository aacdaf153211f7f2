import { HoldfastError, unwritableInXml, visibleText } from '@holdfast/model';
import type { ApiRequest } from '@holdfast/protocol';

/**
 * Rejects strings with characters that XML cannot represent. A single one would make every XML export of the
 * configuration unloadable.
 * @throws HoldfastError CONFIG_INVALID, with the location of the character
 */
export function refuseUnwritableTexts(request: ApiRequest): void {
  if (request.kind === 'change') refuseIn(request.change, []);
  else if (request.kind === 'stage') refuseIn(request.operations, []);
  else if (request.kind === 'attribute') {
    refuseIn(request.name, [request.node, 'attribute name']);
    refuseIn({ [request.name]: request.value }, [request.node]);
  }
}

/** `path` is a stack that is restored on return: a copy for each value would dominate the time of a large change. */
function refuseIn(value: unknown, path: string[]): void {
  if (typeof value === 'string') {
    const at = unwritableInXml(value);
    if (at === undefined) return;
    const character = visibleText(value.charAt(at));
    const place = path
      .filter((part) => !WRAPPING.has(part) && !/^\d+$/.test(part))
      .map((part) => visibleText(part))
      .join(' ');
    const problem = `${place} has the character ${character} at position ${at + 1}, which XML cannot hold`;
    throw new HoldfastError('CONFIG_INVALID', { problem });
  }
  if (typeof value !== 'object' || value === null) return;
  const { id, name } = value as { id?: unknown; name?: unknown };
  const label = [name, id].find((each) => typeof each === 'string') as string | undefined;
  if (label !== undefined) path.push(label);
  if (Array.isArray(value)) for (const each of value) refuseIn(each, path);
  else
    for (const [key, each] of Object.entries(value)) {
      path.push(key);
      refuseIn(each, path);
      path.pop();
    }
  if (label !== undefined) path.pop();
}

/** Structural keys of a change, which are omitted from the location in error messages. */
const WRAPPING = new Set(['operations', 'entity', 'value', 'pairs']);
