import { defaultDevDirectory } from '@holdfast/admin';
import { formatTable, quoteForShell } from '@holdfast/text';
import type { DevCluster } from './dev-cluster.ts';
import type { RunnableExample } from './machines/start-example.ts';

/** Returns suggested next steps for the user, with commands that work from the current directory. */
export function clusterHints(
  { record, resumed }: DevCluster,
  directory: string,
  dashboardUrl: string,
): string[] {
  const names = record.members.map(({ name }) => name);
  const isHere = directory === defaultDevDirectory(process.cwd());
  const program = programName();
  const type = (words: string): string => `  ${commandPrefix(directory)} ${words}`;
  const rows = [
    [type(`kill ${names[0]}`), 'kill the daemon of a node'],
    [type(`pause ${names[0]}`), 'freeze the daemon of a node (undo: resume)'],
    [type(`cut ${names.at(-1)}`), 'disconnect a node from the network (undo: heal)'],
    [type('fail web'), 'kill the web service'],
  ];
  const status = isHere ? 'status' : `status --socket ${record.members[0]?.socket}`;
  const freshCommand =
    process.env.npm_command === 'start' ? 'npm start -- --fresh' : `${program} dev --fresh`;
  return [
    '',
    resumed
      ? `Resumed the previous cluster with all its changes. To create a new one: ${freshCommand}`
      : 'The cluster is up.',
    ...(resumed?.isExampleOld
      ? [`The example has changed since then. To start over with it: ${freshCommand}`]
      : []),
    `The web service will be at http://${record.endpoint}/`,
    `Dashboard: ${dashboardUrl}`,
    `Break something from a second terminal${isHere ? ' in this directory' : ''}, and watch it here:`,
    ...formatTable(rows, { gap: 3 }),
    `Show the cluster status: ${program} ${status}`,
    `All files are in ${directory}. Press Ctrl-C to stop the cluster.`,
    '',
  ];
}

/** Returns suggested next steps for an example that runs on containers. */
export function exampleHints(
  { design, trial: scenario }: RunnableExample,
  directory: string,
  dashboardUrl: string,
): string[] {
  const type = commandPrefix(directory);
  const isPlain = /^[\w ./:@-]*$/.test(scenario.probeCommand);
  const probeCommand = isPlain ? scenario.probeCommand : `sh -c ${quoteForShell(scenario.probeCommand)}`;
  const rows = [
    [`${type} enter client ${probeCommand}`, 'send a request as a client'],
    [`${type} enter n1 holdfast status`, 'run a command on a node'],
    [`${type} kill n1`, 'power off a node (it is fenced and reboots)'],
    [`${type} cut n1`, 'disconnect a node until it is fenced (up to 2 min with two nodes; undo: heal)'],
    [`${type} enter n1 holdfast node standby n1`, 'move all resources off a node (undo: node online)'],
  ];
  return [
    '',
    `${design.name} is up: ${design.title}`,
    `Dashboard: ${dashboardUrl}`,
    'From a second terminal:',
    ...formatTable(rows, { gap: 3 }).map((line) => `  ${line}`),
    'Press Ctrl-C to stop the cluster and delete its files.',
    '',
  ];
}

/** Returns the command prefix, such as `holdfast dev`, that selects the cluster in a directory. */
function commandPrefix(directory: string): string {
  const isHere = directory === defaultDevDirectory(process.cwd());
  return `${programName()} dev${isHere ? '' : ` --dir ${directory}`}`;
}

function programName(): string {
  return process.env.npm_command ? 'npx holdfast' : 'holdfast';
}
