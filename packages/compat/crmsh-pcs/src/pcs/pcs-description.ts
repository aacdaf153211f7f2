import type { ConfigurationDraft, Statement } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { type PcsArguments, type PcsTranslation, usageError } from './pcs-arguments.ts';

/** Translates `cib element description ID [TEXT]`. Omitting the text removes the description. */
export function pcsCib({ words }: PcsArguments): PcsTranslation | undefined {
  const [element, what, id, text = '', ...others] = words;
  if (element !== 'element') return undefined;
  if (what !== 'description' || id === undefined || others.length > 0)
    throw usageError('usage: pcs cib element description ID [TEXT]');
  return { edit: (draft) => draft.replace(withDescription(draft, id, text)) };
}

/** Sets a description. @throws HoldfastError NO_SUCH_OBJECT if the object is missing or cannot have one */
function withDescription(draft: ConfigurationDraft, id: string, text: string): Statement {
  const found = draft.find(id);
  const change = <T extends { readonly description?: string }>({ description: _, ...others }: T): T =>
    (text === '' ? others : { ...others, description: text }) as T;
  switch (found?.kind) {
    case 'primitive':
      return { ...found, primitive: change(found.primitive) };
    case 'group':
      return { ...found, group: change(found.group) };
    case 'clone':
      return { ...found, clone: change(found.clone) };
    case 'bundle':
      return { ...found, bundle: change(found.bundle) };
    case 'alert':
      return { ...found, alert: { ...found.alert, attributes: change(found.alert.attributes) } };
    default:
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'resource or alert', id });
  }
}
