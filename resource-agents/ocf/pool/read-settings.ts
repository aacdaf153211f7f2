import { type AgentContext, NotConfiguredError } from '@holdfast/agent-sdk';
import { fatalPoolProblem, type PoolServer, readPoolPorts, readServer, splitListItems } from '@holdfast/pool';
import type { PARAMETERS } from './pool-parameters.ts';
import type { PoolSettings } from './pool-settings.ts';

type Values = AgentContext<typeof PARAMETERS>['parameters'];

/** Converts a pool's parameters to settings. @throws NotConfiguredError naming the invalid parameter */
export function readSettings(
  parameters: Values,
  { pool, forwardsOnlyPools }: Pick<PoolSettings, 'pool' | 'forwardsOnlyPools'>,
): PoolSettings {
  const { ip, protocol, sorry_server: sorry, cookie, scheduler, sync_interface: syncInterface } = parameters;
  const texts: Readonly<Record<string, unknown>> = parameters;
  const refusal = fatalPoolProblem((name) => (texts[name] === undefined ? undefined : String(texts[name])));
  if (refusal !== undefined) throw new NotConfiguredError(refusal);
  // A stored configuration may have a UDP pool without a check.
  const check = parameters.check ?? (protocol === 'udp' ? 'none' : 'tcp');
  return {
    pool,
    backend: parameters.backend,
    address: ip,
    protocol,
    ports: readPoolPorts(parameters.port) ?? [],
    servers: splitListItems(parameters.servers).map(serverOf),
    ...(sorry === undefined ? {} : { sorryServer: serverOf(sorry) }),
    method: parameters.method,
    stickyMs: parameters.sticky,
    mode: modeOf(parameters),
    ...(cookie === undefined ? {} : { cookie }),
    ipvs: {
      forwarding: parameters.forwarding,
      ...(scheduler === undefined ? {} : { scheduler }),
      ...(syncInterface === undefined ? {} : { syncInterface }),
      syncId: parameters.sync_id,
    },
    masquerade: parameters.masquerade,
    forwardsOnlyPools,
    check: {
      kind: check,
      ask: parameters.check_ask,
      statuses: parameters.check_status,
      timeoutMs: parameters.check_timeout,
      ...(parameters.check_host === undefined ? {} : { host: parameters.check_host }),
    },
    intervalMs: parameters.check_interval,
    limits: { rise: parameters.rise, fall: parameters.fall },
    leastWeight: parameters.minimum_weight,
    slowStartMs: parameters.slow_start,
  };
}

function modeOf({ mode, cookie }: Values): PoolSettings['mode'] {
  return mode ?? (cookie === undefined ? 'tcp' : 'http');
}

/** Parses a server that has already been validated. */
function serverOf(text: string): PoolServer {
  return readServer(text) as PoolServer;
}
