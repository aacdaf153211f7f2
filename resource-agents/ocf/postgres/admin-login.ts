import { randomBytes } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { AgentError } from '@holdfast/agent-sdk';
import type { AdminLogin } from '@holdfast/replication';
import { writeRunFile } from '../../shared/processes/run-files.ts';
import { readClusterView, tlsDemands } from './cluster-view.ts';
import { adminRole, type Context, hostOf } from './parameters.ts';
import { applications, roleExists, runScript, scramVerifier, unless } from './roles.ts';
import { localEndpoint } from './server-status.ts';
import { name, text } from './sql-quoting.ts';

/** A password is handed out for this long, so that concurrent sessions share it. It is valid twice as long. */
const PASSWORD_MS = 3_600_000;

/** Lets `holdfast db psql` log in to the primary as a superuser. Only the nodes are admitted. @throws AgentError */
export async function adminLogin(context: Context): Promise<AdminLogin> {
  const view = await readClusterView(context);
  if (view.record?.primary !== view.node) throw new AgentError('this server is not the primary');
  const role = adminRole(context);
  const password = recentPassword(context);
  const until = new Date(Date.now() + 2 * PASSWORD_MS).toISOString();
  // The commit must not wait for a replica: an operator needs the session most when none is left.
  await runScript(
    context,
    `set synchronous_commit = local; begin;
    ${unless(roleExists(role), `create role ${name(role)}`)}
    alter role ${name(role)} superuser login password ${text(scramVerifier(password))} valid until ${text(until)};
    alter role ${name(role)} set role ${text(context.parameters.user)};
    commit;`,
  );
  const [application] = await applications(context);
  const demands = tlsDemands(view.peers.get(view.node)?.tls);
  return {
    environment: {
      PGHOST: hostOf(context, view.node),
      PGPORT: localEndpoint(context).port,
      PGUSER: role,
      PGPASSWORD: password,
      PGDATABASE: application?.database ?? 'postgres',
      ...Object.fromEntries(
        Object.entries(demands).map(([keyword, value]) => [
          `PG${keyword.replace('_', '').toUpperCase()}`,
          value,
        ]),
      ),
    },
  };
}

function recentPassword({ runFolder, instance }: Context): string {
  const path = join(runFolder, `postgres-${instance}.admin`);
  const writtenMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (Math.abs(Date.now() - writtenMs) > PASSWORD_MS)
    writeRunFile(path, randomBytes(16).toString('hex'), 0o600);
  return readFileSync(path, 'utf8');
}
