import { obstaclesTo, type RehearsalFacts } from '../../shared/database/rehearsal.ts';
import { type ClusterView, connectionTo } from './cluster-view.ts';
import { type Context, hostOf } from './parameters.ts';
import { queryPrimary, replicationError } from './remote-primary.ts';
import { APPLICATION_NAME, type ServerStatus } from './server-status.ts';

const LOOPBACK = /^(localhost|127\.[\d.]+|::1|)$/;

/** Returns the other nodes whose servers accept connections. */
export function peersOf({ reports }: ClusterView): string[] {
  const running = reports.filter(
    ({ role, address }) => (role === 'primary' || role === 'replica') && address,
  );
  return running.map(({ node }) => node).sort();
}

/** Connects to each other server as streaming and `pg_rewind` would after its promotion. */
export async function examinePeers(context: Context, view: ClusterView): Promise<RehearsalFacts> {
  const results = await Promise.all(peersOf(view).map((node) => examinePeer(context, view, node)));
  const refusedBy = results.flatMap(({ node, refusal }) =>
    refusal === undefined ? [] : { node, reason: refusal },
  );
  const seenAs = results.find(({ node }) => node === view.primary?.node)?.address;
  return {
    obstacles: obstaclesTo('rebuild', ...results.map(({ rewindProblem }) => rewindProblem)),
    ...(refusedBy.length > 0 && { refusedBy }),
    ...(seenAs && { seenAs }),
  };
}

async function examinePeer(
  context: Context,
  view: ClusterView,
  node: string,
): Promise<{ node: string; refusal?: string; rewindProblem?: string; address?: string }> {
  const connection = `${connectionTo(context, view, node)} application_name=${APPLICATION_NAME}`;
  const refusal = await replicationError(context, connection);
  if (refusal !== undefined) return { node, refusal: causeIn(refusal) };
  try {
    return { node, address: await queryPrimary(context, connection, 'select host(inet_client_addr())') };
  } catch (error) {
    return {
      node,
      rewindProblem: `pg_rewind cannot connect to ${node}: ${causeIn((error as Error).message)}`,
    };
  }
}

function causeIn(message: string): string {
  const cause = message.replace(/^.*(failed|error): +(FATAL: +)?/, '');
  return /Connection refused/.test(cause) ? `${cause}; check listen_addresses` : cause;
}

/** Returns true if only clients on its own host can reach the server, although the other nodes are elsewhere. */
export function listensOnlyLocally(context: Context, { listen }: ServerStatus): boolean {
  if (LOOPBACK.test(hostOf(context, context.nodeName ?? ''))) return false;
  return listen.split(',').every((each) => LOOPBACK.test(each.trim()));
}
