import type { ConfigurationDraft } from '@holdfast/formats';
import { HoldfastError, type RawElement } from '@holdfast/model';
import {
  freshId,
  type PcsArguments,
  type PcsTranslation,
  SHOW_COMMANDS,
  sections,
  usageError,
} from './pcs-arguments.ts';
import { withAttributes, withPairs } from './pcs-elements.ts';
import { byName, type Pair, pairsOf, refuseUnknownOptions } from './pcs-nvpairs.ts';
import { freeId } from './pcs-resource-sets.ts';

/** Translates `pcs alert`. Returns undefined for an unknown subcommand. */
export function pcsAlert({ words, options }: PcsArguments): PcsTranslation | undefined {
  const [command = '', ...args] = words;
  if (SHOW_COMMANDS.includes(command)) return { id: 'configure:show', argv: ['type:alert'] };
  switch (command) {
    case 'create': {
      const given = readAlert(args, ['description', 'id', 'path']);
      if (!given.own.some(([name]) => name === 'path')) throw usageError('usage: pcs alert create path=PATH');
      return { edit: (draft) => createAlert(draft, given) };
    }
    case 'update': {
      const [id = '', ...rest] = args;
      const given = readAlert(rest, ['description', 'path']);
      return { edit: (draft) => replaceAlert(draft, changed(alertOf(draft, id), given)) };
    }
    case 'delete':
    case 'remove':
      if (args.length === 0) throw usageError('usage: pcs alert remove ID...');
      return { edit: (draft) => draft.delete(args.map((id) => alertOf(draft, id).attributes.id ?? id)) };
    case 'recipient':
      return recipient(args, options.has('force'));
    default:
      return undefined;
  }
}

/** The parsed arguments `[NAME=VALUE]... [options NAME=VALUE...] [meta NAME=VALUE...]`. */
interface AlertArguments {
  readonly own: readonly Pair[];
  readonly options: readonly Pair[];
  readonly meta: readonly Pair[];
}

function readAlert(words: readonly string[], known: readonly string[]): AlertArguments {
  const { first, parts } = sections(words, ['options', 'meta']);
  const ofPart = (name: string): readonly Pair[] =>
    byName(pairsOf(parts.flatMap(([key, ...rest]) => (key === name ? rest : []))));
  const own = pairsOf(first);
  refuseUnknownOptions(
    'an alert',
    own.map(([name]) => name),
    known,
  );
  return { own, options: ofPart('options'), meta: ofPart('meta') };
}

function changed(element: RawElement, { own, options, meta }: AlertArguments): RawElement {
  const named = withAttributes(element, own);
  return withPairs(withPairs(named, 'meta_attributes', meta), 'instance_attributes', options);
}

function createAlert(draft: ConfigurationDraft, given: AlertArguments): void {
  const wanted = given.own.find(([name]) => name === 'id')?.[1];
  const id = wanted ? freshId(draft, wanted) : freeId(draft, 'alert');
  replaceAlert(draft, changed({ name: 'alert', attributes: { id }, children: [] }, given));
}

/** Translates `recipient add ALERT value=VALUE ...`, `recipient update ID ...` and `recipient remove ID...`. */
function recipient(
  [command, id = '', ...words]: readonly string[],
  force: boolean,
): PcsTranslation | undefined {
  switch (command) {
    case 'add': {
      const given = readAlert(words, ['description', 'id', 'value']);
      const value = given.own.find(([name]) => name === 'value')?.[1];
      if (!value) throw usageError('usage: pcs alert recipient add ALERT value=VALUE');
      return { edit: (draft) => addRecipient(draft, alertOf(draft, id), given, force) };
    }
    case 'update': {
      const given = readAlert(words, ['description', 'value']);
      if (given.own.some(([name, value]) => name === 'value' && value === null))
        throw usageError('the value of a recipient cannot be empty');
      return {
        edit: (draft) => {
          if (!force) refuseSameRecipient(draft, id, given);
          changeRecipient(draft, id, (each) => [changed(each, given)]);
        },
      };
    }
    case 'delete':
    case 'remove':
      return {
        edit: (draft) => {
          for (const each of [id, ...words]) changeRecipient(draft, each, () => []);
        },
      };
    default:
      return undefined;
  }
}

function addRecipient(
  draft: ConfigurationDraft,
  alert: RawElement,
  given: AlertArguments,
  force: boolean,
): void {
  const value = given.own.find(([name]) => name === 'value')?.[1] ?? '';
  const recipients = recipientsOf(alert);
  if (!force && recipients.some(({ attributes }) => attributes.value === value))
    throw usageError(
      `${alert.attributes.id} already has the recipient ${value}; use --force to add a duplicate`,
    );
  const taken = alertsOf(draft).flatMap((each) => recipientsOf(each).map(({ attributes }) => attributes.id));
  const wanted = given.own.find(([name]) => name === 'id')?.[1];
  if (wanted && taken.includes(wanted)) throw new HoldfastError('CONFIG_EXISTS', { id: wanted });
  const plain = `${alert.attributes.id}-recipient`;
  let id = wanted ? freshId(draft, wanted) : plain;
  for (let number = 1; taken.includes(id); number++) id = `${plain}-${number}`;
  const added = changed({ name: 'recipient', attributes: { id }, children: [] }, given);
  replaceAlert(draft, { ...alert, children: [...alert.children, added] });
}

function refuseSameRecipient(draft: ConfigurationDraft, id: string, given: AlertArguments): void {
  const value = given.own.find(([name]) => name === 'value')?.[1];
  const isOther = (each: RawElement): boolean => each.attributes.id !== id && each.attributes.value === value;
  const alert = alertsOf(draft).find((each) =>
    recipientsOf(each).some(({ attributes }) => attributes.id === id),
  );
  if (value && alert && recipientsOf(alert).some(isOther))
    throw usageError(
      `${alert.attributes.id} already has the recipient ${value}; use --force to allow a duplicate`,
    );
}

function changeRecipient(
  draft: ConfigurationDraft,
  id: string,
  change: (recipient: RawElement) => readonly RawElement[],
): void {
  const matches = (each: RawElement): boolean => each.name === 'recipient' && each.attributes.id === id;
  const alert = alertsOf(draft).find(({ children }) => children.some(matches));
  if (!alert) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'recipient', id });
  replaceAlert(draft, {
    ...alert,
    children: alert.children.flatMap((each) => (matches(each) ? change(each) : [each])),
  });
}

function recipientsOf(alert: RawElement): readonly RawElement[] {
  return alert.children.filter(({ name }) => name === 'recipient');
}

function alertsOf(draft: ConfigurationDraft): RawElement[] {
  return draft.objects().flatMap((each) => (each.kind === 'alert' ? [each.alert] : []));
}

function alertOf(draft: ConfigurationDraft, id: string): RawElement {
  const found = draft.find(id);
  if (found?.kind !== 'alert') throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'alert', id });
  return found.alert;
}

function replaceAlert(draft: ConfigurationDraft, alert: RawElement): void {
  draft.replace({ kind: 'alert', alert });
}
