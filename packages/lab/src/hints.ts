import { defaultDevDirectory } from '@holdfast/admin';
import { shellWord } from '@holdfast/model';
import type { DevCluster } from './dev-cluster.ts';
import type { TriedDesign } from './machines/start-design.ts';

/** Returns suggested next steps for the user, with commands that work from the current directory. */
export function clusterHints({ record, resumed }: DevCluster, directory: string, page: string): string[] {
  const names = record.members.map(({ name }) => name);
  const isHere = directory === defaultDevDirectory(process.cwd());
  const program = programName();
  const type = (words: string): string => `  ${typed(directory)} ${words}`;
  const rows = [
    [type(`kill ${names[0]}`), 'kill a daemon'],
    [type(`pause ${names[0]}`), 'freeze it (resume)'],
    [type(`cut ${names.at(-1)}`), 'cut its network (heal)'],
    [type('fail web'), 'kill the service'],
  ];
  const width = Math.max(...rows.map(([command = '']) => command.length)) + 3;
  const status = isHere ? 'status' : `status --socket ${record.members[0]?.socket}`;
  const anew = process.env.npm_command === 'start' ? 'npm start -- --fresh' : `${program} dev --fresh`;
  return [
    '',
    resumed
      ? `The cluster of before is up again, with all that was changed in it. A new one: ${anew}`
      : 'The cluster is up.',
    ...(resumed?.isExampleOld ? [`The example has changed since then; ${anew} takes it.`] : []),
    `The service will be at http://${record.endpoint}/`,
    `The cluster in a browser: ${page}`,
    `Break something from a second terminal${isHere ? ', in this folder' : ''}, and watch it here:`,
    ...rows.map(([command = '', text]) => `${command.padEnd(width)}${text}`),
    `Ask any member: ${program} ${status}`,
    `Everything is in ${directory}. Ctrl-C stops it all.`,
    '',
  ];
}

/** Returns suggested next steps for an example that runs on containers. */
export function designHints({ design, trial }: TriedDesign, directory: string, page: string): string[] {
  const type = typed(directory);
  const isPlain = /^[\w ./:@-]*$/.test(trial.question);
  const question = isPlain ? trial.question : `sh -c ${shellWord(trial.question)}`;
  const rows = [
    [`${type} enter client ${question}`, 'ask the service from outside'],
    [`${type} enter n1 holdfast status`, 'look around on a machine'],
    [`${type} kill n1`, 'cut its power (it is fenced, and boots again)'],
    [`${type} cut n1`, 'cut its network (heal)'],
    [`${type} enter n1 holdfast node standby n1`, 'move everything away (node online)'],
  ];
  const width = Math.max(...rows.map(([command = '']) => command.length)) + 3;
  return [
    '',
    `${design.name} is up: ${design.title}`,
    `The cluster in a browser: ${page}`,
    'From a second terminal:',
    ...rows.map(([command = '', text]) => `  ${command.padEnd(width)}${text}`),
    'Ctrl-C ends it, and leaves nothing.',
    '',
  ];
}

/** Returns the command prefix, such as `holdfast dev`, that addresses the cluster in a directory. */
function typed(directory: string): string {
  const isHere = directory === defaultDevDirectory(process.cwd());
  return `${programName()} dev${isHere ? '' : ` --dir ${directory}`}`;
}

function programName(): string {
  return process.env.npm_command ? 'npx holdfast' : 'holdfast';
}
