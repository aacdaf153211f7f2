import { defaultDevDirectory } from '@holdfast/admin';
import { quoteForShell } from '@holdfast/model';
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
    [type(`kill ${names[0]}`), 'kill a daemon'],
    [type(`pause ${names[0]}`), 'freeze it (resume)'],
    [type(`cut ${names.at(-1)}`), 'cut its network (heal)'],
    [type('fail web'), 'kill the service'],
  ];
  const width = Math.max(...rows.map(([command = '']) => command.length)) + 3;
  const status = isHere ? 'status' : `status --socket ${record.members[0]?.socket}`;
  const freshCommand =
    process.env.npm_command === 'start' ? 'npm start -- --fresh' : `${program} dev --fresh`;
  return [
    '',
    resumed
      ? `The cluster of before is up again, with all that was changed in it. A new one: ${freshCommand}`
      : 'The cluster is up.',
    ...(resumed?.isExampleOld ? [`The example has changed since then; ${freshCommand} takes it.`] : []),
    `The service will be at http://${record.endpoint}/`,
    `The cluster in a browser: ${dashboardUrl}`,
    `Break something from a second terminal${isHere ? ', in this folder' : ''}, and watch it here:`,
    ...rows.map(([command = '', text]) => `${command.padEnd(width)}${text}`),
    `Ask any member: ${program} ${status}`,
    `Everything is in ${directory}. Ctrl-C stops it all.`,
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
    [`${type} enter client ${probeCommand}`, 'ask the service from outside'],
    [`${type} enter n1 holdfast status`, 'look around on a machine'],
    [`${type} kill n1`, 'cut its power (it is fenced, and boots again)'],
    [`${type} cut n1`, 'cut its network (heal)'],
    [`${type} enter n1 holdfast node standby n1`, 'move everything away (node online)'],
  ];
  const width = Math.max(...rows.map(([command = '']) => command.length)) + 3;
  return [
    '',
    `${design.name} is up: ${design.title}`,
    `The cluster in a browser: ${dashboardUrl}`,
    'From a second terminal:',
    ...rows.map(([command = '', text]) => `  ${command.padEnd(width)}${text}`),
    'Ctrl-C ends it, and leaves nothing.',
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
