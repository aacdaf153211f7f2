import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentContext, type replication, unlessAbsent } from '@holdfast/agent-sdk';
import { attributeOf, ownIds, readScope } from './cluster-xml.ts';

/*
 * An operator marks an instance with `location ID CLONE role=Promoted -inf: NODE`. The bans of `resource move` and
 * `resource ban`, whose ids begin with `cli-`, and constraints with rules are temporary, and mark nothing.
 */

const REFRESH_MS = 15_000;

/** Builds the part of a replica's report that carries the mark, as `refreshNeverPromoted` has last found it. */
export function neverPromotedOf(context: AgentContext): Pick<replication.CopyReport, 'neverPromoted'> {
  return unlessAbsent(() => readFileSync(markOf(context), 'utf8')) === 'yes' ? { neverPromoted: true } : {};
}

/** Reads the constraints if that is due. A monitor calls this. Without an answer, the last one stands. */
export async function refreshNeverPromoted(context: AgentContext): Promise<void> {
  const mark = markOf(context);
  const ageMs = Date.now() - (statSync(mark, { throwIfNoEntry: false })?.mtimeMs ?? 0);
  if (Math.abs(ageMs) < REFRESH_MS) return;
  const isMarked = await hasConstraint(context).catch(() => undefined);
  if (isMarked === undefined) return;
  mkdirSync(context.runFolder, { recursive: true });
  writeFileSync(mark, isMarked ? 'yes' : 'no');
}

/** Returns the replicas that commits may wait for. With `strict`, a marked one is better than blocked commits. */
export function synchronousCandidates(
  following: readonly string[],
  reports: readonly replication.CopyReport[],
  { mode, count }: { readonly mode: replication.SynchronousMode; readonly count: number },
): readonly string[] {
  const unmarked = following.filter(
    (name) => !reports.some((each) => each.node === name && each.neverPromoted),
  );
  return mode === 'strict' && unmarked.length < count ? following : unmarked;
}

async function hasConstraint(context: AgentContext): Promise<boolean> {
  const banned = ((await readScope(context, 'constraints')).match(/<rsc_location [^>]*\/>/g) ?? []).flatMap(
    (tag) => {
      const value = (name: string) => attributeOf(tag, name);
      const isBan = /^-inf/i.test(value('score')) && /^(promoted|master)$/i.test(value('role'));
      return isBan && value('node') === context.nodeName && !value('id').startsWith('cli-')
        ? value('rsc')
        : [];
    },
  );
  if (banned.length === 0) return false;
  return ownIds(context, await readScope(context, 'resources')).some((id) => banned.includes(id));
}

function markOf({ runFolder, instance }: AgentContext): string {
  return join(runFolder, `never-promoted-${instance}`);
}
