import { ocfEnvironment } from '@holdfast/formats';
import { OCF } from '@holdfast/model';
import type { AgentRun } from '@holdfast/ports';
import { withRedisGuard } from '../redis/redis-guard.ts';
import { withScriptPermits } from '../systemd/script-permits.ts';
import { systemdInvocation } from '../systemd/systemd-invocation.ts';
import { linkedMonitor } from './address-link.ts';
import type { AgentLocator } from './agent-locator.ts';
import { drbdPromotion } from './drbd-promotion.ts';
import type { Invocation, InvocationHost, NoInvocation } from './invocation.ts';

/** Builds the command line for an agent run without executing it. */
export function invocationFor(run: AgentRun, host: InvocationHost): Invocation | NoInvocation {
  switch (run.class) {
    case 'ocf':
      return ocfInvocation(run, host.locator);
    case 'systemd':
      return systemdInvocation(run, host);
    case 'lsb':
      return lsbInvocation(run, host);
    case 'service':
      // As in Pacemaker, an LSB script takes precedence over a systemd unit of the same name.
      return host.locator.lsb(run.type) === undefined
        ? systemdInvocation(run, host)
        : lsbInvocation(run, host);
    default:
      return { rcCode: OCF.notInstalled, reason: `unsupported agent class ${run.class}` };
  }
}

function ocfInvocation(run: AgentRun, locator: AgentLocator): Invocation | NoInvocation {
  const provider = run.provider ?? 'heartbeat';
  const file = locator.ocf(provider, run.type);
  if (file === undefined) {
    return {
      rcCode: OCF.notInstalled,
      reason: `agent ocf:${provider}:${run.type} is not installed or not executable`,
    };
  }
  const env = ocfEnvironment({ ...run, provider });
  const invocation: Invocation = { file, args: [run.operation], env, exitCode: (code) => code };
  const procedure = drbdPromotion(run) ?? linkedMonitor(run);
  return procedure ? { ...invocation, procedure } : withRedisGuard(run, invocation);
}

/** Maps LSB `status` exit codes to OCF codes. Other LSB actions already use the OCF numbers. */
const LSB_STATUS: Readonly<Record<number, number>> = {
  0: OCF.ok,
  1: OCF.notRunning,
  2: OCF.notRunning,
  3: OCF.notRunning,
  150: OCF.notInstalled,
  151: OCF.insufficientPrivileges,
};

const LSB_ACTIONS: Readonly<Record<string, string>> = {
  start: 'start',
  stop: 'stop',
  monitor: 'status',
  restart: 'restart',
  reload: 'reload',
  'reload-agent': 'reload',
};

function lsbInvocation(run: AgentRun, host: InvocationHost): Invocation | NoInvocation {
  const file = host.locator.lsb(run.type);
  if (file === undefined) return { rcCode: OCF.notInstalled, reason: `init script ${run.type} not found` };
  const action = LSB_ACTIONS[run.operation];
  if (action === undefined) return unimplemented(run);
  return withScriptPermits(run, host, {
    file,
    args: [action],
    env: {},
    exitCode: (code, { stdout, stderr }) => {
      if (action !== 'status') return code <= OCF.notRunning ? code : OCF.error;
      // 1 and 2 mean "dead", but are also the exit codes of a shell that aborts, which prints only an error.
      const hasAborted = (code === 1 || code === 2) && stdout.trim() === '' && stderr.trim() !== '';
      return hasAborted ? OCF.error : (LSB_STATUS[code] ?? OCF.error);
    },
  });
}

function unimplemented(run: AgentRun): NoInvocation {
  return {
    rcCode: OCF.unimplemented,
    reason: `${run.class} services do not support the action ${run.operation}`,
  };
}
