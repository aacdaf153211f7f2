import { join } from 'node:path';
import {
  type AgentContext,
  AgentError,
  defineAgent,
  listProcesses,
  NotInstalledError,
  pathExists,
  SupervisedProcess,
} from '@holdfast/agent-sdk';
import { keeperState, startKeeper } from '../../shared/processes/keeper-process.ts';
import { programOf } from '../../shared/processes/server-processes.ts';
import { CONFIGFS, listLockspaces } from './kernel-lockspaces.ts';

export interface DlmSettings {
  readonly readyFile: string;
  /** The file whose lock admits one controller per host. */
  readonly lockFile: string;
  /** The control socket of the daemon. */
  readonly socket: string;
}

const STOP_GRACE_MS = 5000;

/** Resource agent that runs the controller of the kernel's distributed lock manager. */
export const dlm = defineAgent({
  name: 'dlm',
  version: '1.0',
  shortText: 'Controller of the distributed lock manager',
  longText:
    'Tells the distributed lock manager (DLM) of the Linux kernel which nodes are members of each lockspace, and ' +
    'serves fcntl locks. GFS2 and shared LVM need it. Run it as a clone, with on-fail=fence for its monitor. ' +
    'Requires Holdfast, Linux and root.',
  parameters: {},
  pidFile: '${HA_RSCTMP}/dlm-${OCF_RESOURCE_INSTANCE}.pid',
  resident: true,
  times: {
    start: { timeoutMs: 90_000 },
    stop: { timeoutMs: 90_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },

  async monitor(context) {
    return keeperState(context);
  },

  async start(context) {
    const socket = context.environment.HOLDFAST_SOCKET;
    if (socket === undefined) throw new NotInstalledError('this agent runs only under Holdfast');
    if (listProcesses().some(({ pid }) => programOf(pid) === 'dlm_controld'))
      throw new AgentError(
        'dlm_controld is running: unmount its filesystems, then stop and disable dlm.service',
      );
    await loadModule(context);
    const settings: DlmSettings = {
      readyFile: context.pidFile.replace(/\.pid$/, '.ready'),
      lockFile: join(context.runFolder, 'dlm.lock'),
      socket,
    };
    await startKeeper(context, import.meta.url, settings);
  },

  async stop(context) {
    const keeper = new SupervisedProcess(context);
    // A controller that never became ready has no lockspaces: any that exist belong to another one.
    if (pathExists(context.pidFile.replace(/\.pid$/, '.ready'))) {
      const isOver = () => listLockspaces().length === 0 || keeper.find() === undefined;
      await context.waitUntil(isOver, context.remainingMs - STOP_GRACE_MS);
      const names = listLockspaces().join(', ');
      if (names !== '')
        throw new AgentError(`lockspaces are still in use (${names}): their users must stop before the DLM`);
    }
    await keeper.stop({ graceMs: STOP_GRACE_MS });
  },
});

async function loadModule(context: AgentContext): Promise<void> {
  if (!pathExists('/sys/kernel/dlm')) {
    const { code, stderr } = await context.run('modprobe', ['dlm'], { timeoutMs: context.remainingMs });
    if (code !== 0) throw new NotInstalledError(`cannot load the kernel module dlm: ${stderr.trim()}`);
  }
  if (pathExists(join(CONFIGFS, 'dlm'))) return;
  // systemd mounts configfs when its module is loaded, so this mount may lose the race.
  const { stderr } = await context.run('mount', ['-t', 'configfs', 'configfs', CONFIGFS]);
  if (!pathExists(join(CONFIGFS, 'dlm'))) throw new AgentError(`cannot mount configfs: ${stderr.trim()}`);
}
