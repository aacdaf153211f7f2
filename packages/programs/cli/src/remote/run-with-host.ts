import { DEFAULT_SOCKET } from '@holdfast/client';
import { EXIT, HoldfastError } from '@holdfast/model';
import { cibFileOf } from '../command/cib-selection.ts';
import { reportError } from '../command/explain-error.ts';
import { placeOf, runOnNode } from './command-place.ts';
import { takeHost, takeOptions } from './host-arguments.ts';
import { chooseRemoteNode, type RemoteNode } from './remote-node.ts';
import { SSH_STOPPED, sshFailed } from './ssh-process.ts';
import { findObstacle, openTunnel, type Tunnel } from './tunnel.ts';

/** After the connection is lost, a command has this long to fail in its own way, such as by saving an edited file. */
const GRACE_MS = 1000;

type Dispatch = (argv: readonly string[]) => Promise<void>;

/** Runs a command line that contains `--host`. @param dispatch runs a command line in this process */
export async function runWithHost(argv: readonly string[], dispatch: Dispatch): Promise<void> {
  try {
    const taken = takeHost(argv);
    await (taken ? runOn(taken.node, taken.rest, dispatch) : dispatch(argv));
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error;
    report(error, argv);
  }
}

async function runOn(node: RemoteNode, argv: readonly string[], dispatch: Dispatch): Promise<void> {
  const [first = 'help', second, ...others] = argv;
  // In crmsh, `--file` names a script.
  const file = first === 'crm' ? undefined : takeOptions(argv, ['file']).given.get('file');
  if (cibFileOf({ file }) !== undefined)
    throw new HoldfastError('USAGE', {
      problem: '--host cannot be used with --file, CIB_file or CIB_shadow',
    });
  const isHelp = first === 'help' || first === '--version' || argv.includes('--help');
  if (
    isHelp ||
    placeOf(first, argv.slice(1)) !== 'here' ||
    placeOf(`${first}:${second}`, others) !== 'here'
  ) {
    // No tunnel is needed. This path does not exist, so the command cannot fall back to a local daemon.
    chooseRemoteNode(node, `/dev/null/${node.host}:${node.socket ?? DEFAULT_SOCKET}`);
    return dispatch(argv);
  }
  const tunnel = await openTunnel(node);
  closeAtEnd(tunnel, argv);
  chooseRemoteNode(tunnel.node, tunnel.localSocket);
  const obstacle = await findObstacle(tunnel);
  if (!obstacle) return dispatch(argv);
  // `status` can wait for a daemon, and has exit codes of its own for a missing one.
  if (obstacle.isOnNode && first === 'status') return runOnNode(tunnel.node, [first], argv.slice(1));
  throw obstacle.error;
}

/** Closes the tunnel before this process exits, and makes the process exit if the tunnel closes first. */
function closeAtEnd({ node, ssh }: Tunnel, argv: readonly string[]): void {
  let isClosing = false;
  process.once('beforeExit', () => {
    isClosing = true;
    ssh.child.ref();
    ssh.stop();
  });
  void ssh.exited.then((code) => {
    if (code === SSH_STOPPED || (isClosing && !process.exitCode)) return;
    process.stderr.write(`the ssh connection to ${node.host} was lost\n`);
    if (isClosing) return;
    setTimeout(() => {
      report(sshFailed(node, 'the ssh connection was lost'), argv);
      process.exit();
    }, GRACE_MS).unref();
  });
}

function report(error: HoldfastError, argv: readonly string[]): void {
  const log = (line: string): void => void process.stdout.write(`${line}\n`);
  reportError(error, {
    jsonEnabled: () => argv.includes('--json'),
    log,
    logToStderr: (line) => process.stderr.write(`${line}\n`),
    logJson: (json) => log(JSON.stringify(json, null, 2)),
  });
  // `configure apply --check` has one exit code for all errors.
  if (argv.includes('apply') && argv.includes('--check')) process.exitCode = EXIT.error;
}
