import type { replication } from '@holdfast/agent-sdk';
import { diskFullReason } from '../database/disk-space.ts';
import { judgeLacks, type Lack } from '../database/lacks.ts';
import { neverPromotedOf } from '../database/never-promoted.ts';
import { obstaclesTo, type RehearsalFacts, recentFacts } from '../database/rehearsal.ts';
import { pendingProgram } from '../database/replaced-program.ts';
import { proofOf } from './completeness.ts';
import { filterFlags } from './filters.ts';
import { type Context, runFile } from './flavor.ts';
import { missingFilesReason, rememberParts } from './missing-files.ts';
import { lackingPlugins } from './needed-plugins.ts';
import { optionValue, pendingOptions, startedVerbatimOptions } from './pending-restart.ts';
import { findRefusals, serverFacts } from './rehearsal.ts';
import { isDraining } from './replication-state.ts';
import { admitPeers } from './replication-user.ts';
import type { PrimaryParts } from './semi-sync.ts';
import {
  hasSpaceToStart,
  localSettings,
  readConfigOptions,
  readVerbatimOptions,
  serverProcess,
} from './server.ts';
import type { ReplicationState } from './server-state.ts';
import { pendingTls } from './server-tls.ts';
import { rememberVolumes, volumesOf } from './volumes.ts';

type Report = Omit<replication.CopyReport, 'node'>;

/** Describes a running server. @param more the role, and what only the caller knows */
export async function describeServer(
  context: Context,
  parts: PrimaryParts,
  state: ReplicationState,
  more: Partial<Report> & { readonly role: 'primary' | 'replica' },
): Promise<Report> {
  const { upstream, position, gtid } = state;
  const { role, obstacles: known = [] } = more;
  const isCut = more.cutAt !== undefined;
  const node = upstream && !isCut ? await parts.addresses.nodeAt(upstream.address) : undefined;
  // The examination must delay neither a failover nor the release of commits. In strict mode, commits may be waiting
  // for a rebuild, which an outdated obstacle would prevent.
  const isHanging =
    context.parameters.synchronous !== 'strict' &&
    ((state.waiting > 0 && state.acknowledging === 0) ||
      known.some(({ prevents }) => prevents === 'commits'));
  const userFailure = await admitPeers(context, parts, state).then(
    () => undefined,
    (error: Error) => `replication_user cannot be set up: ${error.message}`,
  );
  const { lacking, ...facts } = await examine(context, parts, state, isCut || isHanging);
  const examination = {
    isPrimary: role === 'primary',
    found: lacking ?? [],
    isComplete: lacking !== undefined,
  };
  // Only a lack needs a control.
  const others = lacking?.length
    ? (await parts.board.reports()).filter((each) => each.node !== context.nodeName)
    : [];
  const fitness = judgeLacks(context, examination, others);
  const missing = missingFilesReason(context);
  const full = diskFullReason(...volumesOf(context));
  // The error with which the connection to a lost primary ended would hide the progress.
  const warning = full ?? (upstream?.error && !isDraining(state) ? upstream.problem : undefined);
  const changed = await readConfigOptions(context).then(
    (options) => pendingOptions(context, options),
    () => [],
  );
  const pendingRestart = [
    ...new Set([
      ...changed,
      ...pendingTls(context, state),
      ...pendingProgram(serverProcess(context).find()?.pid),
    ]),
  ];
  const localData = localSettings(context);
  return {
    position,
    shown: gtid,
    unit: 'transactions',
    atMs: Date.now(),
    ...(node === undefined ? {} : { upstream: node }),
    ...(upstream?.lagMs === undefined ? {} : { lagMs: upstream.lagMs, lagBytes: upstream.lagBytes }),
    ...(role === 'replica' ? replicaFlags(context, state, { isCut, isFull: full !== undefined }) : {}),
    ...(pendingRestart.length === 0 ? {} : { pendingRestart }),
    ...(localData.length === 0 ? {} : { localData }),
    ...filterFlags(context, state, role),
    ...(warning === undefined ? {} : { trouble: warning }),
    ...facts,
    ...fitness,
    ...more,
    ...(missing === undefined ? {} : { incomplete: true, trouble: missing }),
    ...(missing !== undefined && role === 'replica' ? { stalled: true } : {}),
    obstacles: [
      ...known,
      ...obstaclesTo(state.isWritable ? 'copy' : 'promotion', userFailure),
      ...(facts.obstacles ?? []),
      ...fitness.obstacles,
    ],
  };
}

function replicaFlags(
  context: Context,
  state: ReplicationState,
  { isCut, isFull }: { readonly isCut: boolean; readonly isFull: boolean },
): Partial<Report> {
  const { upstream, unapplied, acknowledges } = state;
  const isStopped = upstream !== undefined && !upstream.isApplying && (!isCut || unapplied > 0n);
  const isAwaited = isDraining(state) && !isFull;
  // Without any space, the server can neither stop receiving nor apply its relay log, and a failover needs both.
  const isStuck = !isCut && !hasSpaceToStart(context);
  const session = proofOf(context, state);
  return {
    sync: acknowledges ? 'waits' : 'follows',
    ...neverPromotedOf(context),
    ...(session === undefined ? {} : { session }),
    ...(session === undefined || isStopped || isStuck ? { incomplete: true } : {}),
    ...(isStopped || isFull ? { stalled: true } : {}),
    ...(isAwaited ? { applying: true, lag: unapplied } : {}),
  };
}

async function examine(
  context: Context,
  { sql, board, addresses }: PrimaryParts,
  { isWritable, upstream }: ReplicationState,
  isUrgent: boolean,
): Promise<RehearsalFacts & { readonly lacking?: readonly Lack[] }> {
  const key = JSON.stringify([isWritable, serverProcess(context).find(), missingFilesReason(context)]);
  const step = isWritable ? 'copy' : 'promotion';
  return recentFacts<{ lacking: readonly Lack[] }>(
    { path: runFile(context, '.rehearsal'), key, isUrgent },
    async () => {
      const options = await readVerbatimOptions(context).catch(() => undefined);
      if (options !== undefined) rememberVolumes(context, (name) => optionValue(context, options, name));
      const unlisted = await rememberParts(context, sql, startedVerbatimOptions(context)).then(
        () => undefined,
        (error: Error) => `its files cannot be listed: ${error.message}`,
      );
      // A replica that is not connected already reports why, and a new one may not have received the user yet.
      const peers = (await board.reports()).filter(
        ({ node, role, incomplete }) =>
          node !== context.nodeName &&
          !incomplete &&
          (role === 'replica' || (role === 'primary' && upstream?.isConnected)),
      );
      const [facts, refusals] = await Promise.all([
        serverFacts(context, sql, isWritable),
        findRefusals(
          context,
          addresses,
          peers.map(({ node }) => node),
        ),
      ]);
      // `serverFacts` has reported a server that cannot be examined.
      const lacking = await lackingPlugins(sql).catch(() => undefined);
      return {
        ...facts,
        ...refusals,
        ...(lacking && { lacking }),
        obstacles: [...obstaclesTo(step, unlisted), ...(facts.obstacles ?? [])],
      };
    },
  );
}
