import { defineAgent, NotConfiguredError } from '@holdfast/agent-sdk';
import { findProgram, rejectMysqlData } from './data-directory.ts';
import { inspect } from './inspect.ts';
import { MariadbInstance } from './mariadb-instance.ts';
import { PARAMETERS } from './parameters.ts';
import { demote, promote } from './promotion.ts';

/** Resource agent for one instance of a replicated MariaDB database. */
export const mariadb = defineAgent({
  name: 'mariadb',
  version: '1.0',
  shortText: 'Replicated MariaDB database',
  longText:
    'Manages one MariaDB server on each node as a promotable clone. The promoted instance is the primary and ' +
    'accepts writes; the others replicate from it. An instance without data is initialized from the primary. ' +
    'A replica is promoted only if it has every commit that was acknowledged to a client. Diverged data is ' +
    'moved aside, never deleted. With notify=true, the replicas follow a new primary without waiting for a monitor.',
  parameters: PARAMETERS,
  pidFile: '${HA_RSCTMP}/mariadb-${OCF_RESOURCE_INSTANCE}.pid',
  prestarted: true,
  times: {
    start: { timeoutMs: 120_000 },
    stop: { timeoutMs: 120_000 },
    promote: { timeoutMs: 60_000 },
    demote: { timeoutMs: 60_000 },
    notify: { timeoutMs: 30_000 },
    monitor: { timeoutMs: 30_000, intervalMs: 5000 },
  },

  async validate(context) {
    const { datadir, replication_user } = context.parameters;
    if (!datadir.startsWith('/'))
      throw new NotConfiguredError(`parameter datadir: "${datadir}" is not an absolute path`);
    if (!/^[\w.-]{1,80}$/.test(replication_user))
      throw new NotConfiguredError(
        `parameter replication_user: "${replication_user}" is not a valid user name`,
      );
    for (const each of ['mariadbd', 'mariadb-install-db', 'mariadb', 'mariadb-dump'])
      findProgram(context, each);
    rejectMysqlData(context);
  },

  monitor: (context) => new MariadbInstance(context).monitor(),
  start: (context) => new MariadbInstance(context).start(),
  stop: (context) => new MariadbInstance(context).stop(),
  promote: (context) => promote(context, new MariadbInstance(context)),
  demote: (context) => demote(context, new MariadbInstance(context)),
  notify: (context) => new MariadbInstance(context).notify(),
  inspect,
});
